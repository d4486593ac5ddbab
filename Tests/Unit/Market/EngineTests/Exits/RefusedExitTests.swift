// What exits that cannot trade cost the market (REDUCE-2, TRIG-7).

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct RefusedExitTests {
  private let put: InstrumentID = Market.option(100_000, .put)
  private let setup: TriggerMarket = TriggerMarket(funds: 5_000_000)

  /// Alice hedges her future with puts, and keeps too little cash for the future alone. So margin refuses the puts' stop.
  private func placeStopOnHedge() throws {
    setup.trade(10_000, at: 2_500, in: put)
    let cash = try #require(setup.market.account(Market.alice)?.cash)
    #expect(
      setup.market.act(Market.alice, .transfer(to: AccountID(Market.bob), amount: cash - usd(60_000))).errors == [])
    setup.place(TriggerMarket.stopLoss(10_000, level: 2_400, in: put))
    setup.market.price(100_500)
    #expect(setup.fired.count == 1)
  }

  private func bidAtMark() {
    setup.bid(10_000, at: (setup.market.house.instrument(put)?.markPrice ?? 0) / usd(1), in: put)
  }

  /// The work of the next round that no event shows.
  private func hiddenWorkOfRound() -> Int {
    setup.market.price(100_500)
    return setup.market.result.work - Limits.eventWork * setup.market.result.events.count
  }

  @Test func `REDUCE-2: a refused attempt counts as work, and the next waits twice as long, up to 32 seconds`() throws {
    try placeStopOnHedge()
    let idle = hiddenWorkOfRound()
    bidAtMark()
    var attempts: [Int] = []
    for round in 0..<100 {
      if round == 50 { setup.market.house = restarted(&setup.market.house) }
      if hiddenWorkOfRound() > idle { attempts.append(round) }
    }
    #expect(attempts == [0, 1, 3, 7, 15, 31, 63, 95])
    #expect(setup.guarded == [10_000])
  }

  @Test func `REDUCE-2: a stop that was refused for long sells within 32 seconds of a deposit`() throws {
    try placeStopOnHedge()
    bidAtMark()
    setup.prices(64, at: 100_500)
    #expect(setup.market.position(Market.alice, put) == 10_000)
    setup.market.act(Market.bob, .transfer(to: AccountID(Market.alice), amount: usd(500_000)))
    setup.prices(32, at: 100_500)
    #expect(setup.market.position(Market.alice, put) == 0)
  }

  @Test func `TRIG-7: stops without a quantity cost a block nothing, although their level is reached`() {
    let idle = hiddenWorkOfRound()
    let bracket = LinkedOrders(
      kind: .oneTriggersOther, order: setup.limit(.buy, 1, at: 90_000),
      triggers: [TriggerMarket.stopLoss(1, level: 105_000), TriggerMarket.target(1, level: 95_000)])
    setup.market.submit(setup.market.transaction(Market.alice, Array(repeating: .linked(bracket), count: 100)))
    #expect(setup.guarded == Array(repeating: 0, count: 200))
    #expect(hiddenWorkOfRound() == idle)
    setup.market.house = restarted(&setup.market.house)
    #expect(hiddenWorkOfRound() == idle)
    setup.market.order(Market.bob, .sell, setup.future, 1, at: 90_000)
    setup.market.price(100_500)
    #expect(setup.fired.count == 1, "a stop joins its queue with its first lot")
  }
}
