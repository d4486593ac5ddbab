// The dead man's switch: an account that sends nothing for the span of its lease loses its open orders (Q3).
//
// A renewal changes only the lease's record. The queue of deadlines holds, for every lease, some time that is not later
// than its end, and learns the true end when that time comes.

import Ledger
public import MarketState
public import Primitives

extension Trading {
  /// Starts or changes the account's lease. A span of 0 removes it.
  public mutating func setLease(_ span: Timestamp, account: AccountIndex, in market: MarketState) throws(Rejection) {
    guard span >= 0, span <= Limits.maxLease else { throw Rejection(.badTime) }
    let key = market.portfolios[account].key
    guard span > 0 else {
      tables.leases.remove(key)
      return
    }
    let until = market.now.saturatingAdding(span)
    let formerUntil = tables.leases[key]?.until ?? .max
    if until < formerUntil { deadlines.leases.insert(key.id, at: until) }
    tables.leases.put(LeaseRecord(span: span, until: until), for: key)
  }

  /// Restarts the account's lease, if it has one. Every executed transaction of the account does this.
  public mutating func renewLease(_ account: AccountIndex, in market: MarketState) {
    guard tables.leases.count > 0 else { return }
    let now = market.now
    tables.leases.update(market.portfolios[account].key) { $0.until = now.saturatingAdding($0.span) }
  }

  /// Ends the leases that have run out, at the beginning of a block.
  public mutating func endLeases(in market: inout MarketState) {
    let due = deadlines.leases.take(until: market.now)
    guard !due.isEmpty else { return }
    // The queue's times depend on when the node last started, so only the order of accounts is the same on all nodes.
    var accounts: Set<AccountIndex> = []
    for deadline in due {
      if let account = market.portfolios.find(deadline.key) { accounts.insert(account) }
    }
    for account in accounts.sorted() {
      let key = market.portfolios[account].key
      guard let until = tables.leases[key]?.until else { continue }
      if until <= market.now {
        endLease(of: account, in: &market)
      } else {
        deadlines.leases.insert(key.id, at: until)
      }
    }
  }

  private mutating func endLease(of account: AccountIndex, in market: inout MarketState) {
    tables.leases.remove(market.portfolios[account].key)
    market.emit(.leaseEnded(account: market.portfolios[account].id))
    let orders = market.portfolios.orders(of: account).flatMap(\.ids)
    cancelOrders(orders, .lease, in: &market)
    // A reduce-only stop stays, because it protects an owner who is absent (TRIG-3).
    let openingTriggers = triggers(of: account, in: market) { !$0.order.reduceOnly }
    cancelTriggers(openingTriggers, .lease, in: &market)
  }
}
