// DSR-7: an order that is placed only to be cancelled must not make other trades look like hedges.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct OutageAvoidanceTests {
  enum Route: CaseIterable { case order, firmQuote, positionTransfer }

  let future = Market.future()
  let carol = Market.carol

  /// The add-on is 2 %. Carol's 20,900 cover the initial margin of one future, 19,050, but not its add-on of 2,000.
  private func market() -> Market {
    let market = Market.led(daysEarlier: 22)
    market.open(1_000, future, at: 100_000)
    market.setExcess(of: carol, to: usd(20_900))
    for _ in 0..<2 { market.raiseAddOn() }
    market.order(Market.bob, .sell, future, 1_000, at: 100_000)
    return market
  }

  private func acquireFuture(by route: Route, in market: Market) {
    switch route {
    case .order: market.order(carol, .buy, future, 1_000, at: 100_000, .ioc)
    case .firmQuote:
      market.nonce += 1
      let quote = FirmQuote(
        chain: Market.chain, signer: Market.bob, taker: AccountID(carol),
        legs: [ComboLeg(instrument: future, ratio: 1)], side: .sell, price: usd(100_000), quantity: 1_000,
        number: Nonce.make(time: market.time, random: market.nonce), expiry: market.time + 30 * second)
      market.act(carol, .negotiate([QuoteUse(quote: quote, quantity: 1_000)]))
    case .positionTransfer:
      let positions = [MovedPosition(instrument: future, quantity: 1_000)]
      let terms = PositionTransfer(account: AccountID(Market.alice), positions: positions, cash: 0)
      market.act(carol, .acceptPositions(Acceptance(transfer: terms, until: market.time + 60 * second)))
      market.act(
        Market.alice, .transferPositions(PositionTransfer(account: AccountID(carol), positions: positions, cash: 0)))
    }
  }

  /// Offered calls need much margin and little add-on, and a future offsets their worst scenario.
  @Test(arguments: Route.allCases) func `DSR-7: a resting order is no way around the add-on`(route: Route) throws {
    let market = market()
    var largestMargin: Amount = 0
    let offers = (12...17).flatMap { lots in (1...25).map { (Quantity(lots) * 100, Int64($0) * 100) } }
    for (lots, price) in offers {
      market.price()
      guard market.order(carol, .sell, Market.option(110_000), lots, at: price)?.state == .open else { continue }
      largestMargin = max(largestMargin, market.account(carol)?.margin.initial ?? 0)
      acquireFuture(by: route, in: market)
      market.act(carol, .cancel(.all))
      let account = try #require(market.account(carol))
      try #require(account.positions.isEmpty, "behind \(lots) lots of calls at \(price): \(account.margin)")
    }
    #expect(largestMargin > usd(20_000))
    // The route itself is open.
    market.act(Market.bob, .transfer(to: AccountID(carol), amount: usd(500)))
    acquireFuture(by: route, in: market)
    #expect(market.account(carol)?.positions.map(\.quantity) == [1_000])
  }
}
