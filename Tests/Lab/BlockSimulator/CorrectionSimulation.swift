// CORRECT-1 to CORRECT-4: a deposit is booked a hundred times too high, and its receiver tries to keep the money.
//
// The thief spends a random part of it on a position, an order, a stop, a waiting withdrawal and a gift to an accomplice. A quorum then
// approves the same correction twice. The simulation keeps the bank's own total, and compares the house's books with it.

import Clearing
import Execution
import Governance
package import Primitives
import Sodium

package final class CorrectionSimulation {
  private static let received: Amount = dollars(5_000)
  private static let mistyped: Amount = dollars(500_000)
  private static let delay: Timestamp = 30 * Duration64.second

  private let network: SimulatedNetwork
  private let hasSources: Bool
  private let thief: Signer = SimulatedNetwork.signer("thief")
  private var dice: Dice
  /// What the bank really holds.
  private var bank: Amount
  private var violations: [String] = []

  private var accomplice: Signer { network.traders[2] }
  private var maker: Signer { network.traders[4] }
  private var future: InstrumentID { network.market.future }
  private var debt: Amount { network.executor.clearing.market.payoutDebts[thief.account] }

  /// Returns the violations. Networks with odd seeds have funding sources.
  package static func run(
    seed: UInt64, version: ProtocolVersion = newestProtocolVersion, observer: BlockObserver? = nil
  ) -> [String] {
    let simulation = CorrectionSimulation(seed: seed, version: version)
    simulation.network.show(to: observer)
    simulation.spend()
    simulation.correctTwice()
    simulation.tryToEscape()
    simulation.repay()
    return simulation.violations + simulation.network.violations()
  }

  private init(seed: UInt64, version: ProtocolVersion) {
    dice = Dice(SeededRandom(seed: seed))
    hasSources = seed % 2 == 1
    var custody = CustodyTerms(sources: hasSources ? ["setup", "bank"] : [])
    custody.delay = Self.delay
    network = SimulatedNetwork("a", clock: VirtualClock()) {
      $0.version = version
      $0.market.custody = custody
    }
    bank = -network.cash(SystemAccount.external.id)
  }

  // MARK: Phases

  private func spend() {
    deposit(Self.mistyped, number: 1)
    bank += Self.received
    let lots: Quantity = dice.number(in: 1_000...3_000)
    require(network.trade(future, lots: lots, buyer: thief, seller: maker) == nil, "the first trade failed")
    perform(.place(PlaceOrder(instrument: future, side: .buy, quantity: 1_000, price: dollars(90_000))))
    let sale = PlaceOrder(instrument: future, side: .sell, quantity: lots, price: dollars(90_000), reduceOnly: true)
    perform(.trigger(TriggerOrder(order: sale, source: .mark, condition: .atOrBelow, level: dollars(95_000))))
    perform(.withdraw(amount: dice.number(in: dollars(100_000)...dollars(200_000)), destination: [1]))
    perform(.transfer(to: accomplice.account, amount: dice.number(in: 1...dollars(100_000))))
  }

  private func correctTwice() {
    let source: SourceID = hasSources ? 1 : 0
    let correction = BookingCorrection(
      source: source, reference: BookingCorrection.reference(ofDeposit: 1, source: source),
      booked: .init(account: thief.account, amount: Self.mistyped),
      corrected: .init(account: thief.account, amount: Self.received))
    let others = network.traders.map { network.cash($0.account) }
    for _ in 0..<2 {
      let id = network.house.statistics.nextChange
      network.send(.proposeChange(.market(.correction(correction))), by: network.validators[0])
      for validator in network.validators.dropFirst() { network.submit(.approveChange(id), by: validator) }
      network.makeBlock()
      network.makeBlock()
      if dice.chance(50) { network.rollBack() } else { network.restart() }
      network.advance(by: Duration64.second)
      checkBank()
    }
    require(debt > 0, "CORRECT-4: the thief owes nothing")
    var house = network.house
    require(house.account(thief.account)?.margin.excess ?? -1 >= 0, "CORRECT-3: the correction took margin")
    require(network.traders.map { network.cash($0.account) } == others, "CORRECT-4: another trader has paid")
  }

  private func tryToEscape() {
    let ways: [Action] = [
      .transfer(to: accomplice.account, amount: 1), .fund(amount: 1), .withdraw(amount: dollars(10), destination: [1]),
      .place(PlaceOrder(instrument: future, side: .sell, quantity: 1_000, price: dollars(95_000))),
    ]
    for way in ways { require(network.send(way, by: thief) != nil, "CORRECT-4: a debtor could send \(way)") }
    require(network.house.withdrawals(from: 0, limit: .max).isEmpty, "CORRECT-3: a debtor's withdrawal still waits")
    require(network.house.trading.triggers(of: thief.account).isEmpty, "CORRECT-3: a debtor's stop can still fire")
  }

  private func repay() {
    let owed = debt
    deposit(owed + dollars(1_000), number: 2)
    bank += owed + dollars(1_000)
    network.advance(by: 2 * Duration64.second)
    require(debt == 0 && network.cash(SystemAccount.fees.id) >= 0, "CORRECT-4: the advance was not repaid")
    checkBank()
  }

  // MARK: Steps

  private func deposit(_ amount: Amount, number: UInt64) {
    if hasSources {
      let word = Attestation.deposit(source: 1, number: number, account: thief.account, amount: amount)
      for validator in network.validators { network.submit(.attest(word), by: validator) }
    } else {
      let reference = BookingCorrection.reference(ofDeposit: number)
      network.submit(
        .deposit(Deposit(account: thief.account, amount: amount, reference: reference)), by: network.custodian)
    }
    network.makeBlock()
  }

  private func perform(_ action: Action) {
    if let code = network.send(action, by: thief) { violations.append("\(action) was refused: \(code)") }
  }

  private func checkBank() {
    let booked = -network.cash(SystemAccount.external.id)
    require(booked == bank, "CORRECT-2: the books show \(booked), but the bank holds \(bank)")
  }

  private func require(_ condition: Bool, _ violation: String) { if !condition { violations.append(violation) } }
}
