// Smiles from version 2 on (SURF-1 to SURF-6).

import Clearing
import Ledger
import Pricing
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct SurfaceRepairTests {
  private static let friday = SurfaceTests.friday
  private static let monday = SurfaceTests.monday
  private let call = Market.option(100_000)
  /// As near the low of a crash.
  private let steep: [Int64] = [
    1_800_000, 1_520_000, 1_330_000, 1_150_000, 1_000_000, 930_000, 900_000, 990_000, 1_180_000,
  ]
  private let rounds = SurfaceTests()

  private func record(_ market: Market, _ expiry: Timestamp = friday) -> SmileRecord? {
    market.house.market.oracle.tables.smiles[FeedKey(0, expiry)]
  }

  private func marks(_ market: Market) -> [Price?] {
    [90_000, 100_000, 110_000].map { market.house.instrument(Market.option($0))?.markPrice }
  }

  /// One second later, each validator reports its own volatilities for one expiry.
  private func round(_ market: Market, expiry: Timestamp = friday, _ volatilities: (_ validator: Int) -> [Int64]) {
    market.time += Duration64.second
    let inputs = Market.validators.enumerated().map { validator, key in
      let surface = SurfaceQuote(
        underlying: 0, expiry: expiry, forward: usd(100_000), volatilities: volatilities(validator))
      let observation = Observation(
        round: market.house.round(at: market.time), prices: [IndexQuote(underlying: 0, price: usd(100_000))],
        surfaces: [surface])
      return market.input(market.transaction(key, [.observe(observation)]))
    }
    market.block(inputs)
  }

  private func flat(_ market: Market, _ volatility: Int64, expiry: Timestamp = friday) {
    round(market, expiry: expiry) { _ in Array(repeating: volatility, count: 9) }
  }

  @Test func `SURF-1: a steep smile is marked the same with and without checks`() throws {
    let (checked, unchecked) = (SurfaceTests.fitting(), Market(priced: false))
    for market in [checked, unchecked] { round(market) { _ in steep } }
    #expect(record(checked)?.smile.volatilities == steep && record(checked)?.fault == SurfaceFault.none)
    #expect(marks(checked) == marks(unchecked) && record(unchecked) == nil)
    // Greeks and marks stand on one volatility.
    let greeks = try #require(checked.house.greeks(Market.option(90_000)))
    #expect((1_235_000_000..<1_255_000_000).contains(greeks.volatility))
    #expect(abs(greeks.values.price - (marks(checked)[0] ?? 0)) <= Limits.pricePerLot)
  }

  @Test func `SURF-3, SURF-5: marks follow a repaired smile, and only a large repair degrades the expiry`() throws {
    let market = SurfaceTests.fitting()
    flat(market, 600_000)
    round(market) { _ in [900_000, 780_000, 720_000, 700_000, 700_000, 700_000, 720_000, 780_000, 1_050_000] }
    #expect(record(market)?.repaired != SurfaceFault.none && record(market)?.fault == SurfaceFault.none)
    #expect(rounds.volatility(market, call) == 700_000)
    round(market) { _ in [750_000, 750_000, 750_000, 620_000, 750_000, 620_000, 750_000, 750_000, 750_000] }
    let repaired = try #require(record(market))
    #expect(repaired.fault == .butterfly && rounds.volatility(market, call) == 750_000)
    #expect(ArbitrageChecks(nanoseconds: Self.friday - market.time).defect(of: repaired.smile) == nil)
    let before = marks(market)
    market.house.rebuildIndices()
    #expect(marks(market) == before)
  }

  @Test func `SURF-5: a what-if query keeps an expiry degraded`() throws {
    let market = SurfaceTests.fitting()
    let ragged: [Int64] = [750_000, 750_000, 750_000, 620_000, 750_000, 620_000, 750_000, 750_000, 750_000]
    round(market) { _ in ragged }
    market.order(Market.alice, .sell, call, 100, at: 3_000)
    market.order(Market.bob, .buy, call, 100, at: 3_000)
    // In the settlement window a long option on a degraded surface is no collateral (Z3).
    market.time = Self.friday - 20 * Duration64.minute
    round(market) { _ in ragged }
    var question = WhatIf()
    question.moves = [.init(underlying: 0)]
    let answer = try market.house.whatIf(AccountID(Market.bob), question)
    #expect(record(market)?.fault == .butterfly && answer.after.margin == answer.before.margin)
  }

  @Test func `SURF-2: only a fresh and confirmed earlier expiry lifts a later one`() {
    let market = SurfaceTests.fitting()
    rounds.round(market, 600_000, 400_000)
    // 60 % over four days is 45.4 % over seven.
    #expect((453_000..<470_000).contains(record(market, Self.monday)?.smile.middle ?? 0))
    #expect(record(market, Self.monday)?.fault == .calendar)
    rounds.round(market, 2_000_000, 440_000)
    #expect(record(market)?.fault == .jump && record(market, Self.monday)?.smile.middle == 440_000)
    rounds.round(market, 600_000, 440_000)
    for _ in 0..<4 { flat(market, 400_000, expiry: Self.monday) }
    #expect(record(market, Self.monday)?.smile.middle == 400_000)
  }

  @Test func `SURF-3: a minority cannot move a surface`() {
    let (honest, attacked) = (SurfaceTests.fitting(), SurfaceTests.fitting())
    var random = SeededRandom(seed: 3)
    for liar in 0..<12 {
      round(honest) { _ in steep }
      let lie = steep.map { _ in random.below(2) == 0 ? 10_000 : 20_000_000 as Int64 }
      round(attacked) { $0 == liar % 4 ? lie : steep }
      #expect(record(attacked) == record(honest) && marks(attacked) == marks(honest))
    }
  }

  @Test func `SURF-4: one round cannot jump, and a lasting move is followed one round later`() {
    let market = SurfaceTests.fitting()
    // Reported, marked, and whether the expiry waits for a confirmation; in percent.
    let script: [(Int64, Int64, Bool)] = [
      (60, 60, false), (74, 74, false), (200, 74, true), (70, 70, false), (200, 70, true), (20, 70, true),
      (90, 70, true), (120, 90, true), (150, 120, true), (1_000, 150, true), (180, 180, false),
    ]
    for (reported, marked, waits) in script {
      flat(market, reported * 10_000)
      #expect(rounds.volatility(market, call) == marked * 10_000 && (record(market)?.fault == .jump) == waits)
    }
    // A jump of the skew alone counts too.
    let before = record(market)?.smile
    round(market) { _ in steep.map { $0 + 800_000 } }
    #expect(record(market)?.fault == .jump && record(market)?.smile == before)
    // So does a wing that collapses, which would release the margin of those who are short there.
    flat(market, 1_800_000)
    round(market) { _ in Array(repeating: 1_800_000, count: 8) + [10_000] }
    #expect(record(market)?.fault == .jump && record(market)?.smile == before)
  }

  @Test func `SURF-4: prices that have not decayed are no jump`() {
    let market = SurfaceTests.fitting(rate: 86_400)
    flat(market, 1_000_000)
    // Three days were left, and now two.
    flat(market, 1_224_000)
    #expect(record(market)?.fault == SurfaceFault.none && record(market)?.smile.middle == 1_224_000)
  }

  @Test func `SURF-3: any volatilities give marks and a record that decodes`() throws {
    var random = SeededRandom(seed: 5)
    let market = SurfaceTests.fitting(rate: 3_000)
    for _ in 0..<100 {
      let smile = (0..<9).map { _ in 10_000 + Int64(random.next() % (1 << (4 + random.below(21)))) % 19_990_001 }
      rounds.round(market, 600_000, smile: smile)
      let stored = try #require(record(market))
      #expect(try WireReader.decode(SmileRecord.self, from: stored.wireBytes) == stored)
      #expect(!marks(market).contains(nil) && rounds.surface(market)?.isKnown == true)
    }
  }

  @Test func `SURF-6: a version 1 slice lasts until the next round, which it guards against a jump`() {
    let market = SurfaceTests.fitting(version: 1)
    rounds.round(market, 600_000)
    let before = marks(market)
    market.upgradeNow()
    #expect(marks(market) == before && record(market) == nil)
    rounds.round(market, 900_000)
    #expect(record(market)?.fault == .jump && abs(rounds.volatility(market, call) - 600_000) < 2_000)
    #expect(market.house.market.oracle.tables.surfaces.count == 0)
    rounds.round(market, 900_000)
    #expect(rounds.volatility(market, call) == 900_000)
    // The slice that clients read approximates the smile.
    let slice = rounds.surface(market)
    let total = slice?.slice.totalVolatility(logMoneyness: 0) ?? 0
    let middle = Black76.volatility(totalVolatility: total, nanoseconds: slice?.reference ?? 0) ?? 0
    #expect(abs(middle - 900_000_000) < 5_000_000)
  }

  @Test func `SURF-6: without checks the upgrade itself changes the marks, as a restart would`() {
    let (market, new) = (Market(Market.genesis(), version: 1), Market())
    #expect(marks(market) != marks(new))
    market.upgradeNow()
    #expect(marks(market) == marks(new))
  }
}
