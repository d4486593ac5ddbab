// RESUME-5 to RESUME-7: on a resumed chain, cash stays where it is until the custodian has booked what the dropped blocks did outside.
//
// Only a genesis begins a hold. Its state is two records of sources that no genesis can name, so it needs no table of its own
// and works under every protocol version. From version 4, it goes on for an account until that has paid its debits (`PayoutDebts`).

import Ledger
import Primitives

struct PayoutHold {
  private static var lostKey: SourceKey { SourceKey(255) }
  private static var newKey: SourceKey { SourceKey(254) }
  /// Steps of one validator that wait for a quorum.
  private static let waitingMax: Int = 1_024

  /// The withdrawal numbers that dropped blocks may have used. Those of this chain follow.
  private let firstLost: UInt64
  private let firstNew: UInt64

  /// Nil unless payouts are held.
  init?(_ sources: borrowing Table<SourceKey, SourceRecord>) {
    guard let lost = sources[Self.lostKey], let new = sources[Self.newKey] else { return nil }
    (firstLost, firstNew) = (lost.next, new.next)
  }

  /// Whether the withdrawal is from a former chain, and so may have been paid.
  func isInherited(_ withdrawal: UInt64) -> Bool { withdrawal < firstNew }

  /// RESUME-5, RESUME-6: in the block that stands for the genesis.
  static func begin(attempt: UInt8, in house: inout ClearingHouse) {
    let gap = Mutant.has(.resumedNumbersRepeat) ? 0 : UInt64(attempt) * TotalsRecord.numberGap
    var mark = SourceRecord()
    mark.next = house.totals.nextWithdrawal
    // The former chain may have been lost during a hold of its own.
    if !house.tables.sources.contains(lostKey) { house.tables.sources.put(mark, for: lostKey) }
    mark.next += gap
    house.tables.sources.put(mark, for: newKey)
    house.totals.nextWithdrawal += gap
    house.totals.nextOrder += gap
    house.totals.nextTrade += gap
    house.totals.nextChange += gap
    forgetWaitingSteps(in: &house)
    if Mutant.has(.resumedPayoutNotHeld) { return }
    for (number, var record) in house.withdrawals(from: 0, limit: .max) where !record.isHeld {
      (record.payableFrom, record.payableUntil) = window(after: record.payableFrom - house.totals.timestamp)
      house.tables.withdrawals.put(record, for: WithdrawalKey(number))
    }
  }

  /// The times of a held withdrawal that has `delay` left to wait.
  static func window(after delay: Timestamp) -> (from: Timestamp, until: Timestamp) {
    (WithdrawalRecord.heldFrom + min(max(0, delay), CustodyTerms.maxSpan), .max)
  }

  // MARK: The closed market

  /// RESUME-6: refuses what could hand cash to somebody else or tie it up. Even an order that only reduces can, by its price.
  @inline(never) static func admit(_ action: Action, of account: AccountIndex, in house: inout ClearingHouse)
    throws(Rejection)
  {
    if !house.block.isHeld {
      if house.tables.payoutDebts[house.portfolios[account].id] == 0 { return }
      if case .place(let order) = action, closesNearMark(order, in: &house) { return }
    }
    switch action {
    case .place, .placeInVolatility, .amend, .quote, .trigger, .linked, .negotiate, .createCombo, .bid, .transfer,
      .transferPositions, .acceptPositions, .setMarginMode, .postBond, .fund(1...):
      if !Mutant.has(.holdLetsCashMove) { throw Rejection(.tooEarly) }
    default: break
    }
  }

  /// RESUME-7: a debtor can close, but not at a price that hands its margin to a friend.
  private static func closesNearMark(_ order: PlaceOrder, in house: inout ClearingHouse) -> Bool {
    guard order.reduceOnly, order.timeInForce.isImmediate, !order.instrument.isCombo,
      let number = house.marks.numbers[order.instrument], let mark = house.marks[number].price
    else { return false }
    return order.side == .sell ? order.price >= mark - mark / 100 : order.price <= mark + mark / 100
  }

  /// RESUME-6: in each block of the hold. Nobody can trade, so the grace after an outage (LIQ-2) has not begun to run.
  static func renewGraces(in house: inout ClearingHouse) {
    if Mutant.has(.holdLetsHouseLiquidate) { return }
    let grace = GraceRecord(until: house.totals.timestamp + max(1, house.terms.liquidation.grace))
    for place in house.terms.underlyings.indices {
      house.tables.graces.put(grace, for: FeedKey(UnderlyingID(truncatingIfNeeded: place)))
    }
  }

  // MARK: Steps

  /// RESUME-7: whether the step can be true and is still open.
  func check(_ step: ReconciliationStep, from signer: PublicKey, in house: inout ClearingHouse) throws(Rejection) {
    let held = -Int128(house.portfolios.cash(.external))
    switch step {
    case .finish: return
    case .payout(let source, let number, _, let amount):
      guard house.terms.pays(from: source) else { throw Rejection(.unknownSource) }
      guard number >= firstLost, number < firstNew, house.withdrawal(number) == nil else {
        throw Rejection(.unknownWithdrawal)
      }
      guard amount > 0, amount <= Limits.maxTransfer else { throw Rejection(.badAmount) }
      guard !house.tables.deposits.contains(reference(of: step)) else { throw Rejection(.duplicateReference) }
      guard Int128(amount) <= held else { throw Rejection(.notHeld) }
    case .correction(let number, _, let amount):
      guard number > 0, amount != 0, amount.magnitude <= Limits.maxTransfer else { throw Rejection(.badAmount) }
      guard !house.tables.deposits.contains(reference(of: step)) else { throw Rejection(.duplicateReference) }
      guard amount < 0 || Int128(amount) - Int128(house.portfolios.cash(.fees)) <= held else {
        throw Rejection(.notHeld)
      }
    }
    if house.tables.attestations.contains(step.attestation.key) { return }
    var waiting = 0
    house.tables.attestations.forEach { _, _, record in
      waiting += record.entries.count { $0.validator == signer && ReconciliationStep($0.attestation) != nil }
    }
    guard waiting < Self.waitingMax else { throw Rejection(.limitReached) }
  }

  /// After `check`. Nothing has changed when this throws.
  func execute(_ step: ReconciliationStep, in house: inout ClearingHouse) throws(Rejection) {
    switch step {
    case .finish: Self.end(in: &house)
    case .correction(_, let id, let amount):
      let account = try book(step, amount, for: id, in: &house)
      if amount > 0 {
        let credit = house.tables.payoutDebts.reduce(by: amount, for: id)
        Self.payFromFees(credit, to: account, in: &house)
      } else {
        let part = demand(-amount, of: account, in: &house)
        Self.payFromFees(-part, to: account, in: &house)
      }
    case .payout(let source, let number, let id, let amount):
      let account = try book(step, -amount, for: id, in: &house)
      let missing = amount - demand(amount, of: account, in: &house)
      Self.payFromFees(missing, to: account, in: &house)
      house.portfolios.move(amount, from: account, to: .external)
      house.totals.withdrawals &+= amount
      if house.terms.hasSources {
        var record = house.source(source)
        record.paid &+= amount
        house.tables.sources.put(record, for: SourceKey(source))
      }
      house.emit(.withdrawalRequested(number: number, account: id, amount: amount))
      house.emit(.withdrawalClosed(number: number, account: id, amount: amount, paid: true))
    }
  }

  /// A payout's number counts once for ever, and a correction's once in each hold.
  private func reference(of step: ReconciliationStep) -> DepositKey {
    let scope: UInt64 = if case .correction = step { firstNew } else { 0 }
    return DepositKey(Digest(words: (.max, .max, scope, step.attestation.key.number)))
  }

  private func book(
    _ step: ReconciliationStep, _ amount: Amount, for id: AccountID, in house: inout ClearingHouse
  ) throws(Rejection) -> AccountIndex {
    guard !id.isReserved, let account = house.portfolios.find(id) else { throw Rejection(.unknownAccount) }
    guard amount < 0 || house.portfolios.hasRoom(account) else { throw Rejection(.badAmount) }
    let record = DepositRecord(account: id, amount: amount, height: house.totals.height)
    if !Mutant.has(.lostPayoutRepeatable) { house.tables.deposits.put(record, for: reference(of: step)) }
    return account
  }

  /// Returns what the account can pay of `amount`, if necessary without its new withdrawals and its orders. It owes the rest.
  private func demand(_ amount: Amount, of account: AccountIndex, in house: inout ClearingHouse) -> Amount {
    if Self.spareCash(of: account, in: &house) < amount {
      let id = house.portfolios[account].id
      for (number, record) in house.withdrawals(from: firstNew, limit: .max) where record.account == id {
        house.close(number, record, paid: false)
      }
    }
    if Self.spareCash(of: account, in: &house) < min(amount, house.portfolios.cash(account)) {
      let orders = house.portfolios.orders(of: account).flatMap(\.ids)
      house.cancelOrders(orders, .margin)
    }
    let part = Self.payable(of: amount, by: account, in: &house)
    house.tables.payoutDebts.add(amount - part, for: house.portfolios[account].id, under: house.rules)
    return part
  }

  /// RESUME-7: in the first block of each round, debtors pay what they can.
  static func collectDebts(in house: inout ClearingHouse) {
    guard house.round(at: house.totals.timestamp) > house.round(at: house.block.timeBefore) else { return }
    for id in house.tables.payoutDebts.debtors {
      guard let account = house.portfolios.find(id), house.pricesPermit(.irreversible, account: account) else {
        continue
      }
      let part = payable(of: house.tables.payoutDebts[id], by: account, in: &house)
      guard part > 0 else { continue }
      house.tables.payoutDebts.reduce(by: part, for: id)
      payFromFees(-part, to: account, in: &house)
    }
  }

  /// Positions keep their margin, so that no other trader bears the loss.
  private static func payable(of amount: Amount, by account: AccountIndex, in house: inout ClearingHouse) -> Amount {
    var part = min(amount, spareCash(of: account, in: &house))
    while part > 0, (try? house.requireSolvency(of: account, paying: part, withRaise: false)) == nil { part /= 2 }
    return part
  }

  private static func spareCash(of account: AccountIndex, in house: inout ClearingHouse) -> Amount {
    guard !house.tables.defaults.owesWaterfall(house.portfolios[account].key) else { return 0 }
    let excess = house.portfolios.requirement(account).base.excess
    return max(0, min(house.portfolios.cash(account), excess))
  }

  /// A debit is a negative transfer, because history and statements book a transfer to the fee account as a fee.
  private static func payFromFees(_ amount: Amount, to account: AccountIndex, in house: inout ClearingHouse) {
    guard amount != 0 else { return }
    let payee = house.portfolios[account].id
    house.portfolios.move(amount, from: .fees, to: account)
    house.emit(.transfer(from: SystemAccount.fees.id, to: payee, amount: amount))
  }

  // MARK: The end

  private static func end(in house: inout ClearingHouse) {
    house.tables.sources.remove(lostKey)
    house.tables.sources.remove(newKey)
    forgetWaitingSteps(in: &house)
    for (number, record) in house.withdrawals(from: 0, limit: .max) where record.isHeld {
      house.release(number, record)
    }
    // Nobody could place an order in them yet.
    let earliest = house.totals.timestamp.saturatingAdding(house.terms.trading.outageAuction)
    for id in house.tables.auctions.sortedKeys() {
      house.tables.auctions.update(id) { $0.until = max($0.until, earliest) }
    }
  }

  private static func forgetWaitingSteps(in house: inout ClearingHouse) {
    var keys: [AttestationKey] = []
    house.tables.attestations.forEach { key, _, record in
      if record.entries.contains(where: { ReconciliationStep($0.attestation) != nil }) { keys.append(key) }
    }
    for key in keys { house.tables.attestations.remove(key) }
  }
}
