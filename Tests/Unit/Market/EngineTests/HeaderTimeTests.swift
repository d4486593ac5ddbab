// CUSTODY-9: a custodian who pays whatever verifies at a header's time never pays more than was debited.

import Clearing
import Governance
import Ledger
import Primitives
import SealQueue
import Testing

@testable import EngineFixtures

/// Alice and Bob each wait for 500 USD, of which a day takes one. A batch is locked when both fall due.
private final class LockedWithdrawals {
  let sealed: SealedMarket
  /// What released verifiers have accepted so far.
  private(set) var paid: Set<UInt64> = []

  init(version: ProtocolVersion = newestProtocolVersion, upgrades: Bool = false) {
    var genesis = Market.genesis()
    genesis.custody = CustodyTests.terms()
    sealed = SealedMarket(genesis, version: version)
    for trader in [Market.alice, Market.bob] {
      #expect(sealed.refusal(sealed.plain(trader, .withdraw(amount: usd(500), destination: [1]))) == nil)
    }
    let activation = upgrades ? sealed.market.scheduleUpgrade() : nil
    sealed.block([sealed.envelope(Market.carol, [futureOrder(.buy, 1)])])
    while let activation, sealed.market.height + 1 < activation { sealed.block() }
    #expect(sealed.house.sealLock != nil)
  }

  func wait(_ span: Timestamp) {
    sealed.market.time += span
    sealed.block()
    pay()
  }

  /// Both owners cancel in the opening block.
  func open() {
    sealed.market.time += 1
    sealed.open(with: [
      sealed.plain(Market.alice, .cancelWithdrawal(number: 1)), sealed.plain(Market.bob, .cancelWithdrawal(number: 2)),
    ])
    pay()
  }

  var paidAndRefunded: Set<UInt64> { paid.filter { sealed.house.withdrawal($0) == nil } }

  private func pay() {
    let open = sealed.house.withdrawals(from: 0, limit: .max)
    paid.formUnion(open.filter { $0.record.isAuthorised(at: sealed.market.time) }.map(\.number))
  }
}

@Suite struct HeaderTimeTests {
  @Test(arguments: [false, true])
  func `CUSTODY-9: what verifies in a waiting block is never refunded`(restarts: Bool) {
    let locked = LockedWithdrawals()
    for span in [10 * second, 1, second] {
      locked.wait(span)
      if restarts { locked.sealed.restart() }
    }
    locked.open()
    #expect(locked.paidAndRefunded.isEmpty)
    // The first request keeps its turn, and is counted once.
    #expect(locked.sealed.house.withdrawal(1)?.payableFrom == locked.sealed.market.time)
    #expect(locked.sealed.house.custody.tables.outflows[AccountKey(SystemAccount.withdrawals.id)]?.amount == usd(500))
  }

  @Test func `CUSTODY-9: a postponement that is rolled back makes no withdrawal fall due twice`() {
    let locked = LockedWithdrawals()
    let market = locked.sealed.market
    market.time += 10 * second
    let waiting = BlockInput(height: market.height + 1, timestamp: market.time, transactions: [])
    market.house.apply(waiting, into: &market.result)
    #expect(market.house.withdrawal(1)?.payableFrom == market.time + 1)
    market.house.rollbackBlock(into: &market.result.changes)
    locked.open()
    #expect(locked.paid == [1] && market.house.withdrawal(1)?.payableFrom == market.time)
  }

  @Test func `CUSTODY-9: it holds in an activation block that waits`() {
    let locked = LockedWithdrawals(version: 2, upgrades: true)
    #expect(locked.sealed.house.protocolVersion == 2)
    locked.wait(10 * second)
    #expect(locked.sealed.house.protocolVersion == 3 && locked.paid.isEmpty)
    locked.open()
    #expect(locked.paid == [1] && locked.paidAndRefunded.isEmpty)
  }

  @Test func `CUSTODY-9: a rolled-back waiting block postpones nothing`() {
    let sealed = LockedWithdrawals().sealed
    let (before, start) = (sealed.house.withdrawal(1), sealed.market.time)
    sealed.market.time += Duration64.hour
    sealed.market.block([], release: false)
    #expect(sealed.house.withdrawal(1) != before)
    var undone: [RecordChange] = []
    sealed.market.house.rollbackBlock(into: &undone)
    sealed.market.height -= 1
    sealed.market.time = start + 10 * second
    sealed.open()
    #expect(sealed.house.withdrawal(1) == before)
    #expect(sealed.refusal(sealed.plain(Market.alice, .cancelWithdrawal(number: 1))) == .notDue)
  }

  @Test func `CUSTODY-9: a resumed chain decides on what its predecessor left waiting`() {
    let locked = LockedWithdrawals()
    locked.wait(10 * second)
    let sealed = locked.sealed
    var changes: [RecordChange] = []
    sealed.market.height += 1
    let validators = sealed.house.validators
    sealed.market.house.resume(with: validators, at: sealed.market.height, into: &changes)
    locked.wait(second)
    #expect(sealed.refusal(sealed.plain(Market.alice, .cancelWithdrawal(number: 1))) == .notDue)
    #expect(sealed.refusal(sealed.plain(Market.bob, .cancelWithdrawal(number: 2))) == nil)
    #expect(locked.paid == [1])
  }

  @Test(arguments: [1 << 62, .max - 100 * Duration64.day] as [Timestamp])
  func `CUSTODY-9: it holds for a header beyond the engine's last time`(time: Timestamp) {
    var genesis = Market.genesis()
    genesis.custody = CustodyTests.terms()
    let market = Market(genesis)
    market.time = 1 << 62
    #expect(market.act(Market.alice, .withdraw(amount: usd(500), destination: [1])).rejection == nil)
    market.time = time + 10 * second
    market.block([])
    #expect(market.house.withdrawal(1)?.isAuthorised(at: market.time) == false)
  }
}
