// The upgrade from version 3 to version 4.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct StopActivationTests: RiskSuite {
  private func upgrade(_ venue: RiskMarket) {
    let from = venue.market.scheduleUpgrade()
    while venue.market.height < from {
      venue.isReplayed = venue.market.height == from - 1
      venue.block()
    }
    venue.isReplayed = false
    #expect(venue.market.house.protocolVersion == 4)
  }

  /// Alice's 2,100 cover 80 % of her loss of 2,250 at the strike, but not the stop level.
  @Test func `STOP-9: nobody is liquidated before the notice ends`() throws {
    let (future, put) = (Market.future(expiry: soon), Market.option(97_750, .put, expiry: soon))
    let venue = RiskMarket(funds: [2_500], listing: [future, put], version: 3)
    for (lots, id) in [(4_000, put), (1_000, future), (250 as Quantity, eth)] { venue.trade(alice, lots, id) }
    venue.price(100_000, eth: 2_400)
    venue.market.decide(.parameter(ParameterValue(.marginNoticeSeconds, 4)))
    let before = try venue.margin(alice)
    upgrade(venue)
    let after = try venue.margin(alice)
    #expect(after.maintenance == before.maintenance && after.announcedMaintenance ?? 0 > after.equity)
    #expect(after.noticeEnd == venue.market.time + 4 * second)
    venue.price(100_000, eth: 2_400, rounds: 3)
    #expect(venue.turns.isEmpty && venue.stage(alice) == nil)
    venue.price(100_000, eth: 2_400)
    #expect(!venue.turns.isEmpty && venue.held(alice, future) < 1_000)
  }

  @Test func `STOP-9: relief keeps its ten minutes`() {
    let venue = RiskMarket(insurance: 50_000, listing: [laterBTC], version: 3)
    venue.hedgeBobAgainstAlice()
    venue.price(79_000, rounds: 6)
    #expect(venue.held(bob, btc) == 0 && venue.market.house.market.reliefs.table.count == 1)
    // That leaves him 3,000, which is below the stop level.
    venue.price(76_000)
    upgrade(venue)
    venue.price(76_000, every: 580)
    venue.price(76_000, rounds: 2, every: 5)
    #expect(venue.held(bob, laterBTC) == 1_000)
    venue.price(76_000, rounds: 2, every: 6)
    #expect(venue.held(bob, laterBTC) < 1_000 && venue.equity(bob) == usd(3_000))
  }

  @Test(arguments: [93_000, 83_000, 70_000] as [Int64]) func `STOP-9: a default under way finishes`(index: Int64) {
    let venue = RiskMarket(insurance: 50_000, version: 3)
    venue.trade(alice, 1_000, btc)
    venue.price(index, rounds: 3)
    venue.order(bob, 1_000, btc)
    #expect(!venue.turns.isEmpty && venue.held(alice, btc) == 1_000)
    upgrade(venue)
    venue.price(index)
    #expect(venue.stage(alice) == nil && venue.equity(alice) >= 0 && venue.market.house.defaults.closeOuts.count == 0)
    #expect(venue.held(bob, btc) > 0 && venue.held(maker, btc) == -1_000)
    #expect(venue.layers == (index < 80_000 ? [4: usd(10_000)] : [:]))
  }

  @Test func `STOP-9: a debt beyond the funds is shared as it would have been without the upgrade`() {
    let shares = [false, true].map { upgrades in
      let venue = RiskMarket(version: 3)
      venue.trade(alice, 1_000, btc, with: bob)
      venue.trade(carol, 25_000, eth)
      venue.price(70_000, rounds: 2)
      if upgrades { upgrade(venue) }
      venue.price(70_000, rounds: 8)
      venue.price(70_000, eth: 4_400)
      #expect(venue.paid(by: bob) > 0 && venue.equity(alice) == 0)
      #expect((venue.market.account(bob)?.margin.stopLevel != nil) == upgrades)
      return [bob, carol].map(venue.paid)
    }
    #expect(shares[0] == shares[1])
  }

  @Test func `STOP-9, CHARGE-4: a debt that version 3 left unpaid falls on the funds, and on no later winner`() {
    let venue = RiskMarket(version: 3)
    venue.trade(alice, 1_000, btc, with: bob)
    venue.price(40_000, rounds: 10)
    let debt = -venue.equity(alice)
    upgrade(venue)
    venue.price(40_000, every: 901)
    venue.price(40_000, rounds: 3)
    venue.trade(carol, 25_000, eth)
    venue.price(40_000, eth: 4_400)
    #expect(debt > 0 && venue.equity(alice) == -debt && venue.paid(by: carol) == 0)
    #expect(venue.act(maker, .transfer(to: SystemAccount.insurance.id, amount: debt)) == nil)
    venue.price(40_000, eth: 4_400)
    #expect(venue.equity(alice) == 0 && venue.stage(alice) == nil)
  }

  @Test func `STOP-9: claims are still paid`() {
    let venue = RiskMarket(version: 3)
    venue.trade(alice, 1_000, btc, with: bob)
    venue.price(79_000, rounds: 2)
    #expect(venue.act(carol, .bid(LiquidationBid(account: AccountID(alice), share: 1_000_000, leastReward: 0))) == nil)
    venue.price(79_000, rounds: 2)
    let (claims, before) = (venue.market.house.funds().claims, venue.equity(bob) + venue.equity(carol))
    upgrade(venue)
    #expect(claims > 0 && venue.act(maker, .transfer(to: SystemAccount.insurance.id, amount: claims)) == nil)
    venue.price(79_000)
    #expect(venue.market.house.funds().claims == 0 && venue.equity(bob) + venue.equity(carol) == before + claims)
  }

  /// Only version 4 lets an account in a margin call buy a hedge.
  @Test func `STOP-9: a sealed batch that is locked across activation keeps the rules of its close`() {
    let sealed = SealedMarket(Market.genesis(funds: 20_000, liquidation: LiquidationParameters()), version: 3)
    let hedge = Action.place(
      PlaceOrder(instrument: Market.option(100_000, .put), side: .buy, quantity: 100, price: usd(7_000)))
    sealed.market.open(1_000, btc, at: 100_000)
    let from = sealed.market.scheduleUpgrade()
    sealed.queue(sealed.envelope(alice, [hedge]))
    sealed.market.time += second
    sealed.block(sealed.prices(93_000))
    while sealed.market.height <= from { sealed.block() }
    sealed.restart()
    #expect(sealed.house.protocolVersion == 4 && sealed.house.gapExposures().isEmpty)
    sealed.open(with: [sealed.plain(alice, hedge)])
    #expect(sealed.outcomes.map(\.rejection) == [.marginCall, nil] && sealed.house.gapExposures().first?.fall ?? 0 > 0)
  }
}
