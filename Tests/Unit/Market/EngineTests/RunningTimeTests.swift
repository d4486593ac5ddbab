// PERIOD-2 to PERIOD-4: what an outage is, and the periods that it prolongs.

import Clearing
import Governance
import Ledger
import Outage
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct RunningTimeTests {
  private let outage: Timestamp = 25 * Duration64.hour

  /// A higher margin applies in 60 s.
  private func announcing(version: ProtocolVersion = newestProtocolVersion, priced: Bool = true) throws -> Market {
    let market = Market(Market.genesis(), priced: priced, version: version)
    let parameter = try #require(MarketParameter(name: "risk.priceRangePpm"))
    market.decide(.market(.settings([MarketSetting(parameter, .number(250_000))])))
    market.block([])
    return market
  }

  private func stop(_ market: Market, for gap: Timestamp) {
    market.detectsOutages = true
    market.price(after: gap)
    market.detectsOutages = false
  }

  private var custodial: MarketGenesis {
    var genesis = Market.genesis()
    genesis.custody = CustodyTests.terms()
    return genesis
  }

  @Test func `PERIOD-2: a heartbeat is no outage, but the same gap in a priced market is`() throws {
    for (isPriced, gap, counted) in [(true, 2, 2), (true, 50, 2), (false, 50, 50), (false, 71, 2)] {
      let market = try announcing(priced: isPriced)
      stop(market, for: Int64(gap) * second)
      #expect(market.house.marginNoticeEnd == market.time + Int64(60 - counted) * second)
    }
  }

  @Test func `PERIOD-3: the rest of a notice runs after the outage`() throws {
    let market = try announcing()
    stop(market, for: outage)
    market.house = restarted(&market.house)
    market.price(after: 57 * second)
    #expect(market.house.terms.risk.priceRange == 180_000)
    market.price()
    #expect(market.house.terms.risk.priceRange == 250_000)
  }

  @Test(arguments: [false, true])
  func `PERIOD-4: without prices a notice waits for those who hold positions`(isHeld: Bool) throws {
    let market = try announcing()
    if isHeld { market.open(1_000, Market.future(), at: 100_000) }
    market.detectsOutages = true
    for gap in [2, 2, 2, 2, 2, 2, 60] as [Timestamp] {
      market.time += gap * second
      market.block([])
    }
    #expect(market.house.marginNoticeEnd == (isHeld ? market.time + 48 * second : nil))
  }

  @Test func `PERIOD-3: notices from before and from the upgrade are prolonged`() throws {
    let market = try announcing(version: 3)
    market.upgradeNow()
    stop(market, for: outage)
    #expect(market.house.marginNoticeEnd == market.time + 58 * second)
    market.price(after: 58 * second)
    #expect(market.house.marginNoticeEnd == market.time + Duration64.day - 60 * second)
  }

  @Test func `PERIOD-3: a delayed withdrawal can still be cancelled, and an authorised one keeps its times`() {
    let market = Market(custodial)
    for (trader, dollars) in [(Market.alice, 200), (Market.bob, 200), (Market.carol, 99)] {
      market.act(trader, .withdraw(amount: usd(Int64(dollars)), destination: [1]))
    }
    let until = market.time + 60 * second
    stop(market, for: outage)
    #expect(market.house.withdrawal(2)?.payableFrom == market.time + 8 * second)
    #expect(market.house.withdrawal(3)?.payableUntil == until)
    #expect(market.act(Market.alice, .cancelWithdrawal(number: 1)).rejection == nil)
    // OUTFLOW-1: two seconds have refilled a fifth of the allowance.
    market.price(after: 0)
    market.act(Market.alice, .withdraw(amount: usd(50), destination: [1]))
    #expect(market.house.withdrawal(4)?.isAuthorised(at: market.time) == false)
    market.price(after: 9 * second)
    #expect(market.house.withdrawal(2)?.payableFrom == market.time)
  }

  @Test func `PERIOD-3: an outage that ends in a waiting block leaves at most one delay`() {
    let sealed = SealedMarket(custodial)
    sealed.market.detectsOutages = true
    #expect(sealed.refusal(sealed.plain(Market.alice, .withdraw(amount: usd(500), destination: [1]))) == nil)
    sealed.block([sealed.envelope(Market.carol, [futureOrder(.buy, 1)])])
    sealed.market.time += outage
    sealed.block()
    #expect(sealed.house.sealLock != nil && sealed.house.withdrawal(1)?.isAuthorised(at: sealed.market.time) == false)
    sealed.open(with: [])
    #expect(sealed.house.withdrawal(1)?.payableFrom == sealed.market.time + 10 * second)
  }

  @Test func `PERIOD-3: a wider price range keeps its hour`() {
    let market = Market()
    market.price(85_000, after: Duration64.hour)
    stop(market, for: outage)
    market.price(after: Duration64.hour - 3 * second)
    #expect(market.house.market.oracle.tables.ranges[FeedKey(0)]?.range == 180_000)
    market.price()
    #expect(market.house.market.oracle.tables.ranges[FeedKey(0)]?.range == 208_955)
  }

  @Test func `PERIOD-3: a higher add-on keeps its day`() {
    let market = Market.led(daysEarlier: 3)
    market.detectsOutages = true
    for _ in 0..<2 { market.halt(for: outage) }
    let expected = AddOnSchedule(addOnPpm: 0, nextAddOnPpm: 1_000, nextAt: market.time + Duration64.day - 2 * second)
    #expect(market.house.outageReport(of: 0)?.schedule == expected)
  }

  @Test func `PERIOD-3: an auction and its cooldown keep their time`() {
    var trading = TradingRules()
    (trading.bandOfIndex, trading.volatilityAuction) = (5_000, 4 * second)
    let (market, future) = (Market(trading: trading), Market.future())
    market.order(Market.alice, .sell, future, 1, at: 101_000)
    market.order(Market.bob, .buy, future, 1, at: 101_000)
    stop(market, for: outage)
    #expect(market.house.trading.tables.auctions[future]?.until == market.time + 2 * second)
    market.price(after: 2 * second)
    stop(market, for: outage)
    #expect(market.house.trading.tables.cooldowns[future]?.until == market.time + 34 * second)
  }

  @Test func `PERIOD-2: a held expiry settles at the longest heartbeat`() {
    let market = Market()
    market.price(after: Market.friday + Duration64.hour - market.time)
    #expect(market.house.settlement.tables.expiryHolds.count > 0)
    for _ in 0..<15 {
      market.time += 61 * second
      market.block([])
    }
    #expect(market.house.settlement.tables.expiryHolds.count == 0)
  }
}
