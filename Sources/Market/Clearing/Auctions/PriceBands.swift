// Price bands around the mark: B1 for what an order may say, B2 for what the book may trade, B3 for both in volatility.

import Ledger
import Primitives

extension ClearingHouse {
  /// B2: prices at which the book may trade.
  func tradeBand(_ number: InstrumentIndex) -> ClosedRange<Price> {
    let rules = terms.trading
    let (low, high) = bounds(number, rules.bandOfMark, rules.bandOfIndex, rules.bandOfVolatility)
    return max(0, low)...high
  }

  /// STOP-5: how far from the mark a forced sale may trade. It has its own limit, so BAND-1 never narrows this.
  func forcedWidth(_ number: InstrumentIndex) -> Price {
    let rules = terms.trading
    guard rules.hasBand else { return Limits.maxPrice }
    let own = tradeBand(number).upperBound - (marks[number].price ?? 0)
    return rules.bandOfIndex > 0 ? max(own, width(number, rules.bandOfMark, rules.bandOfIndex, 0).width) : own
  }

  /// B1: an order may not pay, or take, worse than this.
  func isWithinLimit(_ order: PlaceOrder, _ number: InstrumentIndex) -> Bool {
    guard terms.trading.hasLimit, marks[number].mark != nil else { return true }
    let rules = terms.trading
    let (low, high) = bounds(number, rules.limitOfMark, rules.limitOfIndex, rules.limitOfVolatility)
    return order.side == .buy ? order.price <= high : order.price >= low
  }

  /// BAND-1: vega alone leaves no room near expiry or far from the money, and elsewhere can exceed the whole value.
  private func bounds(
    _ number: InstrumentIndex, _ ofMark: Int64, _ ofIndex: Int64, _ ofVolatility: Int64
  ) -> (low: Price, high: Price) {
    let (mark, width) = self.width(number, ofMark, ofIndex, ofVolatility)
    guard ofVolatility > 0, ofIndex > 0, checksSolvency, marks[number].kind.isOption else {
      return (mark - width, mark + width)
    }
    let delta = Int128(max(100_000, abs(marks[number].delta)))
    let move = Int128(marks.index(under: number)) * Int128(ofIndex) * delta / 10_000_000
    let share = min(max(Int128(mark) * Int128(ofMark), move) / 1_000_000, Int128(Limits.maxPrice))
    let least = max(Price(share), record(of: number).tick)
    let below = Price(Int128(mark) * Int128(width) / Int128(max(1, mark + width)))
    return (mark - max(least, Mutant.has(.optionBandReachesZero) ? width : below), mark + max(least, width))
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
