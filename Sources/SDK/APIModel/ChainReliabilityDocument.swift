// `GET /v1/reliability/{underlying}`. The node and the offline verifier both build the document from the same records.

public import ClearingModel
public import Governance
import Ledger
public import Outage
import Platform
public import Primitives

/// The state that determines an underlying's reliability document.
public struct ReliabilityRecords {
  let totals: TotalsRecord
  let index: FeedRecord
  let gaps: GapRecord
  let history: GapHistoryRecord
  let addOn: AddOnRecord
  /// The parameter `outageMostPpm`, if the state has a record of it.
  let maximum: ParameterRecord?

  public init(
    totals: TotalsRecord, index: FeedRecord, gaps: GapRecord, history: GapHistoryRecord, addOn: AddOnRecord,
    maximum: ParameterRecord?
  ) {
    (self.totals, self.index, self.gaps, self.history, self.addOn) = (totals, index, gaps, history, addOn)
    self.maximum = maximum
  }

  /// No record holds the genesis time, so the current round is counted on from the index's. That is one round too many
  /// at most, and only if the index's round completed before it began.
  var report: OutageReport {
    let age: Int128 = max(0, Int128(totals.timestamp) - Int128(index.time))
    let now: Round = index.round.saturatingAdding(Round(age / Int128(Limits.roundLength)))
    return OutageReport(gaps: gaps, history: history, addOn: addOn, lastRound: index.round, now: now)
  }
}

/// How reliably the chain has priced an underlying over 30 days, and the outage add-on that follows (DSR-5 to DSR-8).
public struct ChainReliabilityDocument: Codable, Sendable {
  public enum Status: String, Codable, Sendable {
    case recording
    /// No index round has completed under version 2.
    case noData
    /// The chain runs version 1.
    case notActive
  }

  public struct Deadline: Codable, Sendable {
    public var seconds: UInt64
    /// Seconds from which the next index price was further away than the deadline.
    public var lateSeconds: UInt64
    /// The share of the observed seconds that were not late; null while there are none.
    @Nullable public var reliabilityPpm: Int64?
  }

  public var underlying: String
  /// recording, noData (no index price yet) or notActive (protocol version 1).
  public var status: Status
  /// The part of the 30-day window that the record covers.
  public var observedSeconds: UInt64 = 0
  /// Time since the last counted round. The figures treat this gap as if it ended now.
  @Nullable public var openGapSeconds: UInt64? = nil
  /// For 1, 2, 4 and so on to 2,048 seconds.
  public var deadlines: [Deadline] = []
  /// The shortest deadline with at most 2,592 late seconds, or else 2,048.
  @Nullable public var horizonSeconds: UInt64? = nil
  /// The rate in force, in ppm of the value of an account's net delta.
  public var addOnPpm: Int64 = 0
  /// The rate announced for `nextAt`. A stressed market cancels a rise.
  public var nextAddOnPpm: Int64 = 0
  /// The earliest time of the next daily review.
  @Nullable public var nextAt: TimeText? = nil
  /// The rate that the horizon calls for, limited by the parameter outageMostPpm.
  @Nullable public var targetPpm: Int64? = nil
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText
  public var proof: ProofDocument?

  /// Without records, the document says why there are none.
  public init(underlying: String, _ records: ReliabilityRecords?, rules: ProtocolRules, at point: ReadPoint) {
    self.underlying = underlying
    status = records != nil ? .recording : rules.chargesForOutages ? .noData : .notActive
    (height, stateRoot, consistency) = (point.height, point.stateRoot, point.consistency)
    guard let records else { return }
    let report: OutageReport = records.report
    (observedSeconds, openGapSeconds) = (report.observedSeconds, report.openGapSeconds)
    deadlines = report.deadlines.map {
      Deadline(seconds: $0.seconds, lateSeconds: $0.lateSeconds, reliabilityPpm: $0.reliabilityPpm)
    }
    horizonSeconds = report.horizonSeconds
    (addOnPpm, nextAddOnPpm) = (report.schedule.addOnPpm, report.schedule.nextAddOnPpm)
    nextAt = ISO8601.format(report.schedule.nextAt)
    targetPpm = records.maximum.map { report.targetPpm(mostPpm: $0.value) }
  }
}
