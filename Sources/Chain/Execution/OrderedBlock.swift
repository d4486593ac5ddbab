// The input of `BlockExecutor` for one block.

public import Clearing
public import Consensus
public import Gossip
public import Primitives
import Threshold

/// A block whose batches are available and whose transactions have been checked.
public struct OrderedBlock: Sendable {
  let header: Header
  let cut: LaneCut
  let parentView: View
  let parentCut: LaneCut
  /// The parent was proposed in an election.
  let followsCandidate: Bool
  private(set) var batches: [HeldBatch] = []
  public private(set) var transactions: [TransactionInput] = []
  private(set) var keyMessages: [LaneKeyMessage] = []
  private(set) var committeeKeyEntries: [(lane: ValidatorIndex, entry: CommitteeKeyEntry)] = []
  private(set) var seatRefusals: [(lane: ValidatorIndex, refusal: SeatRefusal)] = []
  /// SEAL-7: the entries that claim to be share bundles, undecoded.
  private(set) var bundles: [(lane: ValidatorIndex, bytes: [UInt8])] = []
  /// For each of `batches`.
  private var checks: [[TransactionInput]] = []

  public init(header: Header, cut: LaneCut, parentView: View, parentCut: LaneCut, followsCandidate: Bool = false) {
    self.header = header
    self.cut = cut
    self.parentView = parentView
    self.parentCut = parentCut
    self.followsCandidate = followsCandidate
  }

  /// Adds the next batch in execution order. `checked` has the result of `TransactionCheck` for each of its entries.
  public mutating func append(_ held: HeldBatch, checked: [TransactionInput], validators: Int) {
    batches.append(held)
    checks.append(checked)
    // VER-2: every entry was checked under the rules of the committee that ordered it.
    guard let rules: ProtocolRules = checked.first?.rules,
      held.batch.transactions.contains(where: { Self.isSkipped($0, under: rules) })
    else { return transactions.append(contentsOf: checked) }
    keyMessages += KeyMessageEnvelope.messages(in: held.batch, validators: validators)
    for (bytes, input) in zip(held.batch.transactions, checked) {
      if rules.makesCommitteeKeys, let entry: CommitteeKeyEntry = CommitteeKeyEntry(entry: bytes) {
        committeeKeyEntries.append((held.batch.lane, entry))
      }
      if rules.recordsSeatRefusals, let refusal = SeatRefusal(entry: bytes) {
        seatRefusals.append((held.batch.lane, refusal))
      }
      if BundleEntry.isOne(bytes, under: rules) { bundles.append((held.batch.lane, bytes)) }
      if !Self.isSkipped(bytes, under: rules) { transactions.append(input) }
    }
  }

  /// Visits `transactions` a batch at a time, with their lane and bytes.
  func forEachBatch(_ body: (ValidatorIndex, [(bytes: [UInt8], input: TransactionInput)]) -> Void) {
    for (held, checked) in zip(batches, checks) {
      body(held.batch.lane, zip(held.batch.transactions, checked).filter { !Self.isSkipped($0, under: $1.rules) })
    }
  }

  /// Key generation messages, share bundles and probes (DSR-1) never reach the engine.
  private static func isSkipped(_ bytes: [UInt8], under rules: ProtocolRules) -> Bool {
    KeyMessageEnvelope.isOne(bytes) || BundleEntry.isOne(bytes, under: rules)
      || (ProbeMarker.isOne(bytes, under: rules) && !Mutant.has(.probeReachesEngine))
  }
}
