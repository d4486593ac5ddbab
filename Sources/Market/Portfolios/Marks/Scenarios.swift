// The scenarios: the moves of price, volatility and time under which every portfolio is revalued (rule 21).
//
// A scenario is known by its *slot*, which is its index in every array of prices or gains. R is the underlying's *price
// range*, the largest ordinary move, which is at least 18 % by default.
//
//     0 to 26     The grid: nine moves from -R to +R, each with volatility lowered, unchanged and raised
//     27 to 34    The tails: extreme moves with raised volatility, of whose gains and losses only a part counts
//     35, 36      Skew: the smile tilts one way, and the other
//     37, 38      Term structure: the volatilities of short expiries rise against those of long ones, and fall
//     39          One day passes
//     40 to 47    The gaps, which are priced with the scenarios but are no part of the margin
//
// For example, slot 0 is a fall by R with lowered volatility, and slot 13 is the market as it is.
//
// This file gives each slot its move of the price, and `StrikePrices.move` gives it its volatility. The number of
// scenarios is also written in `Marks.scenarios`, in `SCENARIO_COUNT` of the module `CScenarios` and in the size of
// `LotProfile.outcomes`. A private book's sheet has a fixed number of rows that come from them (MARGIN-6).

import CScenarios
import Primitives

/// The slots that the code refers to by name.
enum ScenarioSlot {
  /// The grid has this many volatilities for each move, so neighbouring moves are this many slots apart.
  static var gridLevels: Int { 3 }
  /// The grid has this many moves on either side of the present price, each a quarter of the range further.
  static var gridMovesEachWay: Int { 4 }

  /// The market as it is.
  static var now: Int { 13 }
  /// A quarter of the range down and up, at unchanged volatility.
  static var quarterDown: Int { now - gridLevels }
  static var quarterUp: Int { now + gridLevels }
  /// The whole range down and up, at raised volatility.
  static var lowestAndVolatile: Int { 2 }
  static var highestAndVolatile: Int { 26 }

  static var tails: Range<Int> { ExpiryMarket.firstTail..<skew }
  static var skew: Int { 35 }
  static var oppositeSkew: Int { 36 }
  static var shortExpiriesRise: Int { 37 }
  static var shortExpiriesFall: Int { 38 }
  static var tomorrow: Int { 39 }

  /// Whether the places that state the number of scenarios agree.
  static var isLayoutConsistent: Bool {
    tails.count == ExpiryMarket.tails.count && tomorrow == Marks.scenarios - 1 && SCENARIO_COUNT == Marks.scenarios
  }
}

extension Marks {
  /// The slots in which only the price moves, by a quarter of the range, and those in which only volatility does.
  public static let singleMoveSlots: [Int] = [
    ScenarioSlot.quarterDown, ScenarioSlot.quarterUp, ScenarioSlot.now - 1, ScenarioSlot.now + 1,
  ]
}

extension ExpiryMarket {
  /// The slot of the first tail. All slots before it belong to the grid.
  public static let firstTail: Int = 27

  /// The move of each tail, and the weight with which its result counts at a range of `rangeOfTailWeights`, in 1e-6.
  static let tails: [(move: Int64, weight: Int64)] = [
    (-660_000, 210_000), (-330_000, 420_000), (500_000, 277_000), (1_000_000, 139_000), (2_000_000, 69_000),
    (3_000_000, 46_000), (4_000_000, 35_000), (5_000_000, 28_000),
  ]
  /// The tails' weights grow in proportion to the price range from this one, up to 100 %.
  private static var rangeOfTailWeights: Int64 { 180_000 }

  /// The slots of the *gaps*, which are jumps that leave no time to liquidate anybody (GAP-1). They are falls of 5/24
  /// to 8/24 of the price and then rises of the same sizes, at unchanged volatility.
  static var gapSlots: Range<Int> { Marks.scenarios..<Marks.scenarios + 2 * Int(gapsEachWay) }
  private static var gapsEachWay: Int64 { 4 }
  private static var smallestGapIn24ths: Int64 { 5 }

  /// The move of the price in a slot, and the weight with which the slot's result counts. Both are in 1e-6, like
  /// `range`.
  static func move(_ slot: Int, range: Int64) -> (move: Int64, weight: Int64) {
    let fullWeight: Int64 = 1_000_000
    if slot < firstTail {
      let quarters = slot / ScenarioSlot.gridLevels - ScenarioSlot.gridMovesEachWay
      return (Int64(quarters) * range / 4, fullWeight)
    }
    if slot < firstTail + tails.count {
      let tail = tails[slot - firstTail]
      return (tail.move, min(fullWeight, tail.weight * range / rangeOfTailWeights))
    }
    // The remaining scenarios change only volatility or time.
    if slot < gapSlots.lowerBound { return (0, fullWeight) }

    let gap = Int64(slot - gapSlots.lowerBound)
    let moveIn24ths = gap < gapsEachWay ? -(smallestGapIn24ths + gap) : smallestGapIn24ths + gap - gapsEachWay
    return (moveIn24ths * 1_000_000 / 24, fullWeight)
  }

  /// A forward after the index has gapped by `move`, in 1e-6 of itself (GAP-1). Every forward moves by the same amount, and
  /// that is a whole amount for a lot. So futures of all expiries lose exactly the same, and a roll changes no gap loss.
  static func forward(_ forward: Price, afterGap move: Int64, of index: Price) -> Price {
    let distance = Valuation.perLot(Price(Int128(index) * Int128(abs(move)) / 1_000_000)) * Limits.pricePerLot
    return max(Limits.pricePerLot, forward + move.signum() * distance)
  }

  /// For each tail, the factor in 1e-6 that turns its weighted result into what counts for the size of the default fund
  /// (LIQ-12). There the fall of 33 % counts in full, and the other tails in proportion to their weights.
  static func stressShares(range: Int64) -> [Int64] {
    let fallByAThird = tails[1]
    return tails.indices.map { tail in
      let weightForFund = Int128(tails[tail].weight) * 1_000_000 / Int128(fallByAThird.weight)
      let weightForMargin = move(firstTail + tail, range: range).weight
      return Int64(weightForFund * 1_000_000 / Int128(max(1, weightForMargin)))
    }
  }
}
