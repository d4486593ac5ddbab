// Supplies `OutageMonitor` with the index rounds. It measures the gaps between them and schedules a margin add-on for an index
// that is often late (DSR-5 to DSR-8). Where a function returns a schedule, the rates have changed and the caller announces them.

public import ClearingModel
import Governance
import Ledger
public import Outage
public import Primitives
public import Rulebook

extension Oracle {
  /// How reliable an underlying's index has been up to the round `now`. Nil until one of its rounds has been counted.
  public func outageReport(of underlying: UnderlyingID, now: Round) -> OutageReport? {
    guard let index = tables.feeds[FeedKey(underlying)] else { return nil }
    return tables.outages.report(of: underlying, lastRound: index.round, now: now)
  }

  /// Notes the block's leader as a witness of an open gap, and applies a lowered maximum of the add-on. Call it after governance
  /// has begun the block, so that the rules, the validators and the maximum are those of this block.
  public mutating func beginOutageBlock(
    of underlying: UnderlyingID, ledBy leader: PublicKey?, under rulebook: Rulebook, at now: Timestamp
  ) -> AddOnSchedule? {
    guard rulebook.era.rules.chargesForOutages else { return nil }
    guard let lastRound = tables.feeds[FeedKey(underlying)]?.round else { return nil }
    let context = Self.outageContext(under: rulebook, at: now)
    let committee = rulebook.committee
    return tables.outages.beginBlock(
      of: underlying, lastRound: lastRound, leader: leader, in: context,
      isValidator: { committee.place(of: $0) != nil })
  }

  /// Counts the gap before a completed index round, and reviews the add-on if that is due. A shard takes its anchor's add-on
  /// instead (SHARD-12). The rounds of expiries do not count.
  public mutating func countOutage(
    endedBy completed: CompletedRound, under rulebook: Rulebook, at now: Timestamp
  ) -> AddOnSchedule? {
    guard rulebook.era.rules.chargesForOutages else { return nil }
    guard completed.key.isIndex else { return nil }
    let underlying = completed.key.underlying
    let context = Self.outageContext(under: rulebook, at: now)
    let rangePpm = priceRange(underlying, under: rulebook.terms)
    return tables.outages.complete(
      completed.record.round, of: underlying, after: completed.previous?.round, rangePpm: rangePpm,
      following: completed.anchorAddOn, in: context)
  }

  /// Postpones the announced rises of add-ons and price ranges by the `span` of real time before `blockTime`. Traders could not
  /// react in that time, so it does not count as notice (PERIOD-3).
  public mutating func postponeRises(by span: Timestamp, at blockTime: Timestamp, under rulebook: Rulebook) {
    // A shard's add-ons and ranges are its anchor's (SHARD-12).
    guard !rulebook.isShard else { return }
    tables.outages.postponeRises(by: span)
    let marketSpan = rulebook.marketTime(at: blockTime) - rulebook.marketTime(at: blockTime - span)
    for key in tables.ranges.sortedKeys() {
      guard var record = tables.ranges[key], record.next > record.range else { continue }
      record.pause(for: marketSpan)
      tables.ranges.put(record, for: key)
    }
  }

  private static func outageContext(under rulebook: Rulebook, at now: Timestamp) -> OutageContext {
    // A committee of 3f + 1 tolerates f faulty validators.
    let faults = max(0, rulebook.validators.count - 1) / 3
    return OutageContext(
      time: now, now: rulebook.round(at: now), faults: faults, mostPpm: rulebook.parameter(.outageMostPpm))
  }
}
