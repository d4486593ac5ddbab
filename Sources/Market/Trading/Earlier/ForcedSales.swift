// Forced sales before the risk rules of version 5.

public import MarketState
public import Primitives

extension EarlierRules {
  /// In version 4 a forced sale pays the taker's fee. So during an auction it may trade at a price that just pays that fee.
  static func forcedGainMax(_ number: InstrumentIndex, state: InstrumentState, width: Price, in market: MarketState)
    -> Price
  {
    guard state == .auction else { return width }
    return market.marks.rates[market.marks[number].underlying].takerFee * Limits.pricePerLot
  }
}

extension Trading {
  /// Matches a liquidation order against the whole book at the makers' prices, as protocol versions 1 to 3 do. Returns
  /// the lots that did not trade.
  public mutating func force(_ order: PlaceOrder, at numbers: OrderPlace, in market: inout MarketState) -> Quantity {
    let id = market.log.takeOrderNumber()
    var taker = Taker(order, id: id, account: numbers.account, instrument: numbers.instrument, priority: id)
    match(&taker, in: &market)
    return taker.remaining
  }
}
