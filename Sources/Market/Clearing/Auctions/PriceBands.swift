// Price bands around the mark: B1 for what an order may say, B2 for what the book may trade, B3 for both in volatility.

import Ledger
import Primitives

extension ClearingHouse {
  /// B2: prices at which the book may trade.
  func tradeBand(_ number: InstrumentIndex) -> ClosedRange<Price> {
    let rules = terms.trading
    let (mark, width) = self.width(number, rules.bandOfMark, rules.bandOfIndex, rules.bandOfVolatility)
    return max(0, mark - width)...(mark + width)
  }

  /// B1: an order may not pay, or take, worse than this.
  func isWithinLimit(_ order: PlaceOrder, _ number: InstrumentIndex) -> Bool {
    guard terms.trading.hasLimit, marks[number].mark != nil else { return true }
    let rules = terms.trading
    let (mark, width) = self.width(number, rules.limitOfMark, rules.limitOfIndex, rules.limitOfVolatility)
    return order.side == .buy ? order.price <= mark + width : order.price >= mark - width
  }

  /// The mark of a contract, and the larger of the two shares, or for an option what the volatility changes it by, at least a
  /// tick; all far below the limits of Int64. The mark of a combo may be negative.
  private func width(
    _ number: InstrumentIndex, _ ofMark: Int64, _ ofIndex: Int64, _ ofVolatility: Int64
  ) -> (mark: Price, width: Price) {
    let mark = marks[number].price ?? 0
    if ofVolatility > 0, marks[number].kind.isOption {
      // Vega is for a hundredth.
      let width = Int128(marks[number].vega * Limits.pricePerLot) * Int128(ofVolatility) / 10_000
      let tick = record(of: number).tick
      let least: Price = Mutant.has(.bandNarrowerThanTick) ? 0 : tick
      return (mark, max(least, Int64(clamping: min(width, Int128(Limits.maxPrice)))))
    }
    // No limit; the mark of a combo can be farther from its price than the highest price.
    guard ofMark > 0 || ofIndex > 0 else { return (mark, .max / 2) }
    let index = marks.index(under: number)
    let width = max(Int128(abs(mark)) * Int128(ofMark), Int128(index) * Int128(ofIndex)) / 1_000_000
    let whole: Price = Int64(clamping: min(width, Int128(Limits.maxPrice)))
    // MARK-1: only the open share of the settlement price can still move.
    guard let forecast = marks[number].forecast else { return (mark, whole) }
    let tick = record(of: number).tick
    return (mark, max(min(whole, tick), forecast.open(whole)))
  }
}

extension TradingRules {
  var hasLimit: Bool { limitOfMark > 0 || limitOfIndex > 0 || limitOfVolatility > 0 }
  var hasBand: Bool { bandOfMark > 0 || bandOfIndex > 0 || bandOfVolatility > 0 }
}
