// What the upgrade to version 7 does with the triggers and leases that it finds.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct ExitActivationTests {
  private typealias Setup = TriggerMarket
  private let setup: TriggerMarket = TriggerMarket(version: 6)

  private func upgrade() {
    setup.market.upgradeNow()
    setup.market.house = restarted(&setup.market.house)
    #expect(setup.market.house.protocolVersion == 7)
  }

  @Test func `REDUCE-6: the upgrade makes exits of the triggers that guard a position`() {
    setup.place(Setup.stop(.sell, 10_000, at: 94_000, level: 95_000))
    setup.place(Setup.stop(.sell, 10_001, at: 94_000, level: 95_000))
    setup.place(Setup.stop(.buy, 1_000, at: 106_000, level: 105_000))
    setup.link(
      .oneTriggersOther, setup.limit(.buy, 1_000, at: 99_000), Setup.stop(.sell, 1_000, at: 94_000, level: 95_000))
    upgrade()
    #expect(setup.triggers().map(\.order.reduceOnly) == [true, false, false, true])
    setup.trade(-10_000)
    #expect(setup.guarded == [10_001, 1_000, 0])
  }

  @Test(arguments: [true, false])
  func `REDUCE-6: the upgrade ends an exit without a position, unless an order would open one`(hasEntry: Bool) {
    setup.place(Setup.stopLoss(10_000, level: 95_000))
    setup.trade(-10_000)
    if hasEntry { setup.market.order(Market.alice, .buy, setup.future, 10_000, at: 99_000) }
    upgrade()
    #expect(setup.guarded == (hasEntry ? [10_000] : []))
  }

  @Test func `REDUCE-6: the upgrade cuts a bracket's exit to the position that is left`() {
    setup.trade(-10_000)
    setup.link(.oneTriggersOther, setup.limit(.buy, 5_000, at: 99_000), Setup.stopLoss(5_000, level: 95_000))
    setup.market.order(Market.bob, .sell, setup.future, 3_000, at: 99_000)
    setup.trade(-3_000)
    upgrade()
    #expect(setup.guarded == [0] && setup.resting == [2_000])
  }

  @Test func `REDUCE-2: stops from before the upgrade get their trader out, whatever their orders`() {
    setup.place(Setup.stopLoss(2_500, level: 99_000))
    setup.market.price(99_000)
    let changes: [(inout PlaceOrder) -> Void] = [
      { $0.postOnly = true }, { $0.timeInForce = .fok }, { $0.display = 500 },
    ]
    for change in changes {
      var stop = Setup.stopLoss(2_500, level: 95_000, limit: 94_000)
      change(&stop.order)
      setup.place(stop)
    }
    upgrade()
    for _ in 0..<10 {
      setup.bid(1_000, at: 94_900)
      setup.market.price(95_000)
    }
    #expect(setup.held == 0 && setup.guarded == [])
  }

  @Test func `Q3: the upgrade gives an account's lease to each key that may trade`() {
    setup.delegate(Setup.bot)
    setup.delegate(Setup.otherBot, .cancel)
    setup.act(as: Setup.bot, .lease(span: 3 * second), .place(setup.limit(.buy, 1, at: 90_000)))
    setup.act(as: Market.alice, .place(setup.limit(.buy, 2, at: 90_000)))
    upgrade()
    let leases = setup.market.account(Market.alice)?.leases ?? []
    #expect(Set(leases.map(\.key)) == [Market.alice, Setup.bot])
    #expect(leases.allSatisfy { $0.span == 3 * second && $0.until == setup.market.time + 3 * second })
    for _ in 0..<3 {
      setup.market.price()
      setup.act(as: Market.alice, .cancel(.label(9)))
    }
    #expect(setup.resting == [2])
  }
}
