// SHA-256, which foreign chains use for hash locks.

import CSodium
public import Primitives

public enum SHA256 {
  public static func hash(_ bytes: [UInt8]) -> Digest {
    var digest: [UInt8] = Array(repeating: 0, count: 32)
    crypto_hash_sha256(&digest, bytes, UInt64(bytes.count))
    return Digest(digest) ?? .zero
  }
}
