// The sizes and prices at which a slice is offered to the book (LIQ-4, DEFAULT-2, DEFAULT-3).
//
// A *band* is a distance from the mark, to the debtor's disadvantage.

import Primitives
import Trading

extension EarlierRules {
  /// One order that a slice may be tried as.
  struct SliceAttempt {
    /// Positive for a purchase, and negative for a sale.
    let lots: Quantity
    let band: Price
    /// Whether the close-out budget pays for it, so that the account's own equity need not.
    var isFunded: Bool = false
  }

  /// What limits the band of one position's slices.
  private struct BandLimits {
    let instrument: InstrumentIndex
    /// The maintenance margin of the whole account. It is positive.
    let margin: Amount
    let widestBand: Price
    var feePerLot: Int128
  }

  /// The orders to try in turn, for the position `held`.
  static func sliceAttempts(
    of account: AccountIndex, _ number: InstrumentIndex, held: Quantity, defaults: DefaultManagement, trading: Trading,
    in market: inout MarketState
  ) -> [SliceAttempt] {
    let lots = -held.signum() * trading.sliceLots(of: number, held: held, in: market)
    let widest = widestBand(of: number, in: market)
    let atWidest = SliceAttempt(lots: lots, band: widest)
    let atMark = SliceAttempt(lots: lots, band: 0)
    guard market.era.rules.boundsDefaultCosts else { return [atWidest, atMark] }
    let state = standing(of: account, defaults: defaults, in: &market)
    guard state.maintenance > 0 else { return [] }
    let underlying = market.marks[number].underlying
    let takerFee = Int128(market.marks.rates[underlying].takerFee)
    var limits = BandLimits(instrument: number, margin: state.maintenance, widestBand: widest, feePerLot: takerFee)

    var closeOut = closeOutTerms(for: account, state, defaults: defaults, in: market)
    if state.equity < closeOut.limit {
      // The budget pays (DEFAULT-2). Rule 24 does not judge these orders, so they can count on the cap of an option's fee
      // (rule 16).
      if market.marks[number].kind.isOption {
        let highestPremium = (market.marks[number].mark ?? 0) + widest / Limits.pricePerLot
        limits.feePerLot = min(takerFee, MarginRates.share(Int128(highestPremium), market.terms.fees.premiumCap))
      }
      closeOut.offer = max(closeOut.offer, state.equity)
      let bandForAll = affordableBand(for: -held, of: account, paying: closeOut, within: limits, in: &market)
      let bandForSlice = affordableBand(for: lots, of: account, paying: closeOut, within: limits, in: &market)
      return [
        SliceAttempt(lots: -held, band: bandForAll, isFunded: true),
        SliceAttempt(lots: lots, band: bandForSlice, isFunded: true),
      ]
    }

    // The account's own equity pays (DEFAULT-3). One that another's default has hit pays only the least budget (DEFAULT-8).
    let excused = isExcused(account, state, in: market)
    let means = excused ? min(state.equity, CloseOutRecord.leastBudget(for: state.maintenance)) : state.equity
    let ownTerms = CloseOutTerms(offer: means, limit: means)
    let affordable = affordableBand(for: lots, of: account, paying: ownTerms, within: limits, in: &market)
    let atAffordable = SliceAttempt(lots: lots, band: affordable)
    return excused ? [atAffordable, atMark] : [atWidest, atAffordable, atMark]
  }

  /// The widest band at which the lots cost no larger a share of the terms than the share of the margin that they free.
  private static func affordableBand(
    for lots: Quantity, of account: AccountIndex, paying terms: CloseOutTerms, within limits: BandLimits,
    in market: inout MarketState
  ) -> Price {
    let mark = market.marks[limits.instrument].mark ?? 0
    let fill = Hypothesis(instrument: limits.instrument, lots: lots, price: mark * Limits.pricePerLot, fills: true)
    let freed = max(0, marginFreed(by: fill, of: account, in: &market))
    let marginTimesLots = Int128(limits.margin) * Int128(lots.magnitude)
    let offerPerLot = Int128(terms.offer) * freed / marginTimesLots
    let limitPerLot = Int128(terms.limit) * freed / marginTimesLots - limits.feePerLot
    let band = min(offerPerLot, limitPerLot) * Int128(Limits.pricePerLot)
    return min(limits.widestBand, Price(clamping: band))
  }

  /// No slice trades further from the mark than a share of the mark, or a share of the index (LIQ-4).
  private static func widestBand(of number: InstrumentIndex, in market: MarketState) -> Price {
    let terms = market.terms.liquidation
    let mark = Int128((market.marks[number].mark ?? 0) * Limits.pricePerLot)
    let index = Int128(market.openIndex(number))
    let band = min(mark * Int128(terms.bandOfMark), index * Int128(terms.bandOfIndex)) / Ppm.million
    return Price(clamping: band)
  }

  /// The mark, moved by the band against the account and rounded to a tick in its favour.
  static func limitPrice(
    of number: InstrumentIndex, _ side: Side, band: Price, trading: Trading, in market: MarketState
  ) -> Price {
    let tick = max(1, trading.record(of: number, in: market).tick)
    let mark = market.marks[number].price ?? 0
    if side == .buy { return min(Limits.maxPrice, mark + band) / tick * tick }
    return max(tick, (mark - band + tick - 1) / tick * tick)
  }
}
