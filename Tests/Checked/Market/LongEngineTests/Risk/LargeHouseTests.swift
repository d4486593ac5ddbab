// The margin watch and spread settlement, against an engine that restarts all the time and checks every account.

import Clearing
import LargeHouses
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct LargeHouseTests {
  /// Each trader is long one lot on 24 USD. It lacks maintenance margin at 88,000, and only initial margin at 92,000.
  private func leveragedHouse(accounts: Int) -> LargeHouse {
    let market = LargeHouse(funds: Array(repeating: 24, count: accounts))
    let future = market.contracts[22]
    let offer = market.input(LargeHouse.maker, [market.order(-Quantity(accounts), future)])
    market.block([offer] + market.traders.map { market.input($0, [market.order(1, future, .ioc)]) })
    return market
  }

  @Test(arguments: [3, 4, 6] as [UInt64]) func `WATCH-1: no breach is found later than by a full scan`(seed: UInt64) {
    let run = CreepingMarket(seed: seed)
    #expect(run.fault == nil && run.marginCalls > 0)
  }

  @Test func `WATCH-1: calm prices leave no trader to check`() {
    let market = LargeHouse(accounts: 1_000)
    market.round()
    market.prices[0] += usd(50)
    market.round()
    var portfolios = market.house.market.portfolios
    let held = market.contracts.compactMap { portfolios.marks.numbers[$0] }
    #expect(portfolios.mayBeInBreach(held: held, watched: [], withDebtors: true).isEmpty)
    market.prices[0] = usd(84_000)
    market.round()
    #expect(market.house.statistics.marginCalls == 100)
  }

  @Test func `WATCH-1: calm prices leave no account in a margin call to check`() {
    let market = leveragedHouse(accounts: 100)
    for dollars: Int64 in [88_000, 92_000, 92_000] {
      market.prices[0] = usd(dollars)
      market.round()
    }
    var portfolios = market.house.market.portfolios
    #expect(portfolios.all.count { portfolios.record($0).marginCall } == 100)
    let held = market.contracts.compactMap { portfolios.marks.numbers[$0] }
    #expect(portfolios.mayBeInBreach(held: held, watched: [], withDebtors: true).isEmpty)
  }

  @Test func `WATCH-2, WATCH-3, WATCH-4: the worst covered are called first, and nobody gains or loses by waiting`() {
    #expect(CrowdedCrash.fault() == nil)
  }

  @Test func `STOP-15: a rebound's many ends of liquidations take two blocks`() {
    #expect(crowdedRebound() == nil)
  }

  @Test func `STOP-15: a pool has its turn in every round, although the traders use up each block's work`() {
    #expect(crowdedPool() == nil)
  }

  @Test func `STOP-15: beyond the traders' work, pools have 144 units, and the one left out is served next`() throws {
    let rounds = try #require(poolTurnsInCrowd(pools: 17))
    #expect(rounds.map(\.count) == [16, 16, 16])
    #expect(Set(rounds[0] + rounds[1]).count == 17)
  }

  @Test
  func `WATCH-3: a block reviews one account for each 100 microseconds, from 64 to 512, and an eighth more by age`() {
    let market = leveragedHouse(accounts: 1_300)
    market.prices[0] = usd(88_000)
    market.round()
    var calls = [market.house.statistics.marginCalls]
    for milliseconds: Int64 in [0, 16, 100] {
      market.time += milliseconds * Duration64.millisecond
      market.block()
      calls.append(market.house.statistics.marginCalls)
    }
    #expect(calls == [576, 576 + 72, 576 + 72 + 180, 1_300] && !market.house.hasDeferredWork)
  }

  @Test(arguments: [false, true]) func `SETTLE-2: payoffs count at once, and are paid exactly once`(gap: Bool) {
    #expect(crowdedExpiry(gap: gap) == nil)
  }

  /// A block books whole accounts until it has reached 4,096 of the expiry's 6,003 positions.
  @Test func `SETTLE-2: one block pays only its quota of a large expiry`() {
    let market = LargeHouse(accounts: 2_000)
    market.time = LargeHouse.expiries[0] - 2 * second
    for _ in 0..<2 { market.round() }
    #expect(market.result.events.count { $0.kind.tag == .settled } == 4_098)
  }

  @Test func `LIQ-12: a pass in slices gives the same as a whole one`() {
    let house = LargeHouse(accounts: 1_000).house
    var pass = StressPass()
    while !house.advance(&pass, by: 7) {}
    #expect(pass.loss == house.stressLoss() && pass.loss > 0)
  }
}
