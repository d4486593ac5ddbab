// The time after a volatility auction in which no order calls another: AUCTION-1.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct AuctionCooldownTests {
  private let future: InstrumentID = Market.future()

  /// The band is 500 to either side of 100,000, and an auction lasts two seconds.
  private func market(version: ProtocolVersion = newestProtocolVersion, firstShare: Int64 = 1_000_000) -> Market {
    var trading: TradingRules = TradingRules()
    (trading.bandOfIndex, trading.volatilityAuction, trading.firstShare) = (5_000, 2 * second, firstShare)
    return Market(Market.genesis(trading: trading), version: version)
  }

  private func isInAuction(_ market: Market) -> Bool { market.house.instrument(future)?.state == .auction }

  /// Alice and Bob cross one lot beyond the band.
  @discardableResult private func cross(_ market: Market) -> OrderOutcome? {
    market.order(Market.alice, .sell, future, 1, at: 101_000)
    return market.order(Market.bob, .buy, future, 1, at: 101_000)
  }

  private func cancelAll(_ market: Market) {
    for trader in [Market.alice, Market.bob] { market.act(trader, .cancel(.all)) }
  }

  /// A market whose auction has just ended without a trade.
  private func cooling(firstShare: Int64 = 1_000_000) -> Market {
    let market: Market = market(firstShare: firstShare)
    cross(market)
    cancelAll(market)
    market.price(after: 2 * second)
    market.price()
    #expect(!isInAuction(market))
    return market
  }

  /// Of sixty seconds, those in an auction when the two call one whenever they can.
  private func secondsHeld(_ market: Market, trading: Bool) -> Int {
    var held: Int = 0
    for _ in 0..<60 {
      if !isInAuction(market) {
        cross(market)
        if !trading || !isInAuction(market) { cancelAll(market) }
      }
      if isInAuction(market) { held += 1 }
      market.price()
    }
    return held
  }

  @Test(arguments: [false, true])
  func `AUCTION-1: they hold it for a tenth of the time, whether or not they trade a lot`(trading: Bool) {
    #expect(secondsHeld(market(), trading: trading) == 6)
  }

  @Test func `AUCTION-1: the band holds in the cooldown, and the book trades inside it`() {
    let market: Market = cooling()
    let stopped: OrderOutcome? = cross(market)
    #expect(stopped?.state == .cancelled && stopped?.error == .outsideBand && stopped?.filled == 0)
    market.order(Market.carol, .sell, future, 5, at: 100_500)
    #expect(market.order(Market.bob, .buy, future, 5, at: 101_000, .ioc)?.filled == 5)
  }

  @Test(arguments: [Side.buy, .sell], [1_000_000, 400_000] as [Int64])
  func `AUCTION-1: an order that rests beyond the band cannot block the book in the cooldown`(
    side: Side, firstShare: Int64
  ) {
    let market: Market = cooling(firstShare: firstShare)
    #expect(market.order(Market.alice, side, future, 1, at: 100_000 + side.sign * 1_000)?.state == .open)
    market.order(Market.bob, side, future, 5, at: 100_000)
    #expect(market.order(Market.carol, side == .buy ? .sell : .buy, future, 5, at: 100_000, .ioc)?.filled == 5)
    #expect(market.account(Market.alice)?.orders.isEmpty == true && market.position(Market.alice, future) == 0)
  }

  @Test func `AUCTION-1: the authority's auctions neither wait for a cooldown nor begin one`() {
    let (fresh, cooled): (Market, Market) = (market(), cooling())
    for market in [fresh, cooled] {
      market.act(Market.authority, .setState(future, .auction))
      #expect(isInAuction(market))
      market.act(Market.authority, .setState(future, .open))
      market.price()
      cross(market)
    }
    #expect(isInAuction(fresh) && !isInAuction(cooled))
  }

  @Test func `AUCTION-1: an auction that spans the upgrade has a cooldown, which goes with its instrument`() {
    let market: Market = market(version: 1)
    cross(market)
    market.upgradeNow()
    for _ in 0..<2 { market.price() }
    market.house.rebuildIndices()
    #expect(cross(market)?.error == .outsideBand && market.house.trading.tables.cooldowns.count == 1)
    market.time = Market.friday
    market.submit()
    #expect(market.house.trading.tables.cooldowns.count == 0)
  }

  @Test func `AUCTION-1: a quorum sets the length of the cooldown`() {
    let market: Market = market()
    market.decide(.parameter(ParameterValue(.auctionCooldownFactor, 2)))
    #expect(secondsHeld(market, trading: false) == 20)
  }
}
