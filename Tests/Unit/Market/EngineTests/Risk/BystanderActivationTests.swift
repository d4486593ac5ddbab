// The upgrade from version 4 to version 5.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct BystanderActivationTests: RiskSuite {
  private let dave = key(13)

  /// Bob's joint gap debt fills the allowance only under the new rules, and he is barely above his maintenance margin.
  @Test func `STOP-14: activation changes no margin and liquidates nobody`() throws {
    let venue = RiskMarket(funds: [1, 40_000], insurance: 14_000, version: 4) { $0.network = "main" }
    venue.trade(bob, 1_000, btc)
    venue.trade(bob, 25_000, eth)
    venue.price(95_000, eth: 3_750)
    let before = try venue.margin(bob)
    #expect(venue.market.house.gapExposures().allSatisfy { $0.fall < $0.allowance })
    venue.upgrade()
    #expect(venue.market.house.gapExposures().allSatisfy { $0.fall > $0.allowance })
    venue.price(95_000, eth: 3_750, rounds: 3)
    let after = try venue.margin(bob)
    #expect(
      [after.initial, after.maintenance, after.stopLevel] == [before.initial, before.maintenance, before.stopLevel])
    #expect(venue.turns.isEmpty && venue.stage(bob) == nil && after.noticeEnd == nil)
  }

  /// Carol's liquidation is open when the outage begins. The prices after it leave Alice a debt and Dave below his stop level.
  @Test func `STOP-14: a grace that began under version 4 runs to its end, and the defaults under way finish`() {
    let venue = RiskMarket(funds: [20_000, 1_000_000, 20_000, 24_000, 20_000], insurance: 50_000, version: 4) {
      $0.liquidation.grace = 10 * second
    }
    for trader in [alice, dave] { venue.trade(trader, 1_000, btc, with: bob) }
    venue.trade(carol, 25_000, eth)
    venue.price(100_000, eth: 3_700, rounds: 3)
    venue.price(79_000, eth: 3_700, every: 12)
    let earlierTurns = venue.turns.count
    #expect(venue.stage(carol) != nil && venue.equity(alice) == usd(-1_000))
    venue.upgrade()
    venue.isReplayed = true
    venue.price(79_000, eth: 3_700, rounds: 9)
    #expect(venue.market.house.protocolVersion == 5 && !venue.market.house.market.era.protectsBystanders)
    #expect(venue.turns.count == earlierTurns && venue.debt == 0)

    #expect(venue.act(key(14), .transfer(to: AccountID(dave), amount: usd(20_000))) == nil)
    venue.order(maker, 25_000, eth)
    venue.price(79_000, eth: 3_700, rounds: 4)
    #expect(venue.market.house.market.era.protectsBystanders && venue.market.house.liquidations().isEmpty)
    #expect(venue.debt == usd(1_000) && venue.held(alice, btc) == 0 && venue.held(carol, eth) < 25_000)
    #expect(Set(venue.turns.map(\.account)) == [AccountID(alice), AccountID(carol)] && venue.held(dave, btc) == 1_000)
  }

  @Test func `STOP-14: an open liquidation goes on with its turns`() {
    let venue = RiskMarket(version: 4)
    venue.trade(alice, 1_000, btc)
    venue.price(93_000, rounds: 6)
    venue.upgrade()
    venue.price(93_000, rounds: 2)
    #expect(venue.turns.map { ($0.reward + 1) * 100 / $0.maintenance } == [2, 2, 2, 9, 16, 23, 30])
    venue.order(bob, 1_000, btc)
    venue.price(93_000)
    #expect(venue.stage(alice) == nil && venue.held(maker, btc) == -1_000)
  }

  /// Her ETH has no price, so she is still a debtor at the activation.
  @Test func `STOP-14, CHARGE-8: the insurance fund keeps what a debtor of version 4 recovers`() {
    let venue = RiskMarket(funds: [24_000, 30_000, 100_000], version: 4)
    venue.trade(alice, 1_000, btc, with: bob)
    venue.trade(alice, 5_000, eth, with: carol)
    venue.dead = [FeedKey(1), FeedKey(1, eth.expiry)]
    venue.price(100_000, every: 4)
    venue.price(60_000)
    venue.upgrade()
    venue.dead = []
    venue.price(60_000, eth: 4_800)
    #expect(venue.staysCharged(bob) == usd(16_000) && venue.insurance == usd(4_000))
    #expect(venue.positions(alice).isEmpty && venue.stage(alice) == nil)
  }
}
