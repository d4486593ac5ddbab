// How fast the engine is, in processor time, printed and not judged:
// NOVATION_MEASURE=1 swift test -c release --filter EngineTests.SpeedTests

import AllocationCounter
import Audits
import Clearing
import Foundation
import LargeHouses
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite(.serialized, .enabled(if: ProcessInfo.processInfo.environment["NOVATION_MEASURE"] == "1"))
struct SpeedTests {
  @Test(arguments: [100, 1_000]) func `Order actions with margin, undo and the state tree`(accounts: Int) {
    let market = MeasuredMarket(accounts: accounts, strikes: 45, expiries: 3)
    var tree = StateTree()
    tree.update(market.genesisChanges)
    var (applying, hashing) = (Stopwatch(), Stopwatch())
    var (actions, fills, changes, refused) = (0, 0, 0, 0)
    for block in 0..<160 {
      if block % 20 == 0 { market.price() }
      let inputs = market.orders(count: 1_024)
      let counts = block >= 20
      if counts { applying.start() }
      market.apply(inputs)
      if counts { applying.stop() }
      if counts { hashing.start() }
      tree.update(market.result.changes)
      if counts { hashing.stop() }
      guard counts else { continue }
      for input in inputs { actions += input.transaction?.actions.count ?? 0 }
      for outcome in market.result.outcomes { fills += outcome.fills.count }
      for outcome in market.result.outcomes { refused += outcome.errors.count }
      changes += market.result.changes.count
    }
    let count = UInt64(actions)
    print(
      "clearing, \(accounts) accounts: \(applying.nanoseconds / count) ns an action, state tree"
        + " \(hashing.nanoseconds / count) ns; \(actions) actions, \(fills) fills, \(refused) refused,"
        + " \(changes) changes, \(market.house.sizes.openOrders) orders open")
    #expect(fills > 1_000)
    #expect(market.house.checkInvariants().isEmpty)
  }

  /// 9 % new orders, 3 % immediate ones that take, 6 % cancels and 82 % changes of about 1,000 resting orders.
  @Test func `The mix of a market of makers`() {
    func begin() -> (market: MeasuredMarket, makers: MakerMix) {
      let market = MeasuredMarket(accounts: 16, strikes: 10, expiries: 1)
      var makers = MakerMix()
      for _ in 0..<40 { market.apply(makers.transactions(in: market, actions: 64, count: 16)) }
      return (market, makers)
    }
    var (market, makers) = begin()
    var (watch, actions, refused) = (Stopwatch(), 0, 0)
    for block in 0..<300 {
      let inputs = makers.transactions(in: market, actions: 64, count: 16)
      if block % 50 == 49 { market.price() }
      watch.start()
      market.apply(inputs)
      watch.stop()
      actions += 1_024
      for outcome in market.result.outcomes { refused += outcome.errors.count }
    }
    print(
      "mix of makers: \(watch.nanoseconds / UInt64(actions)) ns an action with margin, undo and sealing;"
        + " \(refused) of \(actions) refused, \(market.house.sizes.openOrders) orders open")
    let times = Self.times(of: 20_000) {
      var (market, makers) = begin()
      return (market, { makers.transactions(in: market, actions: 1, count: 1) })
    }
    print(
      "the same in blocks of one action each: median \(times[10_000]) ns, p99 \(times[19_800]) ns,"
        + " p99.9 \(times[19_980]) ns")
    #expect(refused * 20 < actions)
  }

  /// Nanoseconds of so many blocks, ascending: of each the least of five runs that are alike, because what else the machine
  /// does is not the engine's.
  private static func times(
    of blocks: Int, _ begin: () -> (market: MeasuredMarket, inputs: () -> [TransactionInput])
  ) -> [UInt64] {
    var times = [UInt64](repeating: .max, count: blocks)
    for _ in 0..<5 {
      let (market, inputs) = begin()
      for block in times.indices {
        let inputs = inputs()
        var watch = Stopwatch()
        watch.start()
        market.apply(inputs)
        watch.stop()
        times[block] = min(times[block], watch.nanoseconds)
      }
    }
    return times.sorted()
  }

  @Test func `A combo of four legs against their books`() {
    func order(_ combo: InstrumentID, _ number: Int, in market: MeasuredMarket) -> TransactionInput {
      let side: Side = number % 2 == 0 ? .buy : .sell
      let order = PlaceOrder(
        instrument: combo, side: side, quantity: 100, price: side.sign * usd(50_000), timeInForce: .ioc)
      return market.input(market.traders[1], [.place(order)])
    }
    var trades = 0
    func countTrades(in market: MeasuredMarket) {
      for event in market.result.events { if case .comboTrade = event.kind { trades += 1 } }
    }
    let times = Self.times(of: 20_000) {
      let market = MeasuredMarket(accounts: 2, strikes: 2, expiries: 1)
      let combo = market.combineFour()
      var count = 0
      return (
        market,
        {
          countTrades(in: market)
          if count % 50 == 0 { market.quoteFour() }
          count += 1
          return [order(combo, count, in: market)]
        }
      )
    }
    #expect(trades > 5 * 19_900)
    // What one more adds to a block, without what a block costs by itself.
    trades = 0
    var sums: [UInt64] = []
    for orders in [1, 65] {
      let market = MeasuredMarket(accounts: 2, strikes: 2, expiries: 1)
      let combo = market.combineFour()
      var watch = Stopwatch()
      for _ in 0..<400 {
        market.quoteFour()
        let inputs = (0..<orders).map { order(combo, $0, in: market) }
        watch.start()
        market.apply(inputs)
        watch.stop()
        countTrades(in: market)
      }
      sums.append(watch.nanoseconds)
    }
    print(
      "combo of four legs against their books, a block each: median \(times[10_000]) ns, p99 \(times[19_800]) ns"
        + "; one more in a block: \((sums[1] - min(sums[0], sums[1])) / (400 * 64)) ns")
    #expect(trades == 400 * 66)
  }

  /// Each at a price of its own, or all at one, where somebody else is first.
  @Test func `A cancel of 20,000 orders of one book`() {
    for (name, tick) in [("a price each", 500_000), ("one price", 0)] as [(String, Price)] {
      let market = Market(funds: 100_000_000)
      market.checks = false
      let sides = [(Side.buy, usd(1)), (.sell, usd(900_000))]
      func order(_ side: (Side, Price), _ place: Int) -> Action {
        let price = side.1 + tick * Int64(place * 7_919 % 10_000)
        return .place(PlaceOrder(instrument: Market.future(), side: side.0, quantity: 1, price: price))
      }
      for side in sides { market.act(Market.bob, order(side, 0)) }
      for part in 0..<20 {
        let places = part / 2 * 1_000..<min(9_999, part / 2 * 1_000 + 1_000)
        market.submit(market.transaction(Market.alice, places.map { order(sides[part % 2], $0) }))
      }
      var times: [UInt64] = []
      // The first is taken back.
      for actions in [[.cancel(.all), .lease(span: -1)], [.cancel(.all)]] as [[Action]] {
        let cancel = market.input(market.transaction(Market.alice, actions, mode: .allOrNothing))
        var watch = Stopwatch()
        watch.start()
        market.block([cancel])
        watch.stop()
        times.append(watch.nanoseconds)
      }
      #expect(market.house.sizes.openOrders == 2)
      print("a cancel of 19,998 orders, \(name): \(times[1] / 1_000_000) ms; taken back: \(times[0] / 1_000_000) ms")
    }
  }

  /// What one more fill adds to an order that takes from many.
  @Test func `A fill, with the margins of both sides`() {
    let market = MeasuredMarket(accounts: 202, strikes: 1, expiries: 1)
    var times: [UInt64] = []
    for makers in [1, 201] {
      var (watch, fills) = (Stopwatch(), 0)
      for round in 0..<400 {
        let (offers, taker) = market.sweep(of: makers, round % 2 == 0 ? .buy : .sell)
        market.apply(offers)
        watch.start()
        market.apply([taker])
        watch.stop()
        fills += market.result.outcomes[0].fills.count
      }
      times.append(watch.nanoseconds / 400)
      #expect(fills == 400 * makers)
    }
    print(
      "one more fill: \((times[1] - min(times[0], times[1])) / 200) ns with match, event, undo and the margins of both sides"
    )
  }

  @Test func `Orders in a band of ten ticks, half of which trade`() {
    let market = MeasuredMarket(accounts: 16, strikes: 1, expiries: 1)
    var (watch, orders, fills) = (Stopwatch(), 0, 0)
    for block in 0..<300 {
      if block % 50 == 0 { market.price() }
      let inputs = market.band(count: 16, actions: 64)
      if block >= 50 { watch.start() }
      market.apply(inputs)
      guard block >= 50 else { continue }
      watch.stop()
      orders += 1_024
      for outcome in market.result.outcomes { fills += outcome.fills.count }
    }
    print(
      "half adds, half takes in ten ticks: \(watch.nanoseconds / UInt64(orders)) ns an order with margin, undo and"
        + " sealing; \(fills) fills of \(orders)")
    #expect(fills > orders / 3)
  }

  /// What 1,000 more accounts of 24 positions add to a round of prices.
  @Test func `Margins of accounts with 24 positions`() {
    var times: [UInt64] = []
    for accounts in [100, 1_100] {
      let market = MeasuredMarket(accounts: accounts, strikes: 12, expiries: 1)
      market.giveEverybodyEverything()
      var watch = Stopwatch()
      for _ in 0..<50 {
        let inputs = market.observations()
        watch.start()
        market.apply(inputs)
        watch.stop()
      }
      times.append(watch.nanoseconds / 50)
      #expect(market.house.account(market.someone)?.positions.count == 24)
    }
    print(
      "an account of 24 positions after new prices: \((times[1] - min(times[0], times[1])) / 1_000) ns")
  }

  @Test func `Marks of 1,840 instruments in 40 scenarios`() {
    let market = MeasuredMarket(accounts: 2, strikes: 92, expiries: 10)
    var watch = Stopwatch()
    for _ in 0..<20 {
      let inputs = market.observations()
      watch.start()
      market.apply(inputs)
      watch.stop()
    }
    print(
      "1,840 instruments in 40 scenarios: \(watch.nanoseconds / 20_000) us; of these 40 surfaces and sealing"
    )
    #expect(market.house.instruments().count == 1_840)
  }

  @Test func `Marks of 1,400 instruments and the margins of their holders`() {
    let market = MeasuredMarket(accounts: 1_000, strikes: 100, expiries: 7)
    for _ in 0..<20 { market.apply(market.orders(count: 1_024)) }
    var watch = Stopwatch()
    for _ in 0..<20 {
      let inputs = market.observations()
      watch.start()
      market.apply(inputs)
      watch.stop()
    }
    print(
      "oracle round: \(market.house.instruments().count) instruments, 1,000 accounts:"
        + " \(watch.nanoseconds / 20_000) us; of these observations and sealing of 28 surfaces")
    #expect(market.house.instruments().count == 1_400)
  }

  /// The orders come from a hundred random accounts, and half of them cross.
  @Test func `Rolling back a block of 100 orders`() {
    let markets = [1_000, 100_000].map { MeasuredMarket(accounts: $0, strikes: 5, expiries: 1) }
    for market in markets { market.giveEverybodyEverything() }
    var watches = markets.map { _ in Stopwatch() }
    for _ in 0..<200 {
      for (index, market) in markets.enumerated() {
        let (inputs, before) = (market.singleOrders(count: 100), market.house.statistics)
        let block = BlockInput(height: before.height + 1, timestamp: before.timestamp, transactions: inputs)
        market.house.apply(block, into: &market.result)
        var changes: [RecordChange] = []
        watches[index].start()
        market.house.rollbackBlock(into: &changes)
        watches[index].stop()
        #expect(changes.count > 100 && market.house.statistics == before)
        market.apply(inputs)
      }
    }
    let (few, many) = (watches[0].nanoseconds / 200_000, watches[1].nanoseconds / 200_000)
    print("a rollback of 100 orders: \(few) us among 1,000 accounts, \(many) us among 100,000, \(many * 100 / few) %")
  }

  @Test func `A price round with a million accounts`() {
    let (market, rounds) = (LargeHouse(accounts: 1_000_000), UInt64(500))
    var (random, watch) = (SeededRandom(seed: 1), Stopwatch())
    market.round()
    for _ in 0..<rounds {
      market.prices[0] = usd(99_950 + Int64(random.below(101)))
      watch.start()
      market.round()
      watch.stop()
    }
    #expect(market.house.market.portfolios.tables.positions.count == 10_000_010)
    print("a round with a million accounts: \(watch.nanoseconds / rounds / 1_000) us")
  }

  /// How much dearer trading is where there are a thousand times as many accounts, and what they take.
  @Test func `A million accounts with ten positions each`() {
    var costs: [[UInt64]] = []
    for accounts in [1_000, 1_000_000] {
      let before = resident_memory()
      let market = MeasuredMarket(accounts: accounts, strikes: 5, expiries: 1)
      market.giveEverybodyEverything()
      market.genesisChanges = []
      let memory = resident_memory() - before
      #expect(market.house.account(market.someone)?.positions.count == 10)
      costs.append([true, false].map { Self.cost(of: market, isUneven: $0) })
      print("\(accounts) accounts with 10 positions: \(memory / 1_000_000) MB")
    }
    for (place, who) in ["1 % do 90 % of the trading", "all trade alike"].enumerated() {
      let (few, many) = (costs[0][place], costs[1][place])
      print(
        "an action where \(who): \(few) ns among 1,000 accounts, \(many) ns among 1,000,000, \(many * 100 / few) %")
    }
  }

  /// Nanoseconds of an action, four in a transaction, once the busy accounts have all traded: in the best of five stretches.
  private static func cost(of market: MeasuredMarket, isUneven: Bool) -> UInt64 {
    market.isUneven = isUneven
    for _ in 0..<200 { market.apply(market.orders(count: 1_024, each: 4)) }
    let stretches = (0..<5).map { _ in
      var watch = Stopwatch()
      for _ in 0..<40 {
        let inputs = market.orders(count: 1_024, each: 4)
        watch.start()
        market.apply(inputs)
        watch.stop()
      }
      return watch.nanoseconds / (40 * 1_024)
    }
    return stretches.min() ?? 0
  }

  @Test func `Questions about margin, of an account with six options`() throws {
    let market = Market()
    let options = [90_000, 100_000, 110_000].flatMap { [Market.option($0), Market.option($0, .put)] }
    for option in options {
      market.order(Market.alice, .sell, option, 300, at: 2_000)
      market.order(Market.bob, .buy, option, 300, at: 2_000)
    }
    var (asking, greeks) = (Stopwatch(), Stopwatch())
    var question = WhatIf()
    question.trades = options.prefix(1).map { .init(instrument: $0, lots: 100) }
    let (house, bob) = (market.house, AccountID(Market.bob))
    asking.start()
    for _ in 0..<5_000 { _ = try house.whatIf(bob, question) }
    asking.stop()
    greeks.start()
    for _ in 0..<5_000 { _ = house.greeks(of: bob) }
    greeks.stop()
    print(
      "what-if: \(asking.nanoseconds / 5_000) ns; Greeks of the account: \(greeks.nanoseconds / 5_000) ns"
    )
    #expect(market.account(Market.bob)?.positions.count == 6)
  }
}
