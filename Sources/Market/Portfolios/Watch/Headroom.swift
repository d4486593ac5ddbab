// How the engine uses the watch: which accounts new marks make due, and how long headroom excuses one (WATCH-1).
//
// After each round, default management asks `mayBeInBreach` for the accounts to check. For each that it finds safe, it
// calls `excuse` with the account's headroom. MarginWatch.swift defines the terms.

public import Ledger
import Primitives

extension Portfolios {
  /// What the margin's formula can add by rounding in one underlying, where it rounds seven times.
  private static var roundingPerUnderlying: Int { 8 }

  /// Follows new marks, and returns in ascending order every account that may be below its maintenance margin, may have
  /// ended a margin call, or is `watched`.
  ///
  /// `held` lists the contracts with open interest. `withDebtors` adds the traders who hold nothing and owe money, as
  /// an expiry can leave them.
  public mutating func mayBeInBreach(held: [InstrumentIndex], watched: [AccountKey], withDebtors: Bool)
    -> [AccountIndex]
  {
    // The drift does not measure the open gains that accounts have from trades, so those accounts are always due.
    var alwaysDue = watched
    tables.steps.trades.forEach { key, _, _ in alwaysDue.append(key) }
    for key in alwaysDue {
      if let account = find(key.id) { watch.markDue(account) }
    }
    cache.leaveAllCells()

    let profiles = profiles(of: held)
    var found: [AccountIndex] = []
    for account in watch.advance(profiles, marks, accounts: accounts.count) {
      if isSubjectToMargin(account, withDebtors: withDebtors) {
        found.append(account)
      } else {
        excuseUnlessInDebt(account)
      }
    }
    return found
  }

  /// The present profiles of the held contracts, from which the watch measures the drift.
  private func profiles(of held: [InstrumentIndex]) -> [(number: InstrumentIndex, profile: LotProfile)] {
    guard marks.era.checksSolvency, marks.era.hasMarginFloor else { return [] }
    return held.map { ($0, LotProfile(of: $0, firmMark: firmMark(of: $0), marks)) }
  }

  /// No price can hurt an account that holds nothing, so it is excused without an alarm. One that owes money stays due.
  @inline(__always) private mutating func excuseUnlessInDebt(_ account: AccountIndex) {
    guard marks.era.checksSolvency, marks.era.hasMarginFloor else { return }
    if cash(account) >= 0 { watch.excuse(account) }
  }

  /// Whether a round checks the account at all (rule 25). `withDebtors` is as in `mayBeInBreach`.
  public func isSubjectToMargin(_ account: AccountIndex, withDebtors: Bool) -> Bool {
    if self[account].holdingCount > 0 || record(account).marginCall { return true }
    return withDebtors && account.offset >= SystemAccount.count && cash(account) < 0
  }

  /// Starts to load what a check of these accounts will read, which lies all over memory. The second loop needs what
  /// the first has asked for, so the waits of all accounts overlap. It suits a few dozen accounts at a time.
  public func prefetch(_ group: ArraySlice<AccountIndex>) {
    for account in group {
      tables.accounts.prefetch(slot: self[account].slot)
      self[account].holdings.prefetch()
    }
    for account in group {
      for place in self[account].holdings { store.prefetch(place) }
    }
  }

  /// Leaves an account out of `mayBeInBreach` until prices could have used up its headroom. Call it only directly after
  /// `mayBeInBreach`, because the drift is counted from the marks of that call.
  public mutating func excuse(_ account: AccountIndex, headroom: Int128) {
    var notional: Int128 = 0
    var lots: Quantity = 0
    var heldUnderlyings: UInt64 = 0
    for place in self[account].holdings where store[place].quantity != 0 {
      let size = abs(store[place].quantity)
      let underlying = marks.lots[store[place].instrument].underlying
      notional += Int128(size) * Int128(marks.rates[underlying].index)
      lots &+= size
      heldUnderlyings |= 1 << underlying
    }

    // Rounding can use up a little headroom without any drift.
    let roundingOfLots = Int128(lots) * Int128(LotProfile.rounding)
    let roundingOfFormula = Int128(Self.roundingPerUnderlying * heldUnderlyings.nonzeroBitCount)
    let spare = headroom - roundingOfLots - roundingOfFormula
    guard spare >= 0 else { return }
    watch.excuse(account)

    // The underlyings share the budget by notional value, so each may drift by the same fraction of its index.
    let budget = Self.staggered(spare, for: account)
    for underlying in marks.rates.indices where heldUnderlyings & (1 << underlying) != 0 {
      let distance = budget * Int128(marks.rates[underlying].index) / max(1, notional)
      watch.setAlarm(of: account, in: underlying, after: Amount(clamping: distance))
    }
  }

  /// Between a half and all of the headroom, depending on the account's number, so that equal accounts do not fall due
  /// in the same round. The odd factor scatters neighbouring numbers over all 256 values.
  @inline(__always) private static func staggered(_ headroom: Int128, for account: AccountIndex) -> Int128 {
    let scatter = (account.offset &* 157) & 255
    return headroom * Int128(256 + scatter) / 512
  }

  // MARK: For parts that keep figures about accounts

  /// Has the account checked again, because something that another part keeps about it has changed.
  public mutating func markDue(_ account: AccountIndex) { watch.markDue(account) }

  /// A number that grows whenever the marks or the margin rates change, and with them every account's figures.
  public var valuationEpoch: UInt64 { marks.epoch }

  /// Returns the accounts whose cash, positions, orders or margin call have changed since the last call, possibly with
  /// repeats. Changes are noted only while the last call has asked for `more`.
  public mutating func takeChangedAccounts(more: Bool) -> [AccountIndex] {
    // A rollback may have removed an account since it changed.
    let count = accounts.count
    return watch.takeChanges(more: more).filter { $0.offset < count }
  }
}
