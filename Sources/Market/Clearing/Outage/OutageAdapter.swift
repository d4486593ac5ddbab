// Connects the engine to `OutageMonitor`: supplies its inputs, and announces and caches the rates that it returns.

import Governance
import Ledger
public import Outage
import Primitives

extension ClearingHouse {
  /// DSR-5 to DSR-8 as of the last block. Nil under version 1, and before the underlying's first index.
  public func outageReport(of underlying: UnderlyingID) -> OutageReport? {
    guard let index = tables.feeds[FeedKey(underlying)] else { return nil }
    return tables.outages.report(of: underlying, lastRound: index.round, now: round(at: totals.timestamp))
  }

  /// After governance, so that the rules, the validators and the maximum are those of this block.
  mutating func beginOutages(ledBy leader: PublicKey?) {
    guard rules.chargesForOutages else { return }
    let (context, members): (OutageContext, Members) = (outageContext, committee)
    for place in terms.underlyings.indices {
      let underlying: UnderlyingID = UnderlyingID(truncatingIfNeeded: place)
      guard let lastRound = tables.feeds[FeedKey(underlying)]?.round else { continue }
      let changed: AddOnSchedule? = tables.outages.beginBlock(
        of: underlying, lastRound: lastRound, leader: leader, in: context,
        isValidator: { members.place(of: $0) != nil })
      if let changed { announce(changed, of: underlying) }
    }
  }

  /// An index round is complete. `lastRound` is the one before it. A shard takes its anchor's add-on (SHARD-12).
  mutating func countRound(
    _ round: Round, of underlying: UnderlyingID, after lastRound: Round?, following anchors: AddOnRecord?
  ) {
    guard rules.chargesForOutages else { return }
    let (context, range): (OutageContext, Int64) = (outageContext, priceRange(underlying))
    let changed: AddOnSchedule? = tables.outages.complete(
      round, of: underlying, after: lastRound, rangePpm: range, following: anchors, in: context)
    if let changed { announce(changed, of: underlying) }
  }

  private mutating func announce(_ schedule: AddOnSchedule, of underlying: UnderlyingID) {
    refreshRates()
    emit(
      .outageAddOn(
        underlying: underlying, addOnPpm: schedule.addOnPpm, nextAddOnPpm: schedule.nextAddOnPpm,
        nextAt: schedule.nextAt))
  }

  private var outageContext: OutageContext {
    OutageContext(
      time: totals.timestamp, now: round(at: totals.timestamp), faults: max(0, validators.count - 1) / 3,
      mostPpm: parameter(.outageMostPpm))
  }
}
