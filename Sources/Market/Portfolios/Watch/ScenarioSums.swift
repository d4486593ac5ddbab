// The close bounds on the margins of an account's positions in one underlying (WATCH-1).
//
// It sums the positions' scenarios and applies `MarginRates.margin`, as the exact margin does. The exact margin then
// looks between the scenarios. Here that step is bounded instead: the positions lose at least as much as in the
// scenarios, and at most their sag more (MARGIN-2). A change of the floor or of the stop level must be followed here.

import CScenarios
import Primitives

/// Sums the scenarios of one account after another. Between accounts it keeps only the memory of its arrays.
struct ScenarioSums: Sendable {
  /// The positions that are being summed, in the form that the vector loops take.
  private var positions: [scenario_position] = []
  /// Their sum in each expiry.
  private var expiries: [TermPart] = []

  /// Adds to `bounds` the margins of those holdings at `places` that are positions in one underlying.
  mutating func add(
    _ places: HoldingPlaces, in underlying: Int, of store: HoldingStore, shapes: SmileShapeScope, _ marks: Marks,
    to bounds: inout MarginBounds
  ) {
    let sums = collect(places, in: underlying, of: store, marks)
    let losses = losses(marks)
    let worst = WorstLoss(positions: losses.worst, withOrders: losses.worst).raised(to: sums.term.worst)
    let rates = marks.rates[underlying]
    var lower = rates.margin(of: sums, losing: worst.raised(to: sums.term.shapeLoss(in: shapes)))
    bounds.scenarioMaintenance += lower.maintenance

    // The maintenance margin can be raised by its floor (MARGIN-1), and to the loss close to the present price
    // (STOP-1).
    var upper = lower
    let nearbyLossMax = Int128(losses.nearby) + Int128(sums.charges.sag)
    let floorMax = rates.maintenance(for: worst.adding(sums.charges.sag))
    upper.maintenance = max(lower.maintenance, max(nearbyLossMax, floorMax))
    lower.limitToPremiums(of: sums)
    upper.limitToPremiums(of: sums)
    invariant(lower.maintenance <= upper.maintenance, "the bounds on a maintenance margin are crossed")

    bounds.initialMin += lower.risk + lower.haircut
    bounds.maintenanceMin += lower.maintenance
    bounds.maintenanceMax += upper.maintenance
    // The stop level is a third of the maintenance margin, or the nearby loss if that is more.
    let thirdMax = Int128(Amount(clamping: upper.maintenance) / 3 + 1)
    bounds.stopMax += min(upper.maintenance, max(nearbyLossMax, thirdMax))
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
      // Neighbours are mostly of one expiry, so the search begins with the one that was added last.
      let index = expiries.lastIndex { $0.expiry == lot.term.expiry } ?? expiries.count
      if index == expiries.count { expiries.append(TermPart(expiry: lot.term.expiry)) }
      expiries[index].add(lot.term, times: held.quantity)
    }
    for part in expiries {
      var risk = ExpiryRisk(expiry: part.expiry)
      risk.hold(1, part)
      sums.term.add(risk)
    }
    return sums
  }

  /// What the listed positions lose in their worst scenario, and in the worse of the two scenarios at the ends of
  /// `PriceInterval.nearby`. A gain counts as no loss.
  private func losses(_ marks: Marks) -> (worst: Amount, nearby: Amount) {
    withUnsafeTemporaryAllocation(of: Amount.self, capacity: Marks.scenarios) { gains in
      guard let first = gains.baseAddress else { return (0, 0) }
      marks.lots.withChanges {
        scenario_backend_fastest().pointee.sum(first, $0.baseAddress, positions, positions.count)
      }
      var leastGain: Amount = 0
      for gain in gains { leastGain = min(leastGain, gain) }
      let leastNearbyGain = min(0, gains[ScenarioSlot.quarterDown], gains[ScenarioSlot.quarterUp])
      return (0 &- leastGain, 0 &- leastNearbyGain)
    }
  }
}
