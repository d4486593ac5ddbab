import Clearing
import Foundation
import Primitives
import Survival
import Testing

@testable import SurvivalFixtures

@Suite struct SurvivalTests {
  private let year = 365.0 * 86_400
  private let hour = Duration64.hour

  /// The formula for one underlying and one horizon.
  private func failure(_ figure: SurvivalFigure, volatility: Double, seconds: Double) -> Double {
    let deviation = volatility * (seconds / year).squareRoot()
    let distances = [figure.moveUp ?? log(10), -(figure.moveDown ?? log(0.01))]
    return min(1, distances.reduce(0) { $0 + 2 * StudentTail.probability(above: $1 / deviation) })
  }

  private func isClose(_ value: Double?, _ expected: Double, within share: Double = 1e-3) -> Bool {
    value.map { abs($0 / expected - 1) <= share } ?? false
  }

  // MARK: Moves

  @Test func `DSR-9 A future's moves allow for the margin that moves with the price`() throws {
    let venue = try Venue([.future(1)])
    try venue.setBuffer(.liquidation, to: 20_000)
    let estimate = try venue.estimate()
    #expect(estimate.hedge.buffer == usd(20_000 - 14_925))
    #expect(estimate.liquidation?.buffer == usd(20_000))
    // S - 80,000 = 0.149 S + S^2 / 4e8 (rule 23). A fixed margin would give 94,925.
    #expect(isClose(estimate.hedge.moveDown, log(94_033.0 / 100_000)))
    #expect(isClose(estimate.liquidation?.moveDown, log(0.8)))
    #expect(estimate.hedge.moveUp == nil && estimate.liquidation?.moveUp == nil)
  }

  @Test func `DSR-9 A short straddle can fail in both directions`() throws {
    let venue = try Venue([.call(100_000, -1), .put(100_000, -1)])
    for level in TestLevel.allCases {
      try venue.setBuffer(level, to: 3_000)
      let figure = try level.figure(venue.estimate())
      for move in [try #require(figure.moveUp), try #require(figure.moveDown)] {
        #expect(abs(try venue.buffer(level, after: move)) < 2)
      }
    }
  }

  @Test func `DSR-9 A dip that is narrower than the scan's steps is found`() throws {
    // It loses at most 500, and only within 500 of 121,000.
    let venue = try Venue(
      [.call(120_500, -1, life: hour), .call(121_000, 2, life: hour), .call(121_500, -1, life: hour)],
      volatility: 100_000)
    try venue.setBuffer(.liquidation, to: 300)
    let move = try #require(venue.estimate().liquidation?.moveUp)
    #expect((120_500...121_000).contains(100_000 * exp(move)))
    #expect(try venue.buffer(.liquidation, after: log(1.25)) > 290)
  }

  @Test func `DSR-9 A smooth dip that barely reaches the level is found`() throws {
    let venue = try Venue([.call(130_000, 1), .put(130_000, 1)])
    try venue.setBuffer(.liquidation, to: 0)
    let depth = try -(0...100).map { try venue.buffer(.liquidation, after: 0.15 + Double($0) / 500) }.reduce(0, min)
    try venue.setBuffer(.liquidation, to: depth - 2)
    #expect(try venue.estimate().liquidation?.moveUp != nil)
    try venue.setBuffer(.liquidation, to: depth + 2)
    #expect(try venue.estimate().liquidation?.moveUp == nil)
  }

  @Test func `DSR-9 In the settlement window only the open part of the mean moves`() throws {
    let venue = try Venue([Leg(kind: .future, strike: 0, contracts: 1, life: hour)], clockRate: 60)
    for _ in 0..<44 { venue.publish() }
    try venue.setBuffer(.liquidation, to: 5_000)
    let move = try #require(venue.estimate().liquidation?.moveDown)
    // Half of the window has passed.
    #expect(isClose(move, log(0.9), within: 0.01))
    #expect(abs(try venue.buffer(.liquidation, after: move)) < 1)
  }

  @Test func `DSR-9 Underlyings split the buffer in proportion to their margin`() throws {
    let venue = try Venue([.future(1), .future(-12.5, underlying: 1)])
    try venue.setBuffer(.liquidation, to: 15_000)
    let figure = try #require(venue.estimate().liquidation)
    // Notionals of 100,000 and 50,000 get 10,000 and 5,000, apart from the concentration slope.
    #expect(figure.moves.map(\.underlying) == [0, 1])
    #expect(isClose(figure.moves[0].down, log(0.9), within: 0.002) && figure.moves[0].up == nil)
    #expect(isClose(figure.moves[1].up, log(1.1), within: 0.002) && figure.moves[1].down == nil)
    #expect(figure.moveDown == figure.moves[0].down && figure.moveUp == figure.moves[1].up)
  }

  @Test func `DSR-9 An underlying with almost no margin does not decide the figure`() throws {
    let venue = try Venue([.future(100), .future(0.001, underlying: 1)])
    try venue.setBuffer(.hedge, to: 100_000)
    #expect(try venue.estimate().hedge.moves[1].down == nil)
  }

  // MARK: Probabilities

  @Test func `DSR-9 The horizons add price age, reaction, wait, turns and the grace after an outage`() throws {
    let venue = try Venue([.future(1)], clockRate: 60)
    try venue.setBuffer(.hedge, to: 2_000)
    let waits = Array(repeating: 500 * millisecond, count: 9) + [100 * second]
    let estimate = try venue.estimate(waits: waits, reaction: 250 * millisecond, after: second)
    let market = try #require(estimate.markets.first)
    #expect(market.volatility == 0.8 && market.priceAge == second)
    for (figure, quick, slow) in [(estimate.hedge, 1.75, 101.25), (try #require(estimate.liquidation), 94.75, 254.25)] {
      let expected =
        0.9 * failure(figure, volatility: 0.8, seconds: quick * 60)
        + 0.1 * failure(figure, volatility: 0.8, seconds: slow * 60)
      #expect(isClose(figure.failure, expected, within: 1e-9))
    }
  }

  @Test func `DSR-9 A grace that is still running delays the liquidation`() throws {
    let venue = try Venue([.future(1)])
    venue.publish(after: 20 * second)
    try venue.setBuffer(.hedge, to: 2_000)
    let figure = try #require(venue.estimate(waits: [0], reaction: 0).liquidation)
    #expect(isClose(figure.failure, failure(figure, volatility: 0.8, seconds: 93 + 60)))
  }

  @Test func `DSR-9 The histogram of a day's waits changes the figure by less than a thousandth`() throws {
    var random = SeededRandom(seed: 3)
    let waits = (0..<86_400).map { _ in
      random.below(100) == 0 ? random.between(0, 600 * second) : random.between(0, second)
    }
    let venue = try Venue([.future(1)])
    try venue.setBuffer(.hedge, to: 1_000)
    let figure = try venue.estimate(waits: waits, reaction: 0).hedge
    let exact = waits.reduce(0) { $0 + failure(figure, volatility: 0.8, seconds: Double($1) / 1e9) } / 86_400
    #expect(isClose(figure.failure, exact))
  }

  @Test func `DSR-9 Extreme waits are sorted into the histogram`() throws {
    let waits = try #require(WaitDistribution([.min, 0, 1, 31, 32, 33, .max]))
    #expect(waits.count == 7 && waits.median == 31 && waits.longest == .max)
    #expect(WaitDistribution([]) == nil)
    let venue = try Venue([.future(1)])
    #expect(try venue.estimate(waits: [.max], reaction: .max).hedge.failure == 1)
  }

  @Test func `DSR-9 Realised volatility counts where it exceeds the implied`() throws {
    let market = try #require(Venue([.future(1)], volatility: 200_000).estimate().markets.first)
    // Z4 starts from the daily move that a range of 18 % is meant for.
    #expect(isClose(market.volatility, (0.18 - 0.075) / 3.181981 * 365.0.squareRoot()))
    var fixed = RiskParameters()
    fixed.priceRangeMost = fixed.priceRange
    #expect(try Venue([.future(1)], volatility: 200_000, risk: fixed).estimate().markets.first?.volatility == 0.2)
  }

  @Test func `DSR-9 Survival is rounded down, and is 1 only without risk`() throws {
    #expect(SurvivalFigure.survival(failing: 0) == 1_000_000_000_000)
    #expect(SurvivalFigure.survival(failing: 1e-30) == 999_999_999_999)
    #expect(SurvivalFigure.survival(failing: 0.25) == 750_000_000_000)
    #expect(SurvivalFigure.survival(failing: 1) == 0 && SurvivalFigure.survival(failing: .nan) == 0)
    let rich = try Venue([.future(0.001)]).estimate().hedge
    #expect(rich.moveUp == nil && rich.moveDown == nil && rich.failure > 0)
  }

  // MARK: Stress

  @Test func `DSR-9 Stress triples the volatility of a position without vega`() throws {
    let venue = try Venue([.future(1)])
    try venue.setBuffer(.hedge, to: 500)
    let figure = try venue.estimate(waits: [0]).hedge
    #expect(isClose(figure.stressedFailure, failure(figure, volatility: 2.4, seconds: 1), within: 1e-9))
  }

  /// At 30 days g is 1, so volatilities rise by half or fall by 27.5 %.
  @Test(arguments: [(-1.0, 1.5), (1.0, 0.725)], [70_000.0, 100_000])
  func `DSR-9 Stress first applies rule 21's worse shock`(side: (contracts: Double, factor: Double), strike: Double)
    throws
  {
    let leg = Leg.put(strike, side.contracts, life: 30 * Duration64.day + hour)
    let venue = try Venue([leg])
    let greeks = try #require(venue.house.greeks(leg.id))
    func put(_ factor: Double) -> Double {
      let total = factor * Double(greeks.volatility) / 1e9 * (Double(greeks.remaining) / 1e9 / year).squareRoot()
      let d1 = log(100_000 / strike) / total + total / 2
      return (strike * erfc((d1 - total) / 2.0.squareRoot()) - 100_000 * erfc(d1 / 2.0.squareRoot())) / 2
    }
    let loss = abs(put(side.factor) - put(1))
    try venue.setBuffer(.liquidation, to: 0.97 * loss)
    let short = try #require(venue.estimate().liquidation)
    #expect(short.stressedFailure == 1 && short.failure < 0.01)
    try venue.setBuffer(.liquidation, to: 1.2 * loss)
    #expect(try #require(venue.estimate().liquidation).stressedFailure < 0.5)
  }

  // MARK: Accounts and prices

  @Test func `DSR-9 Empty and fully collateralised accounts survive for certain`() throws {
    for venue in [try Venue([]), try Venue([.put(90_000, -1)], isCollateralised: true)] {
      let estimate = try venue.estimate(after: hour)
      #expect(estimate.markets.isEmpty)
      for level in TestLevel.allCases {
        let figure = try level.figure(estimate)
        #expect(figure.failure == 0 && figure.stressedFailure == 0 && figure.moveUp == nil && figure.moveDown == nil)
        #expect(figure.buffer == (try venue.margin().equity))
      }
    }
  }

  @Test func `DSR-9 An account below a level has failed it already`() throws {
    let venue = try Venue([.future(1)])
    try venue.setBuffer(.hedge, to: -1)
    let estimate = try venue.estimate()
    #expect(estimate.hedge.buffer == usd(-1) && estimate.hedge.failure == 1 && estimate.hedge.stressedFailure == 1)
    #expect(estimate.hedge.moveUp == 0 && estimate.hedge.moveDown == 0)
    #expect(try #require(estimate.liquidation).failure < 1e-5)
    let debtor = try Venue([])
    try debtor.setBuffer(.liquidation, to: -1)
    #expect(try debtor.estimate().liquidation?.failure == 1)
  }

  @Test(arguments: [3, newestProtocolVersion])
  func `DSR-9 Open orders count in the maintenance margin until version 3`(version: ProtocolVersion) throws {
    let venue = try Venue([.future(1)], version: version)
    let order = PlaceOrder(instrument: Leg.future(1).id, side: .buy, quantity: 10_000, price: usd(99_000))
    venue.block([(Venue.trader, .place(order))])
    try venue.setBuffer(.hedge, to: 1_000)
    #expect(try (venue.margin().maintenance > usd(20_000)) == (version == 3))
    #expect(abs(try venue.buffer(.hedge, after: #require(venue.estimate().hedge.moveDown))) < 1)
  }

  @Test func `DSR-9 Stale prices give no estimate, even if the chain stands still`() throws {
    let venue = try Venue([.future(1), .future(1, underlying: 1)])
    #expect(try venue.estimate(after: 3 * second).markets.count == 2)
    #expect(throws: StalePrices.self) { try venue.estimate(after: 3 * second + 1) }
    venue.publish(after: 5 * second, underlyings: [0])
    #expect(#expect(throws: StalePrices.self) { try venue.estimate(after: -hour) }?.underlyings == [1])
  }

  @Test func `DSR-9 A network that does not liquidate has no liquidation figure`() throws {
    #expect(try Venue([.future(1)], liquidation: .off).estimate().liquidation == nil)
  }

  @Test func `DSR-9 Only traders have portfolios`() throws {
    let venue = try Venue([])
    #expect(venue.house.portfolio(of: AccountID(key(77))) == nil)
    #expect(venue.house.portfolio(of: SystemAccount.insurance.id) == nil)
  }
}
