// The way from a receipt to a state root, as a node reads it from its ledger.

public import Ledger
public import Primitives

public struct ReceiptInclusion: Sendable {
  /// PROOF-1: the record of the state at `height`, with its path.
  public struct RecentRoots: Sendable {
    public let height: Height
    public let record: RecentRootsRecord
    public let path: StateProof

    public init(height: Height, record: RecentRootsRecord, path: StateProof) {
      (self.height, self.record, self.path) = (height, record, path)
    }
  }

  public let outcome: [UInt8]
  /// From the outcome to the receipt root in `record`.
  public let path: [Digest]
  public let record: BlockRecord
  public let recordPath: StateProof
  /// The transaction's bytes; nil if it is sealed or was not found.
  public var signed: [UInt8]?
  public var roots: RecentRoots?

  public init(outcome: [UInt8], path: [Digest], record: BlockRecord, recordPath: StateProof) {
    (self.outcome, self.path, self.record, self.recordPath) = (outcome, path, record, recordPath)
  }
}
