// The dead man's switch before version 7. It belonged to the account: any key renewed it, and it cancelled every key's orders.

import Ledger
public import MarketState
import Primitives

extension EarlierRules {
  /// A key that may only cancel could start a lease, but could not change its span.
  static func permitLease(
    _ span: Timestamp, _ terms: Delegation, account: AccountIndex, trading: borrowing Trading, in market: MarketState
  ) throws(Rejection) {
    let currentSpan = trading.tables.leases[market.portfolios[account].key]?.span ?? span
    if terms.scope.contains(.trade) { return }
    guard terms.scope.contains(.cancel), span == currentSpan else { throw Rejection(.notAuthorized) }
  }

  static func setLease(_ span: Timestamp, account: AccountIndex, trading: inout Trading, in market: MarketState)
    throws(Rejection)
  {
    guard span >= 0, span <= Limits.maxLease else { throw Rejection(.badTime) }
    let key = market.portfolios[account].key
    guard span > 0 else {
      trading.tables.leases.remove(key)
      return
    }
    let until = market.now.saturatingAdding(span)
    let formerUntil = trading.tables.leases[key]?.until ?? .max
    if until < formerUntil { trading.deadlines.leases.insert(key.id, at: until) }
    trading.tables.leases.put(LeaseRecord(span: span, until: until), for: key)
  }

  static func renewLease(_ account: AccountIndex, trading: inout Trading, in market: borrowing MarketState) {
    guard trading.tables.leases.count > 0 else { return }
    let now = market.now
    trading.tables.leases.update(market.portfolios[account].key) { $0.until = now.saturatingAdding($0.span) }
  }

  static func endLease(ifDueFor account: AccountIndex, trading: inout Trading, in market: inout MarketState) {
    let key = market.portfolios[account].key
    guard let until = trading.tables.leases[key]?.until else { return }
    guard until <= market.now else { return trading.deadlines.leases.insert(key.id, at: until) }
    trading.tables.leases.remove(key)
    market.emit(.leaseEnded(account: key.id))
    let orders = market.portfolios.orders(of: account).flatMap(\.ids)
    trading.cancelOrders(orders, .lease, in: &market)
    let openingTriggers = trading.triggers(of: account, in: market) { !$0.order.reduceOnly }
    trading.cancelTriggers(openingTriggers, .lease, in: &market)
  }
}

extension Trading {
  /// The upgrade to version 7. The state does not say which key set an account's lease, so each key gets a copy that may trade
  /// or still has orders.
  public mutating func handLeasesToKeys(in market: MarketState) {
    guard market.era.leasesBelongToKeys else { return }
    for account in tables.leases.sortedKeys() {
      guard let lease = tables.leases.remove(account) else { continue }
      var keys = Set(market.validDelegations(of: account.id).filter { $0.scope.contains(.trade) }.map(\.key))
      keys.insert(PublicKey(words: market.ownerID(of: account.id).words))
      for id in orderNumbers(of: account.id, in: market).sorted() where keys.count < Limits.maxLeases {
        if let signer = tables.signers[id] { keys.insert(signer) }
      }
      storeLeases(keys.sorted().map { KeyLease(key: $0, span: lease.span, until: lease.until) }, of: account)
    }
  }
}
