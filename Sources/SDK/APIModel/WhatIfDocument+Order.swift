// The question that explains the rejection of an order for margin.

public import ClearingModel
public import Primitives

extension WhatIfDocument {
  /// What the account's margin would be if this order came to rest now.
  public init(resting order: PlaceOrder, of account: AccountID, underlyings: [UnderlyingTerms]) {
    let resting = Order(
      instrument: InstrumentName.format(order.instrument, underlyings: underlyings), side: order.side.name,
      quantity: lots(order.quantity), price: money(order.price))
    self.init(account: account.hex, orders: [resting])
  }
}
