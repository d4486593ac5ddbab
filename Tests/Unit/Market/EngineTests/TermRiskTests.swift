// What one expiry covers for another: Z1 and Z2.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct TermRiskTests {
  static let monday = Market.friday + 3 * Duration64.day
  let calls = [Market.option(100_000), Market.option(100_000, expiry: monday)]
  let futures = [Market.future(), Market.future(expiry: monday)]

  func market(vega: Int64 = 200_000, basis: Int64 = 500_000) -> Market {
    var genesis = Market.genesis()
    (genesis.risk.vega, genesis.risk.basis) = (vega, basis)
    genesis.listings.append(Listing(instrument: calls[1], tick: 10_000, lot: 100))
    genesis.listings.append(Listing(instrument: futures[1], tick: 500_000, lot: 1))
    let market = Market(genesis, priced: false)
    round(market)
    return market
  }

  /// All validators agree on both expiries.
  func round(_ market: Market, _ price: Int64 = 100_000) {
    market.time += Duration64.second
    var observation = market.observation(price, 4_000)
    observation.surfaces.append(Market.surface(0, Self.monday, price))
    market.block(Market.validators.map { market.input(market.transaction($0, [.observe(observation)])) })
  }

  /// Alice sells the first and buys the second, of Bob.
  func spread(_ market: Market, _ ids: [InstrumentID], at price: Int64) {
    for (id, side) in zip(ids, [Side.sell, .buy]) {
      market.order(Market.bob, side.opposite, id, 1_000, at: price)
      #expect(market.order(Market.alice, side, id, 1_000, at: price)?.state == .filled)
    }
  }

  func initial(_ market: Market) -> Int64 { market.account(Market.alice)?.margin.initial ?? 0 }

  @Test func `Z1: a future covers that of another expiry only in part`() throws {
    let market = market()
    spread(market, futures, at: 100_000)
    // Each loses 4,500 by itself: half of it, and more by the time left.
    let expected = usd(4_500) / 2 * (2 * 365 + 4 * (4 + 7)) / 365
    #expect(abs(initial(market) - expected) < usd(1))
    #expect(try abs(#require(market.account(Market.alice)).margin.maintenance - expected * 8 / 10) < usd(1))
    // The scenarios alone see no risk.
    let without = self.market(basis: 0)
    spread(without, futures, at: 100_000)
    #expect(initial(without) == 0)
  }

  @Test func `Z1: an order that would open such a spread is charged before it fills`() {
    let market = market()
    market.order(Market.bob, .buy, futures[0], 1_000, at: 100_000)
    market.order(Market.alice, .sell, futures[0], 1_000, at: 100_000)
    market.order(Market.alice, .buy, futures[1], 1_000, at: 100_000)
    let open = initial(market)
    market.order(Market.bob, .sell, futures[1], 1_000, at: 100_000)
    #expect(market.position(Market.alice, futures[1]) == 1_000 && initial(market) <= open)
    // What-if is the same engine.
    var question = WhatIf()
    question.trades = futures.map { .init(instrument: $0, lots: $0 == futures[0] ? -1_000 : 1_000) }
    let carol = try? market.house.whatIf(AccountID(Market.carol), question)
    #expect(carol?.after.margin.initial == initial(market))
  }

  @Test func `Z2: vega that another expiry covers is charged in part`() {
    var (margins, maintenance): ([Int64], [Int64]) = ([], [])
    for vega in [0, 200_000] as [Int64] {
      let market = market(vega: vega)
      spread(market, calls, at: 3_000)
      margins.append(initial(market))
      maintenance.append(market.account(Market.alice)?.margin.maintenance ?? 0)
    }
    #expect(maintenance[1] - maintenance[0] == (margins[1] - margins[0] + 1) / 2)
    // Friday's call has a vega of 41.8 USD a point, times g = 7.5^0.3 = 1.83; Monday's has more.
    #expect(abs(margins[1] - margins[0] - usd(153) / 10) < usd(1) / 2)
    // Within one expiry nothing is: a straddle is sold, a call bought back.
    var single: [Int64] = []
    for vega in [0, 200_000] as [Int64] {
      let market = market(vega: vega)
      spread(market, [calls[0], Market.option(110_000)], at: 2_000)
      single.append(initial(market))
    }
    #expect(single[0] == single[1])
    // Nor for orders on both sides of it.
    var open: [Int64] = []
    for vega in [0, 200_000] as [Int64] {
      let market = market(vega: vega)
      market.order(Market.alice, .buy, calls[0], 1_000, at: 1_000)
      market.order(Market.alice, .sell, calls[0], 1_000, at: 5_000)
      open.append(initial(market))
    }
    #expect(open[0] == open[1])
  }

  /// Every block is checked: sums kept up are those built anew (INV-12), and whoever was covered still is after every fill
  /// (INV-9).
  @Test func `Z1, Z2: random orders, combos and fills over two expiries keep their margins`() {
    let market = market()
    var random = SeededRandom(seed: 11)
    let combo = InstrumentID(combo: 1, of: 0)
    let legs = calls.sorted().enumerated().map { ComboLeg(instrument: $1, ratio: $0 == 0 ? 1 : -1) }
    #expect(market.act(Market.alice, .createCombo(legs)).status == .executed)
    let traders = [Market.alice, Market.bob, Market.carol]
    var trades = 0
    for step in 0..<300 {
      if step % 20 == 19 { round(market, 95_000 + Int64(random.below(10_000))) }
      let id = (calls + futures + [combo])[Int(random.below(5))]
      let price = id == combo ? Int64(random.below(2_000)) - 1_500 : id.kind == .future ? 100_000 : 3_000
      let outcome = market.order(
        traders[Int(random.below(3))], random.below(2) == 0 ? .buy : .sell, id, 100 * (1 + Int64(random.below(200))),
        at: price + Int64(random.below(5)) * 100 - 200)
      trades += outcome?.filled ?? 0 > 0 ? 1 : 0
      if random.below(10) == 0 { market.act(traders[Int(random.below(3))], .cancel(.all)) }
    }
    #expect(trades > 50)
  }

  /// Every block is checked: an order that is taken leaves nobody uncovered (INV-9).
  @Test func `Z1, Z2, INV-9: legs of one expiry are asked for together wherever they stand in a combo`() {
    let puts = [Market.option(100_000, .put), Market.option(100_000, .put, expiry: Self.monday)]
    let (combo, ratios) = (InstrumentID(combo: 1, of: 0), [calls[0]: 1, calls[1]: -1, puts[0]: -1, puts[1]: 1])
    let legs = ratios.keys.sorted().map { ComboLeg(instrument: $0, ratio: Int64(ratios[$0] ?? 0)) }
    var taken: Set<Bool> = []
    for equity in stride(from: 6_000, through: 14_000, by: 200) as StrideThrough<Int64> {
      var genesis = Market.genesis()
      genesis.listings += [calls[1], puts[1]].map { Listing(instrument: $0, tick: 10_000, lot: 100) }
      genesis.accounts[0].amount = usd(equity)
      let market = Market(genesis, priced: false)
      round(market)
      market.order(Market.bob, .sell, puts[0], 1_000, at: 3_000)
      market.order(Market.alice, .buy, puts[0], 1_000, at: 3_000)
      #expect(market.act(Market.bob, .createCombo(legs)).status == .executed)
      taken.insert(market.order(Market.alice, .buy, combo, 2_000, at: 0)?.state == .open)
    }
    #expect(taken == [true, false])
  }
}
