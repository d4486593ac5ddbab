// An account's value on the first expiry of its positions in one underlying, if the index goes to some price and stays there.
//
// The expiry then settles at that price. Only in its last half hour is part of the settlement price fixed already, because that
// is a mean of the index (MARK-1). With ten minutes left, a fall of 3,000 lowers it by 1,000.

import Clearing
import Pricing
import Primitives

struct ExpiryPayoff {
  let expiry: Timestamp
  private let positions: [AccountGreeks.Position]
  private let index: Price
  private let valueNow: Amount
  /// The settlement price if the index stays where it is.
  private let settlementNow: Price
  /// How much of the settlement window is still to come, in nanoseconds.
  private let windowLeft: Int64
  /// The price to which later forwards keep their ratio: the first forward, or in the window the index.
  private let reference: Price

  /// Nil without a position that expires. `valueNow` is the whole account's, so whatever is not in `positions` keeps its present value.
  init?(_ positions: [AccountGreeks.Position], index: Price, valueNow: Amount) {
    let dated = positions.map(\.greeks).filter { !$0.instrument.isPerpetual }
    guard let first = dated.min(by: { $0.instrument.expiry < $1.instrument.expiry }) else {
      return nil
    }
    expiry = first.instrument.expiry
    self.positions = positions
    self.index = index
    self.valueNow = valueNow
    windowLeft = min(first.remaining, Limits.settlementWindow)
    let isInWindow = windowLeft < Limits.settlementWindow
    settlementNow = isInWindow ? first.forward : index
    reference = max(1, isInWindow ? index : first.forward)
  }

  /// The values at these ascending prices, and at those among them that settle the first expiry at one of its strikes.
  func points(atAndBetween prices: [Price], pause: () throws -> Void) rethrows -> [RiskOutlook.Point] {
    guard let lowest = prices.first, let highest = prices.last else { return [] }
    let strikes = positions.map(\.greeks.instrument).filter { $0.expiry == expiry && $0.kind != .future }.map(\.strike)
    let bends = strikes.compactMap(price(settlingAt:)).filter { $0 > lowest && $0 < highest }
    return try Set(prices + bends).sorted().map { price in
      try pause()
      return RiskOutlook.Point(price: price, value: value(at: price))
    }
  }

  private func settlement(at price: Price) -> Price {
    let move = (Int128(price) - Int128(index)) * Int128(windowLeft) / Int128(Limits.settlementWindow)
    return Price(clamping: Int128(settlementNow) + move)
  }

  /// The inverse of `settlement(at:)`. It is nil once the whole window has passed.
  private func price(settlingAt settlement: Price) -> Price? {
    guard windowLeft > 0 else { return nil }
    let move = (Int128(settlement) - Int128(settlementNow)) * Int128(Limits.settlementWindow) / Int128(windowLeft)
    return Price(clamping: Int128(index) + move)
  }

  private func value(at price: Price) -> Amount {
    var value = Int128(valueNow)
    for position in positions {
      // The engine values whole lots, and rounds each in this way.
      let before = Valuation.perLot(position.greeks.values.price)
      let after = Valuation.perLot(mark(of: position.greeks, at: price))
      value += Int128(position.quantity) * Int128(after - before)
    }
    return Amount(clamping: value)
  }

  private func mark(of contract: InstrumentGreeks, at price: Price) -> Price {
    let id = contract.instrument
    // A perpetual is marked on the index. The funding until the expiry is not known, so it is left out.
    guard !id.isPerpetual else { return price }
    let later = Price(clamping: Int128(price) * Int128(contract.forward) / Int128(reference))
    let forward = min(Limits.maxPrice, max(Limits.pricePerLot, id.expiry == expiry ? settlement(at: price) : later))
    guard id.kind != .future else { return forward }
    let totalVolatility = YearRoot(nanoseconds: id.expiry - expiry).totalVolatility(contract.volatility)
    return Black76.price(
      id.kind == .call ? .call : .put, forward: forward, strike: id.strike, totalVolatility: totalVolatility)
  }
}
