// EPOCH-1 and REKEY-2 (docs/spec/cryptography/threshold.md), checked against the final state of honest nodes.

import Consensus
import Primitives
import Replica
import Sodium
import Threshold

final class KeyScheduleChecker {
  private var firstKey: PublicKey?
  private var successionsChecked: Int = 0
  /// The newest block at a multiple of `epochBlocks`.
  private var multiple: (height: Height, time: Timestamp)?
  /// The shares that signed at the last look, and the height of that look.
  private var seen: (keys: GroupKeys, at: Height)?
  /// The timestamp of the last block that is known to have started an epoch.
  private var epochStartedAt: Timestamp?

  /// A block is final for the first time. `schedule` is that of its node, whose last final block is at `height`.
  func sees(_ header: Header, _ schedule: KeySchedule, at height: Height, _ simulation: Simulation) {
    if header.height == 1 { epochStartedAt = header.timestamp }
    if header.height.isMultiple(of: schedule.settings.epochBlocks) { multiple = (header.height, header.timestamp) }
    guard header.height == height, let keys = schedule.active else { return }
    checkSuccessions(schedule, keys, simulation)
    checkEpoch(schedule, keys, at: height, simulation)
    seen = (keys, height)
  }

  /// A resharing of a key that already existed starts only in an epoch's first block, and its shares take over only in one.
  private func checkEpoch(_ schedule: KeySchedule, _ keys: GroupKeys, at height: Height, _ simulation: Simulation) {
    guard let minimum = simulation.options.keyLoss?.epochSeconds, let seen, let multiple,
      seen.keys.groupKey == keys.groupKey
    else { return }
    let hasNewShares: Bool = seen.keys.epoch != keys.epoch
    guard multiple.height > seen.at else {
      if hasNewShares { simulation.violate("EPOCH-1: an epoch ends at a multiple", "height \(height)") }
      return
    }
    guard
      hasNewShares
        || (schedule.runningSince == multiple.height && schedule.running?.ceremony.source == .resharing(keys))
    else { return }
    if let epochStartedAt, multiple.time - epochStartedAt < minimum * Duration64.second {
      let lasted: Int64 = (multiple.time - epochStartedAt) / Duration64.millisecond
      simulation.violate("EPOCH-1: an epoch lasts its minimum time", "\(lasted) ms before height \(multiple.height)")
    }
    epochStartedAt = multiple.time
  }

  private func checkSuccessions(_ schedule: KeySchedule, _ keys: GroupKeys, _ simulation: Simulation) {
    var key: PublicKey = firstKey ?? schedule.successions.first?.succession.oldKey ?? keys.groupKey
    firstKey = key
    for (index, activated) in schedule.successions.enumerated() {
      let succession: KeySuccession = activated.succession
      if succession.oldKey != key { simulation.violate("REKEY-2: successions form a chain", "generation \(index + 1)") }
      key = succession.newKey
      guard index >= successionsChecked else { continue }
      successionsChecked = index + 1
      simulation.note(.groupKeyReplaced)
      checkQuorum(of: succession, chain: schedule.chain, simulation)
    }
    if key != keys.groupKey {
      simulation.violate("REKEY-2: only a succession changes the group key", keys.groupKey.hex)
    }
  }

  private func checkQuorum(of succession: KeySuccession, chain: Digest, _ simulation: Simulation) {
    let message: [UInt8] = succession.signingBytes(chain: chain)
    let signers: Int = succession.committee.count { key in
      succession.endorsements.contains { simulation.options.signatures.verify($0.signature, message, by: key) }
    }
    let n: Int = succession.committee.count
    // Two quorums share an honest validator.
    if 2 * signers <= n + (n - 1) / 3 {
      simulation.violate("REKEY-2: a quorum signs a succession", "\(signers) of \(n) signed \(succession.generation)")
    }
  }
}
