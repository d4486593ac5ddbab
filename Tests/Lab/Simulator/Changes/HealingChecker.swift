// What healing promises: it takes no seat from a validator that did nothing wrong, and gives no operator too many.

import Clearing
import Governance
import Primitives
import Threshold

enum HealingChecker {
  /// `clearing` is the state after the step.
  static func check(
    _ step: ChangeStep, _ clearing: @autoclosure () -> ClearingHouse, _ troubles: TroubleLog, _ simulation: Simulation
  ) {
    for (id, record) in step.after.changes where record.cause == .health && step.before.changes[id] == nil {
      guard let leaver = record.change.leaver else { continue }
      checkLeaver(leaver, faults: clearing().faults(of: leaver), at: step.height, troubles, simulation)
    }
    for outcome in step.outcomes where outcome.cause == .health && outcome.state == .inForce {
      // What version 4 has decided stands.
      guard let newcomer = outcome.change.newcomer, step.before.keys.handover != nil else { continue }
      checkSeats(of: newcomer.data.operatorName, step, simulation)
    }
  }

  /// A machine that is well can still be slow, or be told to withhold its prices.
  private static func checkLeaver(
    _ key: PublicKey, faults: HealthFaults, at height: Height, _ troubles: TroubleLog, _ simulation: Simulation
  ) {
    let withholdsPrices = simulation.machines(of: key).contains(
      where: simulation.options.load.withholdingPrices.contains)
    guard troubles.wasWell(key, since: 0, simulation), !faults.contains(.late), !withholdsPrices else { return }
    simulation.violate("CHANGE-7: an honest, running validator is not healed away", "height \(height): \(faults.names)")
  }

  /// An operator that had too many seats already may keep them.
  private static func checkSeats(of name: String, _ step: ChangeStep, _ simulation: Simulation) {
    func surplus(in members: [Validator]) -> Int {
      members.count { $0.data.operatorName == name } - Checker.Sizes(n: members.count).f
    }
    let (before, after) = (surplus(in: step.before.members), surplus(in: step.after.members))
    let fillsVacancy = step.after.members.count > step.before.members.count
    guard !name.isEmpty, after > 0, before <= 0 || (after > before && !fillsVacancy) else { return }
    simulation.violate("HEAL-2: healing gives no operator more than f seats", "\(name) at height \(step.height)")
  }
}
