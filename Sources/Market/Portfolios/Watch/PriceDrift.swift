// WATCH-1: a bound on what new marks can take from the headroom of one lot, whichever contract of an underlying it is.

import Primitives

/// All that a lot brings to equity and to the maintenance margin, scaled so that a unit of change moves them by at most a unit.
/// It moves equity against the initial margin by at most two units. It relies on the shares in `RiskParameters` being at most 100 %.
struct LotProfile: Sendable {
  /// What their rounding can hide.
  static var rounding: Amount { 4 }

  /// These add up.
  private var terms: InlineArray<7, Amount> = InlineArray(repeating: 0)
  /// Of these only the worst counts.
  private var outcomes: InlineArray<42, Amount> = InlineArray(repeating: 0)

  init(paying payoff: Amount) { terms[0] = payoff }

  init(of number: InstrumentIndex, firmMark: Amount, _ marks: borrowing Marks) {
    let lot = marks.lots[number]
    let rates = marks.rates[lot.underlying]
    // Half of the delta charge is maintenance margin, and size adds at most a fifth to its rate.
    let delta = lot.delta &* rates.index / 1_000_000 &* (rates.risk.delta + 200_000) / 2_000_000
    let short = rates.index &* rates.risk.shortOption / 1_000_000
    terms = [lot.mark, lot.mark &- firmMark, lot.bought.sag, delta, short, lot.term.vega / 2, lot.bought.haircut]
    for slot in 0..<Marks.scenarios { outcomes[slot] = marks.lots.change(of: number, in: slot) }
    (outcomes[40], outcomes[41]) = (lot.term.down, lot.term.up)
  }

  fileprivate func distance(to other: LotProfile) -> Amount {
    var sum: Amount = 0
    for index in 0..<42 { sum = max(sum, abs(outcomes[index] &- other.outcomes[index])) }
    for index in 0..<7 { sum &+= abs(terms[index] &- other.terms[index]) }
    return sum
  }
}

/// Distances are taken from an anchor that moves every few rounds, so that prices that go back and forth add little.
struct PriceDrift: Sendable {
  private struct Gauge: Sendable {
    /// From the first anchor to the present one, and from there to the marks.
    var travelled: Amount = 0
    var offset: Amount = 0
  }

  private static let roundsPerAnchor: Int = 8

  /// By instrument, with the last round in which somebody held it.
  private var anchors: [(profile: LotProfile, round: Int)] = []
  private var gauges: [Gauge] = []
  private var round: Int = 1

  /// No lot has moved further than from an earlier `start` to a later `reading`.
  func start(_ underlying: Int) -> Amount { gauges[underlying].travelled - gauges[underlying].offset }
  func reading(_ underlying: Int) -> Amount { gauges[underlying].travelled.saturatingAdding(gauges[underlying].offset) }

  /// Whoever holds a contract that nobody held a round ago has traded since, so its earlier marks do not matter.
  mutating func follow(_ held: [(number: InstrumentIndex, profile: LotProfile)], _ marks: borrowing Marks) {
    round += 1
    while gauges.count < marks.rates.count { gauges.append(Gauge()) }
    while anchors.count < marks.instruments.count { anchors.append((LotProfile(paying: 0), 0)) }
    for underlying in gauges.indices { gauges[underlying].offset = 0 }
    for (number, profile) in held {
      if anchors[number.offset].round != round - 1 { anchors[number.offset].profile = profile }
      anchors[number.offset].round = round
      if Mutant.has(.watchIgnoresOptions), marks[number].kind.isOption { continue }
      let underlying = marks[number].underlying
      gauges[underlying].offset = max(gauges[underlying].offset, anchors[number.offset].profile.distance(to: profile))
    }
    var moved: UInt64 = 0
    for (underlying, rates) in marks.rates.enumerated()
    where round.isMultiple(of: Self.roundsPerAnchor) || gauges[underlying].offset > rates.index / 200 {
      gauges[underlying] = Gauge(travelled: reading(underlying))
      moved |= 1 << underlying
    }
    for (number, profile) in held where moved & 1 << marks[number].underlying != 0 {
      anchors[number.offset].profile = profile
    }
  }

  /// SETTLE-2 turns these contracts into cash without telling their holders.
  mutating func settle(_ payoffs: Payoffs, in underlying: Int) {
    guard underlying < gauges.count else { return }
    var distance: Amount = 0
    for (anchor, payoff) in zip(anchors, payoffs) where anchor.round == round {
      if let payoff { distance = max(distance, anchor.profile.distance(to: LotProfile(paying: payoff))) }
    }
    gauges[underlying].travelled = gauges[underlying].travelled.saturatingAdding(distance)
  }
}
