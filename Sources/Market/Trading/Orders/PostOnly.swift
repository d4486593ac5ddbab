// Post-only orders, which never take liquidity. One that would trade on arrival is rejected or, if it asks for that,
// slides to the best price at which it does not trade (rule 11).

import MarketState
import Primitives

extension Trading {
  /// Whether the order would trade on arrival.
  func crosses(_ order: PlaceOrder, _ number: InstrumentIndex, in market: MarketState) -> Bool {
    guard let best = oppositePrice(number, order.side, in: market) else { return false }
    return order.side == .buy ? best <= order.price : best >= order.price
  }

  /// Moves an order that would trade to the best price at which it does not. If no such price is in range, the order
  /// keeps its price and is rejected later for crossing.
  func slide(_ order: inout PlaceOrder, _ number: InstrumentIndex, tick: Price, in market: MarketState) {
    let price = passivePrice(order.price, order.side, number, tick: tick, in: market)
    if order.allows(price: price) { order.price = price }
  }

  /// Returns `price` if it does not trade, and otherwise the best price on the tick that does not. The result may be
  /// out of range for an order.
  func passivePrice(_ price: Price, _ side: Side, _ number: InstrumentIndex, tick: Price, in market: MarketState)
    -> Price
  {
    guard let best = oppositePrice(number, side, in: market) else { return price }
    if side == .buy {
      let tickBelowOffer = Self.roundDown(best - 1, toTick: tick)
      return min(price, tickBelowOffer)
    }
    let tickAboveBid = -Self.roundDown(-best - 1, toTick: tick)
    return max(price, tickAboveBid)
  }

  /// The best price that an order on this side could trade at. For a combo that includes the price implied by its legs'
  /// books.
  private func oppositePrice(_ number: InstrumentIndex, _ side: Side, in market: MarketState) -> Price? {
    let direct = orderBooks[number, side.opposite].best
    guard market.marks[number].id.isCombo, let implied = impliedPrice(number, side, in: market) else { return direct }
    guard let direct else { return implied }
    return side == .buy ? min(direct, implied) : max(direct, implied)
  }

  /// Rounds towards minus infinity. A combo's price may be negative, and an implied price may lie between ticks.
  private static func roundDown(_ price: Price, toTick tick: Price) -> Price {
    var excess = price % tick
    if excess < 0 { excess += tick }
    return price - excess
  }
}
