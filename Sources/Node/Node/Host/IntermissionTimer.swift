// Says when the replica takes an intermission, and ends it (PACE-10).
//
// An event loop reads its sockets only when it has no task left. After a long turn a timer is already due, whose task would begin
// the next block. So the loop has to be really idle for a moment, and only a timer that lies in the future achieves that.

package import NIOCore
import Platform
package import Primitives

/// Confined to its loop.
package final class IntermissionTimer {
  /// After a turn of this length an intermission follows even if the replica has not asked for one. Orders never make one so long
  /// unless the node is overloaded.
  private static let longTurn: Instant = 100 * Duration64.millisecond
  /// An intermission lasts this fraction of the turn before it, since more has arrived during a longer one.
  private static let lengthDivisor: Instant = 16
  private static let lengths: ClosedRange<Instant> = (250 * Duration64.microsecond)...(100 * Duration64.millisecond)

  private let timer: LoopTimer
  private var isRunning: Bool = false
  private var isProlonged: Bool = false
  package var onEnd: () -> Void = {}

  package init(loop: any EventLoop) {
    timer = LoopTimer(loop: loop)
    timer.action = { [weak self] in self?.end() }
  }

  /// Call it at the end of each turn. Returns whether an intermission is running.
  ///
  /// Making a large block final is a long turn too, and uses up the intermission after that block. It therefore begins anew, but
  /// only once, so that no load can keep the replica from executing.
  package func noteTurn(took: Instant, isAskedFor: Bool) -> Bool {
    let isLong = took >= Self.longTurn
    guard isRunning ? isLong && !isProlonged : isLong || isAskedFor else { return isRunning }
    isProlonged = isRunning
    isRunning = true
    let length = min(max(took / Self.lengthDivisor, Self.lengths.lowerBound), Self.lengths.upperBound)
    timer.cancel()
    timer.fire(by: Clock.monotonic + length)
    return true
  }

  package func cancel() { timer.cancel() }

  private func end() {
    isRunning = false
    onEnd()
  }
}
