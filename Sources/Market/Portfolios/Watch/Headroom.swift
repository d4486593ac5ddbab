// WATCH-1: bounds on an account's margin that need no prices between the scenarios, and how long they excuse it from checks.

public import Ledger
import Primitives

/// Of the positions alone (COVER-1).
public struct MarginBounds: Sendable {
  /// At the marks, and without a net open gain.
  public fileprivate(set) var equity: Int128 = 0
  public fileprivate(set) var sureEquity: Int128 = 0
  public internal(set) var maintenanceMin: Int128 = 0
  var maintenanceMax: Int128 = 0
  public internal(set) var stopMax: Int128 = 0

  /// Unless it is negative, the account is neither in breach nor in debt.
  public var headroom: Int128 { sureEquity - maintenanceMax }
}

extension Portfolios {
  /// After new marks, ascending: every account that may be below its maintenance margin, is in a margin call or is `watched`.
  /// `withDebtors` adds traders who hold nothing and owe, as an expiry can leave them. `held`: the contracts with open interest.
  public mutating func mayBeInBreach(held: [InstrumentIndex], watched: [AccountKey], withDebtors: Bool)
    -> [AccountIndex]
  {
    var keys = watched
    tables.steps.trades.forEach { key, _, _ in keys.append(key) }
    for key in keys { if let account = find(key.id) { watch.markDue(account) } }
    cache.leaveAllCells()
    let (firstDebtor, profiles) = (withDebtors ? SystemAccount.allCases.count : .max, profiles(of: held))
    var found: [AccountIndex] = []
    for account in watch.advance(profiles, marks, accounts: accounts.count) {
      if self[account].holdingCount > 0 || record(account).marginCall
        || account.offset >= firstDebtor && cash(account) < 0
      {
        found.append(account)
      } else if hasBounds, cash(account) >= 0 {
        watch.excuse(account)
      }
    }
    return found
  }

  /// Before version 4, open orders count in the maintenance margin.
  private var hasBounds: Bool { marks.stopStage != .scenarios && marks.stage != .scenarios }

  private func profiles(of held: [InstrumentIndex]) -> [(number: InstrumentIndex, profile: LotProfile)] {
    hasBounds ? held.map { ($0, LotProfile(of: $0, firmMark: firmMark(of: $0), marks)) } : []
  }

  /// Nil for an account whose standing depends on more than its cash and positions. Unless `isClose`, hedges are ignored where
  /// that leaves ample headroom.
  public mutating func bounds(of account: AccountIndex, isClose: Bool) -> MarginBounds? {
    guard hasBounds, !self[account].id.isPool, tables.steps.isEmpty || !tables.steps.trades.contains(self[account].key)
    else { return nil }
    var bounds = MarginBounds()
    bounds.equity = Int128(equity(account))
    bounds.sureEquity = bounds.equity - Int128(max(0, openGain(account)))
    if isCollateralised(account) {
      let (spare, naked) = collateral(of: account, after: nil)
      return spare >= 0 && naked == 0 ? bounds : nil
    }
    if !isClose, case let most = Self.grossMargin(of: accounts[account.offset].holdings, in: store, &marks),
      most + most / 2 <= bounds.sureEquity
    {
      (bounds.maintenanceMax, bounds.stopMax) = (most, most)
      return bounds
    }
    for underlying in marks.rates.indices where cache.entry(account, underlying) != nil {
      let entry = builtPositions(account, underlying)
      cache.add(entry, to: &bounds, &marks)
    }
    return bounds
  }

  /// The initial margin if no position hedged another.
  static func grossMargin(of places: HoldingPlaces, in store: HoldingStore, _ marks: inout Marks) -> Int128 {
    var sum: Int128 = 0
    for place in places where store[place].quantity != 0 {
      sum += marks.need(store[place].instrument, lots: store[place].quantity, price: nil)
    }
    return sum
  }

  /// Leaves an account out of `mayBeInBreach` until prices could have used up its headroom, which its underlyings share by notional value.
  public mutating func excuse(_ account: AccountIndex, within bounds: MarginBounds) {
    var (notional, lots, underlyings): (Int128, Quantity, UInt64) = (0, 0, 0)
    for place in self[account].holdings where store[place].quantity != 0 {
      let (size, underlying) = (abs(store[place].quantity), marks.lots[store[place].instrument].underlying)
      notional += Int128(size) * Int128(marks.rates[underlying].index)
      (lots, underlyings) = (lots &+ size, underlyings | 1 << underlying)
    }
    // The formula itself rounds seven times in each underlying.
    let spare = bounds.headroom - Int128(lots) * Int128(LotProfile.rounding) - Int128(8 * underlyings.nonzeroBitCount)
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
