import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct MarginTests {
  let call = Market.option(100_000)

  @Test func `Rule 24, INV-9: an order that equity cannot carry is refused`() {
    let market = Market(funds: 10_000)
    #expect(market.order(Market.alice, .sell, call, 1_000, at: 2_000)?.error == .insufficientMargin)
    #expect(market.order(Market.alice, .sell, call, 100, at: 2_000)?.state == .open)
    // What rests counts: soon the next does not fit.
    var accepted = 0
    for _ in 0..<20 where market.order(Market.alice, .sell, call, 100, at: 2_000)?.state == .open { accepted += 1 }
    #expect(accepted < 20)
  }

  @Test func `Rule 22: a spread needs less than its short leg`() throws {
    let market = Market()
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    market.order(Market.bob, .buy, call, 1_000, at: 2_000)
    let naked = try #require(market.account(Market.alice)?.margin.initial)
    market.order(Market.bob, .sell, Market.option(110_000), 1_000, at: 400)
    market.order(Market.alice, .buy, Market.option(110_000), 1_000, at: 400)
    let spread = try #require(market.account(Market.alice)?.margin.initial)
    #expect(spread < naked * 7 / 10)
  }

  @Test func `Rule 25: below maintenance an account is called and may only reduce`() {
    let market = Market(funds: 30_000)
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    market.order(Market.bob, .buy, call, 1_000, at: 2_000)
    market.price(120_000)
    #expect(market.house.statistics.marginCalls == 1)
    #expect(market.account(Market.alice)?.margin.mode == .marginCall)
    #expect(market.order(Market.alice, .sell, call, 100, at: 25_000)?.error == .marginCall)
    market.order(Market.bob, .sell, call, 500, at: 20_500)
    #expect(market.order(Market.alice, .buy, call, 500, at: 20_500)?.state == .filled)
    market.price(100_000)
    #expect(market.account(Market.alice)?.margin.mode == .standard)
  }

  @Test func `Rule 25: it stays called until its equity covers the initial margin`() throws {
    let market = Market(funds: 30_000)
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    market.order(Market.bob, .buy, call, 1_000, at: 2_000)
    var between = 0
    for index in stride(from: Int64(120_000), through: 100_000, by: -500) {
      market.price(index)
      let margin = try #require(market.account(Market.alice)?.margin)
      if margin.equity >= margin.maintenance, margin.equity < margin.initial { between += 1 }
      #expect((margin.mode == .marginCall) == (margin.equity < margin.initial), "\(index)")
    }
    #expect(between > 0)
  }

  @Test func `INV-9: a maker whose margin is gone is cancelled instead of filled`() {
    let market = Market(funds: 30_000)
    market.order(Market.alice, .sell, call, 1_000, at: 3_000)
    market.price(103_000)
    market.price(99_000)
    market.order(Market.alice, .sell, call, 100, at: 9_000)
    market.price(125_000)
    // Both resting sells are far below the market now; the account could not carry the position.
    let taken = market.order(Market.carol, .buy, call, 1_000, at: 3_000, .ioc)
    #expect(taken?.filled == 0)
    #expect(market.position(Market.alice, call) == 0)
  }

  @Test func `Rule 20: equity is cash and the marked value of positions`() throws {
    let market = Market()
    for (instrument, price) in [(call, 2_000), (Market.future(), 100_000)] as [(InstrumentID, Int64)] {
      market.order(Market.alice, .sell, instrument, 500, at: price)
      market.order(Market.bob, .buy, instrument, 500, at: price)
    }
    market.price(103_000)
    let mark = try #require(market.house.instrument(call)?.markPrice)
    #expect(mark > usd(3_000))
    // Half an option, and half of what a future has gained.
    let alice = try #require(market.account(Market.alice))
    #expect(alice.margin.equity == alice.cash - mark / 2 - usd(1_500))
    let bob = try #require(market.account(Market.bob))
    #expect(bob.margin.equity == bob.cash + mark / 2 + usd(1_500))
  }

  @Test func `Rule 21: a far call is margined for a move of 500 %, of which 2.8 % count`() throws {
    var genesis = Market.genesis()
    // The scenarios alone.
    (genesis.risk.shortOption, genesis.risk.delta) = (0, 0)
    let market = Market(genesis)
    let far = Market.option(110_000)
    market.order(Market.alice, .sell, far, 1_000, at: 400)
    market.order(Market.bob, .buy, far, 1_000, at: 400)
    let mark = try #require(market.house.instrument(far)?.markPrice)
    // At 600,000 it is worth 490,000; at 118,000, the end of the grid, about 11,000.
    let loss = (usd(490_000) - mark) * 28 / 1_000
    let initial = try #require(market.account(Market.alice)?.margin.initial)
    // What the delta charge adds for size is a few dollars.
    #expect((loss...loss + usd(10)).contains(initial), "\(initial) for a loss of \(loss)")
  }

  @Test func `Rules 22 and 23: the margin is the scan, exactly, of a lone long future`() throws {
    let market = Market()
    let future = Market.future()
    market.order(Market.alice, .sell, future, 1_000, at: 100_000)
    market.order(Market.bob, .buy, future, 1_000, at: 100_000)
    let margin = try #require(market.account(Market.bob)?.margin)
    // 18 % of 100,000, 1 % of the delta of 100,000, and its slope 100,000 squared / 200 million.
    #expect(margin.initial == usd(18_000 + 1_000 + 50))
    #expect(margin.maintenance == usd(14_400) + usd(525))
  }

  @Test func `Rule 24: a resting order that closes a position fills though its owner is not covered`() {
    let market = Market(funds: 20_000)
    let future = Market.future()
    market.order(Market.alice, .sell, future, 1_000, at: 100_000)
    market.order(Market.bob, .buy, future, 1_000, at: 100_000)
    market.price(102_000)
    #expect((market.account(Market.alice)?.margin.excess ?? 0) < 0)
    #expect(market.order(Market.alice, .buy, future, 1_000, at: 102_000)?.state == .open)
    #expect(market.order(Market.bob, .sell, future, 1_000, at: 102_000, .ioc)?.state == .filled)
    #expect(market.position(Market.alice, future) == 0)
  }
}
