// How much more a holder can lose than it could before a tear-up, in one underlying. It is arithmetic only (STOP-16).
//
// Comparing margins would not do. A long position and a short one can need the same margin, and closing short options frees a
// charge that real risk could then fill. So the losses are compared scenario by scenario.
//
// The margin scenarios move all expiries together, so a future of one would seem to replace that of another. Each expiry therefore
// has four more scenarios, in which only its own forward or its own volatility moves.
//
// Long options lose most at their strikes, which can lie between two scenarios. So an expiry also settles at such strikes.

import Primitives

struct ExcessLoss {
  struct Scenario: Hashable, Comparable {
    /// The expiry that moves alone, or zero if all move.
    let expiry: Timestamp
    let slot: UInt8
    /// The price at which that expiry settles, or zero for a scenario of the margin.
    var strike: Price = 0

    static func < (first: Scenario, second: Scenario) -> Bool {
      (first.expiry, first.slot, first.strike) < (second.expiry, second.slot, second.strike)
    }
  }

  /// The portfolios that say what a holder may lose. No trade of the repair changes them, so its attempts cannot drift.
  struct Baseline {
    /// The positions before the first tear-up.
    let former: [Portfolios.Lots]
    /// The signed lots that tear-ups have taken.
    var taken: [Portfolios.Lots] = []
    /// The positions that the holder would have now without the repair's trades.
    var unrepaired: [Portfolios.Lots] = []
    /// Those of their lots that it has had since the latest tear-up.
    var inherited: [Portfolios.Lots] = []
  }

  /// Lots that a repair may trade, all in one direction.
  struct Leg {
    let number: InstrumentIndex
    /// Negative if they would be sold.
    let lotsMax: Quantity
    let lotSize: Quantity
  }

  /// What one long lot gains, in each scenario that moves it.
  private typealias Gains = [(scenario: Int, gain: Int128)]

  /// Closing one leg can make another worth closing, or an earlier one less so. A plan changes one leg up to so many times.
  private static let stepsMax: Int = 16
  /// No excess counts for more than this, which is 72 billion USD, so that a sum of squares cannot overflow.
  private static let excessMax: Int128 = 1 << 56
  /// An expiry settles at the strikes of so many long options, which bounds the work for each leg.
  private static let settlementsMax: Int = 16

  private var scenarios: [Scenario] = (0..<Marks.scenarios).map { Scenario(expiry: 0, slot: UInt8($0)) }
  private var losses: [Int128] = Array(repeating: 0, count: Marks.scenarios)
  /// What the holder may lose in each scenario without any excess.
  private var limits: [Int128] = []
  /// For each expiry, the first of the scenarios in which it moves alone.
  private var firstScenarios: [Timestamp: Int] = [:]
  /// For each expiry, the scenarios in which it settles.
  private var settlements: [Timestamp: Range<Int>] = [:]
  /// The legs that have been valued so far, for the block's budget (STOP-8).
  private(set) var work: Int = 0

  /// - Parameters:
  ///   - earlier: The excesses that earlier tear-ups had left in the former portfolio.
  ///   - settles: Whether the expiries also settle at the strikes of the long options in `held`.
  init(
    of held: [Portfolios.Lots], over baseline: Baseline, earlier: [Scenario: Amount], settles: Bool,
    in market: borrowing MarketState
  ) {
    for leg in held + baseline.taken {
      let expiry = market.marks[leg.of].id.expiry
      guard firstScenarios[expiry] == nil else { continue }
      firstScenarios[expiry] = losses.count
      scenarios += Marks.singleMoveSlots.map { Scenario(expiry: expiry, slot: UInt8($0)) }
      losses += Marks.singleMoveSlots.map { _ in 0 }
    }
    if settles { addSettlements(atStrikesOf: held, in: market) }
    losses = losses(of: held, in: market)

    let former = losses(of: baseline.former, in: market)
    let taken = losses(of: baseline.taken, in: market)
    let unrepaired = losses(of: baseline.unrepaired, in: market)
    let inherited = losses(of: baseline.inherited, in: market)
    limits = scenarios.indices.map { index in
      let remembered = Int128(earlier[scenarios[index]] ?? 0)
      // The owner may have traded since. Whatever risk the tear-ups have not caused is its own choice.
      let caused = max(0, inherited[index] - max(0, inherited[index] + taken[index] - remembered))
      return max(0, former[index] - remembered, unrepaired[index] - caused)
    }
  }

  /// The greatest excess in any scenario, or zero.
  var worst: Amount { Amount(clamping: zip(losses, limits).reduce(0) { max($0, $1.0 - $1.1) }) }

  /// The excess in each scenario that has one.
  var byScenario: [Scenario: Amount] {
    var excesses: [Scenario: Amount] = [:]
    for index in scenarios.indices where losses[index] > limits[index] {
      excesses[scenarios[index]] = Amount(clamping: losses[index] - limits[index])
    }
    return excesses
  }

  // MARK: Planning

  /// The signed lots of one leg that lower the excess most, or zero if they would hardly help.
  mutating func usefulLots(of leg: Leg, tolerance: Amount, in market: MarketState) -> Quantity {
    let best = bestTrade(in: leg, gains(of: leg.number, in: market), insteadOf: 0)
    work += 1
    return Self.isWorthwhile(best.improvement, tolerance: tolerance) ? best.lots : 0
  }

  /// The signed lots to close of each leg. Single legs go first, because they disturb the fewest holders. If they leave more than
  /// the tolerance, an equal share of all legs follows, provided that it can end that.
  mutating func plan(closing legs: [Leg], tolerance: Amount, in market: MarketState) -> [Quantity] {
    let gains = legs.map { self.gains(of: $0.number, in: market) }
    var planned = [Quantity](repeating: 0, count: legs.count)
    for _ in 0..<Self.stepsMax {
      work += legs.count
      let trades = legs.indices.map { bestTrade(in: legs[$0], gains[$0], insteadOf: planned[$0]) }
      // Of two legs that help equally, the one that needs fewer lots is better, and then the earlier one.
      let best = trades.indices.min {
        (-trades[$0].improvement, abs(trades[$0].lots)) < (-trades[$1].improvement, abs(trades[$1].lots))
      }
      guard let best, Self.isWorthwhile(trades[best].improvement, tolerance: tolerance) else { break }
      trade(trades[best].lots - planned[best], gains[best])
      planned[best] = trades[best].lots
    }
    guard worst > tolerance else { return planned }

    work += legs.count
    func share(_ sharePpm: Int64) -> [Quantity] {
      zip(legs, planned).map { leg, closed in
        let left = abs(leg.lotsMax - closed)
        let units = (left * sharePpm + Ppm.whole * leg.lotSize - 1) / (Ppm.whole * leg.lotSize)
        return leg.lotsMax.signum() * min(left, units * leg.lotSize)
      }
    }
    func isTooSmall(_ sharePpm: Int64) -> Bool {
      var after = self
      for (lots, gains) in zip(share(sharePpm), gains) { after.trade(lots, gains) }
      return after.worst > tolerance
    }
    let tooSmallPpm = ForcedSale.greatest(in: 0...Ppm.whole, where: isTooSmall)
    guard tooSmallPpm < Ppm.whole else { return planned }
    return zip(planned, share(tooSmallPpm + 1)).map(+)
  }

  /// A step has to help as much as ending an excess of a quarter of the tolerance in one scenario would.
  private static func isWorthwhile(_ improvement: Int128, tolerance: Amount) -> Bool {
    improvement > Int128(tolerance / 4) * Int128(tolerance / 4)
  }

  /// The lots of a leg with which the sum of the squared excesses is least, and by how much it is less than with `planned`.
  ///
  /// The worst excess alone would often stall, because no single leg lowers it where two scenarios share it. The sum of squares
  /// is smooth and convex, so bisection finds its least value.
  private func bestTrade(in leg: Leg, _ gains: Gains, insteadOf planned: Quantity)
    -> (lots: Quantity, improvement: Int128)
  {
    func lots(_ units: Int64) -> Quantity { leg.lotsMax.signum() * min(abs(leg.lotsMax), units * leg.lotSize) }
    func squares(_ lots: Quantity) -> Int128 {
      let change = Int128(lots - planned)
      var sum: Int128 = 0
      for (scenario, gain) in gains {
        let excess = min(Self.excessMax, losses[scenario] - change * gain - limits[scenario])
        if excess > 0 { sum += excess * excess }
      }
      return sum
    }
    func helps(_ units: Int64) -> Bool { squares(lots(units)) < squares(lots(units - 1)) }

    let unitsMax = (abs(leg.lotsMax) + leg.lotSize - 1) / leg.lotSize
    let best = unitsMax > 0 && helps(1) ? lots(ForcedSale.greatest(in: 1...unitsMax, where: helps)) : 0
    return (best, best == planned ? 0 : squares(planned) - squares(best))
  }

  // MARK: Scenarios

  /// The largest positions count, and of two equal ones that with the lower strike. A strike beyond the price range does not,
  /// because one lot of a far option would then outweigh the scenarios that are likely.
  private mutating func addSettlements(atStrikesOf held: [Portfolios.Lots], in market: MarketState) {
    var longs: [Timestamp: [(lots: Quantity, strike: Price)]] = [:]
    for leg in held where leg.lots > 0 && market.marks[leg.of].kind.isOption {
      let id = market.marks[leg.of].id
      let index = market.marks.rates[Int(id.underlying)].price
      let reach = Int128(index) * Int128(market.priceRange(id.underlying)) / Int128(Ppm.whole)
      guard Int128(abs(id.strike - index)) <= reach else { continue }
      longs[id.expiry, default: []].append((leg.lots, id.strike))
    }
    for (expiry, options) in longs.sorted(by: { $0.key < $1.key }) {
      let largest = options.sorted { (-$0.lots, $0.strike) < (-$1.lots, $1.strike) }.prefix(Self.settlementsMax)
      let strikes = Set(largest.map(\.strike)).sorted()
      settlements[expiry] = scenarios.count..<scenarios.count + strikes.count
      scenarios += strikes.map { Scenario(expiry: expiry, slot: UInt8(Marks.scenarios), strike: $0) }
    }
  }

  private func gains(of number: InstrumentIndex, in market: MarketState) -> Gains {
    var gains: Gains = (0..<Marks.scenarios).map { ($0, Int128(market.marks.lots.change(of: number, in: $0))) }
    let expiry = market.marks[number].id.expiry
    guard let first = firstScenarios[expiry] else { return gains }
    for (place, slot) in Marks.singleMoveSlots.enumerated() { gains.append((first + place, gains[slot].gain)) }
    for index in settlements[expiry] ?? 0..<0 {
      let payoff = market.payoff(of: number, at: scenarios[index].strike)
      gains.append((index, Int128(payoff) - Int128(market.marks[number].mark ?? 0)))
    }
    return gains
  }

  private func losses(of legs: [Portfolios.Lots], in market: MarketState) -> [Int128] {
    var sums = [Int128](repeating: 0, count: scenarios.count)
    for leg in legs {
      for (scenario, gain) in gains(of: leg.of, in: market) { sums[scenario] -= Int128(leg.lots) * gain }
    }
    return sums
  }

  private mutating func trade(_ lots: Quantity, _ gains: Gains) {
    for (scenario, gain) in gains { losses[scenario] -= Int128(lots) * gain }
  }
}
