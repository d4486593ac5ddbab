// A short pause between two blocks, in which the host reads what its clients and peers have sent meanwhile (PACE-10).
//
// The blocks of a mass default make each other due. Without a pause, a node would begin each as soon as it had executed the last,
// and a cancel would lie unread in its socket until they were all done.

/// During an intermission a replica neither proposes nor executes. It still takes transactions, votes, and makes blocks final.
struct Intermission: Sendable {
  private enum State { case over, running, justEnded }

  /// Whether one begins by itself after a block that leaves work to later ones. Only a host that ends them may set it.
  var followsDeferredWork: Bool = false
  private var state: State = .over

  var isRunning: Bool { state == .running }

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
