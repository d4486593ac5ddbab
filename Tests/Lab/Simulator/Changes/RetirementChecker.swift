// What the retirement of a group key promises (REKEY-4, REKEY-5): no key leaves with a share that still counts, a key that the
// state has named takes over, and the old key certifies it unless that key is lost.

import Clearing
import Execution
import Governance
import Ledger
import Primitives
import Threshold

struct RetirementChecker {
  /// Whether the latest hand-over began under rules that retire group keys.
  private var beganUnderRule: Bool = false
  /// The key that the state has named and that does not sign yet, with the block that named it.
  private var promise: (next: NextKeyRecord, height: Height, time: Timestamp)?

  /// `state` is the one after the block, and `time` the block's.
  mutating func check(_ step: ChangeStep, at time: Timestamp, in state: BlockExecutor, _ simulation: Simulation) {
    if step.before.keys.successors == nil { beganUnderRule = step.before.rules.retiresGroupKeys }
    guard let oldKey = step.before.keys.active?.groupKey else { return }
    if let next = state.system.tables.nextKeys[RetiringKey(oldKey)] {
      promise = promise ?? (next, step.height, time)
      if next != promise?.next { simulation.violate("REKEY-5: a key names one successor", "height \(step.height)") }
    }
    guard step.before.keys.successors != nil, step.after.keys.handover == nil else { return }
    checkFreshness(step, oldKey: oldKey, simulation)
    checkSuccession(step, oldKey: oldKey, at: time, in: state, simulation)
    promise = nil
  }

  private func checkFreshness(_ step: ChangeStep, oldKey: PublicKey, _ simulation: Simulation) {
    let hasLeft = step.before.members.contains { !step.after.isMember($0.key) }
    let wasAskedFor = step.outcomes.contains { $0.state == .inForce && $0.change == .newGroupKey }
    let isDue = beganUnderRule && (hasLeft || wasAskedFor)
    guard isDue != (step.after.keys.active?.groupKey != oldKey) else { return }
    simulation.violate(
      isDue
        ? "REKEY-4: a set that a key has left has a fresh group key" : "CHANGE-4: any other change keeps the group key",
      "height \(step.height)")
  }

  private func checkSuccession(
    _ step: ChangeStep, oldKey: PublicKey, at time: Timestamp, in state: BlockExecutor, _ simulation: Simulation
  ) {
    guard step.after.keys.active?.groupKey == promise?.next.newKey ?? oldKey else {
      return simulation.violate("REKEY-5: the key that the state has named takes over", "height \(step.height)")
    }
    guard let promise else { return }
    if !state.clearing.isCommitteeInstalled(at: step.height) {
      simulation.violate("REKEY-4: a fresh key begins a committee", "height \(step.height)")
    }
    if let certified = state.system.tables.certifiedSuccessions[GenerationKey(promise.next.generation)] {
      let isTrue =
        certified.oldKey == oldKey && certified.next == promise.next && certified.isSigned(chain: step.after.keys.chain)
      if !isTrue { simulation.violate("REKEY-5: the state keeps only true certificates", "height \(step.height)") }
      return
    }
    // A few certificates may have been made by nodes that crashed before their entries were ordered.
    let window = promise.height..<step.height
    let certificates = window.count { simulation.thresholdChecker.certified.contains($0) }
    let patience = state.clearing.parameter(.rekeySeconds) * Duration64.second
    if time - promise.time < patience || 4 * certificates >= window.count {
      simulation.violate(
        "REKEY-5: a succession is certified unless the old key is lost",
        "height \(step.height), after \(window.count) blocks with \(certificates) certificates")
    }
  }
}
