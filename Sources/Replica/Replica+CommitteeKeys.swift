// Connects `CommitteeKeyHolder` to the replica's lane and effects.

import Clearing
public import CommitteeKey
import Consensus
import Execution
import Gossip
import Governance
import Primitives
import Sodium
import Threshold

extension Replica {
  /// A node further behind than this would speak only in ceremonies that are over.
  private static let ceremonyLagMax: Height = 1024

  /// Whether this node has its share of a sealing key.
  public func holdsShare(of key: ThresholdKey) -> Bool { sealingKeyHolder.share(of: key) != nil }

  /// PACE-3
  var isMakingCommitteeKey: Bool {
    system.finalSealingKeys.needsBlocks(isNeeded: clearing.isSealingOn && system.keys.active != nil)
  }

  /// After each final block. What a full lane refuses is sent again like anything else that the chain lacks.
  mutating func holdCommitteeKeys(after header: Header, at now: Moment, into effects: inout [Effect]) {
    let schedule: CommitteeKeySchedule = system.finalSealingKeys
    guard schedule.hasStarted else { return }
    let isNearTip: Bool =
      schedule.ceremony != nil && networkHeight < header.height.saturatingAdding(Self.ceremonyLagMax)
    if sealingKeyHolder.follow(schedule, seeds: isNearTip ? certifier.source : nil) {
      effects.append(.keepSecrets(certifier.keeper.contents))
    }
    guard !schedule.isIdle, !ordering.isLaneSuspended, !isCommitteeOver else { return }
    let moment: ChainMoment = ChainMoment(height: header.height, time: header.timestamp)
    var entries: [CommitteeKeyEntry] = []
    if isNearTip {
      entries += sealingKeyHolder.messages(in: schedule, at: moment).map { .message(schedule.purpose, $0) }
    }
    if role.isValidator, !isBehind {
      entries += sealingKeyHolder.reports(in: schedule, at: moment).map { .lostShare($0) }
    }
    for bytes in entries.map(\.entry) {
      if !role.isValidator {
        sendThroughValidators(bytes, into: &effects)
      } else if lanes.canAccept(bytes: bytes.count) {
        ordering.stepLanes(.submit(transaction: bytes, isMoreComing: false), at: now)
      }
    }
  }

  /// Whether this is a message that the running ceremony awaits from a successor, who has no lane yet.
  func isCommitteeKeyMessageOfSuccessor(_ bytes: [UInt8]) -> Bool {
    guard case .message(.sealing, let message)? = CommitteeKeyEntry(entry: bytes),
      let ceremony = system.finalSealingKeys.ceremony, let sender = ceremony.state.awaitedSender(of: message)
    else { return false }
    return !committee.keys.contains(sender) && scheme.verify(message.signature, message.signingBytes, by: sender)
  }
}
