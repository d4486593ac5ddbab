// The benefit of the doubt for positions without a usable price (STOP-2).
//
// Suppose that an account is short a future and long a call, the index jumps, and only the future has a new price. At the firm
// marks it shows the future's loss without the call's gain. The house must not close it for that, so the call gets a credit:
//
//   credit = (best payoff - value at the firm marks, or zero) + worst scenario loss
//
// The first term is what the call may have gained. The second offsets the margin that is still computed from its outdated mark.

import Primitives
import Trading

enum HedgeCredit {
  /// The credit for all `unpriced` positions that have not expired. An underlying without a `usable` position gets none,
  /// because its margin does not count either.
  static func total(
    for unpriced: [Holding], beside usable: [InstrumentIndex], of account: AccountIndex, trading: Trading,
    in market: MarketState
  ) -> Int128 {
    let unexpired = unpriced.filter { !trading.record(of: $0.instrument, in: market).state.hasExpired }
    var total: Int128 = 0
    for (underlying, positions) in Dictionary(grouping: unexpired, by: { market.marks[$0.instrument].underlying }) {
      guard usable.contains(where: { market.marks[$0].underlying == underlying }) else { continue }
      let firmValue = sum(over: positions) { market.portfolios.firmMark(of: $0).perLot }
      let bestPayoff = bestPayoff(of: positions, in: underlying, beside: usable, of: account, in: market)
      let credit = max(0, bestPayoff - firmValue) + worstLoss(of: positions, in: market)
      invariant(credit >= 0, "a credit lowers the equity")
      total += credit
    }
    return total
  }

  /// The best of the positions' payoffs at the index and at both ends of the price range. A gain at an end counts only as far
  /// as the usable positions lose there, for only so far is it a hedge.
  private static func bestPayoff(
    of positions: [Holding], in underlying: Int, beside usable: [InstrumentIndex], of account: AccountIndex,
    in market: MarketState
  ) -> Int128 {
    let index = market.marks.rates[underlying].price
    let rangePpm = market.priceRange(UnderlyingID(underlying))
    func payoff(_ number: InstrumentIndex, after movePpm: Int64) -> Amount {
      let price = index + index * movePpm / Ppm.whole
      return market.bookedPayoff(of: market.marks[number].id, at: price).perLot
    }

    let atIndex = sum(over: positions) { payoff($0, after: 0) }
    var best = atIndex
    for movePpm in [-rangePpm, rangePpm] {
      var usableLoss: Int128 = 0
      for number in usable where market.marks[number].underlying == underlying {
        let lossPerLot = payoff(number, after: 0) - payoff(number, after: movePpm)
        usableLoss += Int128(market.portfolios.held(account, number)) * Int128(lossPerLot)
      }
      let afterMove = sum(over: positions) { payoff($0, after: movePpm) }
      best = max(best, min(afterMove, atIndex + usableLoss))
    }
    return best
  }

  /// The positions' greatest loss in any margin scenario, or zero.
  private static func worstLoss(of positions: [Holding], in market: MarketState) -> Int128 {
    var worst: Int128 = 0
    for scenario in 0..<Marks.scenarios {
      let change = sum(over: positions) { market.marks.lots.change(of: $0, in: scenario) }
      worst = max(worst, -change)
    }
    return worst
  }

  private static func sum(over positions: [Holding], perLot: (InstrumentIndex) -> Amount) -> Int128 {
    positions.reduce(0) { $0 + Int128($1.quantity) * Int128(perLot($1.instrument)) }
  }
}
