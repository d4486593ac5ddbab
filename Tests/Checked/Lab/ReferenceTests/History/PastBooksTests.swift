// The books at past cut-offs of a random market, with its liquidations, combos and position transfers, against the engine.

import Clearing
import History
import Ledger
import Primitives
import TestSupport
import Testing

@Suite struct PastBooksTests {
  @Test(arguments: TestVolume.first(2, of: Array(1...8 as ClosedRange<UInt64>)))
  func `HISTORY-7: the books at each cut-off have the engine's positions, cash and equity`(seed: UInt64) throws {
    var market = RandomMarket(seed: seed, isSealing: seed % 3 == 0)
    var history = try market.history()
    var stops: [(time: Timestamp, views: [AccountView])] = []
    for count in 0..<200 {
      // The journal's minutes have five blocks here, whatever the market's own clock does.
      let time = Timestamp(count) * 12 * Duration64.second
      if count.isMultiple(of: 20) { stops.append((time, market.accounts.compactMap { market.engine.account($0) })) }
      var block = market.step()
      block.marketTime = time
      _ = try history.apply(block)
      if count.isMultiple(of: 3) { try history.save() }
    }
    try history.save()
    for (time, views) in stops {
      for view in views {
        let open = market.engine.account(view.account)?.positions.map(\.instrument) ?? []
        let present = try history.reader.books(of: view.account, holding: open, since: time)
        let books = try history.reader.books(try #require(present), before: time).marked(as: view)
        #expect(books.held == view.positions.map(\.instrument) && books.cash == view.cash)
        #expect(books.held.map { books[$0].profit.quantity } == view.positions.map(\.quantity))
        #expect(books.equity == view.margin.equity || view.margin.mode == .fullyCollateralised)
      }
    }
  }
}
