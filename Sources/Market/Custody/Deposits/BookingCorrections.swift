// A quorum's correction of a mistyped deposit, or of a payout that a reconciliation has booked (CORRECT-1 to CORRECT-4).
//
// The custodian books 50,000 USD for Alice, but received 500 USD. The correction takes 49,500 USD out of the house, so that the
// books agree with the bank again. If Alice can spare only 30,000 USD, the fee account advances 19,500 USD and she owes that
// amount, like a debtor of a resumed chain (DebtCollection.swift). Her positions keep their margin, so no other trader pays.
//
// A deposit that still waits has credited nothing, so its correction takes nothing back. It ends the wait and credits the right
// amount at once. With 0 that stops the deposit, and with the booked amount it releases it early (CUSTODY-13).

public import Defaults
public import Governance
import Ledger
public import MarketState
import Primitives
public import Trading

extension Custody {
  // MARK: Judging

  /// Why a correction cannot be applied now, or nil. What the account has done with the money is never a reason (CORRECT-1).
  public func fault(in correction: BookingCorrection, in market: MarketState) -> MarketChangeFault? {
    if let fault = faultInBooking(of: correction, in: market) { return fault }
    let (booked, corrected) = (correction.booked, correction.corrected)
    let permitted = correction.isOfPayout ? -Limits.maxTransfer...0 : 0...Limits.maxTransfer
    guard permitted.contains(booked.amount), permitted.contains(corrected.amount) else {
      return MarketChangeFault(.badAmount, "an amount has the wrong sign, or exceeds \(Self.usd(Limits.maxTransfer))")
    }
    let credited = creditedEntry(of: correction)
    let changes = correction.cashChanges(from: credited)
    guard !changes.isEmpty || credited != booked else {
      return MarketChangeFault(.badTerms, "the correction changes nothing")
    }
    guard !corrected.account.isReserved else {
      return MarketChangeFault(.unknownAccount, "the new account is reserved for the house")
    }
    if correction.isOfPayout, !holdsPayouts, changes.contains(where: { $0.amount < 0 }) {
      return MarketChangeFault(.notDue, "after `reconcile finish`, a payout can only be lowered")
    }
    for change in changes {
      if let fault = Self.fault(inChanging: change, in: market) { return fault }
    }
    return Self.fault(inChangingHoldingsBy: corrected.amount - credited.amount, in: market)
  }

  /// What the booking has put into its account, which is nothing while it waits.
  private func creditedEntry(of correction: BookingCorrection) -> BookingCorrection.Entry {
    guard tables.delays[correction.reference] != nil else { return correction.booked }
    return BookingCorrection.Entry(account: correction.booked.account, amount: 0)
  }

  /// The booking must stand exactly as the correction describes it. That is why no correction is applied twice.
  private func faultInBooking(of correction: BookingCorrection, in market: MarketState) -> MarketChangeFault? {
    let words = correction.reference.words
    let namesItsSource = correction.isOfPayout || !market.terms.hasSources || words.2 == UInt64(correction.source)
    guard market.terms.pays(from: correction.source), namesItsSource else {
      return MarketChangeFault(.unknownSource, "\(correction.subject) is not from that funding source")
    }
    // A reconciliation's own corrections are in the same table, but they have moved no money into or out of the house.
    let isInternal = correction.reference.isOfReconciliation && !correction.isOfPayout
    guard !isInternal, let record = tables.deposits[DepositKey(correction.reference)] else {
      let remark = market.terms.hasSources ? "; deposits that were attested before protocol version 5 have none" : ""
      return MarketChangeFault(.badTerms, "there is no record of \(correction.subject)" + remark)
    }
    guard !tables.reversals.isReversed(correction.reference) else {
      return MarketChangeFault(.badTerms, "\(correction.subject) was reversed, so it can be attested again")
    }
    let stands = BookingCorrection.Entry(account: record.account, amount: record.amount)
    guard stands == correction.booked || Mutant.has(.correctionRepeatable) else {
      let figures = "\(Self.usd(abs(record.amount))) for \(record.account.address)"
      return MarketChangeFault(.duplicateReference, "\(correction.subject) now stands at \(figures)")
    }
    return nil
  }

  private static func fault(inChanging change: BookingCorrection.Entry, in market: MarketState) -> MarketChangeFault? {
    guard let account = market.portfolios.find(change.account) else {
      if change.amount < 0 { return MarketChangeFault(.unknownAccount, "\(change.account.address) has no account") }
      let canOpen = Int(market.totals.nextAccount) < Limits.maxAccounts
      return canOpen ? nil : MarketChangeFault(.limitReached, "the house can open no more accounts")
    }
    // A debit takes only cash that is there, and the fee account pays the rest.
    guard market.portfolios.hasRoom(change.amount < 0 ? .fees : account) else {
      return MarketChangeFault(.badAmount, "a balance would exceed its limit")
    }
    return nil
  }

  private static func fault(inChangingHoldingsBy change: Amount, in market: MarketState) -> MarketChangeFault? {
    guard let total = market.totals.deposits.adding(change), total <= Limits.maxDeposits else {
      return MarketChangeFault(.badAmount, "the total of deposits would exceed its limit")
    }
    guard change >= 0 || total >= market.totals.withdrawals else {
      return MarketChangeFault(
        .notHeld, "the custodian would hold less than nothing; attest any missing deposits first")
    }
    return nil
  }

  private static func usd(_ amount: Amount) -> String { MarketParameter.Unit.money.format(amount) + " USD" }

  // MARK: Applying

  /// Applies a correction that has no fault. The custodian's total changes by the whole difference (CORRECT-2).
  public mutating func apply(
    _ correction: BookingCorrection, trading: inout Trading, defaults: DefaultManagement, in market: inout MarketState
  ) {
    invariant(fault(in: correction, in: market) == nil, "a faulty correction was applied")
    let changes = correction.cashChanges(from: creditedEntry(of: correction))
    stopWaiting(correction.reference, in: &market)
    for change in changes {
      let account = market.openAccount(change.account)
      if change.amount < 0 {
        raiseCash(-change.amount, in: account, trading: &trading, defaults: defaults, in: &market)
      }
      market.portfolios.move(change.amount, from: .external, to: account)
      market.log.countDeposit(change.amount)
      market.emit(.deposit(account: change.account, amount: change.amount, reference: correction.reference))
    }

    let (booked, corrected) = (correction.booked, correction.corrected)
    let record = DepositRecord(account: corrected.account, amount: corrected.amount, height: market.height)
    tables.deposits.put(record, for: DepositKey(correction.reference))
    // A reversal would take the mistyped amount a second time.
    tables.reversals.forgetCredit(correction.reference, of: booked.account)
    guard market.terms.hasSources else { return }
    var totals = source(correction.source)
    totals.received &+= corrected.amount - booked.amount
    tables.sources.put(totals, for: SourceKey(correction.source))
  }

  /// Makes sure that `amount` can leave the account without touching its margin. Until it can, the account loses its waiting
  /// withdrawals, then its orders, and then the fee account advances the rest as a debt (CORRECT-3, CORRECT-4).
  private mutating func raiseCash(
    _ amount: Amount, in account: AccountIndex, trading: inout Trading, defaults: DefaultManagement,
    in market: inout MarketState
  ) {
    if Mutant.has(.correctionTakesMargin) { return }
    if Self.shortfall(of: account, paying: amount, defaults: defaults, in: &market) > 0 {
      _ = recallWithdrawals(for: [(account, Limits.maxCash)], in: &market)
    }
    if Self.shortfall(of: account, paying: amount, defaults: defaults, in: &market) > 0 {
      trading.cancelOrders(market.portfolios.orders(of: account).flatMap(\.ids), .margin, in: &market)
    }
    let advance = Self.shortfall(of: account, paying: amount, defaults: defaults, in: &market)
    let id = market.portfolios[account].id
    // A stop would trade at any price in the band, and so could hand the advance to an accomplice.
    if advance > 0 { trading.cancelTriggers(trading.triggers(of: id).map(\.id), .margin, in: &market) }
    let rules = market.era.rules
    market.payoutDebts.add(advance, for: id, under: rules)
    Self.payFromFees(advance, to: account, in: &market)
  }

  /// What the account cannot spare at its last marks, however old they are (CORRECT-3).
  private static func shortfall(
    of account: AccountIndex, paying amount: Amount, defaults: DefaultManagement, in market: inout MarketState
  ) -> Amount {
    guard market.era.rules.correctsAtLastMarks else {
      return EarlierRules.shortfall(of: account, paying: amount, defaults: defaults, in: &market)
    }
    return amount - payablePart(of: amount, by: account, defaults: defaults, in: &market)
  }
}

extension BookingCorrection {
  /// What each account gains or loses, after `credited` was paid. Both amounts must be known to be within the limit of transfers.
  fileprivate func cashChanges(from credited: Entry) -> [Entry] {
    let changes =
      credited.account == corrected.account
      ? [Entry(account: credited.account, amount: corrected.amount - credited.amount)]
      : [Entry(account: credited.account, amount: -credited.amount), corrected]
    return changes.filter { $0.amount != 0 }
  }
}
