// The payout hold: how it begins, what it refuses, and how it ends (RESUME-5 to RESUME-7).
//
// A chain that is resumed from an older state has dropped blocks whose withdrawals may have been paid outside. So cash stays where
// it is until the custodian has booked those payments (Reconciliation.swift). For an account that cannot pay its debits, the
// hold goes on until it has paid them (DebtCollection.swift).
//
// Only a genesis begins a hold. Its state is two records of sources that no genesis can name, so it needs no table of its own
// and works under every protocol version.

import Ledger
public import MarketState
import Primitives
import Trading

/// The withdrawal numbers that separate the former chains from this one.
struct PayoutHold {
  fileprivate static var firstLostKey: SourceKey { SourceKey(255) }
  fileprivate static var firstNewKey: SourceKey { SourceKey(254) }

  /// The first withdrawal number that dropped blocks may have used.
  let firstLost: UInt64
  /// The first withdrawal number of this chain.
  let firstNew: UInt64

  /// Nil unless payouts are held.
  fileprivate init?(_ sources: borrowing Table<SourceKey, SourceRecord>) {
    guard let lost = sources[Self.firstLostKey], let new = sources[Self.firstNewKey] else { return nil }
    firstLost = lost.next
    firstNew = new.next
  }

  /// Whether the withdrawal is from a former chain, and so may have been paid.
  func isInherited(_ withdrawal: UInt64) -> Bool { withdrawal < firstNew }

  /// The period of a held withdrawal. It starts at a time that no header reaches, offset by the delay that is left to wait.
  static func period(withDelayLeft delay: Timestamp) -> PaymentPeriod {
    PaymentPeriod(from: WithdrawalRecord.heldFrom + min(max(0, delay), CustodyTerms.maxSpan), until: .max)
  }
}

extension Custody {
  var payoutHold: PayoutHold? { PayoutHold(tables.sources) }

  /// True from a resumption until the custodian has reconciled (RESUME-6).
  public var holdsPayouts: Bool { payoutHold != nil }

  /// In the block that stands for a resumed genesis, skips the numbers that dropped blocks may have used (RESUME-5), and holds
  /// every open withdrawal (RESUME-6).
  public mutating func beginHold(attempt: UInt8, in market: inout MarketState) {
    let gap = Mutant.has(.resumedNumbersRepeat) ? 0 : UInt64(attempt) * TotalsRecord.numberGap
    var boundary = SourceRecord()
    boundary.next = market.totals.nextWithdrawal
    // The former chain may have been lost during a hold of its own, whose lost numbers are still to be reconciled.
    if !tables.sources.contains(PayoutHold.firstLostKey) { tables.sources.put(boundary, for: PayoutHold.firstLostKey) }
    boundary.next += gap
    tables.sources.put(boundary, for: PayoutHold.firstNewKey)
    market.log.skipNumbers(by: gap)
    discardWaitingSteps()
    invariant(holdsPayouts, "a hold has begun without its records")

    if Mutant.has(.resumedPayoutNotHeld) { return }
    for (number, var record) in withdrawals(from: 0, limit: .max) where !record.isHeld {
      let period = PayoutHold.period(withDelayLeft: record.payableFrom - market.now)
      record.payableFrom = period.from
      record.payableUntil = period.until
      tables.withdrawals.put(record, for: WithdrawalKey(number))
    }
  }

  /// Ends the hold, and lets the held withdrawals run again.
  mutating func endHold(trading: inout Trading, in market: MarketState) {
    tables.sources.remove(PayoutHold.firstLostKey)
    tables.sources.remove(PayoutHold.firstNewKey)
    discardWaitingSteps()
    for (number, record) in withdrawals(from: 0, limit: .max) where record.isHeld {
      release(number, record, in: market)
    }
    // Nobody has been able to place an order in the running auctions yet.
    let earliestEnd = market.now.saturatingAdding(market.terms.trading.outageAuction)
    trading.postponeAuctions(until: earliestEnd)
  }

  /// Discards the steps of a reconciliation that lack a quorum, so that none counts in another hold.
  private mutating func discardWaitingSteps() {
    var keys: [AttestationKey] = []
    tables.attestations.forEach { key, _, record in
      if record.entries.contains(where: { ReconciliationStep($0.attestation) != nil }) { keys.append(key) }
    }
    for key in keys { tables.attestations.remove(key) }
  }

  // MARK: The closed market

  /// Refuses what could hand cash to somebody else or tie it up, during the hold or while the account has a payout debt. Even an
  /// order that only reduces a position can hand cash over, by its price (RESUME-6).
  @inline(never)
  public func admitDuringHold(_ action: Action, of account: AccountIndex, in market: MarketState) throws(Rejection) {
    if !market.block.isHeld {
      let id = market.portfolios[account].id
      if market.payoutDebts[id] == 0 { return }
      if case .place(let order) = action, Self.closesNearMark(order, in: market) { return }
    }
    switch action {
    case .place, .placeInVolatility, .amend, .quote, .trigger, .linked, .negotiate, .createCombo, .bid, .transfer,
      .transferPositions, .acceptPositions, .setMarginMode, .postBond, .fund(1...):
      if !Mutant.has(.holdLetsCashMove) { throw Rejection(.tooEarly) }
    default: break
    }
  }

  /// A debtor's order may be worse than the mark by a hundredth of it.
  private static let markToleranceDivisor: Price = 100

  /// A debtor can close its positions, but not at a price that hands its margin to a friend (RESUME-7).
  private static func closesNearMark(_ order: PlaceOrder, in market: MarketState) -> Bool {
    guard order.reduceOnly, order.timeInForce.isImmediate, !order.instrument.isCombo,
      let number = market.marks.numbers[order.instrument], let mark = market.marks[number].price
    else { return false }
    let tolerance = mark / markToleranceDivisor
    switch order.side {
    case .sell: return order.price >= mark - tolerance
    case .buy: return order.price <= mark + tolerance
    }
  }
}
