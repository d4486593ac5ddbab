// Connects the current view's `Election` to the proposal timer and the votes (docs/spec/protocol/asynchrony.md).

public import Primitives

extension Consensus {
  /// Whether the committee has a coin, as far as this node's final state tells.
  public var isFallbackAvailable: Bool { elections.coin != nil }

  /// ASYNC-1
  public var isInFallback: Bool {
    guard elections.holdsShare else { return false }
    // A certificate does not tell whether its block was elected, so it counts only together with the header.
    var newer: Header?
    if highestFinalView > lastFinal.view, let hash = $highestFinal?.value.block { newer = header(hash) }
    let rules: ProtocolRules = committee.protocolRules
    return elections.policy.isInFallback(
      in: view, highestFinalView: newer?.view ?? lastFinal.view,
      isLastFinalElected: newer?.isCandidate(under: rules) ?? lastFinal.$header.value.isCandidate(under: rules))
  }

  /// The leader that the coin has named in the current view.
  public var electedLeader: ValidatorIndex? { elections[view]?.election.leader }

  /// ASYNC-4: whether this is the first candidate of its proposer in the current view, the only one that may get a vote.
  public func isInElection(_ hash: Digest) -> Bool {
    header(hash).flatMap { elections[view]?.candidates(of: $0.leader).first?.hash } == hash
  }

  /// ASYNC-1, ASYNC-7
  public var prefersElection: Bool { isInFallback && !elections.policy.isReserved(view) }

  /// ASYNC-2
  public var isWaitingForElection: Bool { prefersElection && (views[view]?.headers ?? 0) == 0 }

  /// ASYNC-3: a first vote for a block protects that block's fast path, and so excludes every vote of an election.
  private var takesPartInElection: Bool {
    mayVote(in: view) && (own(in: view).$first?.value.block == nil || Mutant.has(.candidateVoteAfterBlockVote))
  }

  /// ASYNC-4: the Calls for this node's candidate, while it still has to propose one.
  var callsForCandidate: [Call]? {
    guard let round = elections[view], round.election.hasJoined, takesPartInElection, ownCandidate == nil else {
      return nil
    }
    return round.election.earliestCalls
  }

  /// ASYNC-2, ASYNC-7: when a validator in fallback first-votes nullify. `ordinary` is the deadline of CONS-1.
  func fallbackDeadline(insteadOf ordinary: Instant) -> Instant {
    let nullifiers: Int = views[view]?.count { $0.$first.map { $0.value.block == nil } ?? false } ?? 0
    if nullifiers > committee.f, !Mutant.has(.electionAwaitedAlone) { return enteredAt }
    if isWaitingForElection { return .max }
    guard elections.policy.isReserved(view), !leaderIsHopeless else { return ordinary }
    let start: Instant = min(max(workSince ?? .max, enteredAt), enteredAt + settings.heartbeat)
    return max(ordinary, start + min(elections.lastDuration, 16 * settings.delayMax))
  }

  /// When this node next has to call or to repeat itself; `Instant.max` for never.
  func nextElectionTime(after now: Instant) -> Instant {
    min(elections[view]?.resend.at ?? .max, prefersElection && callTime > now ? callTime : .max)
  }

  /// ASYNC-3. At entry, `hasWork` may still refer to what the last block ordered, so the host gets a moment to correct it.
  private var callTime: Instant { enteredAt + (hasWork ? Duration64.millisecond : settings.heartbeat) }

  /// Applies ASYNC-3 to ASYNC-6 and ASYNC-8 to the current view.
  mutating func advanceElection(_ now: Moment, _ effects: inout [Effect]) {
    guard let index, elections[view] != nil || isInFallback else { return }
    guard takesPartInElection else {
      if elections[view]?.resend.at != nil { elections.update(view, as: index) { $0.resend = Resend() } }
      return
    }
    callIfDue(as: index, now, &effects)
    guard let election = elections[view]?.election, election.hasJoined || election.call(of: index) != nil else {
      return
    }
    let judgements: [(proposer: ValidatorIndex, readiness: Readiness)] = (0..<ValidatorIndex(committee.n))
      .filter { election.awaitsJudgement(of: $0) }.map { ($0, judge(candidateOf: $0, now)) }
    // ASYNC-2: an ordinary header that somebody voted for ends the waiting.
    if let at = elections[view]?.resend.at, at <= now.monotonic { wantMissingHeaders(of: view) }
    let (coin, delay): ((any LeaderCoin)?, Instant) = (elections.coin, repairDelay)
    var outputs: [Election.Output] = []
    elections.update(view, as: index) { round in
      if let at = round.resend.at, at <= now.monotonic {
        round.resend.fire(at: now.monotonic)
        round.election.repeatMessages(into: &outputs)
      }
      if round.resend.at == nil { round.resend.arm(at: now.monotonic, delay: delay) }
      for (proposer, readiness) in judgements {
        if readiness == .ready { round.election.accept(candidateOf: proposer) }
        if readiness == .invalid { round.election.dismiss(candidateOf: proposer) }
      }
      round.election.advance(coin: coin, into: &outputs)
    }
    perform(outputs, &effects)
    measureElection(as: index, now)
    voteInElection(now, &effects)
  }

  /// ASYNC-3
  private mutating func callIfDue(as index: ValidatorIndex, _ now: Moment, _ effects: inout [Effect]) {
    guard now.monotonic >= callTime, elections[view]?.election.call(of: index) == nil,
      isWaitingForElection
    else { return }
    let clock = Mutant.has(.callBackdated) ? now.wall - Duration64.second : now.wall
    let call: Call = Call(by: index, clock: clock, in: view, committee: committee.setHash, signer: signer)
    elections.update(view, as: index) { $0.election.keep(call) }
    perform([.broadcast(.call(call))], &effects)
  }

  /// ASYNC-4: `.ready` for an acceptable candidate, and `.invalid` for one that is not worth waiting for.
  private mutating func judge(candidateOf proposer: ValidatorIndex, _ now: Moment) -> Readiness {
    guard let (hash, candidate) = elections[view]?.candidates(of: proposer).first, let block = held(hash) else {
      return .waiting
    }
    let readiness: Readiness = readiness(of: block, now)
    guard readiness == .ready || readiness == .objectionable else { return readiness }
    let timestamp: Timestamp = candidate.proposal.header.timestamp
    guard timestamp > now.wall, !Mutant.has(.futureCandidateAccepted) else { return .ready }
    waitForClock(timestamp, now)
    // A clock that was wrong for a moment must not hold up the view for as long as it was ahead.
    return timestamp > now.wall.saturatingAdding(settings.latenessMax) ? .invalid : .waiting
  }

  /// Counts the election, and times it for ASYNC-7.
  private mutating func measureElection(as index: ValidatorIndex, _ now: Moment) {
    guard let round = elections[view], round.election.hasJoined, !round.isTimed else { return }
    let joinedAt: Instant = round.joinedAt ?? now.monotonic
    let isOver: Bool = round.election.leader != nil
    if round.joinedAt == nil { statistics.elections += 1 }
    if isOver { elections.lastDuration = now.monotonic - joinedAt }
    elections.update(view, as: index) { ($0.joinedAt, $0.isTimed) = (joinedAt, isOver) }
  }

  /// ASYNC-6
  private mutating func voteInElection(_ now: Moment, _ effects: inout [Effect]) {
    guard let round = elections[view], !own(in: view).hasStateVote else { return }
    if round.election.hasFailed, own(in: view).$first == nil { cast(.first, in: view, for: nil, now, &effects) }
    guard let winner = round.election.winner, let hash = round.candidates(of: winner).first?.hash,
      !own(in: view).hasBallot(for: hash)
    else { return }
    cast(.fallback, in: view, for: hash, now, &effects)
  }

  /// Forgets the current view's election and its losing candidates. One that was notarised after all is fetched again.
  mutating func closeElection(before next: View) {
    defer { elections.prune(below: next) }
    guard let round = elections[view] else { return }
    for proposer in 0..<ValidatorIndex(committee.n) where proposer != round.election.leader {
      guard let hash = round.candidates(of: proposer).first?.hash, !isNotarized(hash),
        !own(in: view).hasBallot(for: hash)
      else { continue }
      views.update(view) { state in state.blocks.removeAll { $0.hash == hash } }
      viewOf[hash] = nil
    }
  }
}
