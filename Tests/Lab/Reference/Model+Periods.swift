// PERIOD-2 to PERIOD-4: outages, and the periods that they prolong.

import Clearing
import Primitives

extension Model {
  /// Before the block changes anything.
  func outage(before block: BlockInput) -> (periods: Timestamp, notices: Timestamp) {
    guard block.detectsOutages else { return (0, 0) }
    let gap = time(of: block) - state.timestamp
    let isIdle = !state.feeds.contains { $0.key.expiry == 0 && state.timestamp - $0.value.time <= 10 * Self.second }
    let lost = isIdle && gap <= 70 * Self.second ? 0 : max(0, gap - 2 * Self.second)
    return (lost, isIdle && state.positions.values.contains { !$0.isEmpty } ? gap : lost)
  }

  mutating func prolongNotices(by outage: Timestamp) {
    for place in notices.indices { notices[place].from += outage }
    for (id, log) in state.outages where log.announced > log.rate { state.outages[id]?.nextAt += outage }
    let skipped = marketTime(state.timestamp) - marketTime(state.timestamp - outage)
    for (id, range) in state.ranges where range.next > range.now { state.ranges[id]?.time += skipped }
  }

  mutating func prolongPeriods(by outage: Timestamp, since before: Timestamp) {
    guard outage > 0 else { return }
    func later(_ end: Timestamp) -> Timestamp { end > before ? end.saturatingAdding(outage) : end }
    for (id, auction) in state.auctions { state.auctions[id]?.until = later(auction.until) }
    state.cooldowns = state.cooldowns.mapValues(later)
    if state.instantOutflow != (0, 0) { state.instantOutflow.time += outage }
    prolongDeposits(by: outage)
    guard let custody = inForce.custody, outage > 10 * Self.second else { return }
    for (number, pending) in state.withdrawals {
      guard let request = state.requests[number], request.authorised == nil else { continue }
      if pending.from % (86_400 * Self.second) == 0, pending.from > request.time + custody.delay { continue }
      let from = min(later(pending.from), state.timestamp + custody.delay)
      guard from > pending.from else { continue }
      state.withdrawals[number]?.from = from
      state.withdrawals[number]?.until = from + custody.lifetime
    }
  }
}
