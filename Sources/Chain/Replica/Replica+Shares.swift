// Connects `ShareRepair` and `SuccessorRepair` to the replica's state and effects.

import Consensus
import Execution
public import Primitives
import Threshold

extension Replica {
  /// Who votes, who holds a share and who reaches whom, as far as this node knows at `now` on its monotonic clock.
  public func readiness(at now: Instant) -> CommitteeReadiness {
    let schedule: KeySchedule = system.finalKeys
    let own: Int? = index.map { Int($0) }
    let roster: PeerRoster = repair.roster
    func holders(of sharing: ShareRepair.Sharing) -> CommitteeReadiness.Holders {
      let keys: GroupKeys = sharing.group.keys
      let states: [ShareState] = committee.keys.indices.map { peer in
        if peer == own { return sharing.isHeld ? .held : .missing }
        guard own != nil, isInSync else { return .unknown }
        if roster.signsWithoutStatus(peer, in: keys.epoch, at: now) { return .held }
        // Nonces for the next sharing come only near the epoch's end. Until then a peer has kept what it was dealt
        // unless it has restarted.
        if let epoch = keyEpoch, roster.signsWithoutStatus(peer, in: epoch, at: now), roster.sawNextSharing(peer) {
          return keys.publicShare(of: Participant(peer + 1)) == nil ? .missing : .held
        }
        return roster.share(of: peer, in: sharing.group.hash, at: now)
      }
      return CommitteeReadiness.Holders(threshold: Int(keys.threshold), states: states)
    }
    return CommitteeReadiness(
      own: own, isInSync: isInSync, quorum: committee.quorum,
      voting: committee.keys.indices.map { $0 == own ? isVoting : roster.isVoting($0, at: now) },
      withoutJournal: committee.keys.indices.filter { $0 == own ? consensus.isAmnesiac : roster.isAmnesiac($0) },
      active: repair.active.map { holders(of: $0) }, next: repair.next.map { holders(of: $0) },
      awaitsFirstKey: schedule.settings.isOn && schedule.active == nil,
      isChanging: isCommitteeOver || schedule.successors != nil, reach: sendsEchoes ? peers.reach : nil, now: now)
  }

  /// A validator that has just started is not behind yet, because nobody has told it how far the chain is.
  private var isInSync: Bool { !isBehind && (role.isObserver || catchUp.told >= min(committee.f + 1, committee.n - 1)) }

  /// Whether the others can count on this validator's votes, also after its next restart.
  private var isVoting: Bool { isInSync && !consensus.isAmnesiac && !hasLostFiles }

  /// After each final block. A sharing for another set is numbered by that set's indices, so it has a repair of its own.
  mutating func followSharings(at now: Instant, into effects: inout [Effect]) {
    guard !isCommitteeOver else {
      successorRepair.follow(nil, of: [], keeping: [])
      return repair.follow(active: nil, next: nil, keeping: [])
    }
    let schedule: KeySchedule = system.finalKeys
    var next: GroupKeys? = schedule.pending
    // A share can be lost between its proof of life and the end of the ceremony.
    if case .life(let result)? = schedule.running?.phase { next = result }
    if case .endorsing(let fresh, _) = schedule.replacement.stage { next = fresh }
    let needed = [schedule.active?.epoch, next?.epoch].compactMap { $0 }
    repair.follow(active: schedule.active, next: schedule.successors == nil ? next : nil, keeping: needed)
    successorRepair.follow(next, of: schedule.successors?.keys ?? [], keeping: needed)
    attendToShares(at: now, into: &effects)
    attendToSuccessors(at: now, into: &effects)
  }

  /// SHARE-9, on every tick and after each final block.
  mutating func attendToSuccessors(at now: Instant, into effects: inout [Effect]) {
    guard settings.newestVersion >= RepairMessage.minimumVersionOfSuccessors else { return }
    perform(successorRepair.attend(seeds: certifier.source, at: now), amongSuccessors: true, into: &effects)
  }

  /// SHARE-9: the peer is a validator, or an observer that may be a newcomer.
  mutating func take(
    ofSuccessor message: RepairMessage, from peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) {
    perform(successorRepair.take(message, from: peer, at: now), amongSuccessors: true, into: &effects)
    attendToSuccessors(at: now, into: &effects)
  }

  /// On every tick, and whenever the sharings or their holders may have changed.
  mutating func attendToShares(at now: Instant, into effects: inout [Effect]) {
    guard role.isValidator, system.keys.settings.isOn, settings.newestVersion >= RepairMessage.minimumVersion else {
      return
    }
    var actions: [ShareRepair.Action] = []
    repair.announce(isVoting: isVoting, at: now, into: &actions)
    repair.answer(at: now, into: &actions)
    repair.request(seeds: certifier.source, at: now, into: &actions)
    perform(actions, into: &effects)
  }

  mutating func take(
    _ message: RepairMessage, from peer: ValidatorIndex, at now: Instant, into effects: inout [Effect]
  ) {
    var actions: [ShareRepair.Action] = []
    repair.take(message, from: peer, at: now, into: &actions)
    perform(actions, into: &effects)
    attendToShares(at: now, into: &effects)
  }

  private mutating func perform(
    _ actions: [ShareRepair.Action], amongSuccessors: Bool = false, into effects: inout [Effect]
  ) {
    for action in actions {
      switch action {
      case .send(let message, let peer):
        if case .answer = message { counters.repairsAnswered &+= 1 }
        effects.append(.send(to: peer, amongSuccessors ? .successorRepair(message) : bound(.repair(message))))
      case .broadcast(let message): effects.append(.broadcast(bound(.repair(message))))
      case .blame(let peer): effects.append(.report(peer, "an invalid contribution to a share repair"))
      case .restored:
        effects.append(.keepSecrets(certifier.keeper.contents))
        counters.sharesRepaired &+= 1
        certifier.noteShareRestored()
      }
    }
  }
}
