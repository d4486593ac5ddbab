// Cash that enters the house, and the reversal of a deposit that was booked by mistake.
//
// A lone custodian books through `deposit`. In a market with sources, a quorum books through Attestations.swift.

public import Defaults
import Ledger
public import MarketState
public import Primitives

extension Custody {
  /// Books money that the lone custodian has received elsewhere. A reference counts once (rule 2), except that a negative
  /// amount reverses its credit and opens it again (CUSTODY-11). What exceeds the daily allowance waits (CUSTODY-13).
  public mutating func deposit(
    _ deposit: Deposit, defaults: DefaultManagement, in market: inout MarketState
  ) throws(Rejection) {
    let key = DepositKey(deposit.reference)
    if let waiting = tables.delays[deposit.reference] {
      try reverseWaiting(deposit, waiting, in: &market)
      return
    }
    if tables.deposits.contains(key) {
      guard tables.reversals.permits(deposit) else { throw Rejection(.duplicateReference) }
      if deposit.amount < 0 {
        try reverse(deposit, defaults: defaults, in: &market)
        return
      }
    }
    try Self.requireCorrectable(deposit.reference, in: market)
    if tables.delays.delays(deposit.amount, in: market) {
      try delay(deposit, in: &market)
    } else {
      try receive(deposit.amount, for: deposit.account, reference: deposit.reference, in: &market)
      tables.delays.countInstant(deposit.amount, in: market)
    }
    let record = DepositRecord(account: deposit.account, amount: deposit.amount, height: market.height)
    tables.deposits.put(record, for: key)
  }

  /// Refuses the references of a reconciliation's steps. A correction does not take those for deposits, so no quorum could stop
  /// or correct a deposit that had one (CUSTODY-13).
  private static func requireCorrectable(_ reference: Digest, in market: MarketState) throws(Rejection) {
    guard market.era.rules.delaysLargeDeposits else { return }
    if reference.isOfReconciliation { throw Rejection(.duplicateReference) }
  }

  /// Credits money from outside. The first deposit opens the account (rule 1). The caller makes sure that the reference is
  /// not used twice. Nothing has changed when this throws.
  public mutating func receive(
    _ amount: Amount, for id: AccountID, reference: Digest, in market: inout MarketState
  ) throws(Rejection) {
    try Self.requireCreditable(amount, for: id, in: market)
    let existing = market.portfolios.find(id)
    let account = try market.admitAccount(id)
    market.portfolios.move(amount, from: .external, to: account)
    market.log.countDeposit(amount)
    if existing == nil { markUnclaimed(id, in: market) }
    tables.reversals.note(Deposit(account: id, amount: amount, reference: reference), at: market.height)
    market.emit(.deposit(account: id, amount: amount, reference: reference))
  }

  /// Throws unless the amount is positive, the account is a trader's, and no balance or total would exceed its limit.
  static func requireCreditable(_ amount: Amount, for id: AccountID, in market: MarketState) throws(Rejection) {
    guard amount > 0, amount <= Limits.maxTransfer, !SystemAccount.isReserved(id),
      let total = market.totals.deposits.adding(amount), total <= Limits.maxDeposits
    else { throw Rejection(.badAmount) }
    if let account = market.portfolios.find(id), !market.portfolios.hasRoom(account) { throw Rejection(.badAmount) }
  }

  /// An account that a deposit has opened may be a mistyped address, so its deposits can be reversed until somebody claims
  /// it. A shard reverses none (CUSTODY-11).
  private mutating func markUnclaimed(_ id: AccountID, in market: MarketState) {
    guard market.era.rules.reversesDeposits else { return }
    if !market.isShard { tables.reversals.noteOpening(of: id, at: market.height) }
  }

  /// Takes a deposit back. The booking has a negative amount, and `DepositReversals` has permitted it (CUSTODY-11).
  /// Nothing has changed when this throws.
  mutating func reverse(_ booking: Deposit, defaults: DefaultManagement, in market: inout MarketState)
    throws(Rejection)
  {
    // `DepositReversals` only learns of a signature at the end of its block.
    guard let account = market.portfolios.find(booking.account), !market.commands.hasSignedInBlock(account) else {
      throw Rejection(.duplicateReference)
    }
    try Self.requirePayable(-booking.amount, from: account, defaults: defaults, in: &market)
    market.portfolios.move(-booking.amount, from: account, to: .external)
    market.log.countDeposit(booking.amount)
    tables.reversals.note(booking, at: market.height)
    market.emit(.deposit(account: booking.account, amount: booking.amount, reference: booking.reference))
  }

  /// Makes an account's deposits final, because somebody has shown that it is theirs (CUSTODY-11).
  public mutating func claimAccount(_ id: AccountID) { tables.reversals.claim(id) }
}
