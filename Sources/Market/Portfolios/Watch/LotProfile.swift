// All that one lot of a contract brings to an account's equity and maintenance margin, as a list of figures (WATCH-1).
//
// The watch compares two profiles of the same contract to bound what new prices can have done to any holder. Each
// figure is scaled so that a change of one unit moves equity against the maintenance margin by at most one unit, and
// against the initial margin by at most two. That relies on the shares in `RiskParameters` being at most 100 %.
//
// Whatever `MarginRates.margin` or the floor reads of a lot must have a figure here that moves at least as much.
// Otherwise a node could skip an account that is in breach, and disagree with a node that has just restarted.

import Primitives

struct LotProfile: Sendable {
  /// The change for each lot that the rounding of the figures can hide.
  static var rounding: Amount { 4 }
  /// The concentration slope adds at most a fifth to the delta charge for each further dollar of exposure.
  private static var slopeMaxPpm: Int64 { 200_000 }

  /// The figures whose changes add up. The first is the lot's value.
  private var addends: InlineArray<7, Amount> = InlineArray(repeating: 0)
  /// The gains of which only the worst counts: one for each scenario, and two for the forward moving by itself (Z1).
  private var outcomes: InlineArray<42, Amount> = InlineArray(repeating: 0)
  /// The gains at the knots of the smile, which together are one more outcome (MARGIN-8).
  private var knots: SmileShapes.Gains = SmileShapes.Gains(repeating: 0)

  /// The profile of a lot that has settled. It is cash, and has no risk.
  init(paying payoff: BookedPrice) { addends[0] = payoff.perLot }

  /// `firmMark` is the contract's last usable mark. What it has gained since is an open gain, which is no headroom.
  init(of number: InstrumentIndex, firmMark: BookedPrice, _ marks: borrowing Marks) {
    let lot = marks.lots[number]
    let rates = marks.rates[lot.underlying]
    // Funding moves the booked mark, so it is drift like any other, and makes only those due whose headroom it may have used up.
    let value = Mutant.has(.watchIgnoresFunding) ? lot.mark : lot.bookedMark.perLot
    let openGain = lot.bookedMark.gain(since: firmMark)
    // Half of the delta charge and of the vega charge is maintenance margin. The vega's rate counts as 100 %.
    let exposure = lot.delta &* rates.index / 1_000_000
    let deltaCharge = exposure &* (rates.risk.delta + Self.slopeMaxPpm) / 2_000_000
    let vegaCharge = lot.term.vega / 2
    // This must move at least as much as the short-option charge of one short lot in `MarginRates.margin`.
    let shortCharge = rates.index &* rates.risk.shortOption / 1_000_000
    addends = [value, openGain, lot.bought.sag, deltaCharge, shortCharge, vegaCharge, lot.bought.haircut]

    invariant(outcomes.count == Marks.scenarios + 2, "a profile does not have one outcome for each scenario")
    for slot in 0..<Marks.scenarios { outcomes[slot] = marks.lots.change(of: number, in: slot) }
    outcomes[Marks.scenarios] = lot.term.down
    outcomes[Marks.scenarios + 1] = lot.term.up
    knots = lot.term.knots
  }

  /// The most headroom that one lot, long or short, can lose when its profile changes to `other`.
  func distance(to other: LotProfile) -> Amount {
    var distance: Amount = 0
    for index in 0..<knots.count { distance &+= abs(knots[index] &- other.knots[index]) }
    for index in 0..<outcomes.count { distance = max(distance, abs(outcomes[index] &- other.outcomes[index])) }
    for index in 0..<addends.count { distance &+= abs(addends[index] &- other.addends[index]) }
    return distance
  }
}
