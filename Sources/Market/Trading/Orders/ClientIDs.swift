// Client ids: the numbers that an account chooses for its own orders.
//
// A client id lets the account name an order before it knows the order's number, and makes it safe to send an order
// twice. It stays taken for as long as its command is remembered or its order is open, whichever is longer (rule 7).

import Ledger
public import MarketState
import Primitives

extension Trading {
  func checkClientID(of order: PlaceOrder, _ account: AccountIndex, in market: MarketState) throws(Rejection) {
    guard let clientID = order.clientID else { return }
    guard Self.resolve(.client(clientID), account, in: market) == nil else { throw Rejection(.duplicateClientId) }
  }

  /// The number of one of the account's open orders, or of one of its triggers that has not fired.
  func find(_ reference: OrderReference, _ account: AccountIndex, in market: MarketState) throws(Rejection) -> OrderID {
    guard let id = Self.resolve(reference, account, in: market), holder(of: id) == market.portfolios[account].id else {
      throw Rejection(.unknownOrder)
    }
    return id
  }

  /// The order number that a reference stands for. That order may be gone, or belong to another account.
  static func resolve(_ reference: OrderReference, _ account: AccountIndex, in market: MarketState) -> OrderID? {
    switch reference {
    case .order(let number): number
    case .client(let clientID): market.commands.orders[AccountWord(account, clientID)]
    }
  }

  private func holder(of id: OrderID) -> AccountID? {
    if let slot = tables.orders.slot(of: OrderKey(id)) { return tables.orders.read(slot: slot) { $0.account } }
    return tables.triggers[OrderKey(id)]?.account
  }

  /// Frees the client id of an order or a trigger that has ended, if it has outlived the memory of its command.
  /// Otherwise the id becomes free when that memory expires.
  mutating func releaseClientID(
    _ clientID: UInt64?, of id: OrderID, by owner: AccountID, placed: Timestamp, in market: inout MarketState
  ) {
    guard let clientID, placed + CommandMemory.lifetime < market.now else { return }
    guard let account = market.portfolios.find(owner) else { return }
    market.commands.forget(.order(clientID, id), of: account)
  }

  /// Sets the time of placing to now for this block's orders and triggers that have client ids.
  ///
  /// A sealed batch executes at the time of its close, but its client ids are remembered from its opening, so that a
  /// retry during a long lock is still a duplicate. An order frees its id by its own time of placing, which must
  /// therefore match the block's record of commands (rule 7).
  public mutating func dateClientOrders(in market: MarketState) {
    let now = market.now
    for case (_, .order(_, let id)) in market.commands.unstored {
      tables.orders.update(OrderKey(id)) { $0.placed = now }
      tables.triggers.update(OrderKey(id)) { $0.placed = now }
    }
  }
}
