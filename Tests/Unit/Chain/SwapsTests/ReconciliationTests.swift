// RESUME-5 to RESUME-7 on the real engine, with one custodian and with funding sources.

import BlockSimulator
import Clearing
import Execution
import Interchain
import Primitives
import SealQueue
import Sodium
import Testing
import Wire

/// Alice's withdrawal 1 is open in the resumed state, and Bob's withdrawal 2 is dropped.
private struct Resumed {
  static let next: UInt64 = TotalsRecord.numberGap + 2

  let network: SimulatedNetwork
  let hasSources: Bool
  var alice: Signer { network.traders[0] }
  var bob: Signer { network.traders[1] }
  var debt: Amount { network.house.market.payoutDebts[bob.account] }

  init(hasSources: Bool = false, attempt: UInt8? = 1) {
    self.hasSources = hasSources
    network = SimulatedNetwork("a", clock: VirtualClock()) {
      $0.market.custody = hasSources ? CustodyTerms(sources: ["bank"]) : nil
    }
    #expect(withdraw(100, by: alice) == nil)
    let height = network.height
    #expect(withdraw(200, by: bob) == nil)
    network.resume(after: height) { $0.resumeAttempt = attempt }
  }

  func withdraw(_ usd: Int64, by trader: Signer) -> RejectionCode? {
    network.send(.withdraw(amount: dollars(usd), destination: [1]), by: trader)
  }

  func send(_ step: ReconciliationStep) -> RejectionCode? { decide(.attest(step.attestation)) }

  func payout(_ number: UInt64, _ usd: Int64 = 200) -> RejectionCode? {
    send(.payout(source: 0, withdrawal: number, account: bob.account, amount: dollars(usd)))
  }

  func pay(_ number: UInt64) -> RejectionCode? {
    decide(
      hasSources ? .attest(.payment(withdrawal: number, paid: true)) : .closeWithdrawal(number: number, paid: true))
  }

  func isPayable(_ number: UInt64) -> Bool? {
    network.house.withdrawal(number)?.isAuthorised(at: network.house.timestamp)
  }

  private func decide(_ action: Action) -> RejectionCode? {
    let signers = hasSources ? Array(network.validators.prefix(3)) : [network.custodian]
    let hashes = signers.map { network.submit(action, by: $0) }
    let block = network.makeBlock()
    return hashes.compactMap { block.rejection(of: $0) }.first
  }
}

@Suite struct ReconciliationTests {
  @Test(arguments: [false, true])
  func `RESUME-6 Payouts wait until the custodian has reconciled`(hasSources: Bool) {
    let chain = Resumed(hasSources: hasSources)
    let network = chain.network
    #expect(chain.withdraw(50, by: chain.alice) == nil)
    #expect([1, 2, Resumed.next].map(chain.isPayable) == [false, nil, false])
    #expect(network.send(.cancelWithdrawal(number: 1), by: chain.alice) == .notDue)
    #expect(chain.pay(Resumed.next) == .notDue)
    let finish = Action.attest(ReconciliationStep.finish.attestation)
    #expect(network.send(finish, by: chain.bob) == .notAuthorized)
    network.send(finish, by: network.validators[0])
    #expect(network.house.holdsPayouts && network.violations() == [])
    network.restart()
    #expect(chain.pay(1) == nil)
    #expect(
      [1, 2, 2, Resumed.next].map { chain.payout($0) } == [
        .unknownWithdrawal, nil, .duplicateReference, .unknownWithdrawal,
      ])
    #expect(chain.send(.finish) == nil)
    network.rollBack()
    network.makeBlock()
    #expect(chain.isPayable(Resumed.next) == false)
    #expect(chain.send(.finish) == nil)
    #expect(chain.payout(3) != nil)
    #expect(chain.isPayable(Resumed.next) == true && chain.pay(Resumed.next) == nil)
    #expect(network.cash(chain.bob.account) == dollars(999_800))
    #expect(network.house.statistics.withdrawals == dollars(350) && network.violations() == [])
  }

  @Test func `RESUME-6 Restored cash stays in its account`() {
    let chain = Resumed()
    let (network, bob, friend) = (chain.network, chain.bob, chain.alice.account)
    let order = PlaceOrder(instrument: network.market.future, side: .buy, quantity: 1, price: dollars(100_000))
    let lots = [MovedPosition(instrument: order.instrument, quantity: 1)]
    let usual: [Action] = [.transfer(to: friend, amount: 1), .place(order), .fund(amount: dollars(1_000))]
    let others: [Action] = [
      .transferPositions(PositionTransfer(account: friend, positions: lots, cash: 1)), .postBond(amount: 1),
      .setMarginMode(collateralised: true), .sealed(Envelope(key: .zero, payload: Array(repeating: 7, count: 400))),
    ]
    for action in usual + others {
      #expect(network.send(action, by: bob) == .tooEarly)
    }
    #expect(network.send(.cancel(.all), by: bob) == nil)
    #expect(chain.send(.finish) == nil)
    for action in usual.reversed() { #expect(network.send(action, by: bob) != .tooEarly) }
    #expect(network.house.statistics.nextOrder == TotalsRecord.numberGap + 2)
  }

  @Test func `RESUME-6 The auction after the outage waits for the traders`() {
    let network = SimulatedNetwork("a", clock: VirtualClock()) {
      $0.market.trading.outageAuction = 3 * Duration64.second
    }
    func state(after seconds: Int64) -> InstrumentState? {
      network.advance(by: seconds * Duration64.second)
      return network.house.instrument(network.market.future)?.state
    }
    network.clock.now += 2 * Duration64.minute
    network.resume { $0.resumeAttempt = 1 }
    #expect(state(after: 6) == .auction)
    #expect(network.send(.attest(ReconciliationStep.finish.attestation), by: network.custodian) == nil)
    #expect([2, 2].map(state) == [.auction, .open])
  }

  @Test func `RESUME-7 A payout is booked even if the money came from a dropped transfer`() {
    let chain = Resumed(attempt: nil)
    let (network, friend) = (chain.network, chain.network.traders[2].account)
    #expect(network.send(.transfer(to: friend, amount: dollars(999_950)), by: chain.bob) == nil)
    network.resume { $0.resumeAttempt = 1 }
    #expect(chain.withdraw(50, by: chain.bob) == nil)
    #expect(chain.payout(2, 100_000_000) == .notHeld && chain.payout(2, -1) == .badAmount)
    #expect(chain.payout(2) == nil && chain.isPayable(Resumed.next) == nil)
    #expect(network.cash(chain.bob.account) == 0 && network.cash(SystemAccount.fees.id) == -dollars(150))
    #expect(network.violations() == [])
    let results = [.min, -dollars(150), -dollars(150)].map {
      chain.send(.correction(number: 1, account: friend, amount: $0))
    }
    #expect(results == [.badAmount, nil, .duplicateReference])
    #expect(chain.debt == dollars(150))
    #expect(chain.send(.correction(number: 2, account: chain.bob.account, amount: dollars(150))) == nil)
    #expect(chain.debt == 0 && network.cash(chain.bob.account) == 0)
    #expect(network.cash(SystemAccount.fees.id) == 0 && network.violations() == [])
  }

  /// In the dropped blocks, Bob closed his future and withdrew nearly everything.
  @Test func `RESUME-7 Margin that was paid out is not paid again`() {
    let chain = Resumed(attempt: nil)
    let (network, bob, friend, future) = (chain.network, chain.bob, chain.alice, chain.network.market.future)
    func order(_ side: Side, at usd: Int64, _ force: TimeInForce = .ioc, reduceOnly: Bool = true) -> Action {
      .place(
        PlaceOrder(
          instrument: future, side: side, quantity: 1_000, price: dollars(usd), timeInForce: force,
          reduceOnly: reduceOnly))
    }
    #expect(network.trade(future, lots: 1_000, buyer: bob, seller: friend) == nil)
    network.resume { $0.resumeAttempt = 1 }
    #expect(chain.payout(2, 999_000) == nil && chain.send(.finish) == nil)
    network.restart()
    network.advance(by: Duration64.second)
    let debt = chain.debt
    #expect(debt > dollars(15_000))
    #expect(network.send(order(.sell, at: 98_000), by: bob) == .tooEarly)
    #expect(network.send(order(.sell, at: 100_000, reduceOnly: false), by: bob) == .tooEarly)
    #expect(network.send(order(.sell, at: 100_000, .gtc), by: bob) == .tooEarly)
    let short = PositionTransfer(
      account: bob.account, positions: [MovedPosition(instrument: future, quantity: -1_000)], cash: -debt)
    #expect(network.send(.transferPositions(short), by: friend) == .tooEarly)
    var quote = FirmQuote(
      chain: network.chain, signer: bob.publicKey, taker: friend.account,
      legs: [ComboLeg(instrument: future, ratio: 1)],
      side: .sell, price: dollars(98_000), quantity: 1_000, number: Nonce.make(time: network.clock.now, random: 1),
      expiry: network.clock.now + Duration64.second)
    quote.signature = bob.sign(quote.signingBytes)
    #expect(network.send(.negotiate([QuoteUse(quote: quote, quantity: 1_000)]), by: friend) == .tooEarly)
    #expect(network.send(order(.buy, at: 100_000, .gtc), by: friend) == nil)
    #expect(network.send(order(.sell, at: 99_500), by: bob) == nil && network.lots(bob.account, future) == 0)
    #expect(chain.withdraw(15_000, by: bob) == .tooEarly)
    network.advance(by: Duration64.second)
    #expect(chain.debt == 0 && network.cash(SystemAccount.fees.id) >= 0)
    #expect(network.cash(bob.account) <= dollars(1_000) && chain.withdraw(500, by: bob) == nil)
    #expect(network.violations() == [])
  }

  @Test func `RESUME-7 A debt survives a second resumption`() {
    let chain = Resumed()
    #expect(chain.payout(2, 1_000_300) == nil && chain.send(.finish) == nil)
    chain.network.resume { $0.resumeAttempt = 1 }
    #expect(chain.send(.correction(number: 1, account: chain.bob.account, amount: -dollars(50))) == nil)
    #expect(chain.debt == dollars(350) && chain.network.violations() == [])
  }

  /// A stake, a vault and a seat return cash as this lock does.
  @Test func `RESUME-7 Cash that returns after the hold pays the debit`() {
    let chain = Resumed(attempt: nil)
    let (network, bob) = (chain.network, chain.bob)
    let lock = SwapAction.lock(
      recipient: chain.alice.account, hash: .zero, amount: dollars(500), duration: Duration64.second)
    #expect(network.send(lock.request, by: bob) == nil)
    network.resume { $0.resumeAttempt = 1 }
    #expect(chain.payout(2, 999_700) == nil)
    #expect(chain.send(.correction(number: 1, account: bob.account, amount: -dollars(100))) == nil)
    #expect(chain.send(.finish) == nil)
    network.advance(by: 3 * Duration64.second)
    #expect(network.send(SwapAction.refund(owner: bob.account, hash: .zero).request, by: bob) == nil)
    #expect(chain.withdraw(500, by: bob) != nil)
    network.advance(by: Duration64.second)
    #expect(network.cash(SystemAccount.fees.id) == dollars(100))
    #expect(chain.debt == 0 && network.violations() == [])
  }

  @Test func `RESUME-6 A swap's deadline runs during the hold, and a withdrawal's delay does not`() {
    let chain = Resumed(hasSources: true, attempt: nil)
    let (network, alice) = (chain.network, chain.alice)
    let lock = SwapAction.lock(recipient: chain.bob.account, hash: .zero, amount: 1, duration: Duration64.second)
    let refund = SwapAction.refund(owner: alice.account, hash: .zero).request
    #expect(network.send(lock.request, by: alice) == nil)
    network.resume { $0.resumeAttempt = 1 }
    #expect(network.send(refund, by: alice) == .tooEarly && chain.withdraw(200_000, by: alice) == nil)
    network.advance(by: 3 * Duration64.second)
    #expect(network.send(refund, by: alice) == nil && network.send(lock.request, by: alice) == .tooEarly)
    #expect(chain.send(.finish) == nil)
    #expect(network.house.withdrawal(Resumed.next)?.payableFrom == network.house.timestamp + Duration64.day)
    #expect(network.send(lock.request, by: alice) == nil && chain.isPayable(1) == true)
  }

  @Test(arguments: [nil, 2] as [UInt8?])
  func `RESUME-5 Each attempt has its own numbers, and an older genesis keeps its meaning`(attempt: UInt8?) throws {
    let chain = Resumed(attempt: attempt)
    let (totals, gap) = (chain.network.house.statistics, UInt64(attempt ?? 0) * TotalsRecord.numberGap)
    #expect(
      [totals.nextWithdrawal, totals.nextOrder, totals.nextTrade, totals.nextChange].map { $0 - gap } == [2, 1, 1, 1])
    #expect(totals.trades == 0 && chain.isPayable(1) == (attempt == nil))
    #expect(try WireReader.decode(Genesis.self, from: chain.network.genesis.wireBytes) == chain.network.genesis)
  }
}
