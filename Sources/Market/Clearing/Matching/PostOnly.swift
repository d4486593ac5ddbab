// Post-only orders (rule 11): one that would trade is refused, or slides to the best price at which it does not.

import Primitives

extension ClearingHouse {
  /// What an order of this side would trade at: the best price of the other side and, for a combo, of the legs' books.
  private func oppositePrice(_ number: InstrumentIndex, _ side: Side) -> Price? {
    let best = orderBooks[number, side.opposite].best
    guard marks[number].id.isCombo, let implied = impliedPrice(number, side) else { return best }
    return best.map { side == .buy ? min($0, implied) : max($0, implied) } ?? implied
  }

  func crosses(_ order: PlaceOrder, _ number: InstrumentIndex) -> Bool {
    guard let best = oppositePrice(number, order.side) else { return false }
    return order.side == .buy ? best <= order.price : best >= order.price
  }

  /// Gives an order that would take the best price at which it does not; where there is none it is left, and refused.
  func slide(_ order: inout PlaceOrder, _ number: InstrumentIndex, tick: Price) {
    let price = passivePrice(order.price, order.side, number, tick: tick)
    guard price.magnitude <= Limits.maxPrice.magnitude, price > 0 || order.instrument.isCombo else { return }
    order.price = price
  }

  /// The price, or the best one on the tick that takes nothing. It may be none that an order can have.
  func passivePrice(_ price: Price, _ side: Side, _ number: InstrumentIndex, tick: Price) -> Price {
    guard let best = oppositePrice(number, side) else { return price }
    return side == .buy
      ? min(price, Self.multiple(of: tick, upTo: best - 1)) : max(price, -Self.multiple(of: tick, upTo: -best - 1))
  }

  /// Prices of combos may be negative, and those of the legs' books beside the tick.
  private static func multiple(of tick: Price, upTo price: Price) -> Price {
    let rest = price % tick
    return price - (rest < 0 ? rest + tick : rest)
  }
}
