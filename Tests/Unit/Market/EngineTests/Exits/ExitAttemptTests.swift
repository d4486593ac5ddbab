// How stops and take-profits trade once their level is reached (REDUCE-2 to REDUCE-4), and how entries do (TRIG-5).

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct ExitAttemptTests {
  private typealias Setup = TriggerMarket
  private let setup: TriggerMarket = TriggerMarket()
  private let put: InstrumentID = Market.option(100_000, .put)

  // MARK: Attempts

  @Test(arguments: [TimeInForce.gtc, .ioc])
  func `REDUCE-2: a stop with a limit never rests, and stays until it has traded`(force: TimeInForce) {
    var stop = Setup.stopLoss(10_000, level: 95_000, limit: 94_000)
    stop.order.timeInForce = force
    setup.place(stop)
    setup.market.price(95_000)
    #expect(setup.resting == [] && setup.triggers().map(\.fired) == [setup.market.time])
    setup.bid(4_000, at: 94_900)
    setup.market.price(95_000)
    #expect(setup.held == 6_000 && setup.guarded == [6_000] && setup.resting == [])
    setup.bid(9_000, at: 94_900)
    setup.market.price(95_000)
    #expect(setup.held == 0 && setup.guarded == [])
  }

  @Test func `REDUCE-2: a limit beyond the price limit of orders does not cost the stop`() {
    var rules = TradingRules()
    rules.limitOfMark = 30_000
    let setup = TriggerMarket(trading: rules)
    setup.place(Setup.stopLoss(10_000, level: 95_000, limit: 80_000))
    setup.bid(10_000, at: 94_900)
    setup.market.price(95_000)
    #expect(setup.rejected == [] && setup.held == 0)
  }

  @Test func `REDUCE-2: a reduce-only trigger cannot be post-only, fill-or-kill or an iceberg`() {
    let changes: [(inout PlaceOrder) -> Void] = [
      { $0.postOnly = true }, { $0.timeInForce = .fok }, { $0.display = 500 },
    ]
    for change in changes {
      var stop = Setup.stopLoss(10_000, level: 95_000, limit: 94_000)
      change(&stop.order)
      #expect(setup.market.act(Market.alice, .trigger(stop)).rejection == .badTrigger)
    }
  }

  @Test func `REDUCE-2: a trigger that has found a position by the time it fires is an exit`() {
    setup.trade(-10_000)
    setup.place(Setup.stop(.sell, 2_000, at: 94_000, level: 95_000, force: .gtc))
    setup.trade(2_000)
    setup.bid(1_500, at: 94_900)
    setup.market.price(95_000)
    #expect(setup.held == 500 && setup.resting == [] && setup.triggers().map(\.order.reduceOnly) == [true])
  }

  // MARK: Stops

  @Test func `REDUCE-3: a stop trades as far as its limit when it fires, and later only near the mark`() {
    setup.place(Setup.stopLoss(10_000, level: 95_000, limit: 88_000))
    setup.bid(1_000, at: 88_000)
    setup.bid(1_000, at: 87_999)
    setup.market.price(95_000)
    #expect(setup.held == 9_000)
    setup.bid(1_000, at: 93_500)
    setup.bid(1_000, at: 90_000)
    setup.prices(4, at: 95_000)
    #expect(setup.held == 9_000, "1.6 % is more than the first step")
    setup.prices(30, at: 95_000)
    #expect(setup.held == 8_000, "5.3 % is more than the last step")
  }

  @Test func `REDUCE-3: a stop keeps to its limit after a gap, and sells when the price comes back`() {
    setup.place(Setup.stopLoss(10_000, level: 95_000, limit: 94_000))
    setup.bid(10_000, at: 91_900)
    setup.prices(3, at: 92_000)
    #expect(setup.held == 10_000 && setup.guarded == [10_000])
    setup.bid(10_000, at: 96_900)
    setup.market.price(97_000)
    #expect(setup.held == 0)
  }

  @Test func `REDUCE-3: the stop of a short position buys`() {
    var stop = Setup.stop(.buy, 10_000, at: 106_000, level: 105_000, reduceOnly: true)
    stop.isMarket = true
    setup.place(stop, by: Market.bob)
    setup.market.price(108_000)
    setup.market.order(Market.carol, .sell, setup.future, 10_000, at: 108_500)
    setup.market.price(108_000)
    #expect(setup.position(Market.bob) == 0)
  }

  // MARK: Take-profits

  @Test func `REDUCE-4: a take-profit with its stop's limit is not taken at that limit`() {
    setup.link(
      .oneCancelsOther, nil, Setup.stopLoss(10_000, level: 90_000, limit: 88_000),
      Setup.target(10_000, level: 110_000, limit: 88_000))
    setup.market.price(110_050)
    #expect(setup.resting == [])
    setup.bid(10_000, at: 88_000)
    setup.bid(10_000, at: 108_899)
    setup.prices(30, at: 110_050)
    #expect(setup.held == 10_000 && setup.guarded == [10_000, 10_000])
    setup.bid(10_000, at: 108_900)
    setup.market.price(110_050)
    #expect(setup.held == 0 && setup.guarded == [])
  }

  @Test func `REDUCE-4: a market take-profit does not follow an option down, and its stop stays`() throws {
    let wing = Market.option(110_000)
    func mark() -> Int64 { (setup.market.house.instrument(wing)?.markPrice ?? 0) / usd(1) }
    let start = mark()
    setup.trade(10_000, at: start, in: wing)
    let ids = setup.link(
      .oneCancelsOther, nil, Setup.stopLoss(10_000, level: start / 2, in: wing),
      Setup.target(10_000, level: start * 11 / 10, in: wing))
    setup.market.price(100_500)
    try #require(mark() > start * 11 / 10)
    setup.market.price(99_500)
    try #require(mark() < start && mark() > start / 2)
    setup.bid(10_000, at: mark(), in: wing)
    setup.prices(30, at: 99_500)
    #expect(setup.market.position(Market.alice, wing) == 10_000 && setup.guarded == [10_000, 10_000])

    setup.bid(10_000, at: start * 11 / 10, in: wing)
    setup.market.price(100_500)
    #expect(setup.fired == [ids[1]] && setup.market.position(Market.alice, wing) == 0 && setup.guarded == [])
  }

  @Test func `REDUCE-4: a take-profit keeps to its own limit, and stays near a mark that has run past its level`() {
    setup.place(Setup.target(4_000, level: 105_000, limit: 105_500))
    setup.bid(1_000, at: 105_400)
    setup.market.price(105_000)
    #expect(setup.held == 10_000)
    setup.market.price(115_000)
    setup.bid(1_000, at: 109_249)
    setup.prices(30, at: 115_000)
    #expect(setup.held == 10_000)
    setup.bid(1_000, at: 109_250)
    setup.market.price(115_000)
    #expect(setup.held == 9_000)
  }

  @Test func `REDUCE-4: the level of a future's take-profit on the index counts with the basis`() {
    func publish(index: Int64) {
      setup.market.time += second
      var observation = setup.market.observation(index, 4_000)
      observation.surfaces[0] = Market.surface(0, Market.friday, index + 500)
      setup.market.block(
        Market.validators.map { setup.market.input(setup.market.transaction($0, [.observe(observation)])) })
    }
    // A basis moves by 0.1 % of the index in a round (BASIS-1).
    for _ in 0..<6 { publish(index: 100_000) }
    #expect(setup.market.house.instrument(setup.future)?.markPrice == usd(100_500))
    var target = Setup.target(10_000, level: 101_000)
    target.source = .index
    setup.place(target)
    setup.bid(1_000, at: 100_200)
    publish(index: 101_000)
    #expect(setup.held == 10_000)
    setup.bid(1_000, at: 100_500)
    publish(index: 101_000)
    #expect(setup.held == 9_000)
  }

  @Test func `REDUCE-4: a put's sale on a falling index is a take-profit, which its limit binds`() {
    setup.trade(1_000, at: 2_500, in: put)
    var target = Setup.stop(.sell, 1_000, at: 3_800, level: 98_000, .atOrBelow, .index, reduceOnly: true, in: put)
    target.isMarket = true
    setup.place(target)
    setup.bid(1_000, at: 3_700, in: put)
    setup.prices(2, at: 98_000)
    #expect(setup.market.position(Market.alice, put) == 1_000)
    setup.bid(1_000, at: 3_800, in: put)
    setup.market.price(99_000)
    #expect(setup.market.position(Market.alice, put) == 1_000, "it trades only while its level is reached")
    setup.market.price(98_000)
    #expect(setup.market.position(Market.alice, put) == 0)
  }

  @Test(arguments: [(12_000, -2_000), (4_000, 0)] as [(Quantity, Quantity)])
  func `REDUCE-4: a larger take-profit without the flag reverses a position only in its first attempt`(
    firstBid: Quantity, end: Quantity
  ) {
    var target = Setup.target(15_000, level: 105_000)
    target.order.reduceOnly = false
    setup.place(target)
    for lots in [firstBid, 20_000] {
      setup.bid(lots, at: 105_000)
      setup.market.price(105_000)
    }
    #expect(setup.held == end && setup.guarded == [])
  }

  // MARK: Entries

  @Test(arguments: [Side.buy, .sell])
  func `TRIG-5: an entry takes what its limit allows, and the rest does not stand through the mark`(side: Side) throws {
    let level = 100_000 + side.sign * 5_000
    setup.market.order(Market.bob, side.opposite, setup.future, 300, at: level + side.sign * 1_000)
    let entry = Setup.stop(side, 1_000, at: level + side.sign * 7_000, level: level, force: .gtc)
    let id = setup.place(entry, by: Market.carol)
    setup.market.price(level)
    let order = try #require(setup.market.house.order(id))
    #expect(setup.position(Market.carol) == side.sign * 300)
    #expect(order.remaining == 700 && order.price == usd(level))
  }
}
