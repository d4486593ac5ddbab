// What a replica has given to its journal, and how much of that is durable.

import Consensus
import Primitives
import Threshold
import Wire

/// Emits every journal effect, so that its count of records matches that of `DurabilityGate`.
struct JournalProgress {
  /// How many records must be durable before the next block can be released; nil if no block waits for the journal.
  private(set) var wanted: UInt64?
  /// Records given to the journal, the last of them that is a first or fallback vote, the last vote of any kind, and how many
  /// records are durable, all as `DurabilityGate` counts them.
  private var taken: UInt64 = 0
  private var lastBallot: UInt64 = 0
  private var lastVote: UInt64 = 0
  private var durable: UInt64 = .max
  private var bytes: Int = 0
  /// What was written when the journal was truncated last.
  private var bytesLive: Int = 0
  /// RECONF-5: the journal as it was found does not name this committee.
  private var isOfFormerCommittee: Bool
  private var recoveredCertificates: [GroupCertificate]
  /// The highest view with a final block, by the journal as it was found.
  let recoveredFinalView: View

  init(_ recovery: Recovery, epoch: Epoch) {
    isOfFormerCommittee = recovery.lastEpoch < epoch
    recoveredCertificates = recovery.groupCertificates
    recoveredFinalView = recovery.journal.finalView
  }

  /// STORE-5: the group certificates that the journal held at the start.
  mutating func takeRecoveredCertificates() -> [GroupCertificate] {
    defer { recoveredCertificates = [] }
    return recoveredCertificates
  }

  /// Takes the host's figures before a step.
  mutating func update(bytes: Int, taken: UInt64?, durable: UInt64) {
    self.bytes = bytes
    if let taken { self.taken = taken }
    self.durable = durable
  }

  // MARK: Writing

  mutating func append(_ record: JournalRecord, into effects: inout [Effect]) {
    taken &+= 1
    if record.isBallot { lastBallot = taken }
    if record.isVote { lastVote = taken }
    effects.append(.persist(record))
  }

  /// RECONF-5: at startup, begins this committee's journal if the node stopped during the hand-over.
  mutating func finishHandOver(to epoch: Epoch, isAmnesiac: Bool, into effects: inout [Effect]) {
    guard isOfFormerCommittee else { return }
    isOfFormerCommittee = false
    rewrite(Self.opening(epoch, isAmnesiac: isAmnesiac), into: &effects)
  }

  /// RECONF-5: replaces the journal by that of a new committee.
  mutating func handOver(to epoch: Epoch, isAmnesiac: Bool, into effects: inout [Effect]) {
    (bytes, bytesLive) = (0, 0)
    rewrite(Self.opening(epoch, isAmnesiac: isAmnesiac), into: &effects)
  }

  /// Whether the journal exceeds `bytesMax` and has doubled since it was last truncated.
  func needsTruncation(bytesMax: Int) -> Bool { bytes > max(bytesMax, 2 * bytesLive) }

  mutating func truncate(to records: [JournalRecord], into effects: inout [Effect]) {
    bytes = 0
    bytesLive = records.reduce(0) { $0 + $1.wireBytes.count }
    rewrite(records, into: &effects)
  }

  private mutating func rewrite(_ records: [JournalRecord], into effects: inout [Effect]) {
    taken &+= 1
    effects.append(.rewriteJournal(records))
  }

  private static func opening(_ epoch: Epoch, isAmnesiac: Bool) -> [JournalRecord] {
    [.epoch(epoch)] + (isAmnesiac ? [.consensus(.amnesiac(true))] : [])
  }

  // MARK: Waiting

  /// How many records cover this node's own votes in a certificate of finality.
  func records(behind certificate: Certificate) -> UInt64 {
    // CONS-7: the two-delay path rests on first votes alone.
    certificate.kind == .fastFinal ? lastBallot : lastVote
  }

  /// Whether the disk has everything that the journal was given.
  var isAllDurable: Bool { taken <= durable }

  /// Whether this many records are durable. If not, they become `wanted`.
  mutating func isDurable(orWaitFor records: UInt64) -> Bool {
    invariant(wanted == nil, "only the oldest unreleased block waits for the journal")
    if records > durable { wanted = records }
    return records <= durable
  }

  mutating func stopWaiting() { wanted = nil }
}
