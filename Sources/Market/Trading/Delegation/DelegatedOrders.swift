// The orders of delegated keys: noting which key placed what, and cancelling them when the key is revoked (KEY-2).

import Ledger
public import MarketState
public import Primitives

extension Trading {
  /// Attributes everything that a finished transaction has placed, amended or quoted to its signer.
  public mutating func recordSigner(_ key: PublicKey, isDelegated: Bool, in market: MarketState) {
    guard market.era.rules.recordsOrderSigners else { return }
    for order in market.transaction.outcome.orders where order.state == .open || order.state == .waiting {
      if !isDelegated {
        tables.signers.forget(order.id)
      } else if tables.orders.contains(OrderKey(order.id)) || tables.triggers.contains(OrderKey(order.id)) {
        // The receipt alone does not tell, because a later action of the transaction may have ended the order.
        tables.signers.assign(order.id, to: key)
      }
    }
  }

  /// Revokes a key, and cancels its orders and triggers. This also works for a key that has already expired or been
  /// revoked, as long as it has any.
  public mutating func revokeAndCancel(
    _ key: PublicKey, at actionIndex: UInt16, account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    // The search examines every holding, order and trigger, and pays for that like a mass cancel.
    let owner = market.portfolios[account].owner
    let triggerCount = triggerPlaces.count(owner)
    let looks = 1 + market.portfolios[account].holdingCount + market.portfolios[account].openOrders + triggerCount
    guard market.transaction.spendLooks(looks) else { throw Rejection(.limitReached) }
    market.block.charge(work: looks)

    let accountID = market.portfolios[account].id
    var ids: [OrderID] = []
    for id in orderNumbers(of: accountID, in: market) where tables.signers[id] == key {
      if Mutant.has(.revokedKeyKeepsStops), !tables.orders.contains(OrderKey(id)) { continue }
      ids.append(id)
    }
    let wasDelegated = (try? market.revoke(key, account: account)) != nil
    guard wasDelegated || !ids.isEmpty else { throw Rejection(.unknownKey) }
    cancel(all: ids, at: actionIndex, in: &market)
  }

  /// The numbers of an account's open orders, followed by those of its triggers.
  public func orderNumbers(of id: AccountID, in market: MarketState) -> [OrderID] {
    guard let account = market.portfolios.find(id) else { return [] }
    return market.portfolios.orders(of: account).flatMap(\.ids) + triggers(of: account, .all, in: market)
  }
}
