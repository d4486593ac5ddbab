// Connects `SigningCadence` to the blocks, the key schedule and the peers (TSS-11 to TSS-13).

import Clearing
import Consensus
import Execution
import Gossip
import Governance
import Primitives
import StateSync
import Threshold

extension Replica {
  /// Under earlier versions every block is signed, and without a group key none is.
  private var signsSparsely: Bool { committee.protocolRules.signsBlocksSparsely && groupKey != nil }

  mutating func noteForSigning(notarized hash: Digest, at now: Instant) {
    guard signsSparsely, let block = blocks[hash], let parent = blocks[block.header.parentHash] else { return }
    let sighting: SigningCadence.Sighting = SigningCadence.Sighting(
      hash: hash, view: block.header.view, height: block.header.height, hasPlan: block.header.hasPlan,
      isEmpty: !block.cut.ordersBatches(beyond: parent.cut))
    let certified: Height = certifier.highestCertified
    certifier.cadence.note(sighting, certified: certified, at: now)
  }

  /// TSS-11: whether the block that this node proposes over `parent` needs a signing plan.
  func needsSigningRound(ordering cut: LaneCut, over parent: Block, at now: Instant) -> Bool {
    let height: Height = parent.header.height + 1
    return !signsSparsely || !cut.ordersBatches(beyond: parent.cut)
      || CheckpointSchedule.isNextScheduled(parent.history)
      || certifier.cadence.isRoundDue(
        at: height, certified: certifier.highestCertified, interval: settings.minimumBlockInterval, now: now)
      || mayEndCommitteeOrKey(at: height)
  }

  /// A reader who knows only the present validators or the present key needs a certificate of their last block.
  private func mayEndCommitteeOrKey(at height: Height) -> Bool {
    let keys: KeySchedule = system.finalKeys
    return keys.successors != nil || keys.handover != nil || keys.replacement.isUnderWay
      || clearing.upgrade?.from == height
  }

  /// TSS-13: a client of this node, or an observer, waits for a proof. The request travels towards the validators only, so it
  /// cannot circle among observers.
  mutating func wantCertificates(at now: Instant, into effects: inout [Effect]) {
    guard committee.protocolRules.signsBlocksSparsely else { return }
    certifier.cadence.noteWanted(at: now)
    guard certifier.cadence.takeRequestTurn(at: now) else { return }
    effects.append(.broadcast(.wantCertificates))
    for link in observerService.overlay.links where observerService.overlay.isSource(link) {
      effects.append(.send(to: link, .wantCertificates))
    }
  }
}

extension LaneCut {
  fileprivate func ordersBatches(beyond parent: LaneCut) -> Bool {
    tips.contains { $0.sequence > parent.sequence(of: $0.lane) }
  }
}
