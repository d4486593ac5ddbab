// Cheap bounds on an account's margins, which decide most checks without the exact figures (WATCH-1).
//
// A crash asks about very many accounts in one block. So the bounds come from one pass over an account's positions,
// which builds no cell and prices no node between the scenarios. They come in two grades. The rough one adds up what
// each position needs by itself, and will do for an account with ample equity. The close one sums the scenarios
// (ScenarioSums.swift), and is uncertain only by the sag of long options.

import Ledger

/// An account's equity, and bounds on the margins of its positions. Open orders do not count (COVER-1).
public struct MarginBounds: Sendable {
  /// The equity at the marks.
  public internal(set) var equity: Int128 = 0
  /// The equity without a net open gain, which is a gain that no usable price has confirmed yet (CHARGE-1).
  public internal(set) var sureEquity: Int128 = 0
  /// The maintenance margin lies between these two.
  public internal(set) var maintenanceMin: Int128 = 0
  public internal(set) var maintenanceMax: Int128 = 0
  /// An upper bound on the stop level, below which an account is cured at once (STOP-1).
  public internal(set) var stopMax: Int128 = 0
  /// A lower bound on the initial margin without its raise, whatever orders the account has.
  public internal(set) var initialMin: Int128 = 0
  /// The maintenance margin of rule 23 alone, without the floor and the limit for long options. It is exact in close
  /// bounds, and zero in rough ones and in those of a fully collateralised account.
  public internal(set) var scenarioMaintenance: Int128 = 0

  /// Unless this is negative, the account is neither in breach nor in debt.
  public var headroom: Int128 { sureEquity - maintenanceMax }
}

extension Portfolios {
  /// The bounds of an account, or nil if its standing depends on more than its cash and positions, so that only an
  /// exact check will do. Unless `isClose` is true, the bounds are rough where that leaves ample headroom.
  public mutating func bounds(of account: AccountIndex, isClose: Bool) -> MarginBounds? {
    guard marks.era.checksSolvency, marks.era.hasMarginFloor else { return nil }
    // The bounds know neither a pool's private book nor the open gains that an account has from trades.
    guard !self[account].id.isPool else { return nil }
    guard tables.steps.isEmpty || !tables.steps.trades.contains(self[account].key) else { return nil }

    var (bounds, heldUnderlyings) = equityBounds(of: account)
    if isCollateralised(account) {
      // Such an account has no maintenance margin as long as its cash covers the worst case.
      let (spare, naked) = collateral(of: account, after: nil)
      return spare >= 0 && naked == 0 ? bounds : nil
    }
    if !isClose {
      let gross = Self.grossMargin(of: accounts[account.offset].holdings, in: store, &marks)
      // With less than one and a half times that, close bounds are worth their cost, because they excuse for longer.
      if gross + (gross >> 1) <= bounds.sureEquity {
        bounds.maintenanceMax = gross
        bounds.stopMax = gross
        return bounds
      }
    }
    addMargins(of: account, in: heldUnderlyings, to: &bounds)
    return bounds
  }

  /// The close figures of any account, as if it had portfolio margin. They tell how well it is covered, but they prove
  /// nothing about an account for which `bounds` returns nil.
  public mutating func scenarioFigures(of account: AccountIndex) -> MarginBounds {
    var (bounds, heldUnderlyings) = equityBounds(of: account)
    addMargins(of: account, in: heldUnderlyings, to: &bounds)
    return bounds
  }

  /// Returns bounds that have only the equity so far, and a bit for each underlying in which the account has a
  /// position.
  private mutating func equityBounds(of account: AccountIndex) -> (bounds: MarginBounds, underlyings: UInt64) {
    var equity = cash(account)
    var underlyings: UInt64 = 0
    for place in self[account].holdings where store[place].quantity != 0 {
      let held = store[place]
      equity &+= marks.lots[held.instrument].value(of: held.quantity, paid: held.entry)
      underlyings |= 1 &<< UInt64(marks.lots[held.instrument].underlying)
    }
    var bounds = MarginBounds()
    bounds.equity = Int128(equity)
    bounds.sureEquity = bounds.equity - Int128(max(0, openGain(account)))
    return (bounds, underlyings)
  }

  private mutating func addMargins(of account: AccountIndex, in underlyings: UInt64, to bounds: inout MarginBounds) {
    let shapes = smileShapeScope(of: account, .maintenance)
    for underlying in marks.rates.indices where underlyings & (1 << underlying) != 0 {
      scenarioSums.add(accounts[account.offset].holdings, in: underlying, of: store, shapes: shapes, marks, to: &bounds)
    }
  }

  /// The *gross margin* is the sum of what the positions need by themselves, as if none hedged another. It is never
  /// less than their initial margin.
  static func grossMargin(of places: HoldingPlaces, in store: HoldingStore, _ marks: inout Marks) -> Int128 {
    var sum: Int128 = 0
    for place in places where store[place].quantity != 0 {
      sum += marks.need(store[place].instrument, lots: store[place].quantity, price: nil)
    }
    return sum
  }
}
