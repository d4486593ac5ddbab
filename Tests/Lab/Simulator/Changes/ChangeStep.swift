// What one block of the chain did to the validators, for the checkers of changes.

import Clearing
import Consensus
import Execution
import Governance
import Primitives
import SealQueue
import Threshold

struct ChangeStep {
  /// What the checkers need of the state after a block.
  struct State {
    let rules: ProtocolRules
    let members: [Validator]
    /// The changes of the validators that are not in force yet.
    let changes: [ChangeID: ChangeRecord]
    let keys: KeySchedule
    /// The block that closed the batch that is locked.
    let lockedAt: Height?

    init(_ executor: BlockExecutor) {
      let clearing = executor.clearing
      rules = clearing.rules
      members = clearing.validators
      changes = Dictionary(
        uniqueKeysWithValues: clearing.changes.filter(\.record.change.isOfCommittee).map { ($0.id, $0.record) })
      keys = executor.system.keys
      lockedAt = clearing.sealLock?.height
    }

    func isMember(_ key: PublicKey) -> Bool { members.contains { $0.key == key } }

    /// The set after `change` alone; nil if it does not fit.
    func members(after change: ValidatorChange) -> [Validator]? {
      var changed = members
      return changed.take(change) == nil ? changed : nil
    }

    /// The approved changes that have not begun, in the order of proposing.
    var waiting: [(id: ChangeID, record: ChangeRecord)] {
      changes.filter { $0.value.approvedAt != nil && $0.value.scheduledAt == nil }.sorted { $0.key < $1.key }
        .map { ($0.key, $0.value) }
    }
  }

  let height: Height
  let before: State
  let after: State
  /// As the block's events tell them.
  let outcomes: [ChangeOutcome]

  init(_ block: ChainReplay.Block, before: State, after: State) {
    height = block.header.height
    self.before = before
    self.after = after
    outcomes = block.result.events.compactMap {
      if case .validatorChange(let outcome) = $0.kind { outcome } else { nil }
    }
  }

  /// Whether other identity keys order the next block, or the same ones with a fresh group key.
  var handsOver: Bool {
    before.members.map(\.key) != after.members.map(\.key)
      || (before.keys.handover != nil && before.keys.generation != after.keys.generation)
  }
}

extension ChangeOutcome {
  /// Nil for a change that is in force.
  var failure: ChangeFailure? {
    switch state {
    case .inForce: nil
    case .retrying(let failure), .dropped(let failure): failure
    }
  }
}
