// The ending of a perpetual with more holders than one block can pay.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

struct LargePerpetualTests: RiskSuite {
  @Test
  func `PERP-9, SETTLE-2: payments that are spread over blocks keep their funding through rollbacks and restarts`() {
    let holders = (0..<4_200).map { key(10 + UInt64($0)) }
    let venue = perpetualMarket(funds: holders.map { _ in 1_000 })
    venue.market.checks = false
    venue.order(maker, -Quantity(holders.count), perpetual)
    let purchase = venue.place(1, perpetual)
    venue.block(holders.map { venue.market.transaction($0, [purchase]) })
    venue.charge(300)
    venue.allowPerpetual(false)
    venue.price(101_000, rounds: 59)

    venue.market.checks = true
    venue.isReplayed = true
    venue.price(101_000)
    #expect(venue.market.house.market.portfolios.unpaidCount > 0)
    #expect(holders.allSatisfy { venue.cash($0) == usd(1_000) + 700_000 })
    venue.price(101_000)
    #expect(venue.market.house.market.portfolios.unpaidCount == 0)
    #expect(holders.allSatisfy { venue.cash($0) == usd(1_000) + 700_000 })
  }
}
