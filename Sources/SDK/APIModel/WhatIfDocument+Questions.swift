// What-if questions as clients make them.

public import ClearingModel
public import Primitives

extension WhatIfDocument {
  /// Asks what trades at the mark would do to an account.
  ///
  /// - Parameter trades: The quantity of each instrument, by its name. Zeros are left out.
  public init(account: String, trades: [String: Quantity]) {
    self.account = account
    positions = trades.filter { $0.value != 0 }.map {
      Trade(instrument: $0.key, quantity: Decimal.format($0.value, scale: Decimal.quantityScale))
    }
  }

  /// Asks what the account's margin would be if this order came to rest now.
  public init(resting order: PlaceOrder, of account: AccountID, underlyings: [UnderlyingTerms]) {
    let name = InstrumentName.format(order.instrument, underlyings: underlyings)
    self.account = account.hex
    orders = [Order(instrument: name, side: order.side.name, quantity: lots(order.quantity), price: money(order.price))]
  }
}

extension WhatIfDocument.Move {
  public init(of underlying: String, spotPpm: Int64, volatilityPpm: Int64, time: Int64) {
    self.underlying = underlying
    spot = Decimal.format(spotPpm, scale: 6)
    volatility = Decimal.format(volatilityPpm, scale: 6)
    days = Decimal.format(time / (Duration64.day / Duration64.second), scale: 9)
  }
}
