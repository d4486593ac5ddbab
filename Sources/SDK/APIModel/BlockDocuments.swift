// Blocks, their certificates, and the proofs under those.

public struct BlockDocument: Codable, Sendable {
  public var height: UInt64
  public var hash: HashText
  public var parent: HashText
  public var stateRoot: HashText
  public var timestamp: TimeText
  public var view: UInt64
  public var leader: Int
  public var leaderBy: LeaderChoice
  public var transactions: [HashText]
  /// The requested level. A final block never changes.
  public var consistency: ConsistencyText
  public var proof: BlockProofDocument?

  public init(
    height: UInt64, hash: String, parent: String, stateRoot: String, timestamp: String, view: UInt64, leader: Int,
    leaderBy: LeaderChoice, transactions: [String], consistency: String, proof: BlockProofDocument? = nil
  ) {
    self.height = height
    self.hash = hash
    self.parent = parent
    self.stateRoot = stateRoot
    self.timestamp = timestamp
    self.view = view
    self.leader = leader
    self.leaderBy = leaderBy
    self.transactions = transactions
    self.consistency = consistency
    self.proof = proof
  }
}

/// The certificate that covers the block, and the headers from the block's own up to the certified one. There are no
/// headers if the block has its own certificate.
public struct BlockProofDocument: Codable, Sendable {
  /// Canonical bytes from the block's own header on; none if that is the certificate's.
  public var headers: [HexText]
  /// Absent if the last of the headers is the parent of the certificate's.
  public var history: HistoryPathDocument?
  public var certificate: CertificateDocument
}

/// Present only in a receipt proof: the receipt's Merkle path to the state root.
public struct ReceiptInclusionDocument: Codable, Sendable {
  /// Canonical bytes of what the transaction did.
  public var outcome: HexText
  /// Canonical bytes of the state's record that holds the root over the receipts, and its path in the state tree.
  public var record: HexText
  public var recordPath: HexText
  /// Siblings from the receipt to that root, lowest first.
  public var path: [HashText]
  /// The transaction's canonical bytes, which prove the sides of its orders; absent if it is sealed, pruned or out of
  /// reach.
  public var signed: HexText?
  /// Only in earlierReceipt: the headers that lead up to the certified one.
  public var headers: [HexText]?
  /// Absent if the last of the headers is the parent of the certified one.
  public var history: HistoryPathDocument?
  /// Only if no header names the root after the receipt's block: the record of recent roots in the state at height.
  public var roots: Roots?

  /// The record of recent state roots in the state at `height`, and its path.
  public struct Roots: Codable, Sendable {
    public var height: UInt64
    public var value: HexText
    public var path: HexText
  }

  public init(outcome: String, record: String, recordPath: String, path: [String], signed: String? = nil) {
    self.signed = signed
    self.outcome = outcome
    self.record = record
    self.recordPath = recordPath
    self.path = path
  }
}

/// The group's signature on a header and the state after it. docs/spec/cryptography/proofs.md explains how to verify
/// it.
public struct CertificateDocument: Codable, Sendable {
  public struct Vote: Codable, Sendable {
    public var validator: Int
    public var publicKey: HashText
    /// The message that this validator signed, which any Ed25519 library can verify.
    public var message: String
    public var signature: HexText
  }

  public var height: UInt64
  public var header: HexText
  public var headerHash: HashText
  public var stateRoot: HashText
  /// The signed message, for Ed25519-verify(`groupKey`, message, signature).
  public var message: String
  /// The 64-byte group signature on `message`: Ed25519-verify(groupKey, message, signature).
  public var signature: HexText
  public var groupKey: HashText
  public var chainId: HashText
  public var epoch: UInt64
  public var view: UInt64
  /// The validators' own votes with their keys and bytes, where they were asked for (`votes=true`) and kept.
  public var votes: [Vote]
  /// Canonical bytes of the quorum certificate, if votes were requested.
  @Nullable public var certificate: HexText?
  /// Only in the proof of a receipt.
  @Nullable public var receipt: ReceiptInclusionDocument?
  /// In place of `receipt`, if the `receipt`'s block has no certificate of its own.
  public var earlierReceipt: ReceiptInclusionDocument?
  /// The certified successions that lead to `groupKey`, oldest first, without those up to the request's `Known-Group-Key`.
  /// Absent if there are none.
  public var successions: [HexText]?
  /// Present only in the response to a read, and not in a proof.
  public var consistency: ConsistencyText?
}

/// A record with its path in the state tree and the certificate of the root: enough to check it without the node.
public struct ProofDocument: Codable, Sendable {
  /// A record of the state, with its path in the state tree.
  public struct Record: Codable, Sendable {
    public var table: Int
    public var key: HexText
    /// Null where the proof shows that there is no such record.
    @Nullable public var value: HexText?
    public var path: HexText

    public init(table: Int, key: String, value: String? = nil, path: String) {
      self.table = table
      self.key = key
      self.value = value
      self.path = path
    }
  }

  /// Shows that the account's balance is in the sum of all that the house owes.
  public struct Solvency: Codable, Sendable {
    public var owed: DecimalText
    /// Deposits less withdrawals.
    public var held: DecimalText
    public var accounts: UInt32
    /// Canonical bytes of the way to the root of the sum tree.
    public var path: HexText
  }

  public var records: [Record]
  /// Absent if the account does not exist.
  public var solvency: Solvency?
  /// Only for a delayed withdrawal: the record with the engine's time.
  public var totals: Record?
  public var stateRoot: HashText
  public var certificate: CertificateDocument

  public init(records: [Record], solvency: Solvency? = nil, stateRoot: String, certificate: CertificateDocument) {
    self.records = records
    self.solvency = solvency
    self.stateRoot = stateRoot
    self.certificate = certificate
  }
}
