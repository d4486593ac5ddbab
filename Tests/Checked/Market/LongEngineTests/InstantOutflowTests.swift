// The allowance that all withdrawals without delay share: OUTFLOW-1.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct InstantOutflowTests: InstantOutflowFixture {
  @Test func `OUTFLOW-1: each tenth of the places for withdrawals costs twice as much`() {
    let owners: [PublicKey] = (1_000..<1_625).map { key($0) }
    var genesis: MarketGenesis = Market.genesis()
    genesis.accounts += owners.map { FundedAccount(account: AccountID($0), amount: usd(160)) }
    genesis.custody = CustodyTerms(sources: ["bank"])
    let market: Market = Market(genesis)
    let least: Action = .withdraw(amount: usd(10), destination: [1])
    market.block(owners.map { market.input(market.transaction($0, Array(repeating: least, count: 16))) })
    #expect(market.house.custody.tables.withdrawals.count == 10_000)
    #expect(market.act(Market.alice, least).rejection == .tooSmall)
    #expect(market.act(Market.alice, .withdraw(amount: usd(20), destination: [1])).rejection == nil)
  }
}
