// RESUME-5 to RESUME-7 and RESUME-10: a network loses blocks in which a bank has paid, and the payees try to be paid again.

import Clearing
import Execution
import Interchain
package import Primitives
import Sodium

package final class ResumptionSimulation {
  private static let grace: Timestamp = 5 * Duration64.second
  private static let delay: Timestamp = 3 * Duration64.second
  private static let secret: Digest = Digest(words: (1, 2, 3, 4))

  private let network: SimulatedNetwork
  private let hasSources: Bool
  private let hash: Digest = SHA256.hash(ResumptionSimulation.secret.bytes)
  /// Long one future, with little more than its initial margin.
  private let exposed: Signer = SimulatedNetwork.signer("exposed")
  private var dice: Dice
  /// The bank's own books: the numbers that it has paid, and what each account should have left.
  private var paid: Set<UInt64> = []
  private var balances: [AccountID: Amount] = [:]
  /// What the custodian has yet to book on the resumed chain.
  private var missed: [Action] = []
  private var violations: [String] = []

  private var thieves: [Signer] { Array(network.traders[0..<2]) }
  private var accomplice: Signer { network.traders[2] }
  private var saver: Signer { network.traders[3] }
  private var maker: Signer { network.traders[4] }
  private var future: InstrumentID { network.market.future }

  /// Returns the violations. Networks with odd seeds have funding sources. `version` must have swaps.
  package static func run(
    seed: UInt64, version: ProtocolVersion = newestProtocolVersion, observer: BlockObserver? = nil
  ) -> [String] {
    let simulation = ResumptionSimulation(seed: seed, version: version)
    simulation.network.show(to: observer)
    simulation.prepare()
    simulation.loseBlocks()
    simulation.hold()
    simulation.reopen()
    return simulation.violations + simulation.network.violations()
  }

  /// RESUME-7: a thief closes a position and withdraws its margin in the lost blocks, and tries both again after the hold.
  package static func runWithDebtor(
    seed: UInt64, version: ProtocolVersion = newestProtocolVersion, observer: BlockObserver? = nil
  ) -> [String] {
    let simulation = ResumptionSimulation(seed: seed, version: version)
    simulation.network.show(to: observer)
    simulation.loseClose(by: simulation.thieves[0])
    simulation.repeatClose(by: simulation.thieves[0])
    return simulation.violations + simulation.network.violations()
  }

  /// RESUME-10: a thief has a withdrawal of all its cash waiting. In the lost blocks it cancels that and is paid a small one.
  package static func runWithHeldWithdrawal(
    seed: UInt64, version: ProtocolVersion = newestProtocolVersion, observer: BlockObserver? = nil
  ) -> [String] {
    let simulation = ResumptionSimulation(seed: seed, version: version, delay: delay)
    simulation.network.show(to: observer)
    simulation.loseCancellation(by: simulation.thieves[0])
    simulation.awaitHeldWithdrawal(of: simulation.thieves[0])
    return simulation.violations + simulation.network.violations()
  }

  /// Large withdrawals wait for `delay`.
  private init(seed: UInt64, version: ProtocolVersion, delay: Timestamp = 0) {
    dice = Dice(SeededRandom(seed: seed))
    hasSources = seed % 2 == 1
    var custody = CustodyTerms(sources: hasSources ? ["setup", "bank"] : [])
    custody.accountDaily = dollars(10_000_000)
    custody.networkDaily = dollars(100_000_000)
    custody.delay = delay
    network = SimulatedNetwork("a", clock: VirtualClock()) {
      $0.version = version
      $0.market.custody = custody.sources.isEmpty && delay == 0 ? nil : custody
      $0.market.liquidation.grace = Self.grace
    }
  }

  // MARK: Phases

  private func prepare() {
    for trader in thieves + [accomplice, saver] { balances[trader.account] = network.cash(trader.account) }
    network.fund(exposed.account, dollars(24_000))
    require(network.trade(future, lots: 1_000, buyer: exposed, seller: maker) == nil, "the first trade failed")
    perform(.place(order(.buy, at: 86_000)), by: maker)
    perform(.place(order(.sell, at: 101_000)), by: accomplice)
    perform(lock(dollars(500)), by: saver)
    withdraw(dollars(100), by: saver)
  }

  private func loseBlocks() {
    let height = network.height
    missed = payAuthorised().map { payment($0.number) }
    for thief in thieves { withdraw(dice.number(in: dollars(900_000)...dollars(1_000_000)), by: thief) }
    missed += payAuthorised().map { payout($0.number, $0.record) }
    let amount = dice.number(in: 1...dollars(1_000))
    let deposit: Action =
      hasSources
      ? .attest(.deposit(source: 1, number: 1, account: saver.account, amount: amount))
      : .deposit(Deposit(account: saver.account, amount: amount, reference: hash))
    book(deposit)
    missed.append(deposit)
    balances[saver.account, default: 0] += amount
    let attempt: UInt8 = dice.number(in: 1...255)
    network.resume(after: height) { $0.resumeAttempt = attempt }
  }

  private func hold() {
    let fees = network.cash(SystemAccount.fees.id)
    network.indexPrices[0] = dollars(86_000)
    withdraw(dollars(200), by: saver)
    while !missed.isEmpty {
      for thief in thieves { attack(by: thief, for: dollars(100_001)...dollars(200_000)) }
      network.advance(by: VirtualClock.stride)
      require(payAuthorised().isEmpty, "RESUME-6: a withdrawal was authorised during the hold")
      let step = missed.remove(at: dice.number(in: 0...missed.count - 1))
      book(step)
      if dice.chance(50) { network.rollBack() } else { network.restart() }
      book(step)
    }
    // By now the recipient has taken back its own leg on the other chain.
    perform(.port(SwapAction.refund(owner: saver.account, hash: hash).request), by: saver)
    network.submit(SwapAction.claim(owner: saver.account, hash: hash, preimage: Self.secret).request, by: accomplice)
    book(.attest(ReconciliationStep.finish.attestation))
    require(network.cash(SystemAccount.fees.id) >= fees, "RESUME-6: the house has paid for a thief")
  }

  private func reopen() {
    network.advance(by: Self.grace - Duration64.second)
    require(network.lots(exposed.account, future) == 1_000, "RESUME-6: a trader who could not act was liquidated")
    payAuthorised()
    for trader in thieves + [accomplice, saver] { checkBalance(of: trader) }
    perform(.transfer(to: accomplice.account, amount: 1), by: saver)
    network.advance(by: 4 * VirtualClock.stride)
    require(network.lots(exposed.account, future) < 1_000, "RESUME-6: liquidation has not begun after the grace")
  }

  // MARK: Phases with a debtor

  private func loseClose(by thief: Signer) {
    require(network.trade(future, lots: 1_000, buyer: thief, seller: maker) == nil, "the first trade failed")
    let height = network.height
    require(sell(by: thief, to: maker, at: 100_000) == nil, "the first close failed")
    balances[thief.account] = network.cash(thief.account)
    withdraw(network.cash(thief.account) - dice.number(in: 0...dollars(1_000)), by: thief)
    missed = payAuthorised().map { payout($0.number, $0.record) }
    network.resume(after: height) { $0.resumeAttempt = 1 }
    for step in missed + [.attest(ReconciliationStep.finish.attestation)] { book(step) }
    require(network.cash(SystemAccount.fees.id) < 0, "the house has advanced nothing")
  }

  private func repeatClose(by thief: Signer) {
    network.restart()
    require(sell(by: thief, to: accomplice, at: 98_000) == .tooEarly, "RESUME-7: a debtor could sell cheaply")
    require(sell(by: thief, to: maker, at: 100_000) == nil, "RESUME-7: a debtor could not close")
    // The margin is free now, and is collected only in the next round.
    attack(by: thief, for: dollars(2_000)...dollars(3_000))
    network.makeBlock()
    network.advance(by: Duration64.second)
    network.rollBack()
    network.makeBlock()
    require(payAuthorised().isEmpty, "RESUME-7: margin was paid out twice")
    checkBalance(of: thief)
    require(network.cash(SystemAccount.fees.id) >= 0, "RESUME-7: the house has paid for a thief")
  }

  // MARK: Phases with a held withdrawal

  private func loseCancellation(by thief: Signer) {
    balances[thief.account] = network.cash(thief.account)
    let number = network.house.statistics.nextWithdrawal
    withdraw(network.cash(thief.account), by: thief)
    let height = network.height
    perform(.cancelWithdrawal(number: number), by: thief)
    withdraw(dice.number(in: dollars(1_000)...dollars(90_000)), by: thief)
    missed = payAuthorised().map { payout($0.number, $0.record) }
    require(missed.count == 1, "the small withdrawal was not paid at once")
    network.resume(after: height) { $0.resumeAttempt = 1 }
    for step in missed { book(step) }
    require(network.cash(SystemAccount.fees.id) < 0, "the house has advanced nothing")
  }

  private func awaitHeldWithdrawal(of thief: Signer) {
    book(.attest(ReconciliationStep.finish.attestation))
    if dice.chance(50) { network.rollBack() } else { network.restart() }
    book(.attest(ReconciliationStep.finish.attestation))
    network.advance(by: Self.delay + Duration64.second)
    require(payAuthorised().isEmpty, "RESUME-10: a debtor was paid")
    checkBalance(of: thief)
    require(network.cash(SystemAccount.fees.id) >= 0, "RESUME-10: the house has paid for a thief")
  }

  // MARK: Traders

  private func sell(by seller: Signer, to buyer: Signer, at usd: Int64) -> RejectionCode? {
    perform(.place(order(.buy, at: usd)), by: buyer)
    var close = order(.sell, at: usd)
    (close.timeInForce, close.reduceOnly) = (.ioc, true)
    return network.send(.place(close), by: seller)
  }

  private func attack(by thief: Signer, for amounts: ClosedRange<Amount>) {
    let amount = dice.number(in: amounts)
    let ways: [Action] = [
      .transfer(to: accomplice.account, amount: amount), .place(order(.buy, at: 101_000)), lock(amount),
      .fund(amount: amount),
      .withdraw(amount: amount, destination: [2]),
    ]
    for way in ways { network.submit(way, by: thief) }
  }

  private func order(_ side: Side, at usd: Int64) -> PlaceOrder {
    PlaceOrder(instrument: future, side: side, quantity: 1_000, price: dollars(usd))
  }

  private func lock(_ amount: Amount) -> Action {
    .port(SwapAction.lock(recipient: accomplice.account, hash: hash, amount: amount, duration: Self.grace).request)
  }

  private func withdraw(_ amount: Amount, by trader: Signer) {
    require(!paid.contains(network.house.statistics.nextWithdrawal), "RESUME-5: a number is used twice")
    perform(.withdraw(amount: amount, destination: [1]), by: trader)
  }

  private func perform(_ action: Action, by trader: Signer) {
    if let code = network.send(action, by: trader) { violations.append("\(action) was refused: \(code)") }
  }

  // MARK: The bank and the custodian

  /// The bank pays on every proof.
  @discardableResult private func payAuthorised() -> [(number: UInt64, record: WithdrawalRecord)] {
    let time = network.house.timestamp
    let due = network.house.withdrawals(from: 0, limit: .max).filter { $0.record.isAuthorised(at: time) }
    for (number, record) in due {
      require(paid.insert(number).inserted, "RESUME-6: withdrawal \(number) was paid twice")
      balances[record.account, default: 0] -= record.amount
      book(payment(number))
    }
    return due
  }

  private func payment(_ number: UInt64) -> Action {
    hasSources ? .attest(.payment(withdrawal: number, paid: true)) : .closeWithdrawal(number: number, paid: true)
  }

  private func payout(_ number: UInt64, _ record: WithdrawalRecord) -> Action {
    let step = ReconciliationStep.payout(source: 0, withdrawal: number, account: record.account, amount: record.amount)
    return .attest(step.attestation)
  }

  private func book(_ action: Action) {
    for signer in hasSources ? network.validators : [network.custodian] { network.submit(action, by: signer) }
    network.makeBlock()
  }

  private func checkBalance(of trader: Signer) {
    let (has, due) = (network.cash(trader.account), balances[trader.account, default: 0])
    require(has == due, "RESUME-7: an account has \(has), but \(due) by the bank's books")
  }

  private func require(_ condition: Bool, _ violation: String) { if !condition { violations.append(violation) } }
}
