// What a hand-over promises: shares that exist on the successors' disks, a quorum that can vote, and time for a locked batch.
// `RetirementChecker` has the promises about the group key.

import Governance
import Primitives
import Sodium
import Threshold

struct HandoverChecker {
  /// The public shares whose secrets each identity has ever had in its file of secrets.
  private var held: [PublicKey: Set<PointEncoding>] = [:]
  /// The block from which the successors have had their shares.
  private var provenAt: Height?

  mutating func sees(secrets: SecretBytes, of identity: PublicKey) {
    guard let keeper = ShareKeeper(contents: secrets) else { return }
    for epoch in keeper.epochs {
      if let share = keeper.share(of: epoch)?.timesBase() { held[identity, default: []].insert(share) }
    }
  }

  mutating func check(_ step: ChangeStep, _ simulation: Simulation) {
    if step.handsOver {
      checkShares(step, simulation)
      checkVoters(step, simulation)
      checkLock(step, simulation)
    }
    provenAt = HandoverStage(of: step.after.keys) == .proven ? provenAt ?? step.height : nil
  }

  /// A Byzantine member counts as a holder if it has a public share, because its secret may be kept outside its replica.
  private func checkShares(_ step: ChangeStep, _ simulation: Simulation) {
    let members = step.after.members.map(\.key)
    let holders = zip(members, step.after.keys.active?.publicShares ?? []).filter { key, share in
      guard let share, !simulation.machines(of: key).isEmpty else { return false }
      return !simulation.isHonest(key) || held[key]?.contains(share) == true
    }
    .map(\.0)
    if let newcomer = members.first(where: { !step.before.isMember($0) && !holders.contains($0) }) {
      simulation.violate("CHANGE-3: a newcomer holds a share", "height \(step.height), key \(newcomer.hex)")
    }
    if holders.count < Checker.Sizes(n: members.count).quorum {
      simulation.violate("CHANGE-3: a quorum of the new set holds shares", "height \(step.height), \(holders.count) do")
    }
  }

  /// A fault that began during the hand-over may have come after the machine's proof, so only older ones count.
  private func checkVoters(_ step: ChangeStep, _ simulation: Simulation) {
    let began = step.before.changes.values.compactMap(\.scheduledAt).min() ?? 0
    let unfit = step.after.members.map(\.key).filter { key in
      simulation.machines(of: key).contains {
        simulation.misfits.isUnfit(simulation.hosts[$0], before: began, asNewcomer: !step.before.isMember(key))
      }
    }
    if let newcomer = unfit.first(where: { !step.before.isMember($0) }) {
      simulation.violate("CHANGE-8: a newcomer can vote", "height \(step.height), key \(newcomer.hex)")
    }
    let members = step.after.members.count
    if members - unfit.count < Checker.Sizes(n: members).quorum {
      simulation.violate("CHANGE-8: a quorum of the new set can vote", "height \(step.height), \(unfit.count) cannot")
    }
  }

  /// A batch that is still locked afterwards can be abandoned, so the successors must have waited f + 8 blocks for it.
  private func checkLock(_ step: ChangeStep, _ simulation: Simulation) {
    guard step.before.keys.handover != nil, let lockedAt = step.after.lockedAt else { return }
    let waited = step.height - max(lockedAt, provenAt ?? step.height)
    guard waited < Checker.Sizes(n: step.before.members.count).f + 8 else { return }
    simulation.violate(
      "CHANGE-4: a hand-over waits for a locked batch", "height \(step.height), after \(waited) blocks")
  }
}
