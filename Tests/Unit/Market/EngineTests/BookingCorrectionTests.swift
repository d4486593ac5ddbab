// CORRECT-1 to CORRECT-4: a quorum corrects what a custodian has mistyped.

import Audits
import Clearing
import Governance
import Ledger
import Primitives
import Statements
import Testing
import Wire

@testable import EngineFixtures

/// Dave's account is opened by the deposit that each test corrects.
private let dave: PublicKey = key(20)

private func correction(
  _ number: UInt64 = 1, from booked: Int64, to corrected: Int64, for receiver: AccountID = AccountID(dave)
) -> BookingCorrection {
  BookingCorrection(
    reference: BookingCorrection.reference(ofDeposit: number),
    booked: .init(account: AccountID(dave), amount: usd(booked)),
    corrected: .init(account: receiver, amount: usd(corrected)))
}

extension Market {
  fileprivate static func withCustody(sources: [String] = [], version: ProtocolVersion = newestProtocolVersion)
    -> Market
  {
    var genesis = Market.genesis()
    genesis.custody = CustodyTerms(sources: sources)
    return Market(genesis, version: version)
  }

  /// Books a deposit for Dave, and returns the last refusal.
  @discardableResult fileprivate func book(_ dollars: Int64, number: UInt64 = 1) -> RejectionCode? {
    let word = Attestation.deposit(source: 0, number: number, account: AccountID(dave), amount: usd(dollars))
    guard !house.terms.hasSources, let deposit = word.booking else {
      return Self.validators.prefix(3).map { act($0, .attest(word)).rejection }[2]
    }
    return act(Self.custodian, .deposit(deposit)).rejection
  }

  /// The proposals and their approvals in one block, and the block that enacts them.
  fileprivate func correct(_ corrections: BookingCorrection...) {
    var inputs: [TransactionInput] = []
    for (id, correction) in zip(house.statistics.nextChange..., corrections) {
      let actions = [Action.proposeChange(.market(.correction(correction))), .approveChange(id), .approveChange(id)]
      inputs += zip(Self.validators, actions).map { input(transaction($0, [$1])) }
    }
    block(inputs)
    #expect(result.outcomes.allSatisfy { $0.rejection == nil })
    submit()
  }

  fileprivate func refusal(of correction: BookingCorrection, by signer: PublicKey = Market.validators[0])
    -> RejectionCode?
  {
    act(signer, .proposeChange(.market(.correction(correction)))).rejection
  }

  fileprivate func cash(_ signer: PublicKey) -> Amount { account(signer)?.cash ?? 0 }
  fileprivate var held: Amount { house.statistics.deposits - house.statistics.withdrawals }
  fileprivate var fees: Amount { house.market.portfolios.cash(.fees) }
  fileprivate var debt: Amount { house.market.payoutDebts[AccountID(dave)] }

  fileprivate func buyFuture() {
    order(Self.bob, .sell, Self.future(), 1_000, at: 100_000)
    #expect(order(dave, .buy, Self.future(), 1_000, at: 100_000)?.state == .filled)
  }
}

@Suite struct BookingCorrectionTests {
  @Test(arguments: [[], ["bank"]], [0, 500, 70_000] as [Int64])
  func `CORRECT-2: an active account and the custodian's total end up as if the right amount had been booked`(
    sources: [String], right: Int64
  ) {
    let market = Market.withCustody(sources: sources)
    let held = market.held
    market.book(50_000)
    market.act(dave, .cancel(.all))
    #expect(market.book(-50_000) == .duplicateReference)
    market.correct(correction(from: 50_000, to: right))
    #expect(market.cash(dave) == usd(right) && market.held == held + usd(right) && market.debt == 0)
    #expect(market.house.source(0).received == (sources.isEmpty ? 0 : usd(right)))
    let movements = CashMovement.all(in: market.result.events)
    #expect(movements.map(\.kind) == [.deposits] && movements.map(\.amount) == [usd(50_000 - right)])
    for dollars in [50_000, right] { #expect(market.book(dollars) == .duplicateReference) }
  }

  @Test func `CORRECT-2: a deposit moves to the right account, which it may open`() {
    let market = Market()
    market.book(700)
    let held = market.held
    market.correct(correction(from: 700, to: 700, for: AccountID(key(21))))
    #expect(market.cash(dave) == 0 && market.cash(key(21)) == usd(700) && market.held == held)
  }

  @Test func `CORRECT-1: neither the custodian nor fewer validators than a quorum can take the money`() {
    let market = Market()
    market.book(50_000)
    #expect(market.refusal(of: correction(from: 50_000, to: 500), by: Market.custodian) == .notAuthorized)
    let id = market.house.statistics.nextChange
    #expect(market.refusal(of: correction(from: 50_000, to: 500)) == nil)
    market.act(Market.validators[1], .approveChange(id))
    market.price()
    #expect(market.cash(dave) == usd(50_000))
  }

  @Test func `CORRECT-1: it must describe the booking, and takes no more than that gave`() {
    let market = Market()
    market.book(500)
    market.book(9_000, number: 2)
    let refusals: [(BookingCorrection, RejectionCode)] = [
      (correction(from: 9_000, to: 0), .duplicateReference), (correction(3, from: 500, to: 0), .badTerms),
      (correction(from: 500, to: -1), .badAmount), (correction(from: 500, to: 500), .badTerms),
      (correction(from: 500, to: 1_000_000_000_000), .badAmount),
      (correction(from: 500, to: 500, for: SystemAccount.fees.id), .unknownAccount),
    ]
    for (correction, code) in refusals { #expect(market.refusal(of: correction) == code) }
  }

  @Test func `CORRECT-1: only the first of two approved corrections applies, and it can be corrected in turn`() {
    let market = Market()
    market.book(50_000)
    market.correct(correction(from: 50_000, to: 500), correction(from: 50_000, to: 400))
    let states = market.result.events.compactMap {
      if case .marketChange(let event) = $0.kind { event.state } else { nil }
    }
    #expect(states == [.inForce, .refused] && market.cash(dave) == usd(500))
    #expect(market.refusal(of: correction(from: 50_000, to: 500)) == .duplicateReference)
    market.correct(correction(from: 500, to: 400))
    #expect(market.cash(dave) == usd(400))
  }

  @Test(arguments: [[], ["bank"]]) func `CORRECT-1: no deposit is both reversed and corrected`(sources: [String]) {
    let market = Market.withCustody(sources: sources)
    for number: UInt64 in 1...3 { market.book(500, number: number) }
    #expect(market.book(-500) == nil)
    #expect(market.refusal(of: correction(from: 500, to: 0)) == .badTerms)
    market.correct(correction(2, from: 500, to: 0))
    #expect(market.book(-500, number: 2) == .duplicateReference)
    #expect(market.cash(dave) == usd(500))
  }

  @Test func `CORRECT-3: an account that can spare the money keeps its orders and withdrawals`() {
    let market = Market.withCustody()
    market.book(500_000)
    market.order(dave, .buy, Market.future(), 1_000, at: 90_000)
    market.act(dave, .withdraw(amount: usd(100_000), destination: [1]))
    market.correct(correction(from: 500_000, to: 400_000))
    #expect(market.cash(dave) == usd(300_000) && market.house.withdrawal(1) != nil)
    #expect(market.house.orderNumbers(of: AccountID(dave)).count == 1)
  }

  @Test func `CORRECT-3: waiting withdrawals and orders give way, but an authorised withdrawal stays`() {
    let market = Market.withCustody()
    market.book(500_000)
    market.order(dave, .buy, Market.future(), 1_000, at: 90_000)
    for dollars: Int64 in [300, 200_000] { market.act(dave, .withdraw(amount: usd(dollars), destination: [1])) }
    market.correct(correction(from: 500_000, to: 500))
    #expect(market.cash(dave) == usd(200) && market.debt == 0)
    #expect(market.house.withdrawals(from: 0, limit: 9).map(\.number) == [1])
    #expect(market.house.orderNumbers(of: AccountID(dave)).isEmpty)
  }

  @Test func `CORRECT-3, CORRECT-4: a position keeps its margin, and closing it pays the debt`() throws {
    let market = Market()
    let held = market.held
    market.book(50_000)
    market.buyFuture()
    let (fees, others) = (market.fees, market.cash(Market.bob))
    market.correct(correction(from: 50_000, to: 500))
    #expect(try #require(market.account(dave)).margin.excess == 0)
    #expect(market.debt > usd(15_000) && market.fees == fees - market.debt)
    #expect(market.held == held + usd(500) && market.cash(Market.bob) == others)

    market.order(Market.bob, .buy, Market.future(), 1_000, at: 100_000)
    let close = PlaceOrder(
      instrument: Market.future(), side: .sell, quantity: 1_000, price: usd(100_000), timeInForce: .ioc,
      reduceOnly: true)
    #expect(market.act(dave, .place(close)).rejection == nil)
    market.price()
    #expect(market.debt == 0 && market.cash(dave) < usd(500) && market.fees > fees)
  }

  @Test(arguments: [6, newestProtocolVersion], [true, false])
  func `CORRECT-3: an outage or its grace costs a rich account nothing but the correction`(
    version: ProtocolVersion, hasPriceReturned: Bool
  ) {
    let market = Market(Market.genesis(), version: version)
    market.book(900_000)
    market.buyFuture()
    let sale = PlaceOrder(
      instrument: Market.future(), side: .sell, quantity: 1_000, price: usd(89_000), reduceOnly: true)
    market.act(dave, .trigger(TriggerOrder(order: sale, source: .mark, condition: .atOrBelow, level: usd(90_000))))
    market.order(dave, .buy, Market.future(), 1_000, at: 95_000)
    let cash = market.cash(dave)
    if hasPriceReturned { market.price(after: 11 * second) } else { market.time += 11 * second }
    market.correct(correction(from: 900_000, to: 899_990))

    // Version 6 advanced the money instead, and restricted the account until the grace was over.
    let isSpared = version > 6
    #expect(market.cash(dave) == cash - (isSpared ? usd(10) : 0) && market.debt == (isSpared ? 0 : usd(10)))
    #expect(market.house.triggers(of: AccountID(dave)).count == (isSpared ? 1 : 0))
    #expect(market.house.trading.tables.orders.count == (isSpared ? 1 : 0))
    market.price()
    let order = PlaceOrder(instrument: Market.future(), side: .buy, quantity: 1, price: usd(95_000))
    #expect(market.act(dave, .place(order)).rejection == (isSpared ? nil : .tooEarly))
  }

  @Test func `CORRECT-3: without prices, a position keeps the margin of its last mark`() throws {
    let market = Market()
    market.book(50_000)
    market.buyFuture()
    market.time += 11 * second
    market.correct(correction(from: 50_000, to: 500))
    #expect(try #require(market.account(dave)).margin.excess == 0 && market.debt > usd(15_000))
  }

  @Test func `CORRECT-4: money that was moved away is owed, and the debtor is restricted in that very block`() {
    let market = Market()
    market.book(50_000)
    market.act(dave, .transfer(to: AccountID(Market.carol), amount: usd(20_000)))
    market.decide(.market(.correction(correction(from: 50_000, to: 500))))
    #expect(market.act(dave, .setMarginMode(collateralised: true)).rejection == .tooEarly)
    #expect(market.debt == usd(19_500) && market.fees == -usd(19_500) && market.cash(Market.carol) == usd(1_020_000))
    market.book(20_000, number: 2)
    #expect(market.act(dave, .withdraw(amount: 1, destination: [1])).rejection == .tooEarly)
    market.price()
    #expect(market.debt == 0 && market.fees == 0 && market.cash(dave) == usd(500))
  }

  @Test func `CORRECT-2: a rollback undoes it, and a restart before or after it changes nothing`() {
    let market = Market.withCustody()
    market.book(500_000)
    market.buyFuture()
    market.order(dave, .buy, Market.future(), 1_000, at: 90_000)
    market.act(dave, .withdraw(amount: usd(200_000), destination: [1]))
    market.decide(.market(.correction(correction(from: 500_000, to: 500))))
    let before = market.state()
    market.block([], release: false)
    let after = market.state()
    #expect(market.debt > 0)

    var changes: [RecordChange] = []
    market.house.rollbackBlock(into: &changes)
    market.height -= 1
    #expect(market.state() == before && market.house.checkInvariants().isEmpty)
    market.house = restarted(&market.house)
    market.block([])
    #expect(market.state() == after)
    market.house = restarted(&market.house)
    #expect(market.refusal(of: correction(from: 500_000, to: 500)) == .duplicateReference)
    #expect(market.act(dave, .transfer(to: AccountID(Market.bob), amount: 1)).rejection == .tooEarly)
  }

  @Test func `CORRECT-1: version 4 cannot read a correction`() throws {
    let change = MarketChange.correction(correction(from: 50_000, to: 500))
    #expect(try WireReader.decode(MarketChange.self, from: change.wireBytes) == change)
    #expect(throws: WireError.self) {
      try WireReader.decode(MarketChange.self, from: change.wireBytes, rules: ProtocolRules(version: 4))
    }
  }

  @Test(arguments: [[], ["bank"]])
  func `CORRECT-1: of the deposits of version 4, only a lone custodian's have a record`(sources: [String]) {
    let market = Market.withCustody(sources: sources, version: 4)
    market.book(50_000)
    market.upgradeNow()
    #expect(market.refusal(of: correction(from: 50_000, to: 500)) == (sources.isEmpty ? nil : .badTerms))
  }

  @Test func `CORRECT-1: a reconciled payout can be raised during the hold, and only lowered after it`() {
    let market = Market()
    var changes: [RecordChange] = []
    market.house.resume(with: market.house.validators, at: market.height, attempt: 1, into: &changes)
    let (bob, held) = (AccountID(Market.bob), market.held)
    func payout(from booked: Int64, to corrected: Int64) -> BookingCorrection {
      BookingCorrection(
        reference: BookingCorrection.reference(ofPayout: 1), booked: .init(account: bob, amount: -usd(booked)),
        corrected: .init(account: bob, amount: -usd(corrected)))
    }
    let step = ReconciliationStep.payout(source: 0, withdrawal: 1, account: bob, amount: usd(50))
    market.act(Market.custodian, .attest(step.attestation))
    #expect(market.refusal(of: payout(from: 50, to: 9_000_000)) == .notHeld)
    market.correct(payout(from: 50, to: 50_000))
    market.act(Market.custodian, .attest(ReconciliationStep.finish.attestation))
    #expect(market.refusal(of: payout(from: 50_000, to: 60_000)) == .notDue)
    #expect(market.refusal(of: payout(from: 50_000, to: -1)) == .badAmount)
    market.correct(payout(from: 50_000, to: 500))
    #expect(market.cash(Market.bob) == usd(999_500) && market.held == held - usd(500))
  }
}
