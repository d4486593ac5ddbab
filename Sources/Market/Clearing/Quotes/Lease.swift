// Dead-man leases: an account that is silent for too long loses its open orders.

import Ledger
import Primitives

extension ClearingHouse {
  /// Q3: every executed transaction of the account renews it; a span of 0 ends it.
  mutating func setLease(_ span: Timestamp, account: AccountIndex) throws(Rejection) {
    guard span >= 0, span <= Limits.maxLease else { throw Rejection(.badTime) }
    let key = portfolios[account].key
    guard span > 0 else {
      tables.leases.remove(key)
      return
    }
    let until = totals.timestamp.saturatingAdding(span)
    // The queue knows a time of every lease that is not later than its end.
    if (tables.leases[key]?.until ?? .max) > until { live.ends.leases.insert(key.id, at: until) }
    tables.leases.put(LeaseRecord(span: span, until: until), for: key)
  }

  mutating func renewLease(_ account: AccountIndex) {
    guard tables.leases.count > 0 else { return }
    let now = totals.timestamp
    tables.leases.update(portfolios[account].key) { $0.until = now.saturatingAdding($0.span) }
  }

  /// At the beginning of a block, in order of accounts: the queue may know older times of renewed leases.
  mutating func endLeases() {
    let due = live.ends.leases.take(until: totals.timestamp)
    guard !due.isEmpty else { return }
    for account in Set(due.compactMap { portfolios.find($0.key) }).sorted() {
      let key = portfolios[account].key
      guard let until = tables.leases[key]?.until else { continue }
      guard until <= totals.timestamp else {
        live.ends.leases.insert(key.id, at: until)
        continue
      }
      tables.leases.remove(key)
      emit(.leaseEnded(account: portfolios[account].id))
      cancelOrders(portfolios.orders(of: account).flatMap(\.ids), .lease)
      // TRIG-3: a stop that can only close is there for an owner who is silent.
      cancelTriggers(triggers(of: account) { !$0.order.reduceOnly }, .lease)
    }
  }
}
