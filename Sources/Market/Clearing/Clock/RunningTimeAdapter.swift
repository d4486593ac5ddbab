// PERIOD-3: the engine's periods that an outage prolongs (docs/spec/protocol/periods.md).
//
// Their records hold times of day, which proofs and released clients read. So the ends move, and nothing else needs a second clock.

import Governance
import Ledger
import Outage
import Primitives

extension ClearingHouse {
  /// PERIOD-2, PERIOD-4: on the parent's state.
  mutating func measureOutage() {
    let gap = block.time - block.timeBefore
    let wasIdle = rules.pausesPeriods && !hadPrices()
    block.outage = RunningTime.outage(inGap: gap, wasIdle: wasIdle)
    block.wasMarketStopped = (wasIdle || block.isHeld) && portfolios.tables.positions.count > 0
  }

  /// In a block that is not waiting, before any period can end or begin.
  mutating func prolongPeriods() {
    guard rules.pausesPeriods, !Mutant.has(.periodsRunInOutage) else { return }
    let (outage, before) = (block.outage, block.timeBefore)
    prolongNotices(by: block.wasMarketStopped ? block.time - before : outage)
    guard outage > 0 else { return }
    prolongWithdrawalDelays(by: outage)
    tables.instantOutflow.update(SingletonKey()) { $0.pause(for: outage) }
    tables.governance.prolongPeriods(by: outage, at: block.time)
    tables.defaults.prolongReliefs(by: outage, runningAt: before)
    for id in tables.auctions.sortedKeys() {
      guard let until = tables.auctions[id]?.until, until > before, until < .max else { continue }
      tables.auctions.update(id) { $0.until = until.saturatingAdding(outage) }
    }
    for id in tables.cooldowns.sortedKeys() {
      guard let until = tables.cooldowns[id]?.until, until > before else { continue }
      tables.cooldowns.update(id) { $0.until = until.saturatingAdding(outage) }
    }
  }

  private mutating func prolongNotices(by span: Timestamp) {
    guard span > 0 else { return }
    let key = SingletonKey()
    if tables.amendments[key]?.announced.isEmpty == false { tables.amendments.update(key) { $0.postpone(by: span) } }
    if tables.marginNotice[key]?.isOver == false { tables.marginNotice.update(key) { $0.pause(for: span) } }
    if tables.stopNotice[key]?.isOver == false { tables.stopNotice.update(key) { $0.pause(for: span) } }
    // SHARD-12: a shard's add-ons and ranges are its anchor's.
    guard !isShard else { return }
    tables.outages.postponeRises(by: span)
    let marketSpan = marketTime(at: block.time) - marketTime(at: block.time - span)
    for key in tables.ranges.sortedKeys() {
      guard var record = tables.ranges[key], record.next > record.range else { continue }
      record.pause(for: marketSpan)
      tables.ranges.put(record, for: key)
    }
  }

  /// Whether any index still allowed orders in the parent block (rule 19). Mutating, so that the house is not copied.
  private mutating func hadPrices() -> Bool {
    for place in terms.underlyings.indices {
      guard let index = tables.feeds[FeedKey(UnderlyingID(truncatingIfNeeded: place))] else { continue }
      if block.timeBefore - index.time <= Limits.cancelOnlyAfter { return true }
    }
    return false
  }
}
