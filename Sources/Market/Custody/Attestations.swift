// How a quorum of validators books what happened at a source: deposits that arrived, and withdrawals that were or were not paid.
//
// - Where the genesis names sources, nobody books a deposit or a payment alone, not even the custodian (CUSTODY-1).
// - A source numbers its deposits from 1. A number is executed when a quorum of the present validators has attested the same
//   account and amount for it. An attestation counts for a day, while its signer is a validator, and until that validator
//   replaces it (CUSTODY-2).
// - A number is executed once, whoever the validators are. At most 64 may wait for the lowest that is open (CUSTODY-3).
// - A deposit that the house cannot take, for a reserved account or beyond a limit, leaves its number open. The amount 0 closes
//   it (CUSTODY-4).
// - A withdrawal is closed when a quorum has attested that it was paid. After its payment period a quorum can attest that it was
//   not, and then the money returns to the account (CUSTODY-8).

public import Defaults
import Governance
import Ledger
public import MarketState
public import Primitives
public import Trading

extension Custody {
  /// What is known of a source. One that has booked nothing yet has an empty record.
  public func source(_ id: SourceID) -> SourceRecord { tables.sources[SourceKey(id)] ?? SourceRecord() }

  /// Counts an attestation, and executes it if it completes a quorum. If the house cannot execute it, only this last attestation
  /// is refused, and it can be sent again.
  ///
  /// During a payout hold, an attestation can also encode a step of the reconciliation, which a lone custodian takes alone.
  public mutating func attest(
    _ attestation: Attestation, signer: PublicKey, account: AccountIndex, trading: inout Trading,
    defaults: DefaultManagement, in market: inout MarketState
  ) throws(Rejection) {
    if let step = ReconciliationStep(attestation), let hold = payoutHold {
      let needsQuorum = market.terms.hasSources
      if needsQuorum {
        _ = try market.requireValidator(signer, account)
      } else {
        guard signer == market.terms.custodian else { throw Rejection(.notAuthorized) }
      }
      try validate(step, from: signer, during: hold, in: market)
      guard !needsQuorum || completesQuorum(attestation, signer: signer, in: market) else { return }
      try execute(step, during: hold, trading: &trading, defaults: defaults, in: &market)
    } else {
      try Self.requireAttester(signer, account, of: attestation, in: market)
      try validate(attestation, in: market)
      guard completesQuorum(attestation, signer: signer, in: market) else { return }
      try execute(attestation, defaults: defaults, in: &market)
    }
    tables.attestations.remove(attestation.key)
  }

  /// Refuses anybody but a validator's voting key or attestation key. Only the former can take a deposit back (ATTEST-2).
  private static func requireAttester(
    _ signer: PublicKey, _ account: AccountIndex, of attestation: Attestation, in market: MarketState
  ) throws(Rejection) {
    let isReversal = (attestation.booking?.amount ?? 0) < 0 && !Mutant.has(.attestationKeyReverses)
    let isOwner = market.portfolios[account].id == AccountID(signer)
    if !isReversal, isOwner, market.rulebook.governance.attesters.place(of: signer) != nil { return }
    try market.requireValidator(signer, account)
  }

  /// Whether a quorum now agrees with the attestation. If not, it is stored in place of its validator's earlier one, whichever
  /// of that validator's keys signed them (ATTEST-2).
  private mutating func completesQuorum(_ attestation: Attestation, signer: PublicKey, in market: MarketState) -> Bool {
    let lapsedUntil = market.now - Limits.attestationLifetime
    let attesters = market.rulebook.governance.attesters
    let stored = tables.attestations[attestation.key]?.entries ?? []
    var counted = Set([attesters.place(of: signer)])
    var entries = stored.filter { entry in
      guard entry.validator != signer, entry.time > lapsedUntil, let place = attesters.place(of: entry.validator) else {
        return false
      }
      return counted.insert(place).inserted || Mutant.has(.attestationKeyCountsTwice)
    }
    entries.append(AttestationsRecord.Entry(validator: signer, time: market.now, attestation: attestation))
    let agreeing = entries.count { $0.attestation == attestation }
    if agreeing >= market.rulebook.quorum { return true }
    tables.attestations.put(AttestationsRecord(entries: entries), for: attestation.key)
    return false
  }

  /// Throws unless the attestation can be true, and its subject is still open.
  private func validate(_ attestation: Attestation, in market: MarketState) throws(Rejection) {
    guard let terms = market.terms.custody, market.terms.hasSources else { throw Rejection(.notAuthorized) }
    switch attestation {
    case .deposit(let sourceID, let number, _, let amount):
      guard Int(sourceID) < terms.sources.count, number > 0 else { throw Rejection(.unknownSource) }
      let record = source(sourceID)
      if record.hasExecuted(number) {
        guard let booking = attestation.booking, tables.reversals.permits(booking) else {
          throw Rejection(.duplicateReference)
        }
        return
      }
      guard record.reaches(number) else { throw Rejection(.outOfTurn) }
      guard amount >= 0 else { throw Rejection(.badAmount) }
    case .payment(let number, paid: true):
      guard let record = withdrawal(number) else { throw Rejection(.unknownWithdrawal) }
      // A former chain may have authorised it, although this one holds it.
      if payoutHold?.isInherited(number) == true { return }
      guard record.isAuthorised(at: market.now) else { throw Rejection(.notDue) }
    case .payment(let number, paid: false):
      guard let record = withdrawal(number) else { throw Rejection(.unknownWithdrawal) }
      // A held withdrawal has no payment period, and the hold cannot end without an answer for this one (RESUME-10).
      if awaitsReport(number, record, in: market) { return }
      // The source may pay until the period ends, so only then is it certain that nothing was paid.
      guard market.now > record.payableUntil else { throw Rejection(.notDue) }
    }
  }

  private mutating func execute(_ attestation: Attestation, defaults: DefaultManagement, in market: inout MarketState)
    throws(Rejection)
  {
    switch attestation {
    case .deposit(let sourceID, let number, let account, let amount):
      var record = source(sourceID)
      guard let booking = attestation.booking else { return }
      switch amount {
      case ..<0: try reverse(booking, defaults: defaults, in: &market)
      case 0: tables.reversals.note(booking, at: market.height)
      default: try receive(amount, for: account, reference: booking.reference, in: &market)
      }
      if amount >= 0 { recordForCorrection(amount, for: account, reference: booking.reference, in: market) }
      record.received &+= amount
      if !record.hasExecuted(number) { record.execute(number) }
      tables.sources.put(record, for: SourceKey(sourceID))
    case .payment(let number, let paid):
      guard let record = withdrawal(number) else { throw Rejection(.unknownWithdrawal) }
      if paid { countPayment(record.amount, by: record.source) }
      close(number, record, paid: paid, in: &market)
    }
  }

  /// Keeps what a quorum has booked, because a correction is checked against this record (CORRECT-1).
  private mutating func recordForCorrection(
    _ amount: Amount, for id: AccountID, reference: Digest, in market: MarketState
  ) {
    guard market.era.rules.correctsBookings else { return }
    let booked = DepositRecord(account: id, amount: amount, height: market.height)
    tables.deposits.put(booked, for: DepositKey(reference))
  }

  /// Adds to what a source has paid out.
  mutating func countPayment(_ amount: Amount, by sourceID: SourceID) {
    var record = source(sourceID)
    record.paid &+= amount
    tables.sources.put(record, for: SourceKey(sourceID))
  }
}
