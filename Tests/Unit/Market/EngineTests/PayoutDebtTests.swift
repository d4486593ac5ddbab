// RESUME-7: how a debt is booked, and what links, shards and private books can do with a debtor's account.

import Clearing
import Ledger
import Primitives
import Statements
import Testing

@testable import EngineFixtures

@Suite struct PayoutDebtTests {
  let market: Market = Market.withPool()
  let bob: AccountID = AccountID(Market.bob)
  let carol: AccountID = AccountID(Market.carol)

  /// Bob owes 100 USD, and has 1,000 USD from which the next round will collect them.
  init() {
    var changes: [RecordChange] = []
    market.house.resume(with: market.house.validators, at: market.height, attempt: 1, into: &changes)
    for step: ReconciliationStep in [.correction(number: 1, account: bob, amount: -usd(1_000_100)), .finish] {
      #expect(market.act(Market.custodian, .attest(step.attestation)).rejection == nil)
    }
    #expect(market.act(Market.carol, .transfer(to: bob, amount: usd(1_000))).rejection == nil)
  }

  @Test func `RESUME-7: a collection is a transfer in the statement, not a fee`() {
    market.price()
    let movements = CashMovement.all(in: market.result.events)
    #expect(movements.map(\.kind) == [.transfers])
    #expect(movements.first?.to == bob && movements.first?.amount == -usd(100))
  }

  @Test func `RESUME-7: a debtor pays only duties that stay with the house`() {
    func pay(_ duty: Duty) -> RejectionCode? {
      market.request { port throws(Rejection) in try port.pay(usd(10), from: bob, for: duty) }
    }
    #expect([.bond, .topUp(pool: Market.pool), .bookFee].map(pay) == [.tooEarly, .tooEarly, nil])
    market.price()
    #expect(pay(.topUp(pool: Market.pool)) == nil)
    #expect(market.account(Market.bob)?.cash == usd(880))
  }

  @Test func `RESUME-7: a debtor gives no portfolio, and takes only all of another account`() {
    func move(_ dollars: Int64, from giver: AccountID, to taker: AccountID) -> RejectionCode? {
      let portfolio = NetPortfolio(positions: [], netCash: usd(dollars))
      return market.request { port throws(Rejection) in try port.transfer(portfolio, from: giver, to: taker) }
    }
    for dollars: Int64 in [10, 1_000] { #expect(move(dollars, from: bob, to: carol) == .tooEarly) }
    #expect(move(-10, from: carol, to: bob) == .tooEarly)
    #expect(move(999_000, from: carol, to: bob) == nil)
    market.price()
    #expect(move(999_900, from: bob, to: carol) == nil)
  }
}
