// This node's part in key generation and in replacing the group key.

import Clearing
import Consensus
import Execution
import Gossip
public import Governance
import Primitives
import Sodium
import Threshold

extension Replica {
  /// CHANGE-8: why this node last declined a seat in a set that was to follow the present one; nil if it has not.
  public var obstacleToVoting: VotingObstacle? { seat.obstacle }

  /// This node's part in the key generation under way, after each final block, for a phase may last only one: seeds and
  /// shares are durable before anything that follows from them leaves.
  mutating func takePart(after header: Header, _ now: Moment, into effects: inout [Effect]) {
    let (schedule, height) = (system.finalKeys, header.height)
    guard schedule.settings.isOn else { return }
    followReplacement(in: schedule, at: height, now, into: &effects)
    // JOIN-4: a false chain must neither get this node's secrets nor make it erase them.
    guard confirmation.isConfirmed else { return }
    guard let running = schedule.running else {
      return certifier.leaveCeremony(blockTime: header.timestamp, into: &effects)
    }
    // What a node that catches up says in a phase that is over nobody hears. Who is to become a validator is always some
    // blocks behind.
    let isHandover = schedule.handover != nil
    let deadline = isHandover ? height.saturatingAdding(Self.ceremonyLagMax) : running.deadline
    guard networkHeight < deadline || isPhaseProlonged(in: schedule, at: now.wall) else { return }
    let hadSeed = certifier.keeper.seed(of: running.ceremony.id) != nil
    guard running.ceremony.dealers.contains(identity.key) || running.ceremony.recipients.contains(identity.key),
      let party = certifier.party(in: running, schedule, signer: identity.signer, into: &effects)
    else { return }
    if !hadSeed { seat.noteNewSeed(of: running.ceremony.id, at: now.wall) }
    if seat.findsOwnKey(of: party, in: running, blockTime: header.timestamp) { endDoubt(into: &effects) }
    if case .life = running.phase, !running.isAlive(party.recipient ?? 0), let share = party.share(running) {
      let needed = [schedule.active?.epoch, schedule.pending?.epoch].compactMap { $0 }
      if certifier.keeper.adopt(share, epoch: running.ceremony.epoch, needed: needed) {
        effects.append(.keepSecrets(certifier.keeper.contents))
      }
    }
    // RECONF-7: a newcomer that crashed before its journal was rewritten would come back with its doubt.
    guard !ordering.isLaneSuspended, role.isValidator || journal.isAllDurable else { return }
    // What was said is not worked out again while it is on its way.
    let pause = isHandover ? Certifier.handoverResendPause : 0
    if certifier.hasJustSpoken(in: running.phaseNumber, at: height, now: now.monotonic, pause: pause) { return }
    for bytes in entries(of: party, in: running, after: header, now) {
      guard role.isValidator else {
        // RECONF-4: who is to become a validator speaks through those who are.
        certifier.noteSpoken(in: running.phaseNumber, at: height, now: now.monotonic)
        sendThroughValidators(bytes, into: &effects)
        continue
      }
      guard lanes.canAccept(bytes: bytes.count) else { break }
      certifier.noteSpoken(in: running.phaseNumber, at: height, now: now.monotonic)
      ordering.stepLanes(.submit(transaction: bytes, isMoreComing: false), at: now)
    }
  }

  /// TSS-14: on a busy network a phase lasts beyond its window, so a node that is some blocks behind is still heard.
  private func isPhaseProlonged(in schedule: KeySchedule, at time: Timestamp) -> Bool {
    let epoch = clearing.parameter(.epochSeconds).multiplied(by: Duration64.second) ?? .max
    return schedule.pace?.isWithin(minimum: CeremonyPace.minimumTime(inEpochsOf: epoch), at: time) == true
  }

  /// RECONF-7: the present committee was still ordering blocks after this process had started, and this node is no member. So
  /// it has cast no vote in any committee that it can still join.
  private mutating func endDoubt(into effects: inout [Effect]) {
    guard case .observer(mayHaveForgottenVotes: true) = role else { return }
    role = .observer(mayHaveForgottenVotes: false)
    journal.handOver(to: committee.epoch, isAmnesiac: false, into: &effects)
  }

  /// What this node has to say in the present phase. If it could not vote in the new set, it withholds its proof of life and
  /// says why (CHANGE-8, CHANGE-9).
  private mutating func entries(
    of party: KeyGenerationParty, in running: KeyGeneration, after header: Header, _ now: Moment
  ) -> [[UInt8]] {
    let ceremony = running.ceremony
    guard case .life = running.phase, ceremony.isForNextCommittee, let own = party.recipient,
      !running.isAlive(own), let obstacle = seat.judge(condition(after: header, now), as: own, in: running)
    else { return party.messages(running).map(KeyMessageEnvelope.encode) }
    guard committee.protocolRules.recordsSeatRefusals,
      system.tables.refusals.obstacle(of: identity.key, in: ceremony) == nil
    else { return [] }
    return [SeatRefusal(in: ceremony.id, sender: own, obstacle: obstacle, signedBy: identity.signer).entry]
  }

  private func condition(after header: Header, _ now: Moment) -> SeatCheck.Condition {
    SeatCheck.Condition(
      role: role, mayVote: settings.mayVote, isOutdated: clearing.upgrade(beyond: settings.newestVersion) != nil,
      unreached: zip(committee.keys, peers.connected).filter { _, isConnected in !isConnected }.map(\.0),
      clockLag: header.timestamp.subtracting(now.wall) ?? 0)
  }

  /// REKEY-2 and REKEY-5, after each final block: signs a proposed succession, wipes the shares of a key that was just replaced, and takes a
  /// certificate that could not be checked before this block was executed.
  private mutating func followReplacement(
    in schedule: KeySchedule, at height: Height, _ now: Moment, into effects: inout [Effect]
  ) {
    if schedule.successions.last?.activatedAt == height, let epoch = schedule.active?.epoch {
      certifier.forgetCertificates(from: height)
      blocks.forgetGroupCertificates(from: height)
      certifier.retire(before: epoch)
      if confirmation.isConfirmed, certifier.keeper.certified(epoch: epoch) {
        effects.append(.keepSecrets(certifier.keeper.contents))
      }
    }
    if let certificate = certifier.releaseHeld(by: knownKeys) { keep(certificate, into: &effects) }
    guard schedule.proposedSuccession != nil, let index, !ordering.isLaneSuspended, !isBehind,
      let entry = certifier.successionVote(in: schedule, as: index, signer: identity.signer, at: height)?.entry,
      lanes.canAccept(bytes: entry.count)
    else { return }
    ordering.stepLanes(.submit(transaction: entry, isMoreComing: false), at: now)
  }

  /// To two validators, others each time: one may be Byzantine.
  mutating func sendThroughValidators(_ bytes: [UInt8], into effects: inout [Effect]) {
    let validators: [ValidatorIndex] = peers.connectedValidators
    for _ in 0..<min(2, validators.count) { follower.send(bytes, toOneOf: validators, into: &effects) }
  }

  /// A key generation message of somebody who is to become a validator; nil for what has no place in a lane.
  func isOfSuccessor(_ bytes: [UInt8]) -> Bool {
    guard let message = KeyMessageEnvelope.decode(bytes), let running = system.finalKeys.running,
      message.ceremony == running.ceremony.id, running.ceremony.recipients.indices.contains(Int(message.sender) - 1)
    else { return false }
    // A newcomer has no share to deal from, but it deals its part of a fresh key (REKEY-4).
    if case .dealing = message.body, running.ceremony.source != .fresh { return false }
    let sender = running.ceremony.recipients[Int(message.sender) - 1]
    return running.ceremony.isNewcomer(sender)
      && scheme.verify(message.signature, message.signingBytes, by: sender)
  }

  /// CHANGE-9: whether this is the refusal of a newcomer, which has no lane, and the state still lacks it.
  func isRefusalOfSuccessor(_ bytes: [UInt8]) -> Bool {
    guard committee.protocolRules.recordsSeatRefusals, let refusal = SeatRefusal(entry: bytes),
      let ceremony = system.finalKeys.running?.ceremony, let sender = refusal.claimedSender(in: ceremony),
      ceremony.isNewcomer(sender), system.tables.refusals.obstacle(of: sender, in: ceremony) == nil
    else { return false }
    return refusal.isSigned(by: sender, scheme: scheme)
  }
}
