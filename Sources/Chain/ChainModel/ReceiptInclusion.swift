// The way from a receipt to a certificate, as a node reads it from its ledger.

public import Consensus
public import Ledger
public import Primitives

public struct ReceiptInclusion: Sendable {
  /// Most headers between a receipt's block and a later certificate.
  public static let headersMax: Int = 4096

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
  /// Up to the certified one, which is left out. Empty unless the first of them is needed for the root that it names.
  public var headers: [Header] = []
  public var roots: RecentRoots?

  public init(outcome: [UInt8], path: [Digest], record: BlockRecord, recordPath: StateProof) {
    (self.outcome, self.path, self.record, self.recordPath) = (outcome, path, record, recordPath)
  }
}
