// Reads of final state that arrive while the replica holds speculative blocks. They share one rewind of the state.

package import NIOCore
import Platform
package import Primitives

/// Confined to its loop.
package final class ParkedReads {
  /// Lets reads gather. On short links the blocks often become final meanwhile, which saves the rewind.
  private static let gathering: Instant = Duration64.millisecond
  /// The pause after a rewind, in multiples of its cost. Rewinds thus take at most an eighth of a core.
  private static let pauseFactor: Instant = 7
  private static let longTurn: Instant = 50 * Duration64.millisecond

  private var reads: [() -> Void] = []
  private var gatheredAt: Instant = 0
  private var pausedUntil: Instant = .min
  private let timer: LoopTimer
  /// Must rewind the state and call `serve`. Returns the processor time that this took, without the reads' own.
  package var onDue: () -> Instant = { 0 }

  package init(loop: any EventLoop) {
    timer = LoopTimer(loop: loop)
    timer.action = { [weak self] in self?.checkDeadline() }
  }

  var isEmpty: Bool { reads.isEmpty }
  private var dueAt: Instant { max(gatheredAt, pausedUntil) }

  package func park(_ read: @escaping () -> Void) {
    if reads.isEmpty {
      gatheredAt = Clock.monotonic + Self.gathering
      timer.fire(by: dueAt)
    }
    reads.append(read)
  }

  /// A long turn has probably executed a costly block, such as a large expiry's. Rewinding that would hold up the loop for about
  /// three times as long, so reads give it that time to become final. Those that wait already are not put off.
  func noteTurn(took: Instant) {
    if took >= Self.longTurn, reads.isEmpty {
      pausedUntil = max(pausedUntil, Clock.monotonic + 3 * min(took, Duration64.second))
    }
  }

  /// Runs the reads in the order of their arrival.
  package func serve() {
    let ready: [() -> Void] = reads
    reads = []
    for read in ready { read() }
  }

  private func checkDeadline() {
    guard !reads.isEmpty else { return }
    guard Clock.monotonic >= dueAt else { return timer.fire(by: dueAt) }
    let cost = onDue()
    pausedUntil = Clock.monotonic + Self.pauseFactor * cost
  }
}
