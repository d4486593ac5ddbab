// The grace after an outage of an index. Traders could not act without prices, so they get time to do so before liquidation
// resumes and triggers fire (LIQ-2, TRIG-4).

public import ClearingModel
import Ledger
public import Primitives
public import Rulebook

extension Oracle {
  /// The real time at which an underlying's latest grace ends, or the distant past if it never had one.
  ///
  /// - Parameter isForced: Whether the question is for an action that the anchor has forced on a shard. The shard's committee can
  ///   cause an outage by withholding prices, so only the anchor's grace holds such an action up (DOUBT-3).
  public func graceEnd(of underlying: UnderlyingID, isForced: Bool) -> Timestamp {
    let key = FeedKey(underlying)
    if isForced { return tables.anchorHistories[key]?.graceUntil ?? .min }
    return tables.graces[key]?.until ?? .min
  }

  /// Begins a grace if two successive rounds of an index lie so far apart that the gap is an outage.
  /// While payouts are held, `renewGraces` sets the graces instead.
  mutating func beginGraceAfterOutage(
    of key: FeedKey, from lastTime: Timestamp, to time: Timestamp, _ context: RoundContext, under rulebook: Rulebook
  ) {
    guard time - lastTime > Limits.cancelOnlyAfter, !context.isHeld else { return }
    tables.graces.put(GraceRecord(until: context.now + rulebook.terms.liquidation.grace), for: key)
  }

  /// Restarts every underlying's grace. Call it in each block in which payouts are held: nobody can trade then, so the grace has
  /// not begun to run (RESUME-6, LIQ-2).
  public mutating func renewGraces(under rulebook: Rulebook, at now: Timestamp) {
    if Mutant.has(.holdLetsHouseLiquidate) { return }
    // Even terms without a grace must keep the house from liquidating in this block.
    let grace = GraceRecord(until: now + max(1, rulebook.terms.liquidation.grace))
    for underlying in rulebook.terms.underlyings.indices {
      tables.graces.put(grace, for: FeedKey(UnderlyingID(truncatingIfNeeded: underlying)))
    }
  }

  /// Cuts each running grace to the length of a new one, so that shorter terms apply at once (SAFE-2). A shard still waits for
  /// the end of its anchor's grace (SHARD-12).
  public mutating func shortenGraces(under rulebook: Rulebook, at now: Timestamp) {
    guard tables.graces.count > 0 else { return }
    for underlying in rulebook.terms.underlyings.indices {
      let key = FeedKey(UnderlyingID(truncatingIfNeeded: underlying))
      let anchorEnd = tables.anchorHistories[key]?.graceUntil ?? 0
      let latestEnd = max(now + rulebook.terms.liquidation.grace, anchorEnd)
      guard let end = tables.graces[key]?.until, end > latestEnd else { continue }
      tables.graces.put(GraceRecord(until: latestEnd), for: key)
    }
  }
}
