// What the engine is told about sealing for one block. Keys, bundles and decryption stay outside it.

public import Primitives

/// SEAL-8: what a block does with the batch that its parent state has locked.
public enum BatchVerdict: Hashable, Sendable {
  case waiting
  /// The bodies, in the order of `SealedBatch.envelopes`; nil for one that does not decrypt.
  case opened([[UInt8]?])
  case abandoned
}

public struct SealingInput: Hashable, Sendable {
  /// The active key in this block; nil if there is none.
  public var key: PublicKey?
  /// SEAL-6: false shortly before a hand-over or an upgrade.
  public var mayClose: Bool
  /// Read only if the parent state is locked.
  public var verdict: BatchVerdict

  public init(key: PublicKey? = nil, mayClose: Bool = true, verdict: BatchVerdict = .waiting) {
    self.key = key
    self.mayClose = mayClose
    self.verdict = verdict
  }
}
