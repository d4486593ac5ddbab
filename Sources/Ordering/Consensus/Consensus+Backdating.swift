// CONS-14 and TIME-1 (docs/spec/protocol/liveness.md): a block with an old timestamp gets no first vote, and its fallback vote
// waits until the other correct validators have had time to nullify the view.

import Primitives

extension Consensus {
  /// CONS-14: the timestamp was more than `latenessMax` behind the clock when this node had both the header and entered
  /// its view.
  /// Sending a header ahead of its view therefore gains nothing.
  func isLate(_ block: BlockState, _ now: Moment) -> Bool {
    guard let header = block.header?.header, let received = block.received else { return false }
    let judgedAt: Instant = header.view == view ? max(received.monotonic, enteredAt) : now.monotonic
    let age: Timestamp = received.wall.subtracting(header.timestamp) ?? .max
    return age.saturatingAdding(judgedAt - received.monotonic) > settings.latenessMax
  }

  /// TIME-1: whether a fallback vote for `block` that CONS-9 allows may be cast now. Arms a timer if it must wait.
  mutating func isFallbackDue(for block: BlockState, in state: ViewState, _ now: Moment) -> Bool {
    guard isLate(block, now), !Mutant.has(.backdatedFallbackAtOnce) else { return true }
    // If the leader backdated it, at most f - 1 other validators are faulty: f of their votes include a correct one.
    let leader: Int = Int(committee.leader(of: state.view))
    let witnesses: Int = state.voters.indices.count {
      $0 != leader && state.voters[$0].$first?.value.block == block.hash
    }
    if witnesses >= committee.f { return true }
    // A view that this node has left has a certificate somewhere, and needs no more votes.
    guard state.view == view else { return false }
    let since: Instant = graceSince ?? now.monotonic
    graceSince = since
    // A validator that was not shown the block nullifies only when its idle timer fires (CONS-1).
    let idleDeadline: Instant = enteredAt + settings.heartbeat + 2 * currentDelay
    let end: Instant = max(since, idleDeadline) + max(4 * currentDelay, settings.graceMin)
    if now.monotonic >= end { return true }
    clockWait = min(clockWait ?? end, end)
    return false
  }
}
