// The life of a withdrawal: its money is set aside at the request, its record authorises the payment, and it is closed once.
//
// The record names a source, a destination, an amount, and the period in which it may be paid. Its inclusion under a state root
// that the validators signed, at or after the start of that period, is the authorisation. Whoever keeps the money needs nothing
// else, and pays each number once (CUSTODY-7).
//
// WithdrawalLimits.swift decides whether a request has to wait, and WaitingWithdrawals.swift ends the wait.

public import Defaults
import Ledger
public import MarketState
public import Primitives

extension Custody {
  /// An open withdrawal, or nil if there is no such number or it is closed.
  public func withdrawal(_ number: UInt64) -> WithdrawalRecord? { tables.withdrawals[WithdrawalKey(number)] }

  /// The open withdrawals from a number on, in ascending order. This reads every key, but sorts only about two pages of them.
  public func withdrawals(from first: UInt64, limit: Int) -> [(number: UInt64, record: WithdrawalRecord)] {
    var numbers: [UInt64] = []
    var highestWanted = UInt64.max
    tables.withdrawals.forEach { key, _, _ in
      guard key.number >= first, key.number <= highestWanted else { return }
      numbers.append(key.number)
      guard limit > 0, numbers.count / 2 >= limit else { return }
      numbers = Array(numbers.sorted().prefix(limit))
      highestWanted = numbers[limit - 1]
    }
    return numbers.sorted().prefix(max(0, limit)).compactMap { number in
      withdrawal(number).map { (number, $0) }
    }
  }

  /// Takes free cash above the initial margin, on fresh prices (rule 3), and sets it aside until the withdrawal is closed
  /// (INV-17).
  public mutating func withdraw(
    _ amount: Amount, to destination: [UInt8], source: SourceID, account: AccountIndex, defaults: DefaultManagement,
    in market: inout MarketState
  ) throws(Rejection) {
    guard destination.count <= Limits.maxDestination else { throw Rejection(.malformed) }
    guard market.terms.pays(from: source) else { throw Rejection(.unknownSource) }
    try Self.requirePayable(amount, from: account, defaults: defaults, in: &market)
    let now = market.now
    let owner = market.portfolios[account].owner
    let ownerID = market.portfolios[owner].id
    var period = try admitWithdrawal(of: amount, by: ownerID, in: market)
    if holdsPayouts { period = PayoutHold.period(withDelayLeft: period.from - now) }

    let number = market.log.takeWithdrawalNumber()
    let id = market.portfolios[account].id
    let record = WithdrawalRecord(
      account: id, amount: amount, destination: destination, height: market.height, source: source, requested: now,
      payableFrom: period.from, payableUntil: period.until)
    tables.withdrawals.put(record, for: WithdrawalKey(number))
    if period.from > now { waitingWithdrawals.insert(number, at: period.from) }
    let reserve: AccountIndex = Mutant.has(.withdrawalNotSetAside) ? .fees : .withdrawals
    market.portfolios.move(amount, from: account, to: reserve)
    market.transaction.outcome.withdrawals.append(number)
    market.emit(.withdrawalRequested(number: number, account: id, amount: amount))
  }

  /// Throws unless the account can spare the amount, and the house has it to pay out (rule 3).
  static func requirePayable(
    _ amount: Amount, from account: AccountIndex, defaults: DefaultManagement, in market: inout MarketState
  ) throws(Rejection) {
    try defaults.requireFree(amount, account, in: &market)
    // Gains can exceed all that came in, as long as nobody has paid what the losing side lacks.
    let held = -Int128(market.portfolios.cash(.external))
    let setAside = Int128(market.portfolios.cash(.withdrawals))
    guard Int128(amount) <= held - setAside else { throw Rejection(.notHeld) }
  }

  /// Returns a waiting withdrawal to the account that asked for it. Once it may have been paid, nobody can cancel it (CUSTODY-6).
  public mutating func cancelWithdrawal(_ number: UInt64, account: AccountIndex, in market: inout MarketState)
    throws(Rejection)
  {
    guard let record = withdrawal(number), record.account == market.portfolios[account].id else {
      throw Rejection(.unknownWithdrawal)
    }
    guard !record.isAuthorised(at: market.now) else { throw Rejection(.notDue) }
    if payoutHold?.isInherited(number) == true { throw Rejection(.notDue) }
    close(number, record, paid: false, in: &market)
  }

  /// In a market without sources, the custodian reports a withdrawal as paid, or refuses it so that the money returns. It can
  /// refuse at any time, but report a payment only once that is authorised (CUSTODY-10).
  public mutating func closeWithdrawal(_ number: UInt64, paid: Bool, in market: inout MarketState) throws(Rejection) {
    guard let record = withdrawal(number) else { throw Rejection(.unknownWithdrawal) }
    let isDue = market.terms.custody == nil || record.isAuthorised(at: market.now) || Mutant.has(.delayedWithdrawalPaid)
    // A hold authorises nothing, so during it only a former chain's withdrawals can have been paid.
    let mayBePaid = payoutHold?.isInherited(number) ?? isDue
    if paid, !mayBePaid { throw Rejection(.notDue) }
    close(number, record, paid: paid, in: &market)
  }

  /// The one way in which a withdrawal ends. Its record goes, and its money leaves the house or returns to the account.
  mutating func close(_ number: UInt64, _ record: WithdrawalRecord, paid: Bool, in market: inout MarketState) {
    guard let account = market.portfolios.find(record.account) else { return }
    tables.withdrawals.remove(WithdrawalKey(number))
    countClosed(record, paid: paid, in: market)
    if paid {
      market.portfolios.move(record.amount, from: .withdrawals, to: .external)
      market.log.countWithdrawal(record.amount)
    } else {
      market.portfolios.move(record.amount, from: .withdrawals, to: account)
    }
    market.emit(.withdrawalClosed(number: number, account: record.account, amount: record.amount, paid: paid))
  }
}
