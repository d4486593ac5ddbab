// A quorum's corrections of deposits, and the debts that they leave: CORRECT-1 to CORRECT-4. The model is never resumed, so it
// has no payouts to correct.

import Clearing
import Governance
import Primitives

extension Model {
  // MARK: CORRECT-1

  func refusal(ofCorrection correction: BookingCorrection) -> RejectionCode? {
    let (old, new) = (correction.booked, correction.corrected)
    let limit: Amount = 1_000_000_000_000_000_000
    guard Int(correction.source) < max(1, inForce.custody?.sources.count ?? 0) else { return .unknownSource }
    if inForce.hasSources, correction.reference.words.2 != correction.source { return .unknownSource }
    guard let done = state.deposits[correction.reference], state.reversed[correction.reference] == nil else {
      return .badTerms
    }
    guard done.account == old.account, done.amount == old.amount else { return .duplicateReference }
    guard (0...limit).contains(new.amount) else { return .badAmount }
    let waits = state.waitingDeposits[correction.reference] != nil
    if !waits, old == new || old.amount == 0 && new.amount == 0 { return .badTerms }
    if isReserved(new.account) { return .unknownAccount }
    for (account, change) in differences(of: correction) where !hasRoom(change < 0 ? SystemAccount.fees.id : account) {
      return .badAmount
    }
    let change = new.amount - (waits ? 0 : old.amount)
    let deposited = state.deposited + Int128(change)
    if deposited > Int128(limit) { return .badAmount }
    return change < 0 && deposited < state.withdrawn ? .notHeld : nil
  }

  /// The wrong account comes first. It gives nothing back if its deposit still waits.
  private func differences(of correction: BookingCorrection) -> [(account: AccountID, change: Amount)] {
    let (old, new) = (correction.booked, correction.corrected)
    var changes = [old.account: state.waitingDeposits[correction.reference] == nil ? -old.amount : 0]
    changes[new.account, default: 0] += new.amount
    return changes.filter { $0.value != 0 }.sorted { $0.value < $1.value }.map { ($0.key, $0.value) }
  }

  // MARK: CORRECT-2 and CORRECT-3

  mutating func correctDeposits() {
    for (id, motion) in state.motions.sorted(by: { $0.key < $1.key }) where isDecided(motion) {
      guard case .market(.correction(let correction)) = motion.subject else { continue }
      measureChangedBooks()
      state.motions[id] = nil
      let isValid = refusal(ofCorrection: correction) == nil
      let result: MarketChangeEvent.State = isValid ? .inForce : .refused
      state.emit(.marketChange(MarketChangeEvent(id, result, from: state.timestamp, change: .correction(correction))))
      if isValid { correct(correction) }
    }
  }

  private mutating func correct(_ correction: BookingCorrection) {
    let reference = correction.reference
    let changes = differences(of: correction)
    stopDeposit(reference)
    for (account, change) in changes {
      if state.accounts[account] == nil { state.open(account) }
      if change < 0 { prepare(account, toPay: -change) }
      state.move(change, from: SystemAccount.external.id, to: account)
      state.deposited += Int128(change)
      state.emit(.deposit(account: account, amount: change, reference: reference))
    }
    state.credits[correction.booked.account]?.removeAll { $0.reference == reference }
    state.deposits[reference] = DepositDone(
      account: correction.corrected.account, amount: correction.corrected.amount, height: state.height)
  }

  private mutating func prepare(_ account: AccountID, toPay amount: Amount) {
    if payablePart(of: amount, by: account) < amount {
      let waiting = state.withdrawals.filter { $0.value.account == account && $0.value.from > state.timestamp }
      for number in waiting.keys.sorted(by: >) { try? closeWithdrawal(number, false) }
    }
    if payablePart(of: amount, by: account) < amount {
      for order in state.ordersOf(account).sorted(by: { $0.id < $1.id }) { remove(order, .margin) }
    }
    let advance = amount - payablePart(of: amount, by: account)
    if advance > 0 { dropTriggers(.margin) { $0.account == account } }
    lend(advance, to: account)
  }

  /// What the account could withdraw of it before any margin raise or add-on, halved until the solvency check permits it.
  private mutating func payablePart(of amount: Amount, by account: AccountID) -> Amount {
    guard protocolRules.correctsAtLastMarks || mayPayOut(portfolio(account)), !owesWaterfall(account) else { return 0 }
    var part = Amount(
      max(0, min(Int128(amount), Int128(state.cash(account)), requirement(portfolio(account)).baseExcess)))
    while part > 0 {
      let payer = party(account, .covered, payment: part)
      if marginFailure(payer, withRaise: false) == nil, beyondAllowance([payer]) == nil { break }
      part /= 2
    }
    return part
  }

  // MARK: CORRECT-4

  /// A negative amount is a repayment.
  private mutating func lend(_ amount: Amount, to account: AccountID) {
    guard amount != 0 else { return }
    let debt = state.payoutDebts[account, default: 0] + amount
    state.payoutDebts[account] = debt > 0 ? debt : nil
    state.move(amount, from: SystemAccount.fees.id, to: account)
    state.emit(.transfer(from: SystemAccount.fees.id, to: account, amount: amount))
  }

  /// In the first block of each second.
  mutating func collectPayoutDebts(since before: Timestamp) {
    guard currentRound > Round(max(0, before - genesis.time) / Self.second) else { return }
    for (account, debt) in state.payoutDebts.sorted(by: { $0.key < $1.key }) where mayPayOut(portfolio(account)) {
      lend(-payablePart(of: debt, by: account), to: account)
    }
  }

  func requireNoPayoutDebt(_ account: AccountID) throws(Rejection) {
    if state.payoutDebts[account] != nil { throw Rejection(.tooEarly) }
  }

  /// A debtor may close a position near the mark, but do nothing else that could move its money.
  func permit(_ action: Action, forDebtor account: AccountID) throws(Rejection) {
    guard state.payoutDebts[account] != nil else { return }
    switch action {
    case .place(let order):
      guard order.reduceOnly, order.timeInForce.isImmediate, !isCombo(order.instrument),
        let mark = value(of: order.instrument).map({ Int128($0.mark) * 1_000 }),
        Int128(order.side.sign) * (Int128(order.price) - mark) <= mark / 100
      else { throw Rejection(.tooEarly) }
    case .placeInVolatility, .amend, .quote, .trigger, .linked, .negotiate, .createCombo, .bid, .transfer,
      .transferPositions, .acceptPositions, .setMarginMode, .postBond, .fund(1...):
      throw Rejection(.tooEarly)
    default: break
    }
  }

  func payoutDebtDifference(_ engine: ClearingHouse) -> String? {
    let debts = engine.market.payoutDebts
    let theirs = Dictionary(uniqueKeysWithValues: debts.debtors.map { ($0, debts[$0]) })
    return compare("payout debt", theirs, state.payoutDebts)
  }
}
