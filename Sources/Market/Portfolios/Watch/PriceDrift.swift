// How far the prices of each underlying have moved, as one number that serves for all accounts (WATCH-1).
//
// Terms. The *drift* between two rounds bounds the headroom that one lot can have lost, whichever held contract of the
// underlying it is. It is measured as the distance between the contract's profiles (LotProfile.swift), so it covers
// prices, volatilities, time and the price range at once.
//
// Adding up the distance of every round would make prices that go back and forth look like a long way. So distances are
// taken from an *anchor*, which is the set of profiles of a recent round, and only the moves of the anchor are added
// up.
//
// Example. The anchor has travelled 100 so far, and the marks are 3 away from it, so an account that is excused now
// starts at 97. Later the anchor has travelled 110, and the marks are 2 away, so the reading is 112. No lot has lost
// more than 15 in between.

import Primitives

struct PriceDrift: Sendable {
  /// The drift of one underlying. Neither figure is ever negative, and `travelled` never falls.
  private struct Gauge: Sendable {
    /// The sum of the distances from each anchor to the next.
    var travelled: Amount = 0
    /// The distance from the present anchor to the present marks.
    var offset: Amount = 0
  }

  /// The anchor moves to the present marks after this many rounds.
  private static let roundsPerAnchor: Int = 8
  /// It moves at once when the marks are further away than the index divided by this, which is half a per cent.
  private static let offsetMaxDivisor: Amount = 200

  /// For each instrument, its profile at the anchor, and the last round in which somebody held it.
  private var anchors: [(profile: LotProfile, round: Int)] = []
  /// The gauge of each underlying.
  private var gauges: [Gauge] = []
  /// Counts the calls of `follow`. It is not the oracle's round number.
  private var round: Int = 1

  /// The point from which later drift is counted. No lot loses more than a later `reading` less an earlier `start`.
  func start(_ underlying: Int) -> Amount { gauges[underlying].travelled - gauges[underlying].offset }

  /// The point that the drift may have reached by now.
  func reading(_ underlying: Int) -> Amount { gauges[underlying].travelled.saturatingAdding(gauges[underlying].offset) }

  /// Measures the drift after new marks. `held` has the present profile of each contract with open interest.
  mutating func follow(_ held: [(number: InstrumentIndex, profile: LotProfile)], _ marks: borrowing Marks) {
    round += 1
    while gauges.count < marks.rates.count { gauges.append(Gauge()) }
    while anchors.count < marks.instruments.count { anchors.append((LotProfile(paying: FundingTotal.zero.book(0)), 0)) }
    measureOffsets(held, marks)
    moveAnchors(held, marks)
  }

  /// Sets each underlying's offset to the furthest that any of its held contracts is from the anchor.
  private mutating func measureOffsets(
    _ held: [(number: InstrumentIndex, profile: LotProfile)], _ marks: borrowing Marks
  ) {
    for underlying in gauges.indices { gauges[underlying].offset = 0 }
    for (number, profile) in held {
      // Whoever holds a contract that nobody held a round ago has traded since, and is due for a check anyway. So its
      // earlier marks do not matter.
      if anchors[number.offset].round != round - 1 { anchors[number.offset].profile = profile }
      anchors[number.offset].round = round
      if Mutant.has(.watchIgnoresOptions), marks[number].kind.isOption { continue }
      let underlying = marks[number].underlying
      gauges[underlying].offset = max(gauges[underlying].offset, anchors[number.offset].profile.distance(to: profile))
    }
  }

  /// Makes the present marks the anchor of each underlying whose anchor is old or far away.
  private mutating func moveAnchors(_ held: [(number: InstrumentIndex, profile: LotProfile)], _ marks: borrowing Marks)
  {
    let isOld = round.isMultiple(of: Self.roundsPerAnchor)
    var movedUnderlyings: UInt64 = 0
    for (underlying, rates) in marks.rates.enumerated()
    where isOld || gauges[underlying].offset > rates.index / Self.offsetMaxDivisor {
      let travelled = reading(underlying)
      invariant(travelled >= gauges[underlying].travelled, "the drift runs backwards")
      gauges[underlying] = Gauge(travelled: travelled)
      movedUnderlyings |= 1 << underlying
    }
    for (number, profile) in held where movedUnderlyings & (1 << marks[number].underlying) != 0 {
      anchors[number.offset].profile = profile
    }
  }

  /// A large expiry turns its contracts into cash without making their holders due (SETTLE-2). The step from each
  /// contract to its payoff therefore counts as drift.
  mutating func settle(_ payoffs: Payoffs, in underlying: Int) {
    guard underlying < gauges.count else { return }
    var distance: Amount = 0
    for (anchor, payoff) in zip(anchors, payoffs) where anchor.round == round {
      if let payoff { distance = max(distance, anchor.profile.distance(to: LotProfile(paying: payoff))) }
    }
    gauges[underlying].travelled = gauges[underlying].travelled.saturatingAdding(distance)
  }
}
