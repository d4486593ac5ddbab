// CUSTODY-13: a lone custodian's deposits beyond its daily allowance wait.

import Clearing
import Governance
package import Primitives

/// A deposit that is booked and not credited.
package struct PendingDeposit: Equatable {
  package var account: AccountID
  package var amount: Amount
  var due: Timestamp
}

extension Model {
  /// What is left of the allowance: what was left at its last use, and what has come back since.
  private var depositAllowance: (whole: Int128, free: Int128) {
    let whole = Int128(parameter(.instantDepositDollars)) * 1_000_000
    let regained = whole * Int128(state.timestamp - state.instantDeposits.time) / Int128(Self.day)
    return (whole, min(whole, max(0, whole - state.instantDeposits.used) + regained))
  }

  /// Credits a new deposit of the lone custodian, or lets it wait.
  mutating func creditOrDelay(_ deposit: Deposit) throws(Rejection) {
    guard protocolRules.delaysLargeDeposits else {
      return try receive(deposit.amount, deposit.account, deposit.reference)
    }
    if case (.max, .max, _, _) = deposit.reference.words { throw Rejection(.duplicateReference) }
    let (whole, free) = depositAllowance
    if Int128(deposit.amount) <= free {
      try receive(deposit.amount, deposit.account, deposit.reference)
      state.instantDeposits = (whole - free + Int128(deposit.amount), state.timestamp)
      return
    }
    try requireCreditable(deposit.amount, deposit.account)
    guard state.waitingDeposits.count < 1_024 else { throw Rejection(.limitReached) }
    state.reversed[deposit.reference] = nil
    delay(deposit.amount, for: deposit.account, deposit.reference)
  }

  private mutating func delay(_ amount: Amount, for account: AccountID, _ reference: Digest) {
    let delay = inForce.custody?.delay ?? 0
    let due = state.timestamp + (delay == 0 ? Self.day : delay)
    state.waitingDeposits[reference] = PendingDeposit(account: account, amount: amount, due: due)
    state.emit(.depositWaiting(account: account, amount: amount, reference: reference, due: due))
  }

  /// The only booking that a waiting deposit's reference takes is its reversal.
  mutating func takeBack(_ pending: PendingDeposit, by booking: Deposit) throws(Rejection) {
    guard booking.account == pending.account, booking.amount == -pending.amount else {
      throw Rejection(.duplicateReference)
    }
    state.reversed[booking.reference] = Deposit(
      account: pending.account, amount: pending.amount, reference: booking.reference)
    stopDeposit(booking.reference)
  }

  mutating func stopDeposit(_ reference: Digest) {
    guard let pending = state.waitingDeposits.removeValue(forKey: reference) else { return }
    state.emit(
      .depositWaiting(account: pending.account, amount: -pending.amount, reference: reference, due: pending.due))
  }

  mutating func creditWaitingDeposits() {
    for (reference, pending) in state.waitingDeposits.sorted(by: { $0.key.words < $1.key.words })
    where pending.due <= state.timestamp {
      state.waitingDeposits[reference] = nil
      if (try? receive(pending.amount, pending.account, reference)) == nil {
        delay(pending.amount, for: pending.account, reference)
      }
    }
  }

  /// PERIOD-3.
  mutating func prolongDeposits(by outage: Timestamp) {
    if state.instantDeposits != (0, 0) { state.instantDeposits.time += outage }
    for reference in state.waitingDeposits.keys { state.waitingDeposits[reference]?.due += outage }
  }

  func waitingDepositDifference(_ engine: ClearingHouse) -> String? {
    var waiting: [Digest: PendingDeposit] = [:]
    for (reference, record) in engine.custody.tables.delays.waiting() {
      waiting[reference] = PendingDeposit(account: record.account, amount: record.amount, due: record.due)
    }
    if let left = engine.depositAllowanceLeft, Int128(left) != depositAllowance.free {
      return "deposit allowance: engine \(left), model \(depositAllowance.free)"
    }
    return compare("waiting deposit", waiting, state.waitingDeposits)
  }
}
