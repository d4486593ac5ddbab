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
  private static let pollInterval: Instant = Duration64.millisecond
  /// After a shorter turn an intermission waits for nothing, since the next block holds nobody up for long.
  private static let turnWorthWaiting: Instant = 10 * Duration64.millisecond

  private enum Phase {
    case over
    /// It reads the sockets for its whole length, and then waits for slower validators.
    case listening(until: Instant)
    /// It waits until the node's batches and votes have left.
    case sending(until: Instant)
  }

  private let timer: LoopTimer
  private var phase: Phase = .over
  /// The most that each phase waits, because a faulty validator or a slow disk could otherwise hold this node up.
  private var patience: Instant = 0
  private var isProlonged: Bool = false
  package var awaitsSlowerValidator: () -> Bool = { false }
  package var onLastCall: () -> Void = {}
  package var hasUnsentMessages: () -> Bool = { false }
  package var onEnd: () -> Void = {}

  package init(loop: any EventLoop) {
    timer = LoopTimer(loop: loop)
    timer.action = { [weak self] in self?.proceed() }
  }

  /// Call it at the end of each turn. Returns whether an intermission is running.
  ///
  /// Making a large block final is a long turn too, and uses up the intermission after that block. It therefore begins anew, but
  /// only once, so that no load can keep the replica from executing.
  package func noteTurn(took: Instant, isAskedFor: Bool) -> Bool {
    let isRunning: Bool = if case .over = phase { false } else { true }
    let isLong = took >= Self.longTurn
    guard isRunning ? isLong && !isProlonged : isLong || isAskedFor else { return isRunning }
    isProlonged = isRunning
    patience = max(isProlonged ? patience : 0, took >= Self.turnWorthWaiting ? took : 0)
    phase = .listening(until: Clock.monotonic + patience)
    let length = min(max(took / Self.lengthDivisor, Self.lengths.lowerBound), Self.lengths.upperBound)
    timer.cancel()
    timer.fire(by: Clock.monotonic + length)
    return true
  }

  package func cancel() { timer.cancel() }

  private func proceed() {
    let now: Instant = Clock.monotonic
    if case .listening(let until) = phase {
      if now < until, awaitsSlowerValidator() { return timer.fire(by: now + Self.pollInterval) }
      phase = .sending(until: now + patience)
      if patience > 0 { onLastCall() }
    }
    if case .sending(let until) = phase, now < until, hasUnsentMessages() {
      return timer.fire(by: now + Self.pollInterval)
    }
    phase = .over
    onEnd()
  }
}
