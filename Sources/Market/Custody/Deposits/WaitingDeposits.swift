// The life of a deposit that waits: how it begins, how the custodian takes it back, and its credit (CUSTODY-13).
//
// DepositDelays.swift decides which deposits wait. A quorum stops or releases one with a correction (BookingCorrections.swift).

import Ledger
public import MarketState
import Primitives

extension Custody {
  /// Books a deposit without crediting it. It is refused for the same reasons as one that is credited at once, and while too
  /// many wait. Nothing has changed when this throws.
  mutating func delay(_ deposit: Deposit, in market: inout MarketState) throws(Rejection) {
    try Self.requireCreditable(deposit.amount, for: deposit.account, in: market)
    guard tables.delays.count < Limits.maxWaitingDeposits else { throw Rejection(.limitReached) }
    tables.reversals.close(deposit.reference)
    beginWaiting(deposit, in: &market)
  }

  /// Takes a waiting deposit back, if the booking is its exact reversal. Nobody has had the money, so the custodian can do this
  /// alone, even if the account has signed. As after any reversal, the reference is open for another deposit (CUSTODY-11).
  mutating func reverseWaiting(_ booking: Deposit, _ waiting: WaitingDeposit, in market: inout MarketState)
    throws(Rejection)
  {
    guard booking.account == waiting.account, booking.amount == -waiting.amount else {
      throw Rejection(.duplicateReference)
    }
    tables.reversals.note(booking, at: market.height)
    stopWaiting(booking.reference, in: &market)
  }

  /// Ends a deposit's wait without crediting it. Does nothing if it does not wait.
  mutating func stopWaiting(_ reference: Digest, in market: inout MarketState) {
    guard let waiting = tables.delays[reference] else { return }
    tables.delays.end(reference)
    market.emit(
      .depositWaiting(account: waiting.account, amount: -waiting.amount, reference: reference, due: waiting.due))
  }

  /// Credits the deposits whose time has come. One that the house has no room for any more is not lost, but waits again.
  public mutating func creditDueDeposits(in market: inout MarketState) {
    for (reference, waiting) in tables.delays.waiting(dueBy: market.now) {
      do {
        try receive(waiting.amount, for: waiting.account, reference: reference, in: &market)
        tables.delays.end(reference)
      } catch {
        beginWaiting(Deposit(account: waiting.account, amount: waiting.amount, reference: reference), in: &market)
      }
    }
  }

  private mutating func beginWaiting(_ deposit: Deposit, in market: inout MarketState) {
    let due = tables.delays.begin(deposit, in: market)
    market.emit(
      .depositWaiting(account: deposit.account, amount: deposit.amount, reference: deposit.reference, due: due))
  }
}
