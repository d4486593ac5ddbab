import Glibc
import Pricing
import Primitives
import SmileFit
import Testing

/// A steep smile with a sharp bottom above the forward, as in a crash.
private struct SteepMarket {
  var forward = 64_000.0
  var years: Double
  var level: Double

  func volatility(_ strike: Double) -> Double {
    let z = log(strike / forward) / (level * sqrt(years)) - 0.7
    return level * sqrt(0.55 + 0.42 * (sqrt(z * z + 0.5) - 0.25 * z))
  }

  func price(_ strike: Double, isCall: Bool, volatility: Double, forward: Double) -> Double {
    func normal(_ x: Double) -> Double { erfc(-x / sqrt(2)) / 2 }
    let total = volatility * sqrt(years)
    let d1 = log(forward / strike) / total + total / 2
    return forward * normal(d1) - strike * normal(d1 - total) - (isCall ? 0 : forward - strike)
  }

  /// Strikes from -6 to 8 standard deviations.
  var chain: [ChainQuote] {
    (-24...32).flatMap { step in
      let strike = (forward * exp(Double(step) / 4 * level * sqrt(years))).rounded()
      return [true, false].map { isCall in
        let mark = price(strike, isCall: isCall, volatility: volatility(strike), forward: forward)
        return ChainQuote(strike: strike, isCall: isCall, volatility: volatility(strike), mark: mark)
      }
    }
  }

  /// The largest difference in USD between the market's marks and the smile's.
  func error(of smile: FittedSmile) -> Double {
    chain.map { quote in
      let volatility = smile.volatility(strike: quote.strike)
      return abs(
        price(quote.strike, isCall: quote.isCall, volatility: volatility, forward: smile.forward)
          - (quote.mark ?? .infinity))
    }.max() ?? .infinity
  }
}

@Suite struct ChainFitTests {
  private let month = SteepMarket(years: 0.08, level: 0.7)

  @Test(arguments: [(0.0005, 1.3), (0.02, 0.8), (0.15, 0.6), (0.9, 0.5)])
  func aSteepSmileIsFollowedIntoItsWings(years: Double, level: Double) throws {
    let market = SteepMarket(years: years, level: level)
    let smile = try #require(FittedSmile(chain: market.chain, forward: market.forward, years: years))
    #expect(market.error(of: smile) < 25)
    let far = market.forward * exp(-5 * level * sqrt(years))
    #expect(abs(smile.volatility(strike: far) / market.volatility(far) - 1) < 0.02)
  }

  @Test(arguments: [(0.0005, 1.3), (0.9, 0.5)])
  func `SURF-1: the engine accepts the fit unchanged and reads it the same way`(years: Double, level: Double) throws {
    let market = SteepMarket(years: years, level: level)
    let fitted = try #require(FittedSmile(chain: market.chain, forward: market.forward, years: years))
    let smile = Smile { Int64((fitted.volatilities[$0] * 1e6).rounded()) }
    #expect(ArbitrageChecks(nanoseconds: Int64(years * 31_536e12)).defect(of: smile) == nil)
    #expect(FittedSmile.pillars.map { Int64(($0 * 1e4).rounded()) } == Smile.pillars)
    for place in stride(from: Int64(-70_000), through: 70_000, by: 1_234) {
      let strike = fitted.forward * exp(Double(place) / 1e4 * fitted.volatilities[4] * sqrt(years))
      #expect(abs(Double(smile.volatility(at: place)) / 1e9 - fitted.volatility(strike: strike)) < 1e-5)
    }
  }

  @Test func aFlatChainStaysFlatHoweverFewItsStrikes() throws {
    for strikes in [[90.0], [100, 101], [20, 95, 100, 400]] {
      let chain = strikes.map { ChainQuote(strike: $0, isCall: true, volatility: 0.6) }
      let smile = try #require(FittedSmile(chain: chain, forward: 100, years: 0.1))
      #expect(smile.forward == 100 && smile.volatilities.allSatisfy { abs($0 - 0.6) < 1e-9 })
    }
  }

  @Test func theForwardIsTheOneThatTheMarksStandOn() throws {
    let late = try #require(FittedSmile(chain: month.chain, forward: month.forward + 40, years: month.years))
    #expect(abs(late.forward - month.forward) < 1e-6)
    // Marks in another unit say nothing about it.
    let coins = month.chain.map {
      ChainQuote(strike: $0.strike, isCall: $0.isCall, volatility: $0.volatility, mark: $0.mark! / month.forward)
    }
    #expect(FittedSmile(chain: coins, forward: month.forward + 40, years: month.years)?.forward == month.forward + 40)
  }

  @Test func badQuotesAndTheirOrderDoNotMatter() throws {
    var chain = month.chain
    for index in [48, 49] { chain[index].volatility = 5 }
    chain[60].mark = 1e9
    // In the money.
    chain[10].volatility = 0.02
    chain += [0, -1, .nan, .infinity].map { ChainQuote(strike: $0, isCall: true, volatility: 0.5, mark: 1) }
    chain += [0, -1, .nan, 65].map { ChainQuote(strike: 64_123, isCall: true, volatility: $0) }
    let smile = try #require(FittedSmile(chain: chain, forward: month.forward, years: month.years))
    #expect(month.error(of: smile) < 25)
    #expect(FittedSmile(chain: chain.reversed(), forward: month.forward, years: month.years) == smile)
  }

  @Test func thereIsNoSmileWithoutVolatilitiesForwardOrTime() {
    #expect(FittedSmile(chain: [ChainQuote(strike: 1, isCall: true, volatility: nil)], forward: 1, years: 1) == nil)
    for bad in [0, -1, Double.nan, .infinity] {
      #expect(FittedSmile(chain: month.chain, forward: bad, years: 1) == nil)
      #expect(FittedSmile(chain: month.chain, forward: 1, years: bad) == nil)
    }
  }

  @Test func anyChainGivesVolatilitiesThatCanBePublished() {
    var random = SeededRandom(seed: 1)
    func size(_ decades: UInt64) -> Double { pow(10, Double(random.below(200 * decades)) / 100 - Double(decades)) }
    for round in 0..<300 {
      let decades: UInt64 = round % 3 == 0 ? 300 : 1
      let chain = (0...random.below(12)).map { _ in
        ChainQuote(strike: size(decades), isCall: random.below(2) == 0, volatility: size(1), mark: size(decades))
      }
      guard let smile = FittedSmile(chain: chain, forward: size(decades), years: size(decades)) else { continue }
      #expect(smile.volatilities.count == 9 && smile.volatilities.allSatisfy(FittedSmile.range.contains))
    }
  }
}
