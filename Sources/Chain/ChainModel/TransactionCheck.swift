// The size limit and the identifier of a transaction's bytes. Execution adds decoding and signature verification.

import Gossip
public import Primitives
import Sodium

public enum TransactionCheck {
  /// Largest canonical transaction in bytes (D9).
  public static let bytesMax = LaneLimits.transactionBytes

  /// The identifier of a transaction: the hash of its canonical bytes, signature included.
  public static func hash(of bytes: [UInt8]) -> Digest { Blake2b.hash(bytes) }
}
