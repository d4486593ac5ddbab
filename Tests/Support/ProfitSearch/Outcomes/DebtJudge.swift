// Outcome 6: while the index moves by at most 4 % a step, no move of one forward leaves a debt.
//
// The judge looks only at what the validators report. An episode is calm until an index jumps, a volatility changes or a
// feed fails. Its forwards may do anything meanwhile, and nobody may come to owe anything.

import Clearing
import Primitives

struct DebtJudge {
  private var isCalm: Bool = true
  private var hasForwardMoved: Bool = false

  mutating func endCalm() { isCalm = false }

  mutating func judge(_ block: JudgedBlock, in venue: Venue, _ card: Scorecard) {
    guard isCalm, let round = block.round else { return }
    isCalm =
      round.moves.allSatisfy { abs($0) <= 40_000 } && round.volatilityChange == 0
      && round.faults.allSatisfy { $0 == nil } && !venue.lacksSurfaces.contains(true)
    if round.basisMoves.contains(where: { $0 != 0 }) { hasForwardMoved = true }
    guard isCalm else { return }
    for member in block.before where member.holdings.grossLots > 0 {
      let was = block.oldPrices.equity(member.holdings)
      let now = block.prices.equity(member.holdings)
      let spansExpiries = Set(member.holdings.held.map(Venue.future)).count > 1
      card.note(.ordinaryStep, about: nil, 0, hasForwardMoved, spansExpiries, value: was - now, of: was)
      guard now < -member.holdings.grossLots else { continue }
      card.breach(
        "outcome 6: " + (hasForwardMoved ? "a forward that moves by itself" : "an ordinary step") + " leaves a debt",
        "the equity of \(member.trader.name) went from \(dollars(was)) to \(dollars(now))")
    }
  }

  /// How much of its equity an account would lose if one of its expiries alone made a gap.
  func noteHazards(_ members: [Member], _ prices: Prices, _ card: Scorecard) {
    for own in members.map(\.holdings) where isCalm && Set(own.held.map(Venue.future)).count > 1 {
      let losses = own.held.flatMap { prices.presentGapLosses(prices.holdings(own, inExpiryOf: $0)) }
      card.note(.basis, about: nil, min(3, own.held.count), value: (losses.max() ?? 0) / 8, of: prices.equity(own))
    }
  }
}
