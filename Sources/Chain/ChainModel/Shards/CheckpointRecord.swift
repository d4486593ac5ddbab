// What the anchor knows of one checkpoint number of one shard.

public import Ledger
public import Primitives
public import Wire

public struct CheckpointRecord: TableRecord {
  public enum Phase: UInt8, Sendable, CaseIterable, WireByte {
    /// No checkpoint has a quorum of signatures yet.
    case signing
    case signed
    case posted
    case challenged
    case accepted
    /// Reverted, or not posted when the shard closed.
    case void
  }

  public package(set) var phase: Phase
  /// The checkpoint that a quorum signed; nil until then.
  public package(set) var checkpoint: ShardCheckpoint?
  /// Of the shard's validators. Each choice is a checkpoint's hash.
  public package(set) var signatures: Ballot = Ballot()
  /// Of the anchor's validators.
  public package(set) var attestations: Ballot = Ballot()
  /// Of the anchor's validators: `Ballot.yes` for valid, `Ballot.no` for invalid.
  public package(set) var verdicts: Ballot = Ballot()
  /// The running time at which the challenge period begins. After a heavy segment that is later than the posting.
  public package(set) var postedAt: Timestamp = 0
  /// The account that paid the stake. It stays on record after the decision.
  public package(set) var challenger: AccountID?
  /// The running time at which the verdict period began: it was challenged and its predecessor accepted.
  public package(set) var disputedAt: Timestamp = 0

  package init(_ phase: Phase, checkpoint: ShardCheckpoint? = nil) {
    self.phase = phase
    self.checkpoint = checkpoint
  }

  /// The keys that signed `checkpoint`.
  public var signers: [PublicKey] { checkpoint.map { signatures.voters(for: $0.hash) } ?? [] }

  public func encode(to writer: inout WireWriter) {
    writer.write(phase)
    writer.write(checkpoint)
    writer.write(signatures)
    writer.write(attestations)
    writer.write(verdicts)
    writer.write(postedAt)
    writer.write(challenger)
    writer.write(disputedAt)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    phase = try Phase(from: &reader)
    checkpoint = try reader.readOptional()
    signatures = try Ballot(from: &reader)
    attestations = try Ballot(from: &reader)
    verdicts = try Ballot(from: &reader)
    postedAt = try reader.read()
    challenger = try reader.readOptional()
    disputedAt = try reader.read()
  }
}
