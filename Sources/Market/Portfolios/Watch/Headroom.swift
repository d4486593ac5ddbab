// WATCH-1: which accounts new marks make due for a check, and how long an account's headroom excuses it.

public import Ledger
import Primitives

extension Portfolios {
  /// After new marks, ascending: every account that may be below its maintenance margin, may have ended a margin call or is `watched`.
  /// `withDebtors` adds traders who hold nothing and owe, as an expiry can leave them. `held`: the contracts with open interest.
  public mutating func mayBeInBreach(held: [InstrumentIndex], watched: [AccountKey], withDebtors: Bool)
    -> [AccountIndex]
  {
    var keys = watched
    tables.steps.trades.forEach { key, _, _ in keys.append(key) }
    for key in keys { if let account = find(key.id) { watch.markDue(account) } }
    cache.leaveAllCells()
    let profiles = profiles(of: held)
    var found: [AccountIndex] = []
    for account in watch.advance(profiles, marks, accounts: accounts.count) {
      if isSubjectToMargin(account, withDebtors: withDebtors) {
        found.append(account)
      } else if hasBounds, cash(account) >= 0 {
        watch.excuse(account)
      }
    }
    return found
  }

  /// Starts to load what a check of these accounts will read, which lies all over memory. Each loop needs what the one before it
  /// has asked for, so the waits of all accounts overlap. It suits a few dozen at a time.
  public func prefetch(_ group: ArraySlice<AccountIndex>) {
    for account in group {
      tables.accounts.prefetch(slot: self[account].slot)
      self[account].holdings.prefetch()
    }
    for account in group {
      for place in self[account].holdings { store.prefetch(place) }
    }
  }

  /// Whether rule 25 checks the account at all. See `mayBeInBreach`.
  public func isSubjectToMargin(_ account: AccountIndex, withDebtors: Bool) -> Bool {
    if self[account].holdingCount > 0 || record(account).marginCall { return true }
    return withDebtors && account.offset >= SystemAccount.count && cash(account) < 0
  }

  /// Has the account checked again, because something that another part keeps about it has changed.
  public mutating func markDue(_ account: AccountIndex) { watch.markDue(account) }

  /// Grows whenever the marks or the margin rates change, and with them every account's figures.
  public var valuationEpoch: UInt64 { marks.epoch }

  /// Returns the accounts whose cash, positions, orders or margin call have changed since the last call, with repeats. Changes are
  /// noted only while the last call has asked for `more`.
  public mutating func takeChangedAccounts(more: Bool) -> [AccountIndex] {
    let count = accounts.count
    return watch.takeChanges(more: more).filter { $0.offset < count }
  }

  private func profiles(of held: [InstrumentIndex]) -> [(number: InstrumentIndex, profile: LotProfile)] {
    hasBounds ? held.map { ($0, LotProfile(of: $0, firmMark: firmMark(of: $0), marks)) } : []
  }

  /// Leaves an account out of `mayBeInBreach` until prices could have used up its headroom, which its underlyings share by
  /// notional value. Call it only directly after `mayBeInBreach`, which measures the drift from these marks.
  public mutating func excuse(_ account: AccountIndex, headroom: Int128) {
    var (notional, lots, underlyings): (Int128, Quantity, UInt64) = (0, 0, 0)
    for place in self[account].holdings where store[place].quantity != 0 {
      let (size, underlying) = (abs(store[place].quantity), marks.lots[store[place].instrument].underlying)
      notional += Int128(size) * Int128(marks.rates[underlying].index)
      (lots, underlyings) = (lots &+ size, underlyings | 1 << underlying)
    }
    // The formula itself rounds seven times in each underlying.
    let spare = headroom - Int128(lots) * Int128(LotProfile.rounding) - Int128(8 * underlyings.nonzeroBitCount)
    guard spare >= 0 else { return }
    watch.excuse(account)
    // From a half to all of it, so that equal accounts do not fall due together.
    let share = spare * Int128(256 + account.offset &* 157 & 255) / 512
    for underlying in marks.rates.indices where underlyings & 1 << underlying != 0 {
      let distance = share * Int128(marks.rates[underlying].index) / max(1, notional)
      watch.setAlarm(of: account, in: underlying, after: Amount(clamping: distance))
    }
  }
}
