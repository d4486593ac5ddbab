import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct SettlementTests {
  let call = Market.option(100_000)
  let put = Market.option(90_000, .put)

  /// Alice is short, Bob long: a call, a put and a future.
  func open(_ market: Market) {
    for (instrument, price) in [(call, 2_000), (put, 500), (Market.future(), 100_000)] as [(InstrumentID, Int64)] {
      market.order(Market.alice, .sell, instrument, 1_000, at: price)
      market.order(Market.bob, .buy, instrument, 1_000, at: price)
    }
  }

  @Test func `Rules 26 and 28, INV-16: every series of an expiry is exercised in one block and nets to zero`() throws {
    let market = Market()
    open(market)
    market.order(Market.carol, .buy, call, 1_000, at: 1_000)
    let (alice, bob) = (market.account(Market.alice)?.cash ?? 0, market.account(Market.bob)?.cash ?? 0)
    market.time = Market.friday - 40 * second
    for _ in 0..<39 { market.price(103_000) }
    #expect(market.house.instrument(call)?.state == .open)
    market.price(103_000)
    let settled = try #require(market.house.instrument(call))
    #expect(settled.state == .settled && settled.openInterest == 0)
    #expect(settled.settlementPrice == usd(103_000))
    // Call 3,000, put nothing, future 3,000.
    #expect(market.account(Market.bob)?.cash == bob + usd(6_000))
    #expect(market.account(Market.alice)?.cash == alice - usd(6_000))
    #expect(market.account(Market.bob)?.positions.isEmpty == true)
    #expect(market.account(Market.carol)?.orders.isEmpty == true)
    let events = market.result.events.filter { if case .expirySettled = $0.kind { true } else { false } }
    // BTC and ETH have an expiry at this time.
    #expect(events.count == 2)
    #expect(market.order(Market.bob, .buy, call, 100, at: 100)?.error == .instrumentNotOpen)
    #expect(market.house.oracle().feeds.allSatisfy { $0.expiry == 0 })
  }

  @Test func `Rule 27: the settlement price is the time-weighted mean of the last half hour`() {
    let market = Market()
    open(market)
    market.time = Market.friday - 1_801 * second
    market.checks = false
    // 90,000 until twenty minutes before the end, then 105,000: (10 x 90,000 + 20 x 105,000) / 30.
    market.price(90_000)
    market.price(105_000, after: 600 * second)
    for _ in 0..<40 { market.price(105_000) }
    market.checks = true
    market.time = Market.friday - second
    market.price(105_000)
    market.awaitHeldExpiries()
    #expect(market.house.instrument(call)?.settlementPrice == usd(100_000))
  }

  @Test func `Rule 27, SETTLE-1: on a fast market clock, the last round before the expiry holds for the whole window`()
  {
    let market = Market(Market.genesis(rate: 3_600))
    // One market hour a second: the expiry is 96 seconds away.
    for price in 1...95 { market.price(100_000 + Int64(price) * 100) }
    market.price(200_000)
    // The last round before the expiry is an hour old then.
    let settled = market.house.instrument(call)?.settlementPrice
    #expect(settled == usd(109_400))
  }

  @Test func `SETTLE-1: in real time a lone round in an outage counts among the last thirty`() {
    let market = Market(Market.genesis())
    market.time = Market.friday - 3_011 * second
    for _ in 0..<39 { market.price() }
    market.price(110_000, after: 1_472 * second)
    market.price(after: 1_500 * second)
    market.awaitHeldExpiries()
    // It holds for 25 minutes, and the last thirty rounds span 50.
    #expect(market.house.instrument(call)?.settlementPrice == usd(105_000))
  }

  @Test func `Rule 27: without prices an expiry settles after a minute on what there is`() {
    let market = Market()
    open(market)
    for time in [Market.friday - second, Market.friday] {
      market.time = time
      market.submit()
    }
    #expect(market.house.instrument(call)?.state == .settling)
    market.time += 61 * second
    market.submit()
    #expect(market.house.instrument(call)?.settlementPrice == usd(100_000))
  }

  /// When the network had stood still over an expiry for long, the first price afterwards was all that counted.
  @Test(arguments: [61, 3_600] as [Int64])
  func `Rule 27: an expiry without blocks settles on what was before it`(_ seconds: Int64) {
    let market = Market()
    open(market)
    market.time = Market.friday - 10 * second
    for _ in 0..<9 { market.price(103_000) }
    market.price(150_000, after: (1 + seconds) * second)
    market.awaitHeldExpiries()
    #expect(market.house.instrument(call)?.settlementPrice == usd(103_000))
  }

  /// The first price after more than half an hour without made the engine forget those before.
  @Test(arguments: [1, 30, 59] as [Int64])
  func `Rule 27: nor does a long stop that ends right after the expiry`(_ seconds: Int64) {
    let market = Market()
    open(market)
    market.time = Market.friday - 3_600 * second
    for _ in 0..<40 { market.price(103_000) }
    market.price(150_000, after: (3_560 + seconds) * second)
    market.awaitHeldExpiries()
    #expect(market.house.instrument(call)?.settlementPrice == usd(103_000))
  }

  /// The last price before the stop would weigh an hour, and what was seen since ten seconds.
  @Test func `Rule 27: after a long stop only what came since counts`() {
    let market = Market()
    open(market)
    market.time = Market.friday - 3_600 * second
    for _ in 0..<40 { market.price(103_000) }
    // A node that has restarted knows the order of the rounds.
    market.house.rebuildIndices()
    market.price(113_000, after: 3_550 * second)
    for _ in 0..<10 { market.price(113_000) }
    #expect(market.house.instrument(call)?.settlementPrice == usd(113_000))
  }

  /// Nobody can trade there. They kept their places for ever, and after 64 expiries nothing more could be listed.
  @Test func `Rule 28: instruments of an underlying that never had a price go after a day as well`() {
    let market = Market(priced: false)
    market.time = Market.friday - second
    let said = Observation(
      round: market.house.round(at: market.time), prices: [], surfaces: [Market.surface(0, Market.friday, 100_000)])
    market.block(Market.validators.map { market.input(market.transaction($0, [.observe(said)])) })
    for (later, count) in [(second, 8), (Limits.pruneAfter - second, 8), (second, 0)] {
      market.time += later
      market.submit()
      #expect(market.house.instruments().count == count)
      #expect(market.house.instruments().allSatisfy { $0.state == .settling })
    }
    #expect(market.house.oracle().feeds.isEmpty)
  }

  @Test func `Rule 28: settled instruments are pruned after a day`() {
    let market = Market()
    market.time = Market.friday
    market.price()
    market.awaitHeldExpiries()
    #expect(market.house.instrument(call)?.state == .settled)
    market.time += Limits.pruneAfter
    market.price()
    #expect(market.house.instruments().isEmpty && market.house.booksBySides == [0, 0, 0])
  }
}
