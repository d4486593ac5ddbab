// libsodium's sealed box: a message for one X25519 key, which does not show who wrote it or whom it is for.

import CSodium
public import Primitives

public enum SealedBox {
  /// What a box adds to its message: a one-time public key and an authentication tag.
  public static let overheadBytes: Int = 48

  /// The bytes that `crypto_box_seal` makes, but with the caller's one-time key, so that a retry can repeat them.
  /// That key must be secret, and must never seal another message. Nil if the recipient's key is of small order.
  public static func seal(_ message: [UInt8], to recipient: AgreementPublicKey, oneTimeKey: AgreementKey) -> [UInt8]? {
    let keys = oneTimeKey.publicKey.bytes + recipient.bytes
    var nonce = [UInt8](repeating: 0, count: crypto_box_noncebytes())
    _ = crypto_generichash(&nonce, crypto_box_noncebytes(), keys, UInt64(keys.count), nil, 0)
    var ciphertext = [UInt8](repeating: 0, count: message.count + crypto_box_macbytes())
    let status = oneTimeKey.scalar.withBytes { scalar in
      crypto_box_easy(&ciphertext, message, UInt64(message.count), nonce, recipient.bytes, scalar.pointer)
    }
    return status == 0 ? oneTimeKey.publicKey.bytes + ciphertext : nil
  }

  /// Nil if the box is for another key, or was changed.
  public static func open(_ box: [UInt8], with key: AgreementKey) -> [UInt8]? {
    guard box.count > overheadBytes else { return nil }
    var message = [UInt8](repeating: 0, count: box.count - overheadBytes)
    let status = key.scalar.withBytes { scalar in
      crypto_box_seal_open(&message, box, UInt64(box.count), key.publicKey.bytes, scalar.pointer)
    }
    return status == 0 ? message : nil
  }
}
