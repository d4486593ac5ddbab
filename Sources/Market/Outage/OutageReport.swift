// What the records of an underlying say at a given time. Nothing here is state, and a verifier can compute all of it.

import Primitives

/// The chain reliability of an underlying. A gap in progress counts as if it ended now.
public struct OutageReport: Hashable, Sendable {
  public struct Deadline: Hashable, Sendable {
    public let seconds: UInt64
    /// Seconds of the window from which the next counted round was further away than `seconds`.
    public let lateSeconds: UInt64
    /// The share of `observedSeconds` that was not late, rounded down; nil if nothing has been observed.
    public let reliabilityPpm: Int64?
  }

  /// The part of the window that the record covers.
  public let observedSeconds: UInt64
  /// Time since the last counted round.
  public let openGapSeconds: UInt64
  public let deadlines: [Deadline]
  /// DSR-6. The schedule follows it at reviews only.
  public let horizonSeconds: UInt64
  public let schedule: AddOnSchedule

  /// `lastRound` is the index's last completed round, and `now` the round of the block's time. Accepts any values.
  public init(gaps: GapRecord, history: GapHistoryRecord, addOn: AddOnRecord, lastRound: RoundNumber, now: RoundNumber)
  {
    let since: RoundNumber = min(gaps.open?.since ?? lastRound, ordinalLimit)
    let end: RoundNumber = max(since, min(now, ordinalLimit))
    let days: [OutageDay] = OutageDay.window(of: history.days + [gaps.today], adding: since..<end)
    let late: [UInt64] = OutageDay.total(of: days)
    let start: RoundNumber = max(gaps.firstRound, days[0].number * OutageLimits.daySeconds)
    let observed: UInt64 = end - min(start, end)
    observedSeconds = observed
    openGapSeconds = end - since
    deadlines = zip(OutageLimits.deadlines, late).map { seconds, late in
      let share: Int64? = observed == 0 ? nil : Int64((observed - min(late, observed)) * 1_000_000 / observed)
      return Deadline(seconds: seconds, lateSeconds: late, reliabilityPpm: share)
    }
    horizonSeconds = OutageHorizon.seconds(lateSeconds: late)
    schedule = addOn.schedule
  }

  /// DSR-7: where the add-on is heading, given the parameter `outageMostPpm`.
  public func targetPpm(mostPpm: Int64) -> Int64 {
    OutageHorizon.targetPpm(horizonSeconds: horizonSeconds, mostPpm: mostPpm)
  }
}
