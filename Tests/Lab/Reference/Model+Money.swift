// Deposits, withdrawals, transfers and listings: rules 1 to 4 and 10.

import Clearing
import Governance
import Primitives

extension Model {
  /// So much on an account that any one event leaves it within the limit of balances.
  func hasRoom(_ account: AccountID) -> Bool { state.cash(account).magnitude <= 1_000_000_000_000_000_000 }

  mutating func deposit(_ deposit: Deposit) throws(Rejection) {
    if let pending = state.waitingDeposits[deposit.reference] { return try takeBack(pending, by: deposit) }
    guard state.deposits[deposit.reference] == nil || isCorrection(deposit) else {
      throw Rejection(.duplicateReference)
    }
    if deposit.amount < 0, isCorrection(deposit) { return try reverse(deposit) }
    try creditOrDelay(deposit)
    state.deposits[deposit.reference] = DepositDone(
      account: deposit.account, amount: deposit.amount, height: state.height)
  }

  func requireCreditable(_ amount: Amount, _ account: AccountID) throws(Rejection) {
    let limit: Int128 = 1_000_000_000_000_000_000
    guard amount > 0, amount <= limit, !isReserved(account), state.deposited + Int128(amount) <= limit,
      hasRoom(account)
    else { throw Rejection(.badAmount) }
  }

  mutating func receive(_ amount: Amount, _ account: AccountID, _ reference: Digest) throws(Rejection) {
    try requireCreditable(amount, account)
    if state.accounts[account] == nil {
      guard state.accounts.count < 4_000_000 else { throw Rejection(.limitReached) }
      state.open(account)
      state.credits[account] = []
    }
    state.credits[account]?.append(Deposit(account: account, amount: amount, reference: reference))
    if state.credits[account]?.count == 17 { state.credits[account]?.removeFirst() }
    state.reversed[reference] = nil
    state.move(amount, from: SystemAccount.external.id, to: account)
    state.deposited += Int128(amount)
    state.emit(.deposit(account: account, amount: amount, reference: reference))
  }

  func hasSigned(_ account: AccountID) -> Bool {
    [state.nonces, state.quoteNumbers].joined().contains { $0.account == account }
  }

  /// CUSTODY-11: a reversal, or what takes the place of a reversed deposit.
  func isCorrection(_ booking: Deposit) -> Bool {
    if booking.amount >= 0 { return state.reversed[booking.reference] ?? booking != booking }
    return state.subAccounts[booking.account] == nil && !state.claimedBefore.contains(booking.account)
      && (state.credits[booking.account] ?? []).contains {
        $0.reference == booking.reference && -$0.amount == booking.amount
      }
  }

  mutating func reverse(_ booking: Deposit) throws(Rejection) {
    let (account, amount) = (booking.account, -booking.amount)
    if hasSigned(account) { throw Rejection(.duplicateReference) }
    try requirePayable(amount, account)
    state.move(amount, from: account, to: SystemAccount.external.id)
    state.deposited -= Int128(amount)
    state.credits[account]?.removeAll { $0.reference == booking.reference }
    state.reversed[booking.reference] = Deposit(account: account, amount: amount, reference: booking.reference)
    state.emit(.deposit(account: account, amount: -amount, reference: booking.reference))
  }

  private mutating func requirePayable(_ amount: Amount, _ account: AccountID) throws(Rejection) {
    try requireFree(amount, account, .withdrawal)
    guard Int128(amount) <= -state.cash(SystemAccount.external.id) - state.cash(SystemAccount.withdrawals.id) else {
      throw Rejection(.notHeld)
    }
  }

  mutating func withdraw(
    _ amount: Amount, _ destination: [UInt8], _ source: UInt8, _ account: AccountID
  ) throws(Rejection) {
    guard destination.count <= 128 else { throw Rejection(.malformed) }
    guard source == 0 || source < inForce.custody?.sources.count ?? 0 else { throw Rejection(.unknownSource) }
    try requirePayable(amount, account)
    let owner = owner(account)
    guard state.withdrawals.count < 100_000,
      state.withdrawals.values.count(where: { self.owner($0.account) == owner }) < 16
    else { throw Rejection(.limitReached) }
    let (from, until) = try payable(amount, owner)
    let number = state.nextWithdrawal
    state.nextWithdrawal += 1
    state.withdrawals[number] = PendingWithdrawal(
      account: account, amount: amount, destination: destination, height: state.height, source: source, from: from,
      until: until)
    state.requests[number] = Request(
      owner: owner, amount: Int128(amount), time: state.timestamp,
      authorised: from <= state.timestamp ? state.timestamp : nil)
    state.move(amount, from: account, to: SystemAccount.withdrawals.id)
    state.outcome.withdrawals.append(number)
    state.emit(.withdrawalRequested(number: number, account: account, amount: amount))
  }

  mutating func closeWithdrawal(_ number: UInt64, _ paid: Bool) throws(Rejection) {
    guard let pending = state.withdrawals.removeValue(forKey: number) else { throw Rejection(.unknownWithdrawal) }
    state.move(
      pending.amount, from: SystemAccount.withdrawals.id, to: paid ? SystemAccount.external.id : pending.account)
    if paid { state.withdrawn += Int128(pending.amount) } else { state.requests[number] = nil }
    state.emit(.withdrawalClosed(number: number, account: pending.account, amount: pending.amount, paid: paid))
  }

  mutating func transfer(_ amount: Amount, _ to: AccountID, _ account: AccountID) throws(Rejection) {
    try requireFree(amount, account, .cashTransfer, isTopUp: !mayPayOut(portfolio(to)))
    guard !isReserved(to) || isFund(to), state.accounts[to] != nil else {
      throw Rejection(.unknownAccount)
    }
    guard to != account else { throw Rejection(.sameAccount) }
    guard hasRoom(to) else { throw Rejection(.badAmount) }
    state.move(amount, from: account, to: to)
    state.emit(.transfer(from: account, to: to, amount: amount))
  }

  /// Rule 3.
  mutating func requireFree(_ amount: Amount, _ account: AccountID, _ path: AdmissionPath, isTopUp: Bool = false)
    throws(Rejection)
  {
    guard amount > 0, amount <= 1_000_000_000_000_000_000, amount <= state.cash(account) else {
      throw Rejection(.badAmount)
    }
    try requireNoPayoutDebt(account)
    // LIQ-9
    if owesWaterfall(account) { throw Rejection(.insufficientMargin) }
    var portfolio = portfolio(account)
    guard isTopUp ? isPricedAfresh(portfolio) : mayPayOut(portfolio) else { throw Rejection(.stalePrice) }
    guard requirement(portfolio).excess >= Int128(amount) else { throw Rejection(.insufficientMargin) }
    portfolio.cash -= Int128(amount)
    try requireReserve(of: portfolio)
    try requireAddOn(of: portfolio, path)
    try require([party(account, .covered, payment: amount)])
  }

  /// DOUBT-2
  func mayPayOut(_ portfolio: Portfolio) -> Bool {
    let held = Array(portfolio.positions.keys) + portfolio.orders.map(\.instrument)
    return isPricedAfresh(portfolio) && !held.contains { isInGrace(underlying($0)) }
  }

  private func isPricedAfresh(_ portfolio: Portfolio) -> Bool {
    (Array(portfolio.positions.keys) + portfolio.orders.map(\.instrument)).allSatisfy { instrument in
      priceAge(instrument).map { $0 <= 3 * Self.second } ?? false
    }
  }

  // MARK: Listing

  mutating func list(_ listing: Listing) throws(Rejection) {
    guard let terms = Terms(listing.instrument), Int(terms.underlying) < inForce.underlyings.count,
      terms.expiry > marketTime(max(state.timestamp, genesis.time)), listing.tick > 0, listing.tick % 1_000 == 0,
      listing.tick <= 1_000_000_000_000, (1...100_000_000).contains(listing.lot)
    else { throw Rejection(.badTerms) }
    let isPerpetual = terms.series.isPerpetual
    guard !isPerpetual || protocolRules.hasPerpetuals && inForce.allowsPerpetual(of: terms.underlying) else {
      throw Rejection(.badTerms)
    }
    guard state.instruments[listing.instrument] == nil else { throw Rejection(.alreadyListed) }
    let expiries = Set(state.instruments.keys.compactMap { Terms($0)?.series })
    guard state.instruments.count < 20_000,
      isPerpetual || expiries.contains(terms.series)
        || expiries.count(where: { $0.underlying == terms.underlying && !$0.isPerpetual }) < 64
    else { throw Rejection(.limitReached) }
    state.instruments[listing.instrument] = Instrument(tick: listing.tick, lot: listing.lot)
    if inForce.trading.openingAuction > 0 {
      state.instruments[listing.instrument]?.state = .pending
      state.auctions[listing.instrument] = Auction(reason: .opening, until: .max)
    }
    if isPerpetual { state.fundings[listing.instrument] = Funding() }
    state.emit(.listed(listing.instrument))
    revalue()
  }
}
