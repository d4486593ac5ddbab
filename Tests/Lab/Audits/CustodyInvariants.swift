// Custody's invariants, counted again from the tables.

import Clearing
import Ledger
import Primitives

extension Custody {
  /// The sources, the waiting attestations and deposits, and the counts of withdrawals agree with the rest of the state (INV-25).
  func checkCustody(in market: MarketState) -> [Violation] {
    checkSources(in: market) + checkAttestations() + checkWaitingDeposits() + checkOutflows(in: market)
  }

  /// No source has received or paid more than the house has booked, and each one's lowest open number is really open.
  private func checkSources(in market: MarketState) -> [Violation] {
    var found: [Violation] = []
    var received: Int128 = 0
    var paid: Int128 = 0
    tables.sources.forEach { key, _, record in
      received += Int128(record.received)
      paid += Int128(record.paid)
      if record.executed & 1 != 0 { found.append(Violation(invariant: 25, detail: "source \(key.id) is behind")) }
    }
    if received > Int128(market.totals.deposits) || paid > Int128(market.totals.withdrawals) {
      found.append(Violation(invariant: 25, detail: "sources had \(received) and paid \(paid), more than was booked"))
    }
    return found
  }

  /// No attestation waits for something that has been executed.
  private func checkAttestations() -> [Violation] {
    var found: [Violation] = []
    tables.attestations.forEach { key, _, record in
      let mayWait = isOpen(key) || record.entries.allSatisfy { isCorrection($0.attestation) }
      if !mayWait || record.entries.isEmpty {
        found.append(Violation(invariant: 25, detail: "\(key.place)/\(key.number) waits and was executed"))
      }
    }
    return found
  }

  /// Each waiting deposit stands booked as it waits, and its reference takes no other credit meanwhile (CUSTODY-13).
  private func checkWaitingDeposits() -> [Violation] {
    tables.delays.waiting().compactMap { reference, waiting in
      let booked = tables.deposits[DepositKey(reference)]
      let another = Deposit(account: waiting.account, amount: 0, reference: reference)
      let isSound =
        waiting.amount > 0 && booked?.account == waiting.account && booked?.amount == waiting.amount
        && !tables.reversals.permits(another)
      return isSound ? nil : Violation(invariant: 25, detail: "deposit \(reference) waits, but is not booked so")
    }
  }

  private func isOpen(_ key: AttestationKey) -> Bool {
    if key.place == AttestationKey.withdrawals { return tables.withdrawals.contains(WithdrawalKey(key.number)) }
    return !source(key.place).hasExecuted(key.number)
  }

  /// Whether it is for a reversal, or for the credit that follows one. Attestations of a reversal stay even if the account
  /// signs before they reach a quorum (CUSTODY-11).
  private func isCorrection(_ attestation: Attestation) -> Bool {
    guard let booking = attestation.booking else { return false }
    return booking.amount < 0 || tables.reversals.permits(booking)
  }

  /// Each owner, and the network, has as many open withdrawals as are counted for it.
  private func checkOutflows(in market: MarketState) -> [Violation] {
    var open: [AccountID: UInt32] = [:]
    tables.withdrawals.forEach { _, _, record in
      open[market.ownerID(of: record.account), default: 0] += 1
      open[Self.networkID, default: 0] += 1
    }
    var found: [Violation] = []
    tables.outflows.forEach { key, _, record in
      let counted = open.removeValue(forKey: key.id) ?? 0
      if counted != record.open || record.amount < 0 {
        found.append(Violation(invariant: 25, detail: "\(key.id) has \(counted) withdrawals, not \(record.open)"))
      }
    }
    for id in open.keys { found.append(Violation(invariant: 25, detail: "withdrawals of \(id) are not counted")) }
    return found
  }

  /// Checks the record against a tree that is built from nothing. Whatever the house owes beyond what it holds must be owed to
  /// it by accounts with negative balances (INV-20).
  func checkSolvency(in market: MarketState) -> [Violation] {
    guard let record = solvency else { return [Violation(invariant: 20, detail: "nothing says what is owed")] }
    var found: [Violation] = []
    var tree = SumTree()
    market.portfolios.update(&tree)
    if tree.root != SumTree.Node(name: record.root, sum: record.owed) {
      found.append(
        Violation(invariant: 20, detail: "\(record.owed) owed by the record, \(tree.root.sum) by the accounts"))
    }
    var debts: Int128 = 0
    market.portfolios.tables.accounts.forEach { key, _, account in
      if key.id != SystemAccount.external.id { debts -= Int128(min(0, account.cash)) }
    }
    if Int128(record.owed) - debts != Int128(record.held) {
      found.append(Violation(invariant: 20, detail: "\(record.owed) owed less debts of \(debts) is not \(record.held)"))
    }
    return found
  }
}
