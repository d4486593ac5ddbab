// An account's value on the first expiry of its positions in one underlying, as a function of the settlement price.

import Clearing
import Pricing
import Primitives

struct ExpiryPayoff {
  let expiry: Timestamp
  private let positions: [AccountGreeks.Position]
  private let firstForward: Price
  private let valueNow: Amount

  /// Nil without a position. `valueNow` is the whole account's, so whatever is not in `positions` keeps its present value.
  init?(_ positions: [AccountGreeks.Position], valueNow: Amount) {
    guard let first = positions.map(\.greeks).min(by: { $0.instrument.expiry < $1.instrument.expiry }) else {
      return nil
    }
    expiry = first.instrument.expiry
    firstForward = max(1, first.forward)
    self.positions = positions
    self.valueNow = valueNow
  }

  /// The values at these ascending prices, and at each strike of the first expiry that lies among them.
  func points(atAndBetween prices: [Price]) -> [RiskOutlook.Point] {
    guard let lowest = prices.first, let highest = prices.last else { return [] }
    let strikes = positions.map(\.greeks.instrument).filter { $0.expiry == expiry && $0.kind != .future }.map(\.strike)
    return Set(prices + strikes.filter { $0 > lowest && $0 < highest }).sorted().map { price in
      RiskOutlook.Point(price: price, value: value(settlingAt: price))
    }
  }

  private func value(settlingAt settlement: Price) -> Amount {
    var value = Int128(valueNow)
    for position in positions {
      // The engine values whole lots, and rounds each in this way.
      let before = Valuation.perLot(position.greeks.values.price)
      let after = Valuation.perLot(price(of: position.greeks, settlingAt: settlement))
      value += Int128(position.quantity) * Int128(after - before)
    }
    return Amount(clamping: value)
  }

  private func price(of contract: InstrumentGreeks, settlingAt settlement: Price) -> Price {
    let id = contract.instrument
    let scaled = Price(clamping: Int128(settlement) * Int128(contract.forward) / Int128(firstForward))
    let forward = min(Limits.maxPrice, max(Limits.pricePerLot, scaled))
    guard id.kind != .future else { return forward }
    let totalVolatility = YearRoot(nanoseconds: id.expiry - expiry).totalVolatility(contract.volatility)
    return Black76.price(
      id.kind == .call ? .call : .put, forward: forward, strike: id.strike, totalVolatility: totalVolatility)
  }
}
