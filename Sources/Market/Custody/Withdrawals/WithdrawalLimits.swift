// Which withdrawals are refused and which have to wait, and the daily totals that decide it. They bound what a stolen key takes.
//
// An owner has at most 16 open withdrawals. Where there are custody terms, a withdrawal has a minimum, and each owner and the
// whole network have a limit for each day (UTC). What returns on the same day no longer counts (CUSTODY-5).
//
// Once an owner's total of the day is large, its withdrawals wait. For the network they count on the day of their authorisation,
// so one that can still be cancelled is in nobody's way (CUSTODY-6).

import Ledger
public import MarketState
public import Primitives

/// The times between which a withdrawal may be paid.
struct PaymentPeriod {
  let from: Timestamp
  let until: Timestamp
}

extension Custody {
  /// The network's totals are kept like an owner's, under the id of the house's withdrawals account.
  public static var networkID: AccountID { SystemAccount.withdrawals.id }

  /// Checks a request against the limits, and counts it towards them. Nothing has changed when this throws.
  mutating func admitWithdrawal(of amount: Amount, by owner: AccountID, in market: MarketState) throws(Rejection)
    -> PaymentPeriod
  {
    guard tables.withdrawals.count < Limits.maxPendingWithdrawals,
      outflow(of: owner).open < Limits.maxWithdrawalsOfOwner
    else { throw Rejection(.limitReached) }
    let period = try paymentPeriod(for: amount, of: owner, in: market)
    let authorisedAmount = period.from > market.now ? 0 : amount
    countOpened(amount, for: owner, in: market)
    countOpened(authorisedAmount, for: Self.networkID, in: market)
    return period
  }

  /// Applies the minimum and the daily limits (CUSTODY-5), and decides whether the withdrawal waits (CUSTODY-6).
  private mutating func paymentPeriod(for amount: Amount, of owner: AccountID, in market: MarketState)
    throws(Rejection) -> PaymentPeriod
  {
    guard let terms = market.terms.custody else { return PaymentPeriod(from: market.now, until: .max) }
    guard Int128(amount) >= minimumWithdrawal(under: terms, in: market) else { throw Rejection(.tooSmall) }
    let today = Self.day(of: market.now)
    // Both terms of each sum are at most 1e18, so it cannot overflow.
    let ownerTotal = outflow(of: owner).amount(on: today) + amount
    guard ownerTotal <= terms.accountDaily else { throw Rejection(.dailyLimit) }

    let waits: Bool
    if ownerTotal >= terms.largeFrom, terms.delay > 0 {
      // A large withdrawal has to fit into the half of a later day that large ones get.
      guard 2 * amount <= terms.networkDaily else { throw Rejection(.dailyLimit) }
      waits = true
    } else {
      let networkTotal = outflow(of: Self.networkID).amount(on: today) + amount
      waits = try waitsForNetwork(amount, networkTotal: networkTotal, under: terms, in: market)
    }
    let from = market.now + (waits ? terms.delay : 0)
    return PaymentPeriod(from: from, until: from + terms.lifetime)
  }

  /// Applies the network's limits to a withdrawal that its owner's total does not delay, and returns whether they make it
  /// wait. If it need not wait, it has taken its part of the instant allowance (OUTFLOW-1).
  ///
  /// - Parameter networkTotal: The network's total of the day, with this withdrawal.
  private mutating func waitsForNetwork(
    _ amount: Amount, networkTotal: Amount, under terms: CustodyTerms, in market: MarketState
  ) throws(Rejection) -> Bool {
    guard market.era.rules.delaysWithdrawalsAcrossAccounts else {
      return try EarlierRules.waitsForNetwork(networkTotal: networkTotal, under: terms)
    }
    guard terms.delay > 0 else {
      // Nothing can wait in a market without a delay, so what does not fit into the day is refused.
      guard networkTotal <= terms.networkDaily else { throw Rejection(.dailyLimit) }
      return false
    }
    // What others withdraw can make this one wait, but cannot have it refused.
    guard amount <= terms.networkDaily else { throw Rejection(.dailyLimit) }
    return networkTotal > terms.networkDaily || !takeInstantOutflow(amount, under: terms, in: market)
  }

  /// How often the minimum has doubled when all the network's slots for withdrawals are taken.
  private static let minimumDoublings: Int = 10

  /// The minimum doubles with each tenth of the slots that is taken. Waiting requests can be cancelled and renewed for ever, so
  /// at a fixed minimum a modest sum would keep every slot occupied (OUTFLOW-1).
  private func minimumWithdrawal(under terms: CustodyTerms, in market: MarketState) -> Int128 {
    guard market.era.rules.delaysWithdrawalsAcrossAccounts else { return Int128(terms.least) }
    let doublings = Self.minimumDoublings * tables.withdrawals.count / Limits.maxPendingWithdrawals
    return Int128(terms.least) << doublings
  }

  // MARK: Daily totals

  /// These days are in real time, unlike the days of fees.
  static func day(of time: Timestamp) -> DayNumber { DayNumber(truncatingIfNeeded: time / Duration64.day) }

  func outflow(of id: AccountID) -> OutflowRecord { tables.outflows[AccountKey(id)] ?? OutflowRecord() }

  private mutating func countOpened(_ amount: Amount, for id: AccountID, in market: MarketState) {
    var record = outflow(of: id)
    record.open &+= 1
    if market.terms.custody != nil { record.add(amount, on: Self.day(of: market.now)) }
    tables.outflows.put(record, for: AccountKey(id))
  }

  /// Counts a withdrawal that has waited towards the network's total, on the day of its authorisation.
  mutating func countAuthorised(_ amount: Amount, at now: Timestamp) {
    var record = outflow(of: Self.networkID)
    record.add(amount, on: Self.day(of: now))
    tables.outflows.put(record, for: AccountKey(Self.networkID))
  }

  /// Frees a withdrawal's slots. If it was not paid, it also leaves the totals in which it had counted.
  mutating func countClosed(_ withdrawal: WithdrawalRecord, paid: Bool, in market: MarketState) {
    let authorised = withdrawal.authorisationTime(knownAt: market.now)
    let returned = paid ? 0 : withdrawal.amount
    let owner = market.ownerID(of: withdrawal.account)
    countClosed(returning: returned, countedAt: withdrawal.requested, for: owner, in: market)
    countClosed(returning: returned, countedAt: authorised, for: Self.networkID, in: market)
  }

  private mutating func countClosed(
    returning returned: Amount, countedAt time: Timestamp?, for id: AccountID, in market: MarketState
  ) {
    var record = outflow(of: id)
    record.open &-= 1
    if market.terms.custody != nil, let time, record.day == Self.day(of: time) { record.amount &-= returned }
    if record.open == 0, record.amount(on: Self.day(of: market.now)) == 0 {
      tables.outflows.remove(AccountKey(id))
    } else {
      tables.outflows.put(record, for: AccountKey(id))
    }
  }

  /// Call this when a market first gets custody terms. The day's open withdrawals have to count, because their return is
  /// subtracted like any other (CUSTODY-10).
  public mutating func countOpenWithdrawals(in market: MarketState) {
    let today = Self.day(of: market.now)
    for (_, record) in withdrawals(from: 0, limit: .max) {
      if Self.day(of: record.requested) == today {
        countRetroactively(record.amount, for: market.ownerID(of: record.account), on: today)
      }
      if let authorised = record.authorisationTime(knownAt: market.now), Self.day(of: authorised) == today {
        countRetroactively(record.amount, for: Self.networkID, on: today)
      }
    }
  }

  /// No limit has bounded these amounts, so their sum must not trap.
  private mutating func countRetroactively(_ amount: Amount, for id: AccountID, on day: DayNumber) {
    tables.outflows.update(AccountKey(id)) { record in
      record.amount = record.amount(on: day) &+ amount
      record.day = day
    }
  }
}

extension OutflowRecord {
  /// Adds to a day's total, which replaces that of an earlier day.
  fileprivate mutating func add(_ more: Amount, on today: DayNumber) {
    amount = amount(on: today) + more
    day = today
  }
}

extension WithdrawalRecord {
  /// When it was authorised, or nil if it still waits.
  fileprivate func authorisationTime(knownAt now: Timestamp) -> Timestamp? { isAuthorised(at: now) ? payableFrom : nil }
}
