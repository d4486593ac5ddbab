import Audits
import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct TradingTests {
  let call = Market.option(100_000)

  @Test func `Rule 12: a buy meets a sell at the resting price and both are novated`() throws {
    let market = Market()
    let resting = try #require(market.order(Market.alice, .sell, call, 1_000, at: 2_000))
    #expect(resting.state == .open)
    let taken = try #require(market.order(Market.bob, .buy, call, 400, at: 2_100))
    #expect(taken.state == .filled)
    #expect(market.result.outcomes[0].fills.map(\.price) == [usd(2_000)])
    #expect(market.position(Market.bob, call) == 400)
    #expect(market.position(Market.alice, call) == -400)
    // Premium 800; the taker's fee is 0.03 % of 40,000, the maker's 0.01 %.
    #expect(market.account(Market.bob)?.cash == usd(1_000_000 - 800 - 12))
    #expect(market.account(Market.alice)?.cash == usd(1_000_000 + 800 - 4))
    #expect(market.house.instrument(call)?.openInterest == 400)
    #expect(market.house.trades(call).count == 1)
    #expect(market.account(Market.bob)?.positions.first?.averagePrice == usd(2_000))
  }

  @Test func `Rule 12: better prices go first, then earlier orders`() {
    let market = Market()
    market.order(Market.alice, .sell, call, 100, at: 2_010, client: 1)
    market.order(Market.carol, .sell, call, 100, at: 2_000, client: 2)
    market.order(Market.alice, .sell, call, 100, at: 2_000, client: 3)
    market.order(Market.bob, .buy, call, 300, at: 2_010)
    let fills = market.result.outcomes[0].fills
    #expect(fills.map(\.price) == [usd(2_000), usd(2_000), usd(2_010)])
    #expect(fills.map(\.maker) == [Market.carol, Market.alice, Market.alice].map { AccountID($0) })
  }

  @Test func `Rule 11: immediate orders do not rest, fill-or-kill fills or does nothing`() throws {
    let market = Market()
    market.order(Market.alice, .sell, call, 500, at: 2_000)
    let killed = try #require(market.order(Market.bob, .buy, call, 600, at: 2_000, .fok))
    #expect(killed.error == .cannotFill)
    #expect(market.position(Market.bob, call) == 0)
    #expect(market.house.trades(call).isEmpty)
    let partly = try #require(market.order(Market.bob, .buy, call, 600, at: 2_000, .ioc))
    #expect(partly.filled == 500 && partly.remaining == 100 && partly.state == .cancelled)
    #expect(market.house.book(call, depth: 5)?.bids.isEmpty == true)
  }

  @Test func `Rule 11: post-only is refused where it would trade`() throws {
    let market = Market()
    market.order(Market.alice, .sell, call, 500, at: 2_000)
    #expect(market.order(Market.bob, .buy, call, 100, at: 2_000, postOnly: true)?.error == .wouldCross)
    #expect(market.order(Market.bob, .buy, call, 100, at: 1_990, postOnly: true)?.state == .open)
  }

  @Test func `Rule 11: a post-only order that slides rests at the best price at which it takes nothing`() throws {
    let market = Market()
    let wing = Market.option(110_000)
    let ask = try #require(market.order(Market.carol, .sell, call, 500, at: 2_000))
    func place(_ side: Side, _ dollars: Int64, _ id: InstrumentID? = nil) -> OrderOutcome? {
      let order = PlaceOrder(
        instrument: id ?? call, side: side, quantity: 100, price: usd(dollars), postOnly: true, slides: true)
      return market.act(Market.bob, .place(order)).orders.first
    }
    let bid = try #require(place(.buy, 2_050))
    #expect(bid.state == .open && bid.price == usd(2_000) - 10_000)
    #expect(market.house.order(bid.id)?.price == bid.price && market.house.order(ask.id)?.filled == 0)
    #expect(place(.buy, 1_950)?.price == usd(1_950))
    market.order(Market.alice, .buy, call, 100, at: 1_999)
    #expect(place(.sell, 1_000)?.price == usd(2_000))
    // Amended, it slides again.
    let amended = market.act(Market.bob, .amend(AmendOrder(order: .order(bid.id), quantity: 200, price: usd(3_000))))
    #expect(amended.orders.first?.price == usd(2_000) - 10_000)
    // Below an offer of one tick there is no price.
    market.act(Market.carol, .place(PlaceOrder(instrument: wing, side: .sell, quantity: 100, price: 10_000)))
    #expect(place(.buy, 5, wing)?.error == .wouldCross)
    #expect(market.house.trades(call).isEmpty)
  }

  @Test func `Rule 11: good-till-time orders end with the block that reaches their time`() {
    let market = Market()
    market.order(Market.alice, .sell, call, 500, at: 2_000, .gtt)
    for _ in 0..<4 { market.price() }
    #expect(market.house.book(call, depth: 1)?.asks.count == 1)
    market.price()
    #expect(market.house.book(call, depth: 1)?.asks.isEmpty == true)
  }

  @Test func `Rule 11: prices on the tick, whole lots, and reduce-only stops at flat`() throws {
    let market = Market()
    // A tick of 0.01 USD and a lot of a tenth.
    var order = PlaceOrder(instrument: call, side: .sell, quantity: 150, price: usd(2_000))
    #expect(market.act(Market.alice, .place(order)).rejection == .badQuantity)
    (order.quantity, order.price) = (100, usd(2_000) + 5_000)
    #expect(market.act(Market.alice, .place(order)).rejection == .badPrice)
    (order.quantity, order.price, order.reduceOnly) = (500, usd(2_100), true)
    #expect(market.act(Market.alice, .place(order)).rejection == .notReducing)
    market.order(Market.bob, .sell, call, 500, at: 2_000)
    market.order(Market.alice, .buy, call, 500, at: 2_000)
    #expect(market.act(Market.alice, .place(order)).orders.first?.state == .open)
    // 200 are sold beside it: it can only sell the other 300.
    market.order(Market.bob, .buy, call, 200, at: 2_000)
    market.order(Market.alice, .sell, call, 200, at: 2_000)
    let taken = try #require(market.order(Market.bob, .buy, call, 500, at: 2_100))
    #expect(taken.filled == 300 && market.position(Market.alice, call) == 0)
    #expect(market.account(Market.alice)?.orders.isEmpty == true)
  }

  @Test func `Rule 15: an order makes at most 500 fills`() throws {
    let market = Market()
    let offer = Action.place(PlaceOrder(instrument: Market.future(), side: .sell, quantity: 1, price: usd(100_000)))
    market.submit(market.transaction(Market.alice, Array(repeating: offer, count: 501)))
    let taken = try #require(market.order(Market.bob, .buy, Market.future(), 501, at: 100_000))
    #expect(taken.filled == 500 && taken.remaining == 1)
    #expect(taken.state == .cancelled && taken.error == .limitReached)
    #expect(market.account(Market.alice)?.orders.count == 1)
  }

  @Test func `Rule 16: fees are rounded up, and for an option at most an eighth of the premium`() {
    let market = Market()
    market.price(100_001)
    func fees(_ instrument: InstrumentID, _ lots: Quantity, at dollars: Int64) -> [Amount] {
      market.order(Market.alice, .sell, instrument, lots, at: dollars)
      market.order(Market.bob, .buy, instrument, lots, at: dollars)
      return market.result.events.flatMap { event in
        if case .trade(let trade) = event.kind { [trade.takerFee, trade.makerFee] } else { [Amount]() }
      }
    }
    // 0.03 % and 0.01 % of 100.001 USD are 30,000.3 and 10,000.1 millionths.
    #expect(fees(Market.future(), 1, at: 100_000) == [30_001, 10_001])
    // 0.1 contracts at 100 USD cost 10: at most 1.25, where the index asks for 3 and 1.
    #expect(fees(Market.option(110_000), 100, at: 100) == [1_250_000, usd(1) + 10])
  }

  @Test func `Rule 11: good-till-height orders trade in their last block, and end before the next`() {
    let market = Market()
    let last = Int64(market.height) + 3
    var order = PlaceOrder(
      instrument: call, side: .sell, quantity: 500, price: usd(2_000), timeInForce: .gth, goodTill: last)
    let stop = TriggerOrder(order: order, source: .mark, condition: .atOrBelow, level: usd(1))
    market.act(Market.alice, .place(order), .trigger(stop))
    order.goodTill = Int64(market.height)
    #expect(market.act(Market.alice, .place(order)).rejection == .badTime)
    market.house.rebuildIndices()
    #expect(market.order(Market.bob, .buy, call, 100, at: 2_000, .ioc)?.filled == 100 && market.height == last)
    #expect(market.account(Market.alice)?.triggers.count == 1)
    #expect(market.account(Market.alice)?.orders.first?.goodTill == last)
    #expect(market.order(Market.bob, .buy, call, 100, at: 2_000, .ioc)?.filled == 0)
    let account = market.account(Market.alice)
    #expect(account?.orders.isEmpty == true && account?.triggers.isEmpty == true)
  }

  @Test func `Rule 13: an account does not trade with itself`() {
    let market = Market()
    market.order(Market.alice, .sell, call, 500, at: 2_000)
    market.order(Market.alice, .buy, call, 200, at: 2_000)
    #expect(market.position(Market.alice, call) == 0)
    #expect(market.house.book(call, depth: 1)?.asks.isEmpty == true)
    #expect(market.house.book(call, depth: 1)?.bids.map(\.quantity) == [200])
  }

  @Test func `Rules 13, 15: a receipt names the own orders that gave way, after the order itself`() throws {
    let market = Market()
    let first = try #require(market.order(Market.alice, .sell, call, 500, at: 2_000, client: 1))
    let second = try #require(market.order(Market.alice, .sell, call, 300, at: 2_010))
    market.order(Market.bob, .sell, call, 100, at: 2_005)
    market.order(Market.carol, .buy, call, 200, at: 2_000)
    var mine = PlaceOrder(instrument: call, side: .buy, quantity: 200, price: usd(2_010), timeInForce: .ioc)
    let taken = market.act(Market.alice, .place(mine)).orders
    #expect(taken.map(\.state) == [.cancelled, .cancelled, .cancelled])
    #expect(taken.map(\.filled) == [100, 200, 0] && taken.map(\.remaining) == [100, 300, 300])
    #expect(taken.map(\.error) == [nil, .selfTrade, .selfTrade] && taken.map(\.clientID) == [nil, 1, nil])
    #expect(taken.dropFirst().map(\.id) == [first.id, second.id] && taken.map(\.action) == [0, 0, 0])
    // One that only gets smaller is still there.
    let third = try #require(market.order(Market.alice, .sell, call, 300, at: 2_000))
    mine.selfTrade = .decrement
    #expect(market.act(Market.alice, .place(mine)).orders.count == 1)
    let last = market.act(Market.alice, .place(mine)).orders
    #expect(last.map(\.remaining) == [100, 100] && last.last?.id == third.id && last.last?.error == .selfTrade)
    // What is undone was not told.
    market.order(Market.alice, .sell, call, 300, at: 2_000)
    (mine.timeInForce, mine.selfTrade) = (.fok, .cancelMaker)
    #expect(market.act(Market.alice, .place(mine)).orders.map(\.error) == [.cannotFill])
  }

  @Test func `Rule 15: a receipt names the first 500 own orders that gave way`() throws {
    let market = Market()
    market.checks = false
    let offer = PlaceOrder(instrument: Market.future(), side: .sell, quantity: 1, price: usd(101_000))
    market.submit(market.transaction(Market.alice, Array(repeating: .place(offer), count: 501)))
    let offers = try #require(market.result.outcomes.first).orders.map(\.id)
    let taken = market.order(Market.alice, .buy, Market.future(), 1, at: 101_000)
    #expect(taken?.state == .open && market.house.sizes.openOrders == 1)
    #expect(market.result.outcomes.first?.orders.dropFirst().map(\.id) == Array(offers.prefix(500)))
  }

  @Test func `Rule 15: an immediate order that finds nobody says so`() throws {
    let market = Market()
    market.order(Market.bob, .sell, call, 100, at: 2_000)
    let early = try #require(market.order(Market.alice, .buy, call, 200, at: 1_990, .ioc))
    #expect(early.state == .cancelled && early.filled == 0 && early.error == .cannotFill)
    let partly = try #require(market.order(Market.alice, .buy, call, 200, at: 2_000, .ioc))
    #expect(partly.state == .cancelled && partly.filled == 100 && partly.error == nil)
  }

  @Test func `Rule 14: a smaller amend keeps its place in the queue, another loses it`() throws {
    let market = Market()
    let first = try #require(market.order(Market.alice, .sell, call, 500, at: 2_000))
    market.order(Market.carol, .sell, call, 500, at: 2_000)
    market.act(Market.alice, .amend(AmendOrder(order: .order(first.id), quantity: 300, price: usd(2_000))))
    market.order(Market.bob, .buy, call, 100, at: 2_000)
    #expect(market.result.outcomes[0].fills.first?.maker == AccountID(Market.alice))
    market.act(Market.alice, .amend(AmendOrder(order: .order(first.id), quantity: 400, price: usd(2_000))))
    market.order(Market.bob, .buy, call, 100, at: 2_000)
    #expect(market.result.outcomes[0].fills.first?.maker == AccountID(Market.carol))
    #expect(market.house.order(first.id)?.remaining == 400)
  }

  @Test func `Cancels by number, client id, instrument and all`() throws {
    let market = Market()
    let first = try #require(market.order(Market.alice, .sell, call, 100, at: 2_000))
    market.order(Market.alice, .sell, call, 100, at: 2_010, client: 7)
    market.order(Market.alice, .sell, call, 100, at: 2_020)
    market.order(Market.alice, .sell, Market.option(110_000), 100, at: 900)
    market.act(Market.bob, .cancel(.order(first.id)))
    #expect(market.result.outcomes[0].rejection == .unknownOrder)
    market.act(Market.alice, .cancel(.order(first.id)), .cancel(.client(7)))
    #expect(market.account(Market.alice)?.orders.count == 2)
    market.act(Market.alice, .cancel(.instrument(call)))
    #expect(market.account(Market.alice)?.orders.count == 1)
    market.act(Market.alice, .cancel(.all))
    #expect(market.account(Market.alice)?.orders.isEmpty == true)
  }

  @Test func `Rule 5: all-or-nothing undoes what came before the refused action`() {
    let market = Market()
    market.order(Market.alice, .sell, call, 500, at: 2_000)
    let before = market.house.statistics
    let good = PlaceOrder(instrument: call, side: .buy, quantity: 200, price: usd(2_000))
    var bad = good
    bad.price = 3
    let outcome = market.act(Market.bob, .place(good), .place(bad), mode: .allOrNothing)
    #expect(outcome.rejection == .badPrice)
    #expect(outcome.orders.map(\.error) == [.allOrNothing, .badPrice])
    #expect(outcome.fills.isEmpty)
    #expect(market.position(Market.bob, call) == 0)
    #expect(market.house.statistics.nextTrade == before.nextTrade)
    #expect(market.house.book(call, depth: 1)?.asks.map(\.quantity) == [500])
    #expect(market.act(Market.bob, .place(good), .place(bad)).orders.map(\.state) == [.filled, .rejected])
  }

  @Test func `Rule 8, D6: cancels run before post-only orders, those before the rest`() throws {
    let market = Market()
    let ask = try #require(market.order(Market.alice, .sell, call, 100, at: 2_000))
    let take = PlaceOrder(instrument: call, side: .buy, quantity: 100, price: usd(2_000))
    let post = PlaceOrder(instrument: call, side: .buy, quantity: 100, price: usd(2_000), postOnly: true)
    let inputs = [
      market.transaction(Market.bob, [.place(take)]), market.transaction(Market.carol, [.place(post)]),
      market.transaction(Market.alice, [.cancel(.order(ask.id))]),
    ]
    market.submit(inputs[0], inputs[1], inputs[2])
    #expect(market.result.outcomes.map(\.input) == [2, 1, 0])
    #expect(market.result.outcomes.allSatisfy { $0.status == .executed && $0.fills.isEmpty })
  }

  @Test func `Futures pay what they gained when they are closed`() {
    let market = Market()
    let future = Market.future()
    market.order(Market.alice, .sell, future, 1_000, at: 100_000)
    market.order(Market.bob, .buy, future, 1_000, at: 100_000)
    let paid = market.account(Market.bob)?.cash ?? 0
    market.price(101_000)
    #expect(market.account(Market.bob)?.margin.equity == paid + usd(1_000))
    market.order(Market.carol, .buy, future, 1_000, at: 101_000)
    market.order(Market.bob, .sell, future, 1_000, at: 101_000)
    // 1,000 of gain less 0.03 % of 101,000.
    #expect(market.account(Market.bob)?.cash == paid + usd(1_000) - 30_300_000)
    #expect(market.position(Market.bob, future) == 0)
    #expect(market.house.instrument(future)?.openInterest == 1_000)
  }

  @Test func `INV-18 a rebate above the fee, a fee above the cap`() {
    let market = Market()
    let call = Market.option(100_000)
    market.order(Market.bob, .sell, call, 1_000, at: 2_000)
    market.order(Market.alice, .buy, call, 1_000, at: 2_000)
    let place = market.result.events.firstIndex { if case .trade = $0.kind { true } else { false } }
    guard let place, case .trade(let trade) = market.result.events[place].kind else {
      Issue.record("no trade")
      return
    }
    func broken(_ change: (inout TradeEvent) -> Void) -> [Int] {
      var (event, trade) = (market.result.events[place], trade)
      change(&trade)
      event.kind = .trade(trade)
      return market.house.checkEvents([event]).map(\.invariant)
    }
    // 0.03 % and 0.01 % of the index; the cap would be 250.
    #expect(trade.takerFee == usd(30) && trade.makerFee == usd(10))
    #expect(broken { _ in }.isEmpty)
    #expect(broken { $0.makerFee = usd(-31) } == [18])
    #expect(broken { $0.makerFee = usd(251) } == [18])
    #expect(broken { $0.takerFee = usd(251) } == [18])
  }
}
