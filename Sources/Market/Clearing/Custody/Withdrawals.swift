// Money out: set aside at once, authorised by its record under the certified state root, closed once (rules CUSTODY-5
// to CUSTODY-9).
//
// CUSTODY-5  An owner has at most 16 open withdrawals. Where there are custody terms, none is for less than a certain
//            amount, and an owner and all together withdraw at most so much in a day (UTC); what comes back on the same
//            day counts no more.
// CUSTODY-6  From a certain sum of an owner in a day on a withdrawal waits before it is authorised. Until then its
//            account can take it back; afterwards nobody can. For all together it counts on the day on which it is
//            authorised: one that can still be taken back is in nobody's way. Such withdrawals get half of what may
//            leave in a day; the others wait for the next.
// CUSTODY-7  An authorised withdrawal is a record of the state, with a source, a destination, an amount, a time from
//            which and one until which it may be paid. Its inclusion under a root that the group of validators signed,
//            at or after the first of these times, is the authorisation: whoever keeps the money needs nothing else,
//            and pays each number once.
// CUSTODY-9  The payer reads that time in the header. So no block leaves a waiting withdrawal whose time its header has
//            reached.

import Ledger
import Primitives

extension ClearingHouse {
  /// Rule 3, INV-17: takes free cash above the initial margin, on fresh prices, and holds it until the withdrawal is closed.
  mutating func withdraw(
    _ amount: Amount, to destination: [UInt8], source: SourceID, account: AccountIndex
  ) throws(Rejection) {
    guard destination.count <= Limits.maxDestination else { throw Rejection(.malformed) }
    guard terms.pays(from: source) else { throw Rejection(.unknownSource) }
    try requirePayable(amount, account)
    let owner = portfolios[portfolios[account].owner].id
    guard tables.withdrawals.count < Limits.maxPendingWithdrawals,
      outflow(owner).open < Limits.maxWithdrawalsOfOwner
    else { throw Rejection(.limitReached) }
    var (from, until) = try payable(amount, of: owner)
    countOut(amount, of: owner)
    countOut(from > totals.timestamp ? 0 : amount, of: SystemAccount.withdrawals.id)
    if holdsPayouts { (from, until) = PayoutHold.window(after: from - totals.timestamp) }
    let number = totals.nextWithdrawal
    totals.nextWithdrawal &+= 1
    let id = portfolios[account].id
    let record = WithdrawalRecord(
      account: id, amount: amount, destination: destination, height: totals.height, source: source,
      requested: totals.timestamp, payableFrom: from, payableUntil: until)
    tables.withdrawals.put(record, for: WithdrawalKey(number))
    if from > totals.timestamp { live.ends.withdrawals.insert(number, at: from) }
    portfolios.move(amount, from: account, to: Mutant.has(.withdrawalNotSetAside) ? .fees : .withdrawals)
    transaction.outcome.withdrawals.append(number)
    emit(.withdrawalRequested(number: number, account: id, amount: amount))
  }

  /// CUSTODY-6: at the beginning of a block, those whose time has come, in its order. The first that a day cannot take
  /// is the first of the next day.
  mutating func authoriseWithdrawals() {
    guard let custody = terms.custody else { return }
    for (number, var record) in takeWithdrawals(until: totals.timestamp) {
      var all = outflow(SystemAccount.withdrawals.id)
      let sum = all.amount(on: today) + record.amount
      // OUTFLOW-1: a small amount that had to wait keeps its access to the half of the day that large ones cannot take.
      let isSmall: Bool = rules.delaysWithdrawalsAcrossAccounts && record.amount < custody.largeFrom
      if sum <= (isSmall ? custody.networkDaily : custody.networkDaily / 2) {
        record.payableFrom = totals.timestamp
        (all.amount, all.day) = (sum, today)
        tables.outflows.put(all, for: AccountKey(SystemAccount.withdrawals.id))
      } else {
        record.payableFrom = (totals.timestamp / Duration64.day + 1) * Duration64.day
        live.ends.withdrawals.insert(number, at: record.payableFrom)
      }
      record.payableUntil = record.payableFrom + custody.lifetime
      tables.withdrawals.put(record, for: WithdrawalKey(number))
    }
  }

  /// CUSTODY-9: last of every block. The header's time is ahead of the engine's in a waiting block (SEAL-8). What has fallen due
  /// between the two moves just past the header's, so that the next ordinary block decides on it before any transaction.
  mutating func postponeWithdrawals(past headerTime: Timestamp) {
    guard headerTime > totals.timestamp, rules.withdrawalsFollowHeaderTime, !Mutant.has(.withdrawalIgnoresHeaderTime),
      let custody = terms.custody
    else { return }
    let from = min(headerTime, .max - CustodyTerms.maxSpan - 1) + 1
    for (number, var record) in takeWithdrawals(until: from - 1) {
      invariant(!record.isAuthorised(at: totals.timestamp), "an authorised withdrawal was still queued")
      (record.payableFrom, record.payableUntil) = (from, from + custody.lifetime)
      tables.withdrawals.put(record, for: WithdrawalKey(number))
      live.ends.withdrawals.insert(number, at: from)
    }
  }

  /// PERIOD-3. A short stall moves none: rewriting 100,000 records could otherwise cause the next one.
  mutating func prolongWithdrawalDelays(by outage: Timestamp) {
    guard outage > Limits.cancelOnlyAfter, let custody = terms.custody else { return }
    // A waiting block may have moved them through the outage already (CUSTODY-9).
    let latest = totals.timestamp + custody.delay
    for (number, var record) in takeWithdrawals(until: latest - 1) {
      let isDeferred = record.payableFrom % Duration64.day == 0 && record.payableFrom - custody.delay > record.requested
      if !isDeferred {
        record.payableFrom = min(record.payableFrom.saturatingAdding(outage), latest)
        record.payableUntil = record.payableFrom + custody.lifetime
        tables.withdrawals.put(record, for: WithdrawalKey(number))
      }
      live.ends.withdrawals.insert(number, at: record.payableFrom)
    }
  }

  /// All are compared with their records before any changes, or a rolled-back entry could match a withdrawal a second time.
  private mutating func takeWithdrawals(until time: Timestamp) -> [(UInt64, WithdrawalRecord)] {
    var due: [(UInt64, WithdrawalRecord)] = []
    for (from, number) in live.ends.withdrawals.take(until: time) {
      if let record = withdrawal(number), record.payableFrom == from { due.append((number, record)) }
    }
    return due
  }

  /// RESUME-6: gives a held withdrawal its times.
  mutating func release(_ number: UInt64, _ held: WithdrawalRecord) {
    var record = held
    record.payableFrom = totals.timestamp + (held.payableFrom - WithdrawalRecord.heldFrom)
    if let custody = terms.custody {
      record.payableUntil = record.payableFrom + custody.lifetime
      if record.isAuthorised(at: totals.timestamp) {
        // It has passed the limits before, but counts today like every authorisation.
        var all = outflow(SystemAccount.withdrawals.id)
        (all.amount, all.day) = (all.amount(on: today) + record.amount, today)
        tables.outflows.put(all, for: AccountKey(SystemAccount.withdrawals.id))
      } else {
        live.ends.withdrawals.insert(number, at: record.payableFrom)
        tables.attestations.remove(Attestation.payment(withdrawal: number, paid: true).key)
      }
    }
    tables.withdrawals.put(record, for: WithdrawalKey(number))
  }

  /// CUSTODY-6: by the account that asked for it.
  mutating func cancelWithdrawal(_ number: UInt64, account: AccountIndex) throws(Rejection) {
    guard let record = tables.withdrawals[WithdrawalKey(number)], record.account == portfolios[account].id
    else { throw Rejection(.unknownWithdrawal) }
    guard !record.isAuthorised(at: totals.timestamp) else { throw Rejection(.notDue) }
    if payoutHold?.isInherited(number) == true { throw Rejection(.notDue) }
    close(number, record, paid: false)
  }

  /// Of a market without sources: the custodian paid, or refuses and it comes back.
  mutating func closeWithdrawal(_ number: UInt64, paid: Bool) throws(Rejection) {
    guard let record = tables.withdrawals[WithdrawalKey(number)] else { throw Rejection(.unknownWithdrawal) }
    // CUSTODY-10
    let isDue = terms.custody == nil || record.isAuthorised(at: totals.timestamp) || Mutant.has(.delayedWithdrawalPaid)
    if paid, !(payoutHold?.isInherited(number) ?? isDue) { throw Rejection(.notDue) }
    close(number, record, paid: paid)
  }

  /// The one way in which a withdrawal ends: its record goes, and the money out of the house or back.
  mutating func close(_ number: UInt64, _ record: WithdrawalRecord, paid: Bool) {
    guard let account = portfolios.find(record.account) else { return }
    tables.withdrawals.remove(WithdrawalKey(number))
    let authorised = record.isAuthorised(at: totals.timestamp) ? record.payableFrom : nil
    let back = paid ? 0 : record.amount
    countClosed(back, since: record.requested, of: ownerID(of: record.account))
    countClosed(back, since: authorised, of: SystemAccount.withdrawals.id)
    if paid {
      portfolios.move(record.amount, from: .withdrawals, to: .external)
      totals.withdrawals &+= record.amount
    } else {
      portfolios.move(record.amount, from: .withdrawals, to: account)
    }
    emit(.withdrawalClosed(number: number, account: record.account, amount: record.amount, paid: paid))
  }

  // MARK: Limits

  /// CUSTODY-5, CUSTODY-6: from when and until when a withdrawal may be paid.
  private mutating func payable(
    _ amount: Amount, of owner: AccountID
  ) throws(Rejection) -> (from: Timestamp, until: Timestamp) {
    guard let custody = terms.custody else { return (totals.timestamp, .max) }
    guard Int128(amount) >= leastWithdrawal(under: custody) else { throw Rejection(.tooSmall) }
    // Both are at most 1e18.
    let own = outflow(owner).amount(on: today) + amount
    var waits = own >= custody.largeFrom && custody.delay > 0
    let all = waits ? 2 * amount : outflow(SystemAccount.withdrawals.id).amount(on: today) + amount
    // OUTFLOW-1: the sums that others withdraw can make a withdrawal wait, but do not have it refused.
    let isShared: Bool = rules.delaysWithdrawalsAcrossAccounts && custody.delay > 0 && !waits
    guard own <= custody.accountDaily, (isShared ? amount : all) <= custody.networkDaily else {
      throw Rejection(.dailyLimit)
    }
    if isShared { waits = all > custody.networkDaily || !takeInstantOutflow(amount, under: custody) }
    let from = totals.timestamp + (waits ? custody.delay : 0)
    return (from, from + custody.lifetime)
  }

  private var today: DayNumber { Self.day(of: totals.timestamp) }

  /// Real time, unlike the days of fees.
  private static func day(of time: Timestamp) -> DayNumber { DayNumber(truncatingIfNeeded: time / Duration64.day) }

  private func outflow(_ id: AccountID) -> OutflowRecord { tables.outflows[AccountKey(id)] ?? OutflowRecord() }

  private mutating func countOut(_ amount: Amount, of id: AccountID) {
    var record = outflow(id)
    record.open &+= 1
    if terms.custody != nil { (record.amount, record.day) = (record.amount(on: today) + amount, today) }
    tables.outflows.put(record, for: AccountKey(id))
  }

  /// CUSTODY-10: when limits begin, the day's open withdrawals count, because their return is subtracted like any other.
  mutating func countOpenWithdrawals() {
    let day = today
    for (_, record) in withdrawals(from: 0, limit: .max) {
      let authorised = record.isAuthorised(at: totals.timestamp) ? record.payableFrom : nil
      for (id, time) in [(ownerID(of: record.account), record.requested), (SystemAccount.withdrawals.id, authorised)]
      where time.map(Self.day) == day {
        tables.outflows.update(AccountKey(id)) { ($0.amount, $0.day) = ($0.amount(on: day) &+ record.amount, day) }
      }
    }
  }

  /// `back`: what comes back, and counted since that time.
  private mutating func countClosed(_ back: Amount, since time: Timestamp?, of id: AccountID) {
    var record = outflow(id)
    record.open &-= 1
    if terms.custody != nil, let time, record.day == Self.day(of: time) { record.amount &-= back }
    if record.open == 0, record.amount(on: today) == 0 {
      tables.outflows.remove(AccountKey(id))
    } else {
      tables.outflows.put(record, for: AccountKey(id))
    }
  }

  // MARK: Reading

  var payoutHold: PayoutHold? { PayoutHold(tables.sources) }

  /// RESUME-6: from a resumption until the custodian has reconciled.
  public var holdsPayouts: Bool { payoutHold != nil }

  /// Nil if there is no such withdrawal, or it is closed.
  public func withdrawal(_ number: UInt64) -> WithdrawalRecord? { tables.withdrawals[WithdrawalKey(number)] }

  /// Open withdrawals from a number on, ascending.
  public func withdrawals(from first: UInt64, limit: Int) -> [(number: UInt64, record: WithdrawalRecord)] {
    var numbers: [UInt64] = []
    tables.withdrawals.forEach { key, _, _ in if key.number >= first { numbers.append(key.number) } }
    return numbers.sorted().prefix(max(0, limit)).compactMap { number in
      withdrawal(number).map { (number, $0) }
    }
  }

  // MARK: Checks

  /// INV-25: counted again from the withdrawals.
  func checkOutflows() -> [Violation] {
    var open: [AccountID: UInt32] = [:]
    tables.withdrawals.forEach { _, _, record in
      for id in [ownerID(of: record.account), SystemAccount.withdrawals.id] { open[id, default: 0] += 1 }
    }
    var found: [Violation] = []
    tables.outflows.forEach { key, _, record in
      let counted = open.removeValue(forKey: key.id) ?? 0
      if counted != record.open || record.amount < 0 {
        found.append(Violation(invariant: 25, detail: "\(key.id) has \(counted) withdrawals, not \(record.open)"))
      }
    }
    for id in open.keys { found.append(Violation(invariant: 25, detail: "withdrawals of \(id) are not counted")) }
    return found
  }
}
