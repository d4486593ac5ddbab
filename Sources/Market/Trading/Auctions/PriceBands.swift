// The two ranges of prices around an instrument's mark.
//
// The order price limit rejects an order that would pay far too much or accept far too little (B1). The narrower
// trading band bounds the prices at which a book trades without an auction (B2). Each is as wide as a share of the mark
// or of the index, whichever is larger, or for an option as wide as some points of volatility (B3, BAND-1).
//
// For example, with a mark of 2,000, an index of 100,000 and a band of 0.5 % of the index, the book trades from 1,500
// to 2,500.

import Ledger
public import MarketState
public import Primitives

/// The parameters of one range. Zero turns a parameter off.
private struct BandParameters {
  var ofMarkPpm: Int64
  var ofIndexPpm: Int64
  /// In parts per million of annual volatility. It applies to options only.
  var ofVolatilityPpm: Int64

  static var ppmPerWhole: Int128 { 1_000_000 }
  /// Vega is the change of value for one point of volatility, which is a hundredth.
  static var ppmPerVolatilityPoint: Int128 { 10_000 }
  /// An option's range is at least as wide as that of an option with a delta of 0.1 (BAND-1).
  static var deltaMinPpm: Int64 { 100_000 }
  /// An option's range covers a move of the index by a tenth of `ofIndexPpm` (BAND-1).
  static var indexMoveDivisor: Int128 { 10 }
  /// Stands for no limit. `Limits.maxPrice` would not do, as a combo's price can be farther than that from its mark.
  static var unlimitedWidth: Price { .max / 2 }
}

extension TradingRules {
  var hasLimit: Bool { limitOfMark > 0 || limitOfIndex > 0 || limitOfVolatility > 0 }
  public var hasBand: Bool { bandOfMark > 0 || bandOfIndex > 0 || bandOfVolatility > 0 }

  fileprivate var orderLimit: BandParameters {
    BandParameters(ofMarkPpm: limitOfMark, ofIndexPpm: limitOfIndex, ofVolatilityPpm: limitOfVolatility)
  }

  fileprivate var tradingBand: BandParameters {
    BandParameters(ofMarkPpm: bandOfMark, ofIndexPpm: bandOfIndex, ofVolatilityPpm: bandOfVolatility)
  }
}

extension Trading {
  /// The prices at which the book may trade (B2).
  public func tradeBand(_ number: InstrumentIndex, in market: MarketState) -> ClosedRange<Price> {
    let bounds = bounds(of: number, market.terms.trading.tradingBand, in: market)
    return max(0, bounds.low)...bounds.high
  }

  /// How far from the mark a forced sale may trade. A forced sale has a price limit of its own, so an option's narrow
  /// band never holds it to less than the general width (STOP-5, BAND-1).
  public func forcedSaleWidth(_ number: InstrumentIndex, in market: MarketState) -> Price {
    guard market.terms.trading.hasBand else { return Limits.maxPrice }
    let mark = market.marks[number].price ?? 0
    let upperWidth = tradeBand(number, in: market).upperBound - mark
    let band = market.terms.trading.tradingBand
    guard band.ofIndexPpm > 0 else { return upperWidth }
    return max(upperWidth, generalWidth(of: number, mark: mark, band, in: market))
  }

  /// Whether a buy order is priced at most the limit's width above the mark, or a sell order that far below it (B1).
  func isWithinLimit(_ order: PlaceOrder, _ number: InstrumentIndex, in market: MarketState) -> Bool {
    guard market.terms.trading.hasLimit, market.marks[number].mark != nil else { return true }
    let bounds = bounds(of: number, market.terms.trading.orderLimit, in: market)
    return order.side == .buy ? order.price <= bounds.high : order.price >= bounds.low
  }

  /// The ends of a range. They stay far within `Int64`, and may be negative, as may the mark of a combo.
  private func bounds(
    of number: InstrumentIndex, _ band: BandParameters, in market: MarketState
  ) -> (low: Price, high: Price) {
    let mark = market.marks[number].price ?? 0
    guard band.ofVolatilityPpm > 0, market.marks[number].kind.isOption else {
      let width = generalWidth(of: number, mark: mark, band, in: market)
      return (mark - width, mark + width)
    }
    let width = volatilityWidth(of: number, band, in: market)
    return optionBounds(of: number, mark: mark, width: width, band, in: market)
  }

  /// The ends of an option's range, given the width that its vega calls for.
  ///
  /// Vega alone leaves no room near expiry or far from the money, and elsewhere can exceed the option's whole value. So a
  /// range that also has a share of the index has a least width, and reaches down by the same ratio as it reaches up (BAND-1).
  @inline(__always)
  private func optionBounds(
    of number: InstrumentIndex, mark: Price, width: Price, _ band: BandParameters, in market: MarketState
  ) -> (low: Price, high: Price) {
    guard market.era.checksSolvency else { return (mark - width, mark + width) }
    guard band.ofIndexPpm > 0 else { return (mark - width, mark + width) }
    let widthMin = optionWidthMin(of: number, mark: mark, band, in: market)
    let sameRatioBelow = Price(Int128(mark) * Int128(width) / Int128(max(1, mark + width)))
    let widthBelow = Mutant.has(.optionBandReachesZero) ? width : sameRatioBelow
    return (mark - max(widthMin, widthBelow), mark + max(widthMin, width))
  }

  /// The larger of the share of the mark and the share of the index.
  private func generalWidth(
    of number: InstrumentIndex, mark: Price, _ band: BandParameters, in market: MarketState
  ) -> Price {
    guard band.ofMarkPpm > 0 || band.ofIndexPpm > 0 else { return BandParameters.unlimitedWidth }
    let ofMark = Int128(abs(mark)) * Int128(band.ofMarkPpm)
    let ofIndex = Int128(market.marks.index(under: number)) * Int128(band.ofIndexPpm)
    let width = Price(clamping: min(max(ofMark, ofIndex) / BandParameters.ppmPerWhole, Int128(Limits.maxPrice)))
    guard let forecast = market.marks[number].forecast else { return width }
    // Shortly before expiry, only the part of the settlement price that is not yet fixed can still move (MARK-1).
    let tick = record(of: number, in: market).tick
    return max(min(width, tick), forecast.open(width))
  }

  /// What the range's points of volatility change an option's value by, and at least a tick (B3).
  private func volatilityWidth(of number: InstrumentIndex, _ band: BandParameters, in market: MarketState) -> Price {
    let changePerPoint = Int128(market.marks[number].vega * Limits.pricePerLot)
    let width = changePerPoint * Int128(band.ofVolatilityPpm) / BandParameters.ppmPerVolatilityPoint
    let tick = record(of: number, in: market).tick
    let widthMin = Mutant.has(.bandNarrowerThanTick) ? 0 : tick
    return max(widthMin, Price(clamping: min(width, Int128(Limits.maxPrice))))
  }

  /// The largest of a tick, the share of the mark, and what a small move of the index changes the option by (BAND-1).
  private func optionWidthMin(
    of number: InstrumentIndex, mark: Price, _ band: BandParameters, in market: MarketState
  ) -> Price {
    let deltaPpm = Int128(max(BandParameters.deltaMinPpm, abs(market.marks[number].delta)))
    let ofIndex = Int128(market.marks.index(under: number)) * Int128(band.ofIndexPpm)
    let ofIndexMove = ofIndex * deltaPpm / (BandParameters.ppmPerWhole * BandParameters.indexMoveDivisor)
    let ofMark = Int128(mark) * Int128(band.ofMarkPpm)
    let width = min(max(ofMark, ofIndexMove) / BandParameters.ppmPerWhole, Int128(Limits.maxPrice))
    return max(Price(width), record(of: number, in: market).tick)
  }
}
