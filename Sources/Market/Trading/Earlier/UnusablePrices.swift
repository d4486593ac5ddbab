// Versions 4 to 6 let positions change hands in an open step, and recorded what each side gained against the firm mark.
// Today nothing changes hands then, so these functions do nothing.

import MarketState
import Primitives

extension EarlierRules {
  @inline(__always)
  static func countInOpenStep(_ deal: Deal, trading: borrowing Trading, in market: inout MarketState) {
    let number = deal.instrument
    guard tradesInOpenSteps(market.era), trading.isStepOpen(number, in: market) else { return }
    var pricePerLot = market.marks[number].mark ?? 0
    if market.countsPrice(of: number) { pricePerLot = deal.price / Limits.pricePerLot }
    let takerLots = deal.takerSide.sign * deal.lots
    market.portfolios.countInOpenStep((takerLots, number), at: pricePerLot, buyer: deal.taker, seller: deal.maker)
  }

  /// For lots that move at the mark, without a trade.
  static func countInOpenStep(
    _ moved: Portfolios.Lots, from giver: AccountIndex, to taker: AccountIndex, trading: borrowing Trading,
    in market: inout MarketState
  ) {
    guard tradesInOpenSteps(market.era), trading.isStepOpen(moved.of, in: market) else { return }
    let mark = market.marks[moved.of].mark ?? 0
    market.portfolios.countInOpenStep(moved, at: mark, buyer: taker, seller: giver)
  }

  private static func tradesInOpenSteps(_ era: Era) -> Bool {
    !era.rules.tradesOnlyOnUsablePrices || Mutant.has(.closingOnUnusablePrice)
  }
}
