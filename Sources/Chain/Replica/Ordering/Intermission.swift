// A short pause between two blocks, in which the host reads what its clients and peers have sent meanwhile (PACE-10).
//
// The blocks of a mass default make each other due. Without a pause, a node would begin each as soon as it had executed the last,
// and a cancel would lie unread in its socket until they were all done. A validator that executes more slowly than a quorum would
// also fall further and further behind, and with it its clients. So the others wait for it.

package import Consensus
package import Primitives

/// During an intermission a replica neither proposes nor executes. It still takes transactions, votes, and makes blocks final.
package struct Intermission: Sendable {
  private enum State { case over, running, justEnded }

  /// A validator that is more views behind than this is down or catching up, and is not waited for.
  private static let lagMax: View = 16

  /// Whether one begins by itself after a block that leaves work to later ones. Only a host that ends them may set it.
  var followsDeferredWork: Bool = false
  private var state: State = .over
  /// The view of the last executed block, if it or its parent has left work.
  private var awaitedView: View?
  private var hasLeftWork: Bool = false
  /// By validator: the highest view whose block it has shown to have executed.
  private var executedViews: [View] = []

  package init() {}

  var isRunning: Bool { state == .running }

  /// Whether a validator that usually keeps up is still executing this node's last block of a mass default.
  package var awaitsSlowerValidator: Bool {
    guard let awaitedView else { return false }
    return executedViews.contains { $0 > 0 && $0 < awaitedView && awaitedView - $0 <= Self.lagMax }
  }

  package mutating func noteExecuted(view: View, leavingWork: Bool) {
    awaitedView = leavingWork || hasLeftWork ? view : nil
    hasLeftWork = leavingWork
    if followsDeferredWork, awaitedView != nil { begin() }
  }

  /// A validator votes on a block's state once it has executed it, or sends the certificate if that came first (CONS-16). Nothing
  /// is verified, because a false claim can only shorten or use up a wait that the host limits.
  package mutating func hear(_ message: ConsensusMessage, from peer: ValidatorIndex) {
    let view: View
    switch message {
    case .vote(let vote) where vote.voter == peer && (vote.kind == .attest || vote.kind == .finalize): view = vote.view
    case .certificate(let certificate) where certificate.kind == .state: view = certificate.view
    default: return
    }
    while executedViews.count <= Int(peer) { executedViews.append(0) }
    executedViews[Int(peer)] = max(executedViews[Int(peer)], view)
  }

  /// The next committee numbers its members anew.
  mutating func forgetValidators() { executedViews = [] }

  mutating func begin() { state = .running }

  mutating func end() {
    if isRunning { state = .justEnded }
  }

  /// True once after each intermission, so that a proposal which it held back is made.
  mutating func takeEnd() -> Bool {
    guard state == .justEnded else { return false }
    state = .over
    return true
  }
}
