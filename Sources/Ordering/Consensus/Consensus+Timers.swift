// CONS-1: when a node stops waiting. D follows the measured delay of votes; no timer ever decides anything but a
// nullify before the first vote.

import Primitives

/// tCert: when to send the own votes of the current view again, at growing intervals.
struct Resend: Sendable {
  var at: Instant?
  private var interval: Instant = 0

  mutating func arm(at now: Instant, delay: Instant) {
    interval = 3 * delay
    at = now + interval
  }

  mutating func fire(at now: Instant) {
    interval = min(interval * 2, 2 * Duration64.second)
    at = now + interval
  }
}

extension Consensus {
  /// tProp of CONS-1: 2 D after there is something to order, or after the heartbeat of an idle network; at once if the
  /// leader will not propose, or is passed over.
  var proposalDeadline: Instant { isInFallback ? fallbackDeadline(insteadOf: ordinaryDeadline) : ordinaryDeadline }

  private var ordinaryDeadline: Instant {
    if leaderIsHopeless || passedOverView == view { return enteredAt }
    let idle: Instant = enteredAt + settings.heartbeat
    return min(max(workSince ?? idle, enteredAt), idle) + 2 * currentDelay
  }

  /// False in fallback and during a hand-over. Their arguments count on every leader's turn, so nobody is passed over then
  /// (TUNE-11), and no leader waits for bundles (PACE-11).
  public var isOrdinaryView: Bool {
    // Inlined, it would make the compiler copy the whole state machine.
    @inline(never) get { !isInFallback && lastBlocks.isEmpty && lastFinal.epoch == committee.epoch }
  }

  /// CONS-1: the leader sent nullify itself, or was silent for `skip` views while Q others were active.
  var leaderIsHopeless: Bool {
    let leader = Int(committee.leader(of: view))
    if let place = views.place(of: view), let first = views.states[place].voters[leader].$first,
      first.value.block == nil
    {
      return true
    }
    guard view > settings.skip, index.map({ Int($0) != leader }) ?? true else { return false }
    let since = view - settings.skip
    guard peers[leader].activeView < since else { return false }
    var active = index == nil ? 0 : 1
    for place in peers.indices where place != leader && index.map({ Int($0) != place }) ?? true {
      if peers[place].activeView >= since { active += 1 }
    }
    return rules.isQuorum(active)
  }

  mutating func fireTimers(_ now: Moment, _ effects: inout [Effect]) {
    let time = now.monotonic
    if time >= proposalDeadline { markDirty(view) }
    if let wait = clockWait, wait <= time {
      clockWait = nil
      markDirty(from: head.view)
    }
    if let at = resend.at, at <= time {
      // CONS-1, tCert: changes no vote.
      resend.fire(at: time)
      resendVotes(of: view, &effects)
      wantMissingHeaders(of: view)
    }
    resendLastBlockVotes(now, &effects)
    if statusAt <= time { sendStatus(now, &effects) }
    if time - progressAt >= standstillPatience, standstillAt <= time { standstill(now, &effects) }
  }

  /// Asks for the next wake-up.
  mutating func schedule(_ now: Moment, _ effects: inout [Effect]) {
    let time = now.monotonic
    var next = statusAt
    if let index, mayVote(in: view) {
      if owesFirstVote || rules.timerNullifiesAfterNotarize {
        let deadline = proposalDeadline
        if deadline > time { next = min(next, deadline) }
      }
      let heartbeat = enteredAt + settings.heartbeat
      if committee.leader(of: view) == index, heartbeat > time { next = min(next, heartbeat) }
    }
    next = min(next, min(resend.at ?? .max, min(clockWait ?? .max, nextFetch ?? .max)))
    next = min(next, min(lastBlockResend.at ?? .max, nextElectionTime(after: time)))
    next = min(next, min(stateVoteDeadline ?? .max, nextRelayTime))
    next = min(next, max(standstillAt, progressAt + standstillPatience))
    next = max(next, time)
    guard next != timerAt else { return }
    timerAt = next
    effects.append(.timer(at: next))
  }

  /// CONS-14: evaluates the view again when the wall clock has reached this.
  mutating func waitForClock(_ timestamp: Timestamp, _ now: Moment) {
    let wait = min(max(timestamp.subtracting(now.wall) ?? .max, 0), Duration64.minute)
    let at = now.monotonic + wait
    clockWait = min(clockWait ?? at, at)
  }

  func resendVotes(of view: View, _ effects: inout [Effect]) {
    for vote in own(in: view).all { effects.append(.broadcast(.vote(vote))) }
  }

  mutating func wantMissingHeaders(of view: View) {
    guard let state = views[view] else { return }
    for voter in state.voters {
      for vote in voter.all {
        if let block = vote.block, !holdsHeader(block) {
          want(block, view, content: false, from: vote.voter)
        }
      }
    }
  }
}
