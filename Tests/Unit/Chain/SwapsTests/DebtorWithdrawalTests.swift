// RESUME-10: what becomes of the withdrawals of an account that owes a resumed chain a payout.

import BlockSimulator
import Clearing
import Execution
import Primitives
import Sodium
import Testing

/// Alice has 1,000,000 USD. Her withdrawals wait once they add up to 100,000 USD.
private struct Chain {
  static let delay: Timestamp = 3 * Duration64.second

  let network: SimulatedNetwork
  let hasSources: Bool
  var alice: Signer { network.traders[0] }
  var cash: Amount { network.cash(alice.account) }
  var debt: Amount { network.house.market.payoutDebts[alice.account] }
  var open: [UInt64] { network.house.withdrawals(from: 0, limit: .max).map(\.number) }

  init(hasSources: Bool = false, version: ProtocolVersion = newestProtocolVersion) {
    self.hasSources = hasSources
    var custody = CustodyTerms(sources: hasSources ? ["bank"] : [])
    custody.accountDaily = dollars(10_000_000)
    custody.networkDaily = dollars(100_000_000)
    custody.delay = Self.delay
    network = SimulatedNetwork("a", clock: VirtualClock()) {
      $0.version = version
      $0.market.custody = custody
      $0.market.liquidation.fundNotice = 0
    }
  }

  func request(_ amounts: Int64...) {
    for usd in amounts { #expect(network.send(.withdraw(amount: dollars(usd), destination: [1]), by: alice) == nil) }
  }

  /// Resumes the chain, and books a payout to Alice that only dropped blocks knew.
  func resume(afterPaying usd: Int64) {
    let number = network.house.statistics.nextWithdrawal
    network.resume { $0.resumeAttempt = 1 }
    #expect(send(.payout(source: 0, withdrawal: number, account: alice.account, amount: dollars(usd))) == nil)
  }

  func send(_ step: ReconciliationStep) -> RejectionCode? { decide(.attest(step.attestation)) }

  func report(_ number: UInt64, paid: Bool) -> RejectionCode? {
    decide(
      hasSources ? .attest(.payment(withdrawal: number, paid: paid)) : .closeWithdrawal(number: number, paid: paid))
  }

  func waitOutDelay() { network.advance(by: Self.delay + 2 * Duration64.second) }

  private func decide(_ action: Action) -> RejectionCode? {
    let signers = hasSources ? Array(network.validators.prefix(3)) : [network.custodian]
    let hashes = signers.map { network.submit(action, by: $0) }
    let block = network.makeBlock()
    return hashes.compactMap { block.rejection(of: $0) }.first
  }
}

@Suite struct DebtorWithdrawalTests {
  @Test(arguments: [false, true])
  func `RESUME-10 A waiting withdrawal returns and pays the debt when the hold ends`(hasSources: Bool) {
    let chain = Chain(hasSources: hasSources)
    chain.request(1_000_000)
    chain.resume(afterPaying: 90_000)
    #expect(chain.debt == dollars(90_000))
    // One validator is no quorum, and its attestation must not outlive the withdrawal.
    chain.network.send(.attest(.payment(withdrawal: 1, paid: true)), by: chain.network.validators[3])
    #expect(chain.send(.finish) == nil)
    #expect(chain.open == [] && chain.debt == 0 && chain.cash == dollars(910_000))
    #expect(chain.network.cash(SystemAccount.fees.id) == 0)
    #expect(chain.report(1, paid: true) == .unknownWithdrawal)
    #expect(chain.network.violations() == [])
  }

  @Test func `RESUME-10 The newest withdrawals return, until a correction's debt is paid`() {
    let chain = Chain()
    chain.request(700_000, 200_000, 100_000)
    chain.network.resume { $0.resumeAttempt = 1 }
    #expect(chain.send(.correction(number: 1, account: chain.alice.account, amount: -dollars(150_000))) == nil)
    #expect(chain.send(.finish) == nil)
    #expect(chain.open == [1] && chain.debt == 0 && chain.cash == dollars(150_000))
    chain.waitOutDelay()
    #expect(chain.report(1, paid: true) == nil && chain.network.violations() == [])
  }

  @Test func `RESUME-10 A debt that a credit has cancelled costs no withdrawal`() {
    let chain = Chain()
    chain.request(1_000_000)
    chain.resume(afterPaying: 90_000)
    #expect(chain.send(.correction(number: 1, account: chain.alice.account, amount: dollars(90_000))) == nil)
    #expect(chain.send(.finish) == nil)
    #expect(chain.open == [1] && chain.debt == 0)
  }

  @Test(arguments: [false, true], [false, true])
  func `RESUME-10 An authorised withdrawal needs a report, and is either paid or credited`(
    hasSources: Bool, wasPaid: Bool
  ) {
    let chain = Chain(hasSources: hasSources)
    chain.request(1_000_000)
    chain.waitOutDelay()
    chain.resume(afterPaying: 90_000)
    #expect(chain.send(.finish) == .notDue && chain.network.house.holdsPayouts)
    #expect(chain.report(1, paid: wasPaid) == nil)
    #expect(chain.report(1, paid: !wasPaid) == .unknownWithdrawal)
    #expect(chain.send(.finish) == nil)
    chain.waitOutDelay()
    #expect(chain.debt == dollars(wasPaid ? 90_000 : 0))
    #expect(chain.cash == dollars(wasPaid ? 0 : 910_000))
    #expect(chain.network.violations() == [])
  }

  @Test func `RESUME-10 A quorum cannot return the held withdrawal of an account without a debt`() {
    let chain = Chain(hasSources: true)
    chain.request(500)
    chain.resume(afterPaying: 90_000)
    #expect(chain.report(1, paid: false) == .notDue)
    #expect(chain.send(.finish) == nil && chain.open == [1])
  }

  @Test func `RESUME-10 The debts of two resumptions are taken together`() {
    let chain = Chain()
    chain.request(1_000_000)
    chain.resume(afterPaying: 90_000)
    chain.resume(afterPaying: 10_000)
    #expect(chain.debt == dollars(100_000) && chain.send(.finish) == nil)
    #expect(chain.open == [] && chain.debt == 0 && chain.cash == dollars(900_000))
    #expect(chain.network.violations() == [])
  }

  @Test(arguments: [false, true])
  func `RESUME-10 Version 4 pays the debtor, unless the chain upgrades during the wait`(upgrades: Bool) {
    let chain = Chain(version: 4)
    chain.request(1_000_000)
    chain.resume(afterPaying: 90_000)
    #expect(chain.send(.finish) == nil && chain.open == [1])
    if upgrades { #expect(chain.network.upgrade()) }
    chain.waitOutDelay()
    #expect(chain.report(1, paid: true) == (upgrades ? .unknownWithdrawal : nil))
    #expect(chain.debt == dollars(upgrades ? 0 : 90_000))
    #expect(chain.cash == dollars(upgrades ? 910_000 : 0))
    #expect(chain.network.violations() == [])
  }

  @Test func `RESUME-10 A debtor's share of the default fund can leave only by paying the debt`() {
    let chain = Chain()
    #expect(chain.network.send(.fund(amount: dollars(1_000_000)), by: chain.alice) == nil)
    chain.resume(afterPaying: 90_000)
    #expect(chain.send(.finish) == nil && chain.debt == dollars(90_000))
    let escape: [Action] = [
      .fund(amount: -dollars(1_000_000)), .withdraw(amount: dollars(1_000_000), destination: [1]),
    ]
    let hashes = escape.map { chain.network.submit($0, by: chain.alice) }
    let block = chain.network.makeBlock()
    #expect(hashes.map { block.rejection(of: $0) } == [nil, .tooEarly])
    chain.waitOutDelay()
    #expect(chain.debt == 0 && chain.cash == dollars(910_000))
  }
}
