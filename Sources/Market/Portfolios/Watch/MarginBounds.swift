// WATCH-1: bounds on an account's margins that need no prices between the scenarios.
//
// A crash asks for the bounds of very many accounts in one block. So they come from one pass over an account's positions, which
// builds no risk cell and writes to no cache.

import CScenarios
import Ledger
import Primitives

/// Of the positions alone (COVER-1).
public struct MarginBounds: Sendable {
  /// At the marks, and without a net open gain.
  public fileprivate(set) var equity: Int128 = 0
  public fileprivate(set) var sureEquity: Int128 = 0
  public fileprivate(set) var maintenanceMin: Int128 = 0
  public fileprivate(set) var maintenanceMax: Int128 = 0
  public fileprivate(set) var stopMax: Int128 = 0
  /// At most the initial margin without its raise, whatever orders the account has.
  public fileprivate(set) var initialMin: Int128 = 0
  /// The maintenance margin of rule 23 alone. It is exact, and zero in bounds that ignore hedges or rest on collateral.
  public fileprivate(set) var scenarioMaintenance: Int128 = 0

  /// Unless it is negative, the account is neither in breach nor in debt.
  public var headroom: Int128 { sureEquity - maintenanceMax }
}

/// Sums the scenarios of one account after another. It keeps only its memory between them.
struct ScenarioSums: Sendable {
  private var positions: [scenario_position] = []
  private var expiries: [TermPart] = []

  /// Adds the margins of the positions in one underlying. Between the scenarios they lose at most their sag more (MARGIN-2).
  fileprivate mutating func add(
    _ places: HoldingPlaces, in underlying: Int, of store: HoldingStore, _ marks: Marks,
    to bounds: inout MarginBounds
  ) {
    let sums = collect(places, in: underlying, of: store, marks)
    let (loss, nearbyLoss) = losses(marks)
    let worst = WorstLoss(positions: loss, withOrders: loss).raised(to: sums.term.worst)
    let rates = marks.rates[underlying]
    var low = rates.margin(of: sums, losing: worst)
    bounds.scenarioMaintenance += low.maintenance

    var high = low
    let nearby = Int128(nearbyLoss) + Int128(sums.charges.sag)
    high.maintenance = max(low.maintenance, max(nearby, rates.maintenance(for: worst.adding(sums.charges.sag))))
    low.limitToPremiums(of: sums)
    high.limitToPremiums(of: sums)
    bounds.initialMin += low.risk + low.haircut
    bounds.maintenanceMin += low.maintenance
    bounds.maintenanceMax += high.maintenance
    bounds.stopMax += min(high.maintenance, max(nearby, Int128((Amount(clamping: high.maintenance) / 3) + 1)))
  }

  /// Lists the positions, and returns the sums that do not depend on the scenario.
  private mutating func collect(
    _ places: HoldingPlaces, in underlying: Int, of store: HoldingStore, _ marks: Marks
  ) -> CellSums {
    positions.removeAll(keepingCapacity: true)
    expiries.removeAll(keepingCapacity: true)
    var sums = CellSums()
    for place in places {
      let held = store[place]
      let lot = marks.lots[held.instrument]
      guard held.quantity != 0, lot.underlying == underlying else { continue }
      sums.hold(held.quantity, paid: held.entry, lot)
      sums.charges.add(held.quantity > 0 ? lot.bought : lot.sold, times: abs(held.quantity))
      positions.append(scenario_position(lots: held.quantity, first: held.instrument.offset * Marks.scenarios))
      // Neighbours are mostly of one expiry, so the search begins with the latest.
      let index = expiries.lastIndex { $0.expiry == lot.term.expiry } ?? expiries.count
      if index == expiries.count { expiries.append(TermPart(expiry: lot.term.expiry)) }
      expiries[index].add(lot.term, times: held.quantity)
    }
    for part in expiries {
      var risk = ExpiryRisk(expiry: part.expiry)
      risk.hold(1, part)
      sums.term.replace(ExpiryRisk(expiry: part.expiry), by: risk)
    }
    return sums
  }

  /// What the listed positions lose in their worst scenario, and at the ends of the `PriceInterval.nearby`.
  private func losses(_ marks: Marks) -> (worst: Amount, nearby: Amount) {
    withUnsafeTemporaryAllocation(of: Amount.self, capacity: Marks.scenarios) { gains in
      guard let first = gains.baseAddress else { return (0, 0) }
      marks.lots.withChanges {
        scenario_backend_fastest().pointee.sum(first, $0.baseAddress, positions, positions.count)
      }
      var least: Amount = 0
      for gain in gains { least = min(least, gain) }
      let nearby = min(0, gains[StrikePrices.now - 3], gains[StrikePrices.now + 3])
      return (0 &- least, 0 &- nearby)
    }
  }
}

extension Portfolios {
  /// Before version 4, open orders count in the maintenance margin.
  var hasBounds: Bool { marks.era.checksSolvency && marks.era.hasMarginFloor }

  /// Nil for an account whose standing depends on more than its cash and positions. Unless `isClose`, hedges are ignored where
  /// that leaves ample headroom.
  public mutating func bounds(of account: AccountIndex, isClose: Bool) -> MarginBounds? {
    guard hasBounds, !self[account].id.isPool, tables.steps.isEmpty || !tables.steps.trades.contains(self[account].key)
    else { return nil }
    var (bounds, underlyings) = equityBounds(of: account)
    if isCollateralised(account) {
      let (spare, naked) = collateral(of: account, after: nil)
      return spare >= 0 && naked == 0 ? bounds : nil
    }
    if !isClose, case let most = Self.grossMargin(of: accounts[account.offset].holdings, in: store, &marks),
      most + most >> 1 <= bounds.sureEquity
    {
      (bounds.maintenanceMax, bounds.stopMax) = (most, most)
      return bounds
    }
    addMargins(of: account, in: underlyings, to: &bounds)
    return bounds
  }

  /// The figures of any account as if it had portfolio margin. They tell how well it is covered, and prove nothing.
  public mutating func scenarioFigures(of account: AccountIndex) -> MarginBounds {
    var (bounds, underlyings) = equityBounds(of: account)
    addMargins(of: account, in: underlyings, to: &bounds)
    return bounds
  }

  /// Bounds without any margin yet, and a bit for each underlying in which the account has a position.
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
    for underlying in marks.rates.indices where underlyings & 1 << underlying != 0 {
      scenarioSums.add(accounts[account.offset].holdings, in: underlying, of: store, marks, to: &bounds)
    }
  }

  /// The initial margin if no position hedged another.
  static func grossMargin(of places: HoldingPlaces, in store: HoldingStore, _ marks: inout Marks) -> Int128 {
    var sum: Int128 = 0
    for place in places where store[place].quantity != 0 {
      sum += marks.need(store[place].instrument, lots: store[place].quantity, price: nil)
    }
    return sum
  }
}
