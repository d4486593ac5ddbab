// CONS-17: Finalize and Attest are not on the fast path, so they wait briefly to leave with the node's next first vote. That saves a
// write to every peer, and an Attest also saves the journal sync that a Finalize needs.

import Primitives

/// This node's state votes that have not left yet.
struct StateVoteQueue: Sendable {
  /// Views of executed blocks that are expected to become final by the fast path, and then get an Attest instead of a Finalize.
  private var undecided: [View] = []
  /// Attest votes that are signed and counted here.
  private var unsent: [Vote] = []
  /// When the oldest of both began to wait.
  private(set) var since: Instant?

  var hasUndecided: Bool { !undecided.isEmpty }

  mutating func postpone(_ view: View, at now: Instant) {
    if !undecided.contains(view) { undecided.append(view) }
    since = since ?? now
  }

  mutating func hold(_ vote: Vote, at now: Instant) {
    invariant(vote.kind == .attest, "CONS-17: only an Attest is sent without the journal")
    undecided.removeAll { $0 == vote.view }
    unsent.append(vote)
    since = since ?? now
  }

  mutating func takeUndecided() -> [View] {
    defer { undecided = [] }
    if unsent.isEmpty { since = nil }
    return undecided
  }

  /// Oldest view first, so that peers certify states in order.
  mutating func takeUnsent() -> [Vote] {
    defer { unsent = [] }
    if undecided.isEmpty { since = nil }
    return unsent.count > 1 ? unsent.sorted { $0.view < $1.view } : unsent
  }
}

extension Consensus {
  /// How long an Attest may wait while another block is due.
  var longestStateVoteWait: Instant { min(delay.base, settings.stateVoteWaitBusy) }

  /// When the waiting state votes leave even without a first vote.
  var stateVoteDeadline: Instant? {
    guard let since = stateVotes.since else { return nil }
    // RECONF-2: whatever still waits when the next committee takes over is lost.
    guard committee.n > 1, lastBlocks.isEmpty else { return since }
    let isFirstVoteComing: Bool = hasWork && !stateVotes.hasUndecided
    return since + (isFirstVoteComing ? longestStateVoteWait : min(delay.base / 4, settings.stateVoteWait))
  }

  /// Whether QF validators have first-voted for the block, or were heard lately and may still do so.
  func expectsFastFinality(of block: Digest, in state: ViewState) -> Bool {
    let voters: Int = state.voters.indices.count { voter in
      if let first = state.voters[voter].$first { return first.value.block == block }
      return peers[voter].activeView > 0 && peers[voter].activeView + 2 >= state.view
    }
    return rules.isFastQuorum(voters)
  }

  /// Casts the state votes that waited for the fast path: an Attest where it has succeeded, else a Finalize.
  mutating func decideStateVotes(_ now: Moment, _ effects: inout [Effect]) {
    guard stateVotes.hasUndecided else { return }
    for view in stateVotes.takeUndecided() { castState(in: view, mayWait: false, now, &effects) }
  }

  mutating func sendHeldAttests(_ effects: inout [Effect]) {
    for vote in stateVotes.takeUnsent() { effects.append(.broadcast(.vote(vote))) }
  }
}
