// Poly1305 under a key that everybody knows: for what rots, not for what somebody changes on purpose.

import CSodium

/// Eight bytes that tell whether a file still holds what was written, in a fifth of the time that BLAKE2b takes.
public enum Checksum {
  /// Any numbers would do.
  private static let key = Array("novation: this key is no secret.".utf8)

  public static func of(_ bytes: UnsafeRawBufferPointer) -> UInt64 {
    Sodium.start()
    precondition(key.count == Int(crypto_onetimeauth_poly1305_KEYBYTES))
    var tag: (UInt64, UInt64) = (0, 0)
    withUnsafeMutableBytes(of: &tag) { tag in
      _ = crypto_onetimeauth_poly1305(tag.pointer, bytes.pointer, UInt64(bytes.count), key)
    }
    return UInt64(littleEndian: tag.0)
  }
}
