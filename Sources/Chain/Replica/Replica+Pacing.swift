// Tells consensus whether a block is due (CONS-1, CONS-13): what is waiting comes from here, the decision from
// `BlockPacer`.

import Clearing
import Consensus
import Execution
import Gossip
import Governance
import Primitives
import StateSync
import Threshold

extension Replica {
  mutating func tellWork(at now: Moment) {
    let parent: Digest = consensus.parentCandidate.flatMap { blocks.contains($0) ? $0 : nil } ?? blocks.target
    let pace: SealingPace? = sealingPace(over: parent)
    let waiting: BlockPacer.Work = waitingWork(over: parent, pace: pace, at: now)
    let earliest: Instant? = bundleWaitEnd(over: parent, pace: pace, at: now)
    let (isDue, hasChanged): (Bool, Bool) = proposals.pace(
      waiting, notBefore: earliest, in: consensus.view,
      under: committee.protocolRules, at: now.monotonic)
    if hasChanged { ordering.stepConsensus(.work(isDue), at: now) }
    let isReleased: Bool = proposals.releasesRequest(isDue: isDue || now.monotonic >= consensus.heartbeatTime)
    if intermission.takeEnd() || isReleased { answerProposal(at: now) }
  }

  /// What the next parent's cut lacks, or else what needs a later block.
  private mutating func waitingWork(over parent: Digest, pace: SealingPace?, at moment: Moment) -> BlockPacer.Work {
    let now: Instant = moment.monotonic
    if let isDue = consensus.isHandOverBlockDue(over: parent) { return isDue ? .urgent : .none }
    // Who is a quorum by itself waits for nobody between two blocks: it would make hundreds while its disk writes the first.
    let reached: View = committee.quorum == 1 ? consensus.lastFinalView : finalView
    if let wanted = reads.viewWanted, wanted > reached { return .urgent }
    // PACE-6: a validator that waits for an election may be its leader, and runs no timer.
    let isLeader: Bool = consensus.leader == index || consensus.isWaitingForElection
    let cut: LaneCut? = blocks.cut(of: parent)
    let closeTime: Instant? = pace?.closeTime(
      isLeader: isLeader, viewEntry: consensus.viewEntryTime, at: moment)
    if let closeTime, closeTime <= now { return .urgent }
    if let cut, lanes.hasWork(beyond: cut) {
      if let work = pace?.bundleWork(in: lanes, beyond: cut, isLeader: isLeader) { return work }
      guard let count = lanes.countLanes(beyond: cut, holdingOnly: BlockPacer.holdsOnlyPrices) else {
        let pause: Instant = settings.minimumBlockInterval
        return pause > 0 && isLeader ? .transactions(pauseEnd: consensus.viewEntryTime + pause) : .urgent
      }
      return .prices(isComplete: count == committee.n && isLeader)
    }
    if let cut, parent != consensus.lastFinalHash, !lanes.isOrdered(cut) || blocks.hasSpeculativeSealing {
      return .unfinalParent(dueAt: min(consensus.viewEntryTime + consensus.measuredDelay, closeTime ?? .max))
    }
    // PACE-9: the last blocks of a busy time still need a certificate above them.
    let signingTime: Instant? = certifier.cadence.closingTime(
      over: parent, isLeader: isLeader, viewEntry: consensus.viewEntryTime, certified: certifier.highestCertified,
      faults: committee.f, now: now)
    if let signingTime { return .paused(dueAt: min(signingTime, closeTime ?? .max)) }
    if let closeTime { return .paused(dueAt: closeTime) }
    // PACE-3: only the leader, so that nobody's timer depends on it.
    let isPauseOver: Bool = now - consensus.viewEntryTime >= BlockPacer.progressInterval
    guard isPauseOver, isLeader else { return .none }
    return isProcedureUnderWay || pace?.countsBlocks(members: committee.keys, at: moment.wall) == true
      ? .progress : .none
  }

  /// Nil unless `parent` is executed, and left envelopes queued or locked.
  private func sealingPace(over parent: Digest) -> SealingPace? {
    guard let status = executor.sealing, parent == blocks.executedTip, let time = blocks[parent]?.header.timestamp
    else {
      return nil
    }
    return SealingPace(status: status, parentTime: time)
  }

  /// PACE-3: somebody waits for something that takes a number of blocks.
  private var isProcedureUnderWay: Bool {
    if checkpoints.isWanted || isMakingCommitteeKey || clearing.hasDeferredWork { return true }
    let keys: KeySchedule = system.finalKeys
    // TSS-10: the windows of the first key are the time that validators have to start.
    guard keys.active != nil else { return false }
    return keys.isKeyInDoubt || certifier.highestCertified + 8 < finalHeight || clearing.isChangeUnderWay
  }
}
