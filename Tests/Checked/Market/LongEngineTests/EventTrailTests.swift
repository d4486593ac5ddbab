// The audit trail is whole: whoever adds up the events of every block knows every balance to the unit.

import TestSupport
import Clearing
import Ledger
import Primitives
import SealQueue
import Statements
import Testing

@testable import EngineFixtures

@Suite struct EventTrailTests {
  private func balances(_ market: Market) -> [AccountID: Amount] {
    var found: [AccountID: Amount] = [:]
    market.house.market.portfolios.tables.accounts.forEach { key, _, record in found[key.id] = record.cash }
    return found
  }

  @Test(arguments: TestVolume.first(3, of: [1, 2, 3, 4] as [UInt64]))
  func `Rule 4, INV-3: every payment of anything at all is an event`(_ seed: UInt64) {
    var chaos = Chaos(seed: seed)
    (chaos.delegates, chaos.waits) = (seed == 2, seed == 3)
    let market = Market(
      funds: 400_000, liquidation: seed % 2 == 0 ? .off : FuzzTests.rules,
      trading: seed % 3 == 0 ? FuzzTests.trading : TradingRules())
    chaos.time = market.time
    var book = CashBook()
    book.cash = balances(market)
    for round in 0..<250 {
      if round == 200 { chaos.time = Market.friday - 5 * second }
      market.house.apply(chaos.block(market.house), into: &market.result)
      market.house.releaseBlock()
      for event in market.result.events { book.take(event) }
      let wrong = balances(market).filter { book.cash[$0.key, default: 0] != $0.value }
      #expect(wrong.isEmpty, "round \(round)")
      guard wrong.isEmpty else { return }
    }
  }
}
