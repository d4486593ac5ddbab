// A validator's part in having the old group key certify its successor (REKEY-5 of docs/spec/cryptography/threshold.md).

import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Threshold

extension Replica {
  /// Directly after executing the block at `height`, while the state tree is still in that block's state.
  mutating func notePathOfNextKey(at height: Height) {
    guard role.isValidator, let path = executor.pathOfNextKey() else { return }
    witness.note(path, under: tree.root, at: height)
  }

  /// After every step, because the hand-over should follow the certificate at once: a successor that fails meanwhile is not noticed.
  mutating func submitCertifiedSuccession(at now: Moment) {
    guard !witness.isIdle else { return }
    guard let succession = system.finalKeys.uncertifiedSuccession else {
      // The record may be in a block that is not final yet.
      if system.keys.uncertifiedSuccession == nil { witness = SuccessionWitness() }
      return
    }
    let height = finalHeight
    // No entry is needed if a block that is about to be final has one.
    guard role.isValidator, system.keys.uncertifiedSuccession != nil, !ordering.isLaneSuspended, !isBehind,
      let certified = witness.entry(for: succession, finalHeight: height, certificate: certifier.certificate(at:))
    else { return }
    let entry = SuccessionEntry.encode(certified)
    guard lanes.canAccept(bytes: entry.count) else { return }
    ordering.stepLanes(.submit(transaction: entry, isMoreComing: false), at: now)
  }
}
