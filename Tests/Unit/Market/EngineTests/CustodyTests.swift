// Money from and to elsewhere: rules CUSTODY-1 to CUSTODY-8.

import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct CustodyTests: CustodyFixture {
  static let day = Duration64.day

  let bob = AccountID(Market.bob)

  func word(_ number: UInt64, _ dollars: Int64 = 7, source: SourceID = 0, for account: AccountID? = nil) -> Action {
    .attest(.deposit(source: source, number: number, account: account ?? bob, amount: usd(dollars)))
  }

  /// What validators 0 to 3 are told when they say the same.
  func say(_ market: Market, _ word: Action, by validators: Range<Int> = 0..<3) -> [RejectionCode?] {
    validators.map { market.act(Market.validators[$0], word).rejection }
  }

  // MARK: In

  @Test func `CUSTODY-1 CUSTODY-2: a quorum's word brings money in, and nobody's alone`() {
    let market = market()
    let before = market.account(Market.bob)?.cash ?? 0
    let deposit = Deposit(account: bob, amount: usd(7), reference: .zero)
    #expect(market.act(Market.custodian, .deposit(deposit)).rejection == .notAuthorized)
    #expect(market.act(Market.custodian, word(1)).rejection == .notAuthorized)
    #expect(market.act(Market.alice, word(1)).rejection == .notAuthorized)
    // One validator often is not a quorum, nor are three that do not agree.
    #expect(say(market, word(1)) == [nil, nil, nil])
    #expect(market.account(Market.bob)?.cash == before + usd(7))
    for _ in 0..<4 { _ = say(market, word(2), by: 0..<1) }
    _ = say(market, word(2, 8), by: 1..<2)
    _ = say(market, word(2), by: 2..<3)
    #expect(market.account(Market.bob)?.cash == before + usd(7))
    // The second changes its mind.
    _ = say(market, word(2), by: 1..<2)
    #expect(market.account(Market.bob)?.cash == before + usd(14))
    #expect(market.house.source(0).received == usd(14))
  }

  @Test func `CUSTODY-3: a number is executed once, in any order, within reach`() {
    let market = market()
    let before = market.account(Market.bob)?.cash ?? 0
    #expect(say(market, word(65)) == [.outOfTurn, .outOfTurn, .outOfTurn])
    #expect(say(market, word(0)) == [.unknownSource, .unknownSource, .unknownSource])
    #expect(say(market, word(1, source: 2), by: 0..<1) == [.unknownSource])
    for number in (2...64 as ClosedRange<UInt64>).reversed() { #expect(say(market, word(number)) == [nil, nil, nil]) }
    #expect(market.house.source(0).next == 1)
    for number in [2, 33, 64] as [UInt64] { #expect(say(market, word(number), by: 3..<4) == [.duplicateReference]) }
    #expect(say(market, word(1)) == [nil, nil, nil])
    let source = market.house.source(0)
    #expect(source.next == 65 && source.executed == 0)
    #expect(say(market, word(1), by: 3..<4) == [.duplicateReference])
    #expect(say(market, word(66)) == [nil, nil, nil])
    // The other source has numbers of its own.
    #expect(say(market, word(1, source: 1)) == [nil, nil, nil])
    #expect(market.account(Market.bob)?.cash == before + 66 * usd(7))
    #expect(market.house.custody.tables.attestations.count == 0)
  }

  @Test func `CUSTODY-2 CUSTODY-3: another committee counts its own words, and repeats nothing`() {
    let market = market()
    let before = market.account(Market.bob)?.cash ?? 0
    _ = say(market, word(1))
    _ = say(market, word(2), by: 0..<2)
    let (old, new) = (Market.validators[0], key(200))
    market.act(Market.validators[0], .proposeChange(.replaceKey(old, by: new)))
    for validator in Market.validators[1...2] { market.act(validator, .approveChange(1)) }
    for step in [MembershipStep.scheduleNext, .adopt] {
      market.height += 1
      market.house.apply(
        BlockInput(height: market.height, timestamp: market.time, transactions: [], membership: [step]),
        into: &market.result)
      market.house.releaseBlock()
    }
    #expect(market.house.validators.map(\.key).contains(new))
    // Two words of the former four were there, one of them is not a validator's any more.
    #expect(say(market, word(2), by: 2..<3) == [nil])
    #expect(market.account(Market.bob)?.cash == before + usd(7))
    #expect(market.act(old, word(2)).rejection == .notAuthorized)
    #expect(market.act(new, word(1)).rejection == .duplicateReference)
    #expect(market.act(new, word(2)).rejection == nil)
    #expect(market.account(Market.bob)?.cash == before + usd(14))
  }

  @Test func `CUSTODY-2: a word counts for a day`() {
    let market = market()
    let before = market.account(Market.bob)?.cash ?? 0
    _ = say(market, word(1), by: 0..<2)
    market.time += Limits.attestationLifetime
    _ = say(market, word(1), by: 2..<3)
    #expect(market.account(Market.bob)?.cash == before)
    _ = say(market, word(1), by: 0..<2)
    #expect(market.account(Market.bob)?.cash == before + usd(7))
  }

  @Test func `CUSTODY-4: what cannot be taken stays open until it is closed`() {
    let market = market()
    let reserved = word(1, for: SystemAccount.fees.id)
    #expect(say(market, reserved, by: 0..<4) == [nil, nil, .badAmount, .badAmount])
    #expect(!market.house.source(0).hasExecuted(1))
    #expect(say(market, word(1, -1), by: 0..<1) == [.badAmount])
    #expect(say(market, word(1, 0)) == [nil, nil, nil])
    #expect(market.house.source(0).next == 2 && market.house.source(0).received == 0)
    // A first deposit opens an account.
    #expect(say(market, word(2, for: AccountID(key(70)))) == [nil, nil, nil])
    #expect(market.account(key(70))?.cash == usd(7))
  }

  // MARK: Out

  func withdraw(_ market: Market, _ dollars: Int64, by signer: PublicKey = Market.alice) -> RejectionCode? {
    market.act(signer, .withdraw(amount: usd(dollars), destination: [1], source: 1)).rejection
  }

  @Test func `CUSTODY-7 CUSTODY-8: authorised at once, paid once, by a quorum's word`() throws {
    let market = market()
    #expect(market.act(Market.alice, .withdraw(amount: 1, destination: [1], source: 2)).rejection == .unknownSource)
    #expect(withdraw(market, 50) == nil)
    let record = try #require(market.house.withdrawal(1))
    #expect(record.isAuthorised(at: market.time) && record.payableUntil == market.time + 60 * second)
    #expect(market.act(Market.alice, .cancelWithdrawal(number: 1)).rejection == .notDue)
    #expect(market.act(Market.custodian, .closeWithdrawal(number: 1, paid: false)).rejection == .notAuthorized)
    // Until its time is over nobody can know that it will not be paid.
    #expect(say(market, payment(1, false)) == [.notDue, .notDue, .notDue])
    #expect(say(market, payment(1, true), by: 0..<4) == [nil, nil, nil, .unknownWithdrawal])
    #expect(market.house.statistics.withdrawals == usd(50) && market.house.source(1).paid == usd(50))
  }

  @Test func `CUSTODY-8: what was not paid comes back once`() {
    let market = market()
    let before = market.account(Market.alice)?.cash
    #expect(withdraw(market, 50) == nil)
    market.time += 60 * second
    #expect(say(market, payment(1, false), by: 0..<1) == [.notDue])
    market.time += 1
    #expect(say(market, payment(1, false), by: 0..<4) == [nil, nil, nil, .unknownWithdrawal])
    #expect(market.account(Market.alice)?.cash == before)
    #expect(market.house.statistics.withdrawals == 0)
  }

  @Test func `CUSTODY-6: a large one waits, and can be taken back until then`() {
    let market = market()
    let before = market.account(Market.alice)?.cash
    // Two small ones are a large one.
    #expect(withdraw(market, 60) == nil && withdraw(market, 60) == nil)
    #expect(say(market, payment(2, true), by: 0..<1) == [.notDue])
    #expect(market.act(Market.bob, .cancelWithdrawal(number: 2)).rejection == .unknownWithdrawal)
    #expect(market.act(Market.alice, .cancelWithdrawal(number: 2)).rejection == nil)
    #expect(market.act(Market.alice, .cancelWithdrawal(number: 2)).rejection == .unknownWithdrawal)
    #expect(withdraw(market, 60) == nil)
    market.time += 10 * second
    #expect(market.act(Market.alice, .cancelWithdrawal(number: 3)).rejection == .notDue)
    #expect(market.account(Market.alice)?.cash == before.map { $0 - usd(120) })
    #expect(say(market, payment(3, true)) == [nil, nil, nil])
  }

  @Test func `CUSTODY-5: the limit of an owner's day; what comes back on it does not count`() {
    let market = market()
    #expect(withdraw(market, 501) == .dailyLimit)
    #expect(withdraw(market, 500) == nil)
    #expect(withdraw(market, 1) == .dailyLimit)
    #expect(market.act(Market.alice, .cancelWithdrawal(number: 1)).rejection == nil)
    #expect(withdraw(market, 500) == nil)
    #expect(withdraw(market, 1) == .dailyLimit)
    market.time += Self.day
    #expect(withdraw(market, 500) == nil)
  }

  /// Whoever asked for all of a day at its beginning, and took it back at its end, kept everybody in for nothing.
  @Test func `CUSTODY-6: what can be taken back is in nobody's way, and half of a day is for what does not wait`()
    throws
  {
    let market = market()
    market.decide(.parameter(ParameterValue(.instantOutflowPercent, 1_000)))
    for trader in [Market.alice, Market.bob, Market.carol] { #expect(withdraw(market, 500, by: trader) == nil) }
    market.time += 5 * second
    #expect(market.act(Market.alice, .cancelWithdrawal(number: 1)).rejection == nil)
    market.time += 5 * second
    market.submit()
    let isAuthorised = { (number: UInt64) in
      market.house.withdrawal(number)?.isAuthorised(at: market.time)
    }
    #expect(isAuthorised(2) == true && isAuthorised(3) == false)
    for trader in Self.others.dropLast() { #expect(withdraw(market, 99, by: trader) == nil) }
    let last = try #require(Self.others.last)
    #expect(withdraw(market, 99, by: last) == nil)
    // OUTFLOW-1: it waits instead, so it can be taken back.
    #expect(market.act(last, .cancelWithdrawal(number: 9)).rejection == nil)
    // The next day begins with it, also on a node that has restarted.
    market.house.rebuildIndices()
    market.time = (market.time / Self.day + 1) * Self.day
    market.submit()
    #expect(isAuthorised(3) == true)
    #expect(market.house.withdrawal(3)?.payableUntil == market.time + 60 * second)
    #expect(withdraw(market, 99) == nil)
  }

  /// Another request has the number of an undone one, and was authorised a second time when the time of that came.
  @Test func `CUSTODY-6: an undone request leaves nothing behind that another could be taken for`() throws {
    let market = market()
    let large = Action.withdraw(amount: usd(100), destination: [1])
    market.act(Market.alice, large, .transfer(to: bob, amount: .max), mode: .allOrNothing)
    #expect(withdraw(market, 50, by: Market.bob) == nil)
    for trader in Self.others { #expect(withdraw(market, 99, by: trader) == nil) }
    let record = try #require(market.house.withdrawal(1))
    #expect(record.account == bob && record.isAuthorised(at: market.time))
    market.time += 10 * second
    market.submit()
    #expect(market.house.withdrawal(1) == record)
    #expect(market.act(Market.bob, .cancelWithdrawal(number: 1)).rejection == .notDue)
  }

  @Test func `CUSTODY-5: a place costs an amount that is missed`() {
    var terms = Self.terms()
    terms.least = usd(10)
    let market = market(terms)
    #expect(withdraw(market, 9) == .tooSmall)
    #expect(withdraw(market, 10) == nil)
  }

  @Test func `CUSTODY-5: one owner cannot fill the list of withdrawals`() {
    let market = Market()
    market.act(
      Market.alice, .openSubAccount(1), .transfer(to: AccountID(subAccount: 1, of: AccountID(Market.alice)), amount: 9))
    let ask = Action.withdraw(amount: 1, destination: [1])
    for _ in 0..<Limits.maxWithdrawalsOfOwner { #expect(market.act(Market.alice, ask).rejection == nil) }
    #expect(market.act(Market.alice, ask).rejection == .limitReached)
    var other = market.transaction(Market.alice, [ask])
    other.account = AccountID(subAccount: 1, of: AccountID(Market.alice))
    market.submit(other)
    #expect(market.result.outcomes[0].rejection == .limitReached)
    #expect(market.act(Market.bob, ask).rejection == nil)
    #expect(market.act(Market.custodian, .closeWithdrawal(number: 1, paid: true)).rejection == nil)
    #expect(market.act(Market.alice, ask).rejection == nil)
  }

  @Test func `All of it is undone with its transaction and its block`() {
    let market = market()
    _ = say(market, word(1), by: 0..<2)
    let tooMuch = Action.transfer(to: bob, amount: .max)
    market.act(Market.validators[2], word(1), tooMuch, mode: .allOrNothing)
    #expect(market.house.source(0).next == 1 && market.house.custody.tables.attestations.count == 1)
    market.act(Market.alice, .withdraw(amount: 5, destination: [1]), tooMuch, mode: .allOrNothing)
    #expect(market.house.custody.tables.outflows.count == 0)
    let before = market.state()
    let last = market.transaction(Market.validators[2], [word(1)])
    let withdrawal = market.transaction(Market.alice, [.withdraw(amount: 5, destination: [1])])
    market.block([market.input(last), market.input(withdrawal)], release: false)
    #expect(market.house.source(0).next == 2 && market.house.withdrawal(1) != nil)
    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    #expect(market.state() == before)
  }

  // MARK: Genesis

  @Test func `CUSTODY-1: a genesis without sources keeps its bytes, one with them is read back`() throws {
    let old = Market.genesis()
    var new = old
    new.custody = Self.terms()
    #expect(new.fault() == nil)
    #expect(try WireReader.decode(MarketGenesis.self, from: old.wireBytes) == old)
    #expect(try WireReader.decode(MarketGenesis.self, from: new.wireBytes) == new)
    #expect(Array(new.wireBytes.dropFirst(4).prefix(old.wireBytes.count)) == old.wireBytes)
  }

  @Test func `CUSTODY-1: terms that make no sense are refused`() {
    for change in [
      { $0.sources = [""] }, { $0.sources = ["bank", "bank"] }, { $0.sources = ["Bank"] }, { $0.accountDaily = -1 },
      { $0.lifetime = 1 }, { $0.delay = .max },
    ] as [(inout CustodyTerms) -> Void] {
      var genesis = Market.genesis()
      var terms = Self.terms()
      change(&terms)
      genesis.custody = terms
      #expect(genesis.fault() != nil, "\(terms)")
    }
  }
}
