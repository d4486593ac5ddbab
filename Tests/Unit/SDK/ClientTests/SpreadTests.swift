// Legs as traders say them, and the range of a combo's value.

import Clearing
import Client
import Platform
import Primitives
import Testing

@Suite struct SpreadTests {
  private static let dollar: Price = 1_000_000
  private let terms = NetworkTerms(chain: Digest(words: (9, 9, 9, 9)), underlyings: [UnderlyingTerms(symbol: "BTC")])

  /// Each name continues BTC-24JUN26.
  private func legs(_ ratios: KeyValuePairs<String, Int64>) throws -> [ComboLeg] {
    try ratios.map { ComboLeg(instrument: try terms.instrument("BTC-24JUN26" + $0.key), ratio: $0.value) }
  }

  @Test func sideQuantityAndPriceTurnWithTheLegs() throws {
    let spread = try Spread(legs(["-100-P": 2, "-90-P": -2]))
    #expect(try spread.listedLegs == legs(["-90-P": 1, "-100-P": -1]))
    #expect(spread.listed(side: .buy) == .sell)
    #expect(try spread.listed(quantity: 5_000) == 10_000)
    #expect(try spread.listed(price: 9 * Self.dollar) == -4_500_000)
    #expect(throws: CommandFailure.self) { try spread.listed(price: 9_001_000) }
    #expect(throws: CommandFailure.self) { try spread.listed(price: .min) }
    #expect(throws: CommandFailure.self) { try spread.listed(quantity: .max) }
    #expect(throws: CommandFailure.self) { try spread.legsToCreate(terms: terms, advice: "") }
  }

  @Test func theCommonFactorNeedNotBeARatio() throws {
    let spread = try Spread(legs(["-100-C": 20, "": -6]))
    #expect(try spread.listedLegs == legs(["": 3, "-100-C": -10]))
    #expect(spread.listed(side: .buy) == .sell)
    #expect(try spread.listed(quantity: 1_000) == 2_000)
    #expect(try spread.listed(price: -500 * Self.dollar) == 250 * Self.dollar)
  }

  @Test func legsThatAreNoMultipleOfAComboAreRefused() throws {
    let cases: [KeyValuePairs<String, Int64>] = [
      [:], ["-90-P": 2, "-100-P": -11], ["-90-P": 1, "-100-P": 0], ["-90-P": 1, "-90-P": -1],
      ["-90-P": 1, "-100-P": 11],
      ["-90-P": .min, "-100-P": -1],
    ]
    for ratios in cases {
      let entered = try legs(ratios)
      #expect(throws: CommandFailure.self, "\(ratios)") { try Spread(entered) }
    }
  }

  @Test func theRangesOfTheUsualStrategies() throws {
    let cases: [(KeyValuePairs<String, Int64>, String)] = [
      (["-90-C": 1, "-100-C": -1], "from 0 to 10"), (["-90-P": 1, "-100-P": -1], "from -10 to 0"),
      (["-90-C": 1, "-100-C": -2, "-110-C": 1], "from 0 to 10"), (["-90-C": 1, "-100-C": -2], "at most 10"),
      (["-100-C": 1, "-100-P": 1], "at least 0"), (["": 1, "-100-C": -1, "-100-P": 1], "exactly 100"),
      (["-100-C": 1, "T09-100-C": -1], "any amount"),
    ]
    for (ratios, text) in cases { #expect(PayoffRange(legs: try legs(ratios))?.text == text, "\(ratios)") }
  }

  @Test func aRangeExcludesACertainLossAndTheWrongSign() throws {
    let range = try #require(PayoffRange(legs: try legs(["-90-P": 1, "-100-P": -1])))
    let prices: [Price] = [-11, -10, 0, 1]
    #expect(prices.map { range.excludes($0 * Self.dollar, for: .buy) } == [false, false, false, true])
    #expect(prices.map { range.excludes($0 * Self.dollar, for: .sell) } == [true, false, false, true])
  }
}
