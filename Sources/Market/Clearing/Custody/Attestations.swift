// Money that exists elsewhere comes in, and what left is booked, by the word of a quorum (rules CUSTODY-1 to CUSTODY-4,
// CUSTODY-8).
//
// CUSTODY-1  Where the genesis names sources of money, nobody books a deposit or a payment alone, the custodian
//            neither.
// CUSTODY-2  A source numbers its deposits from 1 on. When Q of the present validators have attested the same account
//            and amount for a number, it is executed. What they said before counts for a day, their latest word only,
//            and only as long as they are validators.
// CUSTODY-3  A number is executed once, for ever, whoever the validators are. At most 64 may wait for the lowest that
//            is open.
// CUSTODY-4  What the house cannot take (a reserved account, a limit) leaves the number open. With amount 0 it is
//            closed.
// CUSTODY-8  A withdrawal is closed when Q have attested that it was paid; or, after its end, that it was not: then it
//            comes back.

import Governance
import Ledger
import Primitives

extension ClearingHouse {
  /// The word that completes a quorum is the one that is refused if the house cannot follow it, and may be said again.
  mutating func attest(_ word: Attestation, signer: PublicKey, account: AccountIndex) throws(Rejection) {
    if let step = ReconciliationStep(word), let hold = payoutHold {
      if !terms.hasSources {
        guard signer == terms.custodian else { throw Rejection(.notAuthorized) }
      } else {
        _ = try placeOfMember(signer, account)
      }
      try hold.check(step, from: signer, in: &self)
      guard !terms.hasSources || completesQuorum(word, signer: signer) else { return }
      try hold.execute(step, in: &self)
    } else {
      _ = try placeOfMember(signer, account)
      try judge(word)
      guard completesQuorum(word, signer: signer) else { return }
      try execute(word)
    }
    tables.attestations.remove(word.key)
  }

  /// Stores the word if it does not.
  private mutating func completesQuorum(_ word: Attestation, signer: PublicKey) -> Bool {
    let oldest = totals.timestamp - Limits.attestationLifetime
    let voters = self.voters
    var entries = (tables.attestations[word.key]?.entries ?? []).filter {
      $0.validator != signer && $0.time > oldest && voters.place(of: $0.validator) != nil
    }
    entries.append(AttestationsRecord.Entry(validator: signer, time: totals.timestamp, attestation: word))
    guard entries.count(where: { $0.attestation == word }) >= quorum else {
      tables.attestations.put(AttestationsRecord(entries: entries), for: word.key)
      return false
    }
    return true
  }

  /// Whether it can be true and is still open.
  private func judge(_ word: Attestation) throws(Rejection) {
    guard let custody = terms.custody, terms.hasSources else { throw Rejection(.notAuthorized) }
    switch word {
    case .deposit(let source, let number, _, let amount):
      guard Int(source) < custody.sources.count, number > 0 else { throw Rejection(.unknownSource) }
      let record = self.source(source)
      if record.hasExecuted(number) {
        guard let booking = word.booking, tables.reversals.permits(booking) else {
          throw Rejection(.duplicateReference)
        }
        return
      }
      guard record.reaches(number) else { throw Rejection(.outOfTurn) }
      guard amount >= 0 else { throw Rejection(.badAmount) }
    case .payment(let number, let paid):
      guard let record = tables.withdrawals[WithdrawalKey(number)] else { throw Rejection(.unknownWithdrawal) }
      if paid, payoutHold?.isInherited(number) == true { return }
      // Whoever pays may do so until the end: only then is it certain that nothing was paid.
      guard paid ? record.isAuthorised(at: totals.timestamp) : totals.timestamp > record.payableUntil else {
        throw Rejection(.notDue)
      }
    }
  }

  private mutating func execute(_ word: Attestation) throws(Rejection) {
    switch word {
    case .deposit(let source, let number, let account, let amount):
      var record = self.source(source)
      guard let booking = word.booking else { return }
      switch amount {
      case ..<0: try reverse(booking)
      case 0: tables.reversals.note(booking, at: totals.height)
      default: try receive(amount, for: account, reference: booking.reference)
      }
      record.received &+= amount
      if !record.hasExecuted(number) { record.execute(number) }
      tables.sources.put(record, for: SourceKey(source))
    case .payment(let number, let paid):
      guard let record = tables.withdrawals[WithdrawalKey(number)] else { throw Rejection(.unknownWithdrawal) }
      if paid {
        var source = self.source(record.source)
        source.paid &+= record.amount
        tables.sources.put(source, for: SourceKey(record.source))
      }
      close(number, record, paid: paid)
    }
  }

  /// What is known of a source; nothing yet is a record as well.
  public func source(_ id: SourceID) -> SourceRecord { tables.sources[SourceKey(id)] ?? SourceRecord() }

  /// INV-25: nothing came in or went out but through the sources; nothing waits that was executed; and an owner's open
  /// withdrawals are as many as are counted.
  func checkCustody() -> [Violation] {
    var found: [Violation] = []
    var (received, paid) = (Int128(0), Int128(0))
    tables.sources.forEach { key, _, record in
      received += Int128(record.received)
      paid += Int128(record.paid)
      if record.executed & 1 != 0 { found.append(Violation(invariant: 25, detail: "source \(key.id) is behind")) }
    }
    if received > Int128(totals.deposits) || paid > Int128(totals.withdrawals) {
      found.append(Violation(invariant: 25, detail: "sources had \(received) and paid \(paid), more than was booked"))
    }
    tables.attestations.forEach { key, _, record in
      let isOpen =
        key.place == AttestationKey.withdrawals
        ? tables.withdrawals.contains(WithdrawalKey(key.number)) : !source(key.place).hasExecuted(key.number)
      // CUSTODY-11. Words for a reversal stay if the account signs before they are complete.
      let isCorrection = record.entries.allSatisfy {
        $0.attestation.booking.map { $0.amount < 0 || tables.reversals.permits($0) } == true
      }
      if !isOpen && !isCorrection || record.entries.isEmpty {
        found.append(Violation(invariant: 25, detail: "\(key.place)/\(key.number) waits and was executed"))
      }
    }
    return found + checkOutflows()
  }
}
