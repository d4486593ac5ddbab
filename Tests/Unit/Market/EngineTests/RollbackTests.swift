// Rare ways in which a running engine could come to differ from a restarted one. `CacheAuditTests` searches for the others.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct RollbackTests {
  /// Applies the block to the market's engine and to a restarted copy.
  private func expectSameAfterRestart(_ market: Market, _ transactions: Transaction...) {
    var (restarted, result) = (market.house, BlockResult())
    restarted.rebuildIndices()
    restarted.rebuildsBeforeTransactions = true
    let inputs = transactions.map(market.input)
    market.block(inputs)
    restarted.apply(BlockInput(height: market.height, timestamp: market.time, transactions: inputs), into: &result)
    #expect(result.events == market.result.events && result.changes == market.result.changes)
  }

  private func rollBack(_ market: Market) {
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    market.height -= 1
  }

  private func order(_ side: Side, _ lots: Quantity, at dollars: Int64) -> PlaceOrder {
    PlaceOrder(instrument: Market.future(), side: side, quantity: lots, price: usd(dollars), selfTrade: .cancelTaker)
  }

  @Test(arguments: [false, true])
  func `INV-9: an account that an auction's fill left uncovered is checked again`(later: Bool)
    throws
  {
    let market = Market(Market.genesis())
    let sub = AccountID(subAccount: 1, of: AccountID(Market.alice))
    market.act(Market.alice, .setMarginMode(collateralised: true), .openSubAccount(1))
    for (option, lots) in [(Market.option(110_000, .put), 1_000), (Market.option(90_000), 2_000 as Quantity)] {
      market.order(Market.bob, .sell, option, lots, at: 10_000)
      market.order(Market.alice, .buy, option, lots, at: 10_000)
    }
    let cash = try #require(market.account(Market.alice)?.cash)
    market.act(Market.alice, .transfer(to: sub, amount: cash - usd(500)))
    market.act(Market.authority, .setState(Market.future(), .auction))
    // Once the bid has filled, the offer would realise a loss that the cash does not cover.
    market.act(Market.alice, .place(order(.buy, 1_000, at: 102_000)), .place(order(.sell, 2_000, at: 98_000)))
    market.act(Market.bob, .place(order(.sell, 1_000, at: 97_000)))
    var own = market.transaction(Market.alice, [.place(order(.buy, 2_000, at: 102_000))])
    own.account = sub
    market.submit(own)
    market.act(Market.authority, .setState(Market.future(), .open))
    if later {
      market.checks = false
      market.submit()
      #expect(try #require(market.account(Market.alice)).margin.excess < 0)
      market.checks = true
    }
    expectSameAfterRestart(market, market.transaction(Market.carol, [.place(order(.buy, 2_000, at: 98_000))]))
    #expect(market.position(Market.alice, Market.future()) == 1_000)
    #expect(market.position(Market.carol, Market.future()) == 0)
  }

  @Test func `Rolling back the first prices leaves no marks`() {
    let market = Market(priced: false)
    let before = market.house.instruments()
    let prices = Market.validators.map { market.transaction($0, [.observe(market.observation(100_000, 4_000))]) }
    market.block(prices.map(market.input), release: false)
    #expect(market.house.instrument(Market.future())?.markPrice == usd(100_000))
    rollBack(market)
    #expect(market.house.instruments() == before)
  }

  @Test func `INV-20: accounts whose opening is rolled back leave the tree of balances`() {
    let market = Market()
    for count in 1...Limits.maxSubAccounts {
      let opening = market.transaction(Market.bob, (1...count).map { .openSubAccount($0) })
      market.block([market.input(opening)], release: false)
      rollBack(market)
      expectSameAfterRestart(market)
      #expect(market.act(Market.alice, .openSubAccount(count)).status == .executed)
    }
  }

  @Test func `Filled orders return to their places in the queue, and their trades are forgotten`() {
    let market = Market()
    market.submit(market.transaction(Market.alice, (1...100).map { .place(order(.sell, $0, at: 100_000)) }))
    market.act(Market.bob, .place(order(.buy, 2, at: 100_000)))
    let (book, trades) = (market.house.book(Market.future(), depth: 1), market.house.trades(Market.future()))
    let sweep = market.transaction(Market.bob, [.place(order(.buy, 3_000, at: 100_000))])
    market.block([market.input(sweep)], release: false)
    #expect(market.result.outcomes[0].fills.count > 70)
    rollBack(market)
    #expect(market.house.book(Market.future(), depth: 1) == book && market.house.trades(Market.future()) == trades)
    expectSameAfterRestart(market, sweep)
  }
}
