// CUSTODY-13: one key can credit only a daily amount at once.

import Clearing
import Governance
import Ledger
import Primitives
import Statements
import Testing

@testable import EngineFixtures

/// Dave has no account at first.
private let dave: PublicKey = key(20)
private let day: Timestamp = Duration64.day

extension Market {
  /// A network for real money, with the default allowance of 1,000,000 USD.
  fileprivate static func real(custody: CustodyTerms? = nil, version: ProtocolVersion = newestProtocolVersion) -> Market
  {
    var genesis = Market.genesis()
    genesis.network = "main"
    genesis.custody = custody
    return Market(genesis, version: version)
  }

  @discardableResult fileprivate func book(_ number: UInt64, _ dollars: Int64, for receiver: PublicKey = dave)
    -> RejectionCode?
  {
    act(Self.custodian, .deposit(deposit(number, usd(dollars), for: receiver))).rejection
  }

  fileprivate func deposit(_ number: UInt64, _ amount: Amount, for receiver: PublicKey = dave) -> Deposit {
    Deposit(account: AccountID(receiver), amount: amount, reference: BookingCorrection.reference(ofDeposit: number))
  }

  fileprivate func correct(_ number: UInt64, from booked: Int64, to corrected: Int64, for receiver: PublicKey = dave) {
    let correction = BookingCorrection(
      reference: BookingCorrection.reference(ofDeposit: number),
      booked: .init(account: AccountID(dave), amount: usd(booked)),
      corrected: .init(account: AccountID(receiver), amount: usd(corrected)))
    let id = house.statistics.nextChange
    let votes = [Action.proposeChange(.market(.correction(correction))), .approveChange(id), .approveChange(id)]
    block(zip(Self.validators, votes).map { input(transaction($0, [$1])) })
    #expect(result.outcomes.allSatisfy { $0.rejection == nil })
  }

  fileprivate func pass(_ span: Timestamp) {
    time += span
    submit()
  }

  fileprivate func cash(_ signer: PublicKey) -> Amount? { account(signer)?.cash }
  fileprivate var waiting: [UInt64] { house.custody.tables.delays.waiting().map(\.reference.words.3) }
}

@Suite struct WaitingDepositTests {
  @Test func `CUSTODY-13: a deposit beyond the allowance is in no balance or total until a day has passed`() {
    let market = Market.real()
    let before = market.house.solvency
    #expect(market.book(1, 1_000_000_000) == nil)
    let booked = market.deposit(1, usd(1_000_000_000))
    #expect(
      market.result.events.map(\.kind) == [
        .depositWaiting(
          account: booked.account, amount: booked.amount, reference: booked.reference, due: market.time + day)
      ])
    #expect(CashMovement.all(in: market.result.events).isEmpty)
    #expect(market.house.solvency?.owed == before?.owed && market.house.solvency?.held == before?.held)
    #expect(market.book(1, 1_000_000_000) == .duplicateReference && market.book(1, 5) == .duplicateReference)

    market.pass(day - 1)
    #expect(market.cash(dave) == nil)
    market.pass(1)
    #expect(market.cash(dave) == booked.amount && market.waiting.isEmpty)
    #expect(CashMovement.all(in: market.result.events).map(\.amount.magnitude) == [booked.amount.magnitude])
    #expect(market.house.solvency?.held == before.map { $0.held + booked.amount })
    #expect(market.book(1, 1_000_000_000) == .duplicateReference)
  }

  @Test func `CUSTODY-13: all deposits and accounts share one allowance, which comes back over a day`() {
    let market = Market.real()
    market.book(1, 700_000, for: Market.alice)
    market.book(2, 400_000, for: Market.bob)
    market.book(3, 300_000, for: Market.carol)
    market.book(4, 1)
    #expect(market.waiting == [2, 4] && market.house.depositAllowanceLeft == 0)
    market.pass(day / 4)
    market.book(5, 250_001)
    market.book(6, 250_000)
    #expect(market.waiting == [2, 4, 5])
    market.pass(10 * day)
    #expect(market.waiting.isEmpty && market.house.depositAllowanceLeft == usd(1_000_000))
  }

  @Test func `CUSTODY-13: a reversal gives no allowance back, and a failed transaction uses none`() {
    let market = Market.real()
    let deposits = [usd(600_000), usd(600_000), 0].enumerated().map { market.deposit(UInt64($0 + 1), $1) }
    market.submit(market.transaction(Market.custodian, deposits.map { .deposit($0) }, mode: .allOrNothing))
    #expect(market.waiting.isEmpty && market.house.depositAllowanceLeft == usd(1_000_000))
    #expect(market.book(1, 600_000) == nil && market.book(1, -600_000) == nil)
    #expect(market.house.depositAllowanceLeft == usd(400_000))
  }

  @Test(arguments: [(0, day), (Duration64.hour, Duration64.hour)] as [(Timestamp, Timestamp)])
  func `CUSTODY-13: it waits as long as a large withdrawal, or a day where those do not wait`(
    withdrawalDelay: Timestamp, wait: Timestamp
  ) {
    var custody = CustodyTerms(sources: [])
    custody.delay = withdrawalDelay
    let market = Market.real(custody: custody)
    market.book(1, 2_000_000)
    #expect(market.house.custody.tables.delays.waiting().map(\.record.due) == [market.time + wait])
  }

  @Test func `CUSTODY-13: the custodian takes a waiting deposit back, even from an account that has signed`() {
    let market = Market.real()
    market.act(Market.alice, .cancel(.all))
    market.book(1, 5_000_000, for: Market.alice)
    #expect(market.book(1, -4_000_000, for: Market.alice) == .duplicateReference)
    #expect(market.book(1, -5_000_000, for: Market.bob) == .duplicateReference)
    #expect(market.book(1, -5_000_000, for: Market.alice) == nil && market.waiting.isEmpty)
    for dollars: Int64 in [-5_000_000, 5_000_000] {
      #expect(market.book(1, dollars, for: Market.alice) == .duplicateReference)
    }
    // The number takes one more deposit, which waits like any other.
    #expect(market.book(1, 5_000_000) == nil && market.waiting == [1])
    market.pass(day)
    #expect(market.cash(Market.alice) == usd(1_000_000) && market.cash(dave) == usd(5_000_000))
    #expect(market.book(1, 7, for: Market.bob) == .duplicateReference)
  }

  @Test(arguments: [0, 500, 5_000_000] as [Int64], [dave, key(21)])
  func `CUSTODY-13: a correction ends the wait, and credits only what the quorum names`(
    dollars: Int64, receiver: PublicKey
  ) {
    let market = Market.real()
    let before = market.house.statistics.deposits
    market.book(1, 5_000_000)
    market.correct(1, from: 5_000_000, to: dollars, for: receiver)
    market.submit()
    #expect(market.waiting.isEmpty && market.cash(receiver) == (dollars > 0 ? usd(dollars) : nil))
    market.pass(2 * day)
    #expect(market.house.statistics.deposits == before + usd(dollars) && market.house.market.payoutDebts.isEmpty)
    #expect(market.book(1, 5_000_000) == .duplicateReference)
  }

  @Test func `CUSTODY-13: a quorum that decides in the last block before the credit is in time`() {
    let market = Market.real()
    market.book(1, 5_000_000)
    market.time += day - 1
    market.correct(1, from: 5_000_000, to: 0)
    market.pass(1)
    #expect(market.waiting.isEmpty && market.cash(dave) == nil)
  }

  @Test(arguments: [0, 1] as [UInt64], [500, 5_000_000] as [Int64])
  func `CUSTODY-13: no deposit takes a reference that a quorum could not correct`(scope: UInt64, dollars: Int64) {
    let market = Market.real()
    var disguised = market.deposit(1, usd(dollars))
    disguised.reference = Digest(words: (.max, .max, scope, 1))
    #expect(market.act(Market.custodian, .deposit(disguised)).rejection == .duplicateReference)
  }

  @Test func `CUSTODY-13: waiting deposits are bounded, and those that fit the allowance still pass`() {
    let market = Market.real()
    let count = UInt64(Limits.maxWaitingDeposits)
    let actions = (1...count).map { Action.deposit(market.deposit($0, usd(2_000_000))) }
    for first in stride(from: 0, to: actions.count, by: Limits.maxActions) {
      market.submit(market.transaction(Market.custodian, Array(actions[first...].prefix(Limits.maxActions))))
    }
    #expect(market.waiting == Array(1...count))
    #expect(market.book(count + 1, 2_000_000) == .limitReached && market.book(count + 1, 500) == nil)
  }

  @Test func `CUSTODY-13: what could never be credited is refused, and what has lost its room waits again`() {
    let market = Market.real()
    var forHouse = market.deposit(1, usd(2_000_000))
    forHouse.account = SystemAccount.fees.id
    for deposit in [forHouse, market.deposit(1, Limits.maxDeposits), market.deposit(1, .max)] {
      #expect(market.act(Market.custodian, .deposit(deposit)).rejection == .badAmount)
    }
    let half = Limits.maxDeposits / 2
    market.act(Market.custodian, .deposit(market.deposit(1, half)), .deposit(market.deposit(2, half)))
    market.pass(day)
    #expect(market.cash(dave) == half && market.waiting == [2])
    #expect(market.house.custody.tables.delays.waiting().map(\.record.due) == [market.time + day])
  }

  @Test func `CUSTODY-13: an outage counts neither towards the wait nor towards the allowance`() {
    let market = Market.real()
    market.book(1, 1_000_000, for: Market.alice)
    market.book(2, 1_000_000)
    market.detectsOutages = true
    market.pass(3 * day)
    market.detectsOutages = false
    #expect(market.waiting == [2] && market.house.depositAllowanceLeft ?? .max < usd(100))
    market.pass(day)
    #expect(market.cash(dave) == usd(1_000_000))
  }

  @Test func `CUSTODY-13: the wait and the used allowance outlast a restart and a resumption`() {
    let market = Market.real()
    market.book(1, 800_000, for: Market.alice)
    market.book(2, 800_000)
    market.house = restarted(&market.house)
    var changes: [RecordChange] = []
    market.height += 1
    market.house.resume(with: market.house.market.rulebook.validators, at: market.height, attempt: 1, into: &changes)
    market.submit()
    #expect(market.waiting == [2] && market.house.depositAllowanceLeft == usd(200_000))
    market.pass(day)
    #expect(market.cash(dave) == usd(800_000))
  }

  @Test func `CUSTODY-13: it begins with the upgrade, and a quorum changes the allowance`() {
    let market = Market.real(version: 6)
    #expect(market.book(1, 5_000_000) == nil && market.waiting.isEmpty && market.house.depositAllowanceLeft == nil)
    market.upgradeNow()
    market.book(2, 5_000_000)
    market.decide(.parameter(ParameterValue(.instantDepositDollars, 5_000_000)))
    market.book(3, 5_000_000)
    #expect(market.waiting == [2] && market.cash(dave) == usd(10_000_000))
  }

  @Test func `CUSTODY-13: neither a test network nor a quorum's attestation has a limit by default`() {
    let test = Market()
    #expect(test.book(1, 1_000_000_000) == nil && test.cash(dave) == usd(1_000_000_000))

    let attested = Market.real(custody: CustodyTerms(sources: ["bank"]))
    let word = Attestation.deposit(source: 0, number: 1, account: AccountID(dave), amount: usd(5_000_000))
    for validator in Market.validators.prefix(3) { attested.act(validator, .attest(word)) }
    #expect(attested.cash(dave) == usd(5_000_000) && attested.house.depositAllowanceLeft == nil)
  }
}
