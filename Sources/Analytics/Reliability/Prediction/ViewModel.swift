// The times of consecutive views, computed from link delays without exchanging messages (PREDICT-4 of docs/spec/operations/reliability.md).

import Consensus
import Primitives

/// A committee between two views. A copy continues exactly as the original does until it is offered a probe.
struct ViewModel {
  /// What a view brought, with times at the predicting node.
  struct Outcome {
    /// The last first vote. A transaction that arrives later has no effect on the view.
    var closed: Instant
    /// When the leader proposed, if its block was notarised.
    var proposed: Instant?
    var executed: Instant = never
    var final: Instant = never
    /// When the proposal showed that its parent is final.
    var parentFinal: Instant = never
  }

  /// The first vote of one validator.
  private struct Ballot {
    /// When it holds the proposal with its data, and when its proposal timer fires.
    var ready: Instant
    var timeout: Instant
    /// From the vote until it leaves.
    var sending: Instant

    var isLate: Bool { timeout < ready }
    var cast: Instant { min(ready, timeout) }
  }

  /// A Finalize vote waits this long for another record to share its journal write.
  private static let unhurriedWait: Instant = 2 * Duration64.millisecond
  /// CONS-17 and CONS-16.
  private static let stateVoteWaitMax: Instant = 10 * Duration64.millisecond
  private static let relayWaitMax: Instant = 50 * Duration64.millisecond
  /// TUNE-11: after this many views without a block, no leader is passed over.
  private static let emptyViewsMax: Int = 2

  private var view: Int
  /// When each validator entered the view.
  private var entered: [Instant]
  private var lanes: [LaneModel] = []
  /// When each validator learnt by the fast path that the parent is final.
  private var parentFinal: [Instant]
  /// PACE-2: the parent holds transactions and cannot become final by its own votes.
  private var parentNeedsChild: Bool = false
  private var viewsWithoutFinality: Int = 0
  private var nullifiedInARow: Int = 0
  private var random: SeededRandom

  /// At time zero, in a random view.
  init(firstRound: Instant, _ conditions: Conditions, seed: UInt64) {
    random = SeededRandom(seed: seed)
    view = Int(random.below(UInt64(conditions.leaders.count)))
    entered = conditions.isSilent.map { $0 ? never : 0 }
    parentFinal = entered.map { _ in never }
    for owner in conditions.validators {
      lanes.append(LaneModel(owner: owner, firstRound: firstRound, conditions, &random))
    }
  }

  mutating func offerProbe(at time: Instant, _ conditions: Conditions, _ random: inout SeededRandom) {
    lanes[conditions.own].offerProbe(at: time, conditions, &random)
  }

  func isProbeWaiting(_ conditions: Conditions) -> Bool { lanes[conditions.own].probe.arrived < never }

  /// Runs one view. Nil if it cannot end.
  mutating func advance(_ conditions: Conditions) -> Outcome? {
    let leader: Int = conditions.leaders[view % conditions.leaders.count]
    view += 1
    if conditions.holdsForInterval { holdOrders(conditions) }
    let isPassedOver = conditions.passedOver.contains(leader) && nullifiedInARow < Self.emptyViewsMax
    let isSkipped = conditions.isSilent[leader] || isPassedOver
    let proposed: Instant = isSkipped ? never : due(at: leader, isLeader: true, conditions)
    let ballots: [Ballot] = firstVotes(on: leader, proposed: proposed, isSkipped: isSkipped, conditions)
    guard let closed: Instant = ballots.lazy.map(\.cast).filter({ $0 < never }).max() else { return nil }
    var outcome: Outcome = Outcome(closed: closed)
    // CONS-9: fewer nullify votes than this give way to the block.
    if proposed >= never || ballots.count(where: \.isLate) > conditions.rules.f + conditions.rules.p {
      nullify(ballots, conditions)
    } else {
      notarize(ballots, by: leader, proposed: proposed, conditions, &outcome)
    }
    for voter in conditions.validators where ballots[voter].cast < never {
      lanes[voter].ownerVoted(at: ballots[voter].cast)
    }
    return entered.contains { $0 < never } ? outcome : nil
  }

  /// PACE-7: decides which orders are sealed for this view's block, and which wait for the next.
  private mutating func holdOrders(_ conditions: Conditions) {
    for owner in conditions.validators { lanes[owner].holdForInterval(after: entered[owner], conditions) }
    let firstBatches = conditions.validators.map { owner in
      lanes.reduce(never) { min($0, $1.urgentArrival(at: owner, conditions)) }
    }
    for owner in conditions.validators { lanes[owner].holdForNextView(from: firstBatches[owner], conditions) }
  }

  // MARK: First votes

  /// When a validator considers a block due (CONS-13, PACE-1, PACE-2, PACE-7).
  private func due(at validator: Int, isLeader: Bool, _ conditions: Conditions) -> Instant {
    let entry: Instant = entered[validator]
    var due: Instant = entry + (parentNeedsChild ? conditions.delays[validator] : conditions.pacing.heartbeat)
    var (firstPrice, lastPrice): (Instant, Instant) = (never, 0)
    for lane in lanes {
      let order = lane.urgentArrival(at: validator, conditions)
      let pauseEnd = min(entry + conditions.pacing.pause, max(order, entry) + conditions.pacing.leaderWaitMax)
      due = min(due, max(order, isLeader ? pauseEnd : 0))
      let price: Instant = lane.arrival(of: lane.observation, at: validator, conditions)
      (firstPrice, lastPrice) = (min(firstPrice, price), max(lastPrice, price))
    }
    due = min(due, max(firstPrice, entry) + conditions.pacing.gatherTime, isLeader ? lastPrice : never)
    return min(max(due, entry), never)
  }

  /// CONS-1, CONS-3. Nobody waits for a leader that `isSkipped`.
  private mutating func firstVotes(on leader: Int, proposed: Instant, isSkipped: Bool, _ conditions: Conditions)
    -> [Ballot]
  {
    let links: LinkMatrix = conditions.links
    let proposing: Instant = conditions.voteTime(&random)
    var ballots: [Ballot] = []
    ballots.reserveCapacity(links.count)
    for voter in conditions.validators {
      guard voter != leader, !conditions.isSilent[voter] else {
        ballots.append(Ballot(ready: voter == leader ? proposed : never, timeout: never, sending: proposing))
        continue
      }
      let received: Instant = proposed + proposing + route(from: leader, to: voter, conditions)
      let data: Instant = lanes.reduce(0) {
        max($0, $1.arrivalOfCut(by: leader, at: proposed, atVoter: voter, conditions))
      }
      // D4: a voter that lacks a batch fetches it.
      let ready: Instant = max(received, min(data, received + 2 * route(from: leader, to: voter, conditions)))
      let timeout: Instant =
        isSkipped
        ? entered[voter]
        : due(at: voter, isLeader: false, conditions)
          + conditions.timeout(at: voter, viewsWithoutFinality: viewsWithoutFinality)
      ballots.append(
        Ballot(ready: min(ready, never), timeout: min(timeout, never), sending: conditions.voteTime(&random)))
    }
    return ballots
  }

  /// The direct link, or else a vote from a third validator and a fetch from it (CONS-4).
  private func route(from leader: Int, to voter: Int, _ conditions: Conditions) -> Instant {
    let links: LinkMatrix = conditions.links
    guard links[leader, voter] >= never, !conditions.isSilent[leader] else { return links[leader, voter] }
    return conditions.validators.reduce(never) { min($0, links[leader, $1] + 3 * links[$1, voter]) }
  }

  // MARK: Certificates

  /// When the messages that left at `sent` are at `receiver`, in ascending order.
  private func arrivals(_ sent: [Instant], at receiver: Int, _ conditions: Conditions) -> [Instant] {
    var times: [Instant] = conditions.validators.map { min(sent[$0] + conditions.links[$0, receiver], never) }
    times.sort()
    return times
  }

  /// CONS-6. Those that voted for the block fall back when they have seen enough nullify votes (CONS-9).
  private mutating func nullify(_ ballots: [Ballot], _ conditions: Conditions) {
    let rules: VoteRules = conditions.rules
    let first: [Instant] = ballots.map { $0.isLate ? $0.timeout + $0.sending : never }
    let all: [Instant] = conditions.validators.map { (voter: Int) in
      guard !ballots[voter].isLate, ballots[voter].ready < never else { return first[voter] }
      return max(arrivals(first, at: voter, conditions)[rules.f + rules.p], ballots[voter].ready)
        + ballots[voter].sending
    }
    enter(conditions.validators.map { arrivals(all, at: $0, conditions)[rules.quorum - 1] }, conditions) { _, _ in 0 }
    viewsWithoutFinality += 1
    nullifiedInARow += 1
  }

  /// CONS-5, CONS-7, CONS-8. A late voter's fallback counts for the notarization only.
  private mutating func notarize(
    _ ballots: [Ballot], by leader: Int, proposed: Instant, _ conditions: Conditions, _ outcome: inout Outcome
  ) {
    let (rules, own): (VoteRules, Int) = (conditions.rules, conditions.own)
    let sent: [Instant] = ballots.map { $0.ready + $0.sending }
    let first: [Instant] = ballots.map { $0.isLate ? never : $0.ready + $0.sending }
    let hasLateVoters: Bool = ballots.contains(where: \.isLate)
    var (notarized, fast): ([Instant], [Instant]) = (sent, sent)
    for receiver in conditions.validators {
      let votes: [Instant] = arrivals(sent, at: receiver, conditions)
      let firstVotes: [Instant] = hasLateVoters ? arrivals(first, at: receiver, conditions) : votes
      notarized[receiver] = max(votes[rules.quorum - 1], ballots[receiver].ready)
      fast[receiver] = max(firstVotes[rules.fastQuorum - 1], ballots[receiver].ready)
    }
    let execution: Instant = conditions.executionTime(&random)
    let expectsFast: Bool = rules.isFastQuorum(first.count { $0 < never })
    let stateVotes: [Instant] = conditions.validators.map { (voter: Int) in
      guard first[voter] < never else { return never }
      let postponed: Instant = expectsFast ? min(conditions.delays[voter] / 4, Self.stateVoteWaitMax) : 0
      return notarized[voter] + execution + postponed + Self.unhurriedWait + ballots[voter].sending
    }
    outcome.proposed = proposed
    outcome.executed = min(notarized[own] + execution, never)
    outcome.final = min(fast[own], arrivals(stateVotes, at: own, conditions)[rules.quorum - 1])
    outcome.parentFinal = parentFinal[leader] <= proposed ? ballots[own].ready : never

    var hasTransactions: Bool = false
    for owner in conditions.validators {
      let ordered: Instant = min(fast[owner], notarized[owner] + conditions.viewTime / 2)
      if lanes[owner].cut(by: leader, at: proposed, orderedAt: ordered, conditions, &random) { hasTransactions = true }
    }
    let becomesFinal: Bool = rules.isQuorum(stateVotes.count { $0 < never })
    parentNeedsChild = !becomesFinal && (hasTransactions || parentNeedsChild)
    viewsWithoutFinality = becomesFinal ? 0 : viewsWithoutFinality + 1
    (parentFinal, nullifiedInARow) = (fast, 0)
    let next: Int = conditions.leaders[view % conditions.leaders.count]
    enter(notarized, conditions) { (delay: Instant, receiver: Int) in
      receiver == next ? delay / 2 : delay + min(delay, Self.relayWaitMax)
    }
  }

  /// Enters the next view by each validator's own certificate, or by one that another passes on after `wait` (CONS-16).
  private mutating func enter(
    _ certified: [Instant], _ conditions: Conditions, wait: (_ delay: Instant, _ receiver: Int) -> Instant
  ) {
    entered = conditions.validators.map { (receiver: Int) in
      conditions.validators.reduce(min(certified[receiver], never)) {
        min($0, certified[$1] + wait(conditions.delays[$1], receiver) + conditions.links[$1, receiver])
      }
    }
  }
}
