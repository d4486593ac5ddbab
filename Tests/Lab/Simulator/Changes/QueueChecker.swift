// What operators are promised about an approved change: it begins at once, a bad one holds it up for one attempt at most, and it
// ends with an outcome that matches the set.

import Governance
import Primitives
import Threshold

struct QueueChecker {
  /// A change begins in the block after its approval, or in the one after another's end.
  private static let idleBlocksMax: Int = 2

  /// For each change that waits for its first attempt, the others that have failed meanwhile.
  private var heldUpBy: [ChangeID: Set<ChangeID>] = [:]
  /// The blocks in a row in which a change could have begun and none was under way.
  private var idleBlocks: Int = 0

  mutating func check(_ step: ChangeStep, _ simulation: Simulation) {
    checkOutcomes(step, simulation)
    checkTurns(step, simulation)
    checkStart(step, simulation)
  }

  private func checkOutcomes(_ step: ChangeStep, _ simulation: Simulation) {
    for (id, record) in step.before.changes where record.approvedAt != nil && step.after.changes[id] == nil {
      switch step.outcomes.first(where: { $0.id == id })?.state {
      case .inForce, .dropped: break
      case .retrying, nil:
        simulation.violate("CHANGE-6: an approved change ends with an outcome", "height \(step.height)")
      }
    }
    let enacted = step.outcomes.filter { $0.state == .inForce }
    let isTold =
      enacted.isEmpty ? step.before.members == step.after.members : enacted.allSatisfy { shows($0, step.after) }
    if !isTold { simulation.violate("CHANGE-6: the outcomes match the set", "height \(step.height)") }
  }

  private func shows(_ outcome: ChangeOutcome, _ state: ChangeStep.State) -> Bool {
    func isAt(_ key: PublicKey, _ host: String) -> Bool { state.members.contains { $0.key == key && $0.host == host } }
    guard outcome.wasApproved else { return false }
    return switch outcome.change {
    case .add(let new): state.members.contains(new)
    case .remove(let old): !state.isMember(old)
    case .replace(let old, let new): !state.isMember(old) && state.members.contains(new)
    case .replaceKey(let old, let new): !state.isMember(old) && state.isMember(new)
    case .replaceKeyAndAddress(let old, let new, let host, _): !state.isMember(old) && isAt(new, host)
    case .address(let key, let host, _): isAt(key, host)
    case .data(let key, let data): state.members.contains { $0.key == key && $0.data == data }
    case .newGroupKey: true
    case .upgrade, .timedUpgrade, .parameter, .market, .operatorKey, .attestationKey: false
    }
  }

  /// A change that needs another one cannot go before it, so only those that fit the present set count.
  private mutating func checkTurns(_ step: ChangeStep, _ simulation: Simulation) {
    heldUpBy = heldUpBy.filter { step.before.changes[$0.key] != nil }
    guard step.before.keys.handover != nil,
      let failed = step.outcomes.first(where: { $0.failure != nil && step.before.changes[$0.id]?.scheduledAt != nil })
    else { return }
    // Present members who are absent would hold up any change.
    if let keys = failed.failure?.absentees, !keys.isEmpty, keys.allSatisfy(step.before.isMember) { return }
    for (id, record) in step.before.waiting where record.failures == 0 {
      guard step.before.members(after: record.change) != nil, !heldUpBy[id, default: []].insert(failed.id).inserted
      else { continue }
      simulation.violate(
        "CHANGE-5: a failing change holds another up for one attempt at most",
        "change \(id) behind \(failed.id) at height \(step.height)")
    }
  }

  /// REKEY-1 lets changes wait while there is no group key, and from a doubt about it until new shares sign.
  private mutating func checkStart(_ step: ChangeStep, _ simulation: Simulation) {
    let (state, keys) = (step.after, step.after.keys)
    let isIdle =
      keys.active != nil && !keys.areChangesPaused && !keys.replacement.isUnderWay && keys.successors == nil
      && step.outcomes.isEmpty && state.waiting.contains { state.members(after: $0.record.change) != nil }
    idleBlocks = isIdle ? idleBlocks + 1 : 0
    if idleBlocks > Self.idleBlocksMax {
      simulation.violate("CHANGE-2: an approved change begins at once", "height \(step.height)")
    }
  }
}
