// Deposits and transfers; withdrawals are in Custody.

import Governance
import Ledger
import Primitives

extension ClearingHouse {
  /// Rule 2: money that the custodian received elsewhere; its reference counts once.
  mutating func deposit(_ deposit: Deposit) throws(Rejection) {
    if tables.deposits.contains(DepositKey(deposit.reference)) {
      guard tables.reversals.permits(deposit) else { throw Rejection(.duplicateReference) }
      if deposit.amount < 0 { return try reverse(deposit) }
    }
    try receive(deposit.amount, for: deposit.account, reference: deposit.reference)
    let record = DepositRecord(account: deposit.account, amount: deposit.amount, height: totals.height)
    tables.deposits.put(record, for: DepositKey(deposit.reference))
  }

  /// Money from outside. Rule 1: the first deposit opens an account. Nothing has changed when this throws.
  mutating func receive(_ amount: Amount, for id: AccountID, reference: Digest) throws(Rejection) {
    guard amount > 0, amount <= Limits.maxTransfer, !SystemAccount.isReserved(id),
      let total = totals.deposits.adding(amount), total <= Limits.maxDeposits
    else { throw Rejection(.badAmount) }
    let existing = portfolios.find(id)
    if let existing, !portfolios.hasRoom(existing) { throw Rejection(.badAmount) }
    portfolios.move(amount, from: .external, to: try admitAccount(id))
    totals.deposits = total
    if existing == nil, rules.reversesDeposits, !isShard { tables.reversals.noteOpening(of: id, at: totals.height) }
    tables.reversals.note(Deposit(account: id, amount: amount, reference: reference), at: totals.height)
    emit(.deposit(account: id, amount: amount, reference: reference))
  }

  /// CUSTODY-11, for a negative amount that `DepositReversals` permits. Nothing has changed when this throws.
  mutating func reverse(_ booking: Deposit) throws(Rejection) {
    guard let account = portfolios.find(booking.account), !live.commands.hasSignedInBlock(account) else {
      throw Rejection(.duplicateReference)
    }
    try requirePayable(-booking.amount, account)
    portfolios.move(-booking.amount, from: account, to: .external)
    totals.deposits &+= booking.amount
    tables.reversals.note(booking, at: totals.height)
    emit(.deposit(account: booking.account, amount: booking.amount, reference: booking.reference))
  }

  /// Rule 3, for what leaves the house.
  mutating func requirePayable(_ amount: Amount, _ account: AccountIndex) throws(Rejection) {
    try requireFree(amount, account)
    // Gains can be more than all that came in, as long as nobody has paid for what the losing side lacks.
    let held = -Int128(portfolios.cash(.external)) - Int128(portfolios.cash(.withdrawals))
    guard Int128(amount) <= held else { throw Rejection(.notHeld) }
  }

  mutating func transfer(_ amount: Amount, to: AccountID, account: AccountIndex) throws(Rejection) {
    let use = self.use(ofTransferFrom: account, to: to)
    try requireFree(amount, account, for: use)
    guard !to.isReserved || to.isHouseFund && rules.governsMarket, let receiver = portfolios.find(to) else {
      throw Rejection(.unknownAccount)
    }
    guard receiver != account else { throw Rejection(.sameAccount) }
    guard portfolios.hasRoom(receiver) else { throw Rejection(.badAmount) }
    portfolios.move(amount, from: account, to: receiver)
    emit(.transfer(from: portfolios[account].id, to: to, amount: amount))
  }

  /// DOUBT-2: the grace is there for topping up, so cash may move to an account that cannot pay it out either.
  private mutating func use(ofTransferFrom account: AccountIndex, to id: AccountID) -> PriceUse {
    guard !pricesPermit(.irreversible, account: account), let receiver = portfolios.find(id) else {
      return .irreversible
    }
    return pricesPermit(.irreversible, account: receiver) ? .irreversible : .trade
  }

  /// Rule 3: what leaves an account is free cash that its initial margin does not need, on fresh prices, and not before others
  /// have back what they paid for it (LIQ-9).
  mutating func requireFree(_ amount: Amount, _ account: AccountIndex, for use: PriceUse = .irreversible)
    throws(Rejection)
  {
    try checkFree(account, amount)
    try requireMargin(account, without: amount, for: use)
  }

  func checkFree(_ account: AccountIndex, _ amount: Amount) throws(Rejection) {
    guard amount > 0, amount <= Limits.maxTransfer, amount <= portfolios.cash(account) else {
      throw Rejection(.badAmount)
    }
  }

  /// Rule 3, apart from the cash itself.
  mutating func requireMargin(
    _ account: AccountIndex, without amount: Amount, for use: PriceUse = .irreversible, withRaise: Bool = true
  ) throws(Rejection) {
    try tables.payoutDebts.requireNone(of: portfolios[account].id)
    guard !tables.defaults.owesWaterfall(portfolios[account].key) else { throw Rejection(.insufficientMargin) }
    guard pricesPermit(use, account: account) else { throw Rejection(.stalePrice) }
    if Mutant.has(.payoutUnchecked) { return }
    var after = portfolios.requirement(account)
    if !withRaise { after = after.base }
    guard after.excess >= amount else { throw Rejection(.insufficientMargin) }
    after.equity -= amount
    guard hasReserve(after, account) else { throw Rejection(.degradedSurface) }
    // DSR-7
    guard after.free >= 0 || Mutant.has(.addOnWithdrawable) else { throw Rejection(.insufficientMargin) }
    try requireSolvency(of: account, paying: amount, withRaise: withRaise)
  }
}
