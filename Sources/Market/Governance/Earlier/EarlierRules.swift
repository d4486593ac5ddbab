// How validator governance worked under earlier protocol versions. Old blocks replay through this, so it never changes.
//
// Versions 1 to 4 changed the validators once an epoch, with all approved changes together, and kept no outcomes. They
// healed the set with the first ready standby, whoever operated it. Before version 3, evidence windows and jail terms were
// counted in blocks only, and before version 4 their minimum times ran on during an outage. Before version 7, an upgrade
// named a block, and a vote stayed open for ever.

import Ledger
import Primitives

enum EarlierRules {
  /// V11 before version 7: an upgrade names its activation block.
  static func namesLaterBlock(_ change: ValidatorChange, than height: Height) -> Bool {
    change.upgrade.map { $0.from > height } ?? false
  }

  /// V6 before version 5: when an epoch begins, key generation begins for all approved changes, in the order of proposing and as
  /// far as each fits.
  static func schedule(_ changes: inout ChangeQueue, for committee: Members, at height: Height) {
    for id in changes.folded(into: committee.validators).waiting {
      guard var record = changes[id] else { continue }
      invariant(record.isApprovedOnly, "a change was scheduled without approval, or twice")
      record.scheduledAt = height
      changes.records.put(record, for: ChangeKey(id))
    }
  }

  /// H8 before version 5: fills an empty seat, or else replaces the worst validator by an addition and a removal.
  @inline(never) static func replaceWorst(
    by health: HealthMonitor, from standbys: StandbyPool, under constraints: ChangeConstraints,
    changes: inout ChangeQueue, in context: inout GovernanceContext
  ) {
    // One at a time, and what operators have decided comes first.
    guard changes.decided.isEmpty else { return }
    let isVacant: Bool = standbys.all.contains(where: \.leavesSeat)
    let worst: PublicKey? = isVacant ? nil : health.faultyValidators(of: constraints.committee).first?.key
    guard isVacant || worst != nil else { return }
    for standby in standbys.ready where !constraints.offences.isJailed(standby.validator.key, at: context.height) {
      let id: ChangeID = context.nextChange
      guard changes.changeByRule(.add(standby.validator), cause: .health, under: constraints, in: &context) else {
        continue
      }
      if let worst, !changes.changeByRule(.remove(worst), cause: .health, under: constraints, in: &context) {
        changes.drop(id)
      }
      invariant(changes.decided.count <= 2, "more than one validator is being replaced")
      return
    }
  }
}
