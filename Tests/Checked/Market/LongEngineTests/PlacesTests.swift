// Places that all share (rules 29 and 30): nobody takes them all, or takes them from others for nothing.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct PlacesTests {
  let future = Market.future()

  /// A market with many traders beside the usual three.
  func crowd(_ count: UInt64) -> (market: Market, keys: [PublicKey]) {
    let keys = (0..<count).map { key(1_000 + $0) }
    var genesis = Market.genesis(funds: 100_000_000)
    genesis.accounts += keys.map { FundedAccount(account: AccountID($0), amount: usd(1_000_000)) }
    let market = Market(genesis)
    // Until the places are taken.
    market.checks = false
    return (market, keys)
  }

  // MARK: Books

  func bids(_ count: Int, lots: Quantity = 1, from price: Price) -> [Action] {
    (0..<count).map {
      .place(PlaceOrder(instrument: future, side: .buy, quantity: lots, price: price + Int64($0) * 500_000))
    }
  }

  /// Two thousand prices of a thousandth of a contract each once closed a side to everybody, at no cost.
  @Test func `Rule 29: who fills a side of a book with dust keeps nobody out, and pushes out nobody's size`() throws {
    let (market, _) = crowd(0)
    let deep = try #require(market.order(Market.carol, .buy, future, 100, at: 1))
    for part in 0..<10 {
      market.submit(market.transaction(Market.alice, bids(1_000, from: usd(500 * Int64(part) + 100))))
    }
    #expect(market.house.sizes.openOrders == Limits.maxBookOrders)
    market.checks = true
    let worst = market.account(Market.alice)?.orders.first?.id
    let bid = market.order(Market.bob, .buy, future, 1, at: 99_000)
    #expect(bid?.state == .open && market.house.book(future, depth: 1)?.bids.first?.price == usd(99_000))
    #expect(market.house.sizes.openOrders == Limits.maxBookOrders)
    #expect(market.account(Market.alice)?.orders.contains { $0.id == worst } == false)
    // Carol's has the worst price of all, and more than dust.
    #expect(market.account(Market.carol)?.orders.map(\.id) == [deep.id])
    let late = market.order(Market.bob, .buy, future, 1, at: 50)
    #expect(late?.state == .cancelled && late?.error == .bookFull)
    // What is undone pushed out nobody.
    let before = market.account(Market.alice)?.orders
    market.act(
      Market.bob, .place(PlaceOrder(instrument: future, side: .buy, quantity: 1, price: usd(98_000))),
      .cancel(.order(.max)), mode: .allOrNothing)
    #expect(market.account(Market.alice)?.orders == before)
    // An amended order has the place that it had.
    let amended = AmendOrder(order: .order(bid?.id ?? 0), quantity: 1, price: usd(60))
    #expect(market.act(Market.bob, .amend(amended)).orders.first?.state == .open)
  }

  @Test func `Rule 29: dust does not push out size, order by order`() {
    let (market, _) = crowd(0)
    market.submit(market.transaction(Market.carol, bids(100, lots: 100, from: usd(100))))
    for part in 0..<10 {
      market.submit(market.transaction(Market.alice, bids(990, from: usd(500 + 495 * Int64(part)))))
    }
    #expect(market.house.sizes.openOrders == Limits.maxBookOrders)
    market.submit(market.transaction(Market.alice, bids(40, from: usd(6_000))))
    #expect(market.account(Market.carol)?.orders.count == 100)
    // Who has fewer comes in with any size.
    #expect(market.order(Market.bob, .buy, future, 1, at: 6_000)?.state == .open)
    #expect(market.account(Market.carol)?.orders.count == 99)
  }

  /// A million dollars once bought 33 million orders, which every node had to keep.
  @Test func `Rule 29: the more orders there are in the market, the fewer places have the sides of its books`() {
    let (market, keys) = crowd(3)
    let options = (0..<6).map { Market.option(81_000 + 1_000 * $0) }
    market.act(Market.authority, .list(options.map { Listing(instrument: $0, tick: 10_000, lot: 1) }))
    func bid(_ option: InstrumentID, _ cents: Int) -> Action {
      .place(PlaceOrder(instrument: option, side: .buy, quantity: 1, price: 10_000 * Int64(cents)))
    }
    for (place, option) in options.enumerated() {
      for part in 0..<10 {
        let bids = (1...1_000).map { bid(option, 1_000 * part + $0) }
        market.submit(market.transaction(keys[place / 2], bids))
      }
    }
    // Four sides of 10,000, one of 9,985 and one of 9,887: each a hundredth of what the others and itself leave of 1,048,576.
    #expect(market.house.sizes.openOrders == 59_872)
    #expect(market.act(Market.bob, bid(options[5], 1)).orders.first?.error == .bookFull)
    #expect(market.act(Market.bob, bid(options[5], 20_000)).orders.first?.state == .open)
    #expect(market.house.sizes.openOrders == 59_872)
    #expect(market.order(Market.bob, .sell, options[5], 100, at: 9_000)?.state == .open)
  }

  @Test func `Rule 15: the receipt says why the rest of an order did not stay`() {
    let market = Market()
    market.order(Market.alice, .sell, future, 10, at: 101_000)
    let own = PlaceOrder(
      instrument: future, side: .buy, quantity: 10, price: usd(101_000), selfTrade: .cancelTaker)
    #expect(market.act(Market.alice, .place(own)).orders.first?.error == .selfTrade)
    #expect(market.order(Market.bob, .buy, future, 20, at: 101_000, .ioc)?.error == nil)
  }

  // MARK: Combos

  func combo(_ number: Int, _ market: Market) -> Action {
    // Three legs in ratios of 1, and 1 to 9 either way.
    let options = [90_000, 100_000, 110_000].map { Market.option($0, number < 400 ? .call : .put) }.sorted()
    let (a, b, third) = (number % 400 / 20 % 20, number % 20, number / 800)
    func ratio(_ place: Int) -> Int64 { place < 10 ? Int64(place) + 1 : 9 - Int64(place) }
    var legs = [(options[0], 1), (options[1], ratio(a)), (options[2], ratio(b))].map {
      ComboLeg(instrument: $0.0, ratio: $0.1)
    }
    if third > 0 { legs.append(ComboLeg(instrument: future, ratio: 1)) }
    return .createCombo(legs.sorted { $0.instrument < $1.instrument })
  }

  /// One transaction once took all places, for an hour.
  @Test func `Rule 30: whoever made most combos gives way to those who made fewer`() {
    let (market, _) = crowd(0)
    for part in 0..<2 {
      market.submit(market.transaction(Market.alice, (0..<500).map { combo(part * 500 + $0, market) }))
    }
    market.checks = true
    #expect(market.house.combos().count == Limits.maxCombos)
    let first = market.house.combos()[0]
    let order = PlaceOrder(
      instrument: first.id, side: .buy, quantity: first.lot, price: (first.markPrice ?? 0) / first.tick * first.tick)
    #expect(market.act(Market.carol, .place(order)).orders.first?.state == .open)
    #expect(market.act(Market.alice, combo(1_000, market)).rejection == .limitReached)
    let before = market.house.combos()
    market.act(Market.bob, combo(1_001, market), .cancel(.order(.max)), mode: .allOrNothing)
    #expect(market.house.combos() == before)
    #expect(market.act(Market.bob, combo(1_001, market)).rejection == nil)
    // The second one had no orders.
    let left = market.house.combos().map(\.id)
    #expect(left.count == Limits.maxCombos && left[0] == first.id && !left.contains(before[1].id))
  }

  @Test func `Rule 30: a combo that gives way loses its orders, and gets them back if that is undone`() {
    let (market, _) = crowd(0)
    for part in 0..<2 {
      market.submit(market.transaction(Market.alice, (0..<500).map { combo(part * 500 + $0, market) }))
    }
    let orders = market.house.combos().map { view -> Action in
      .place(
        PlaceOrder(
          instrument: view.id, side: .buy, quantity: view.lot, price: (view.markPrice ?? 0) / view.tick * view.tick))
    }
    market.submit(market.transaction(Market.alice, orders))
    #expect(market.house.sizes.openOrders == Limits.maxCombos)
    market.checks = true
    let before = market.account(Market.alice)
    market.act(Market.bob, combo(1_001, market), .cancel(.order(.max)), mode: .allOrNothing)
    #expect(market.account(Market.alice) == before && market.house.combos().count == Limits.maxCombos)
    #expect(market.act(Market.bob, combo(1_001, market)).rejection == nil)
    #expect(market.house.sizes.openOrders == Limits.maxCombos - 1)
  }

  // MARK: Orders in volatility, and triggers

  func inVolatility(_ instrument: InstrumentID) -> Action {
    let order = PlaceOrder(instrument: instrument, side: .buy, quantity: 100, price: 0)
    return .placeInVolatility(VolatilityOrder(order: order, volatility: 600_000))
  }

  /// Four keys with their sub-accounts once kept everybody else from pricing in volatility.
  @Test func `X4, rule 30: those with most orders in volatility give way`() {
    let (market, keys) = crowd(128)
    let options = [90_000, 100_000, 110_000].flatMap { [Market.option($0), Market.option($0, .put)] }
    for (place, key) in keys.enumerated() {
      market.submit(
        market.transaction(
          key, Array(repeating: inVolatility(options[place % 6]), count: Limits.maxVolatilityOrdersOfOwner)))
    }
    #expect(market.house.sizes.openOrders == Limits.maxVolatilityOrders)
    #expect(market.act(Market.bob, inVolatility(options[0])).orders.first?.state == .open)
    #expect(market.house.sizes.openOrders == Limits.maxVolatilityOrders)
    // Of those with equally many the last one that came, also on a node that has restarted.
    #expect(market.account(keys[127])?.orders.count == Limits.maxVolatilityOrdersOfOwner - 1)
    market.house.rebuildIndices()
    #expect(market.act(Market.bob, inVolatility(options[0])).orders.first?.state == .open)
    #expect(market.account(keys[126])?.orders.count == Limits.maxVolatilityOrdersOfOwner - 1)
    #expect(market.account(Market.bob)?.orders.count == 2)
  }

  @Test func `TRIG-3, rule 30: those with most triggers give way`() {
    let (market, keys) = crowd(196)
    let order = PlaceOrder(instrument: future, side: .sell, quantity: 1, price: usd(1), reduceOnly: true)
    let stop = Action.trigger(TriggerOrder(order: order, source: .mark, condition: .atOrBelow, level: usd(50_000)))
    var left = Limits.maxTriggers
    for key in keys {
      let count = min(left, Limits.maxTriggersOfAccount)
      market.submit(market.transaction(key, Array(repeating: stop, count: count)))
      left -= count
    }
    #expect(market.house.trading.tables.triggers.count == Limits.maxTriggers)
    #expect(market.act(Market.bob, stop).orders.first?.state == .waiting)
    #expect(market.house.trading.tables.triggers.count == Limits.maxTriggers)
    #expect(market.account(Market.bob)?.triggers.count == 1)
    #expect(market.account(keys[194])?.triggers.count == Limits.maxTriggersOfAccount - 1)
  }
}
