// Proof of solvency (SOLV-1, SOLV-2, INV-20).

import Audits
import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct SolvencyTests {
  let market = Market()
  let call = Market.option(100_000)

  func isIncluded(_ id: AccountID, cash: Amount? = nil) -> Bool {
    guard let path = market.house.solvencyPath(of: id), let record = market.house.solvency else { return false }
    return record.includes(id, cash: cash ?? market.house.account(id)?.cash ?? 0, by: path)
  }

  @Test func `SOLV-1, INV-20: what is owed is what came in, in every block`() {
    #expect(market.house.solvency?.owed == usd(3_000_000) && market.house.solvency?.held == usd(3_000_000))
    market.act(Market.carol, .withdraw(amount: usd(400_000), destination: [1]))
    // Set aside, and still owed.
    #expect(market.house.solvency?.owed == usd(3_000_000))
    market.act(Market.custodian, .closeWithdrawal(number: 1, paid: true))
    #expect(market.house.solvency?.owed == usd(2_600_000) && market.house.solvency?.held == usd(2_600_000))
    let new = AccountID(key(77))
    market.act(Market.custodian, .deposit(Deposit(account: new, amount: usd(5), reference: .zero)))
    #expect(market.house.solvency?.owed == usd(2_600_005))
    #expect(isIncluded(new) && !isIncluded(new, cash: usd(6)))
  }

  @Test func `SOLV-2: every holder finds its balance in the sum, and none another one`() {
    market.order(Market.alice, .sell, call, 500, at: 2_000)
    market.order(Market.bob, .buy, call, 500, at: 2_000)
    for signer in [Market.alice, Market.bob, Market.carol] {
      let id = AccountID(signer)
      let cash = market.account(signer)?.cash ?? 0
      #expect(isIncluded(id) && !isIncluded(id, cash: cash - 1) && !isIncluded(id, cash: cash + 1))
    }
    for account in SystemAccount.allCases { #expect(isIncluded(account.id), "\(account)") }
    #expect(!isIncluded(AccountID(key(99))))
  }

  @Test func `SOLV-1: what is owed beyond what is held is what accounts below zero owe`() {
    let future = Market.future()
    market.order(Market.alice, .sell, future, 1_000, at: 100_000)
    market.order(Market.bob, .buy, future, 1_000, at: 100_000)
    market.price(101_000)
    // Bob is paid his gain by Carol's purchase; Alice has not closed.
    market.order(Market.carol, .buy, future, 1_000, at: 101_000)
    market.order(Market.bob, .sell, future, 1_000, at: 101_000)
    let record = market.house.solvency
    #expect(record?.held == usd(3_000_000) && record?.owed == usd(3_001_000))
    #expect(market.house.account(SystemAccount.variation.id)?.cash == usd(-1_000))
  }

  @Test func `INV-20: a restart and a block taken back give the same root`() {
    let before = market.state()
    var changes: [RecordChange] = []
    let buy = PlaceOrder(instrument: call, side: .buy, quantity: 500, price: usd(2_000))
    market.block([market.input(market.transaction(Market.alice, [.place(buy)]))], release: false)
    market.house.rollbackBlock(into: &changes)
    #expect(market.state() == before && isIncluded(AccountID(Market.alice)))
    market.height -= 1
    market.house.rebuildIndices()
    // The check after each block builds the sum from nothing.
    market.order(Market.alice, .sell, call, 500, at: 2_000)
    market.order(Market.bob, .buy, call, 500, at: 2_000)
    #expect(isIncluded(AccountID(Market.bob)))
  }

  @Test func `INV-20: a balance that is not in the sum`() {
    let market = Market()
    var tamper = Tamper { (table: inout Table<SingletonKey, SolvencyRecord>) in
      table.update(SingletonKey()) { $0.owed += 1 }
    }
    market.house.visitTables(&tamper)
    #expect(Set(market.house.checkInvariants().map(\.invariant)) == [20])
  }
}
