import Platform
import Primitives

/// Growing pauses between the attempts of one call, up to a deadline.
struct Retries {
  private static let pauses: ClosedRange<Instant> = 100 * Duration64.millisecond...2 * Duration64.second

  private let deadline: ContinuousClock.Instant
  private var backoff: Backoff = Backoff()

  init(timeout: Duration) { deadline = .now + timeout }

  /// The time left, in the whole seconds that a node's `timeout` takes.
  var secondsLeft: Int64 { max(1, (deadline - .now + .milliseconds(500)).components.seconds) }

  /// Waits before the next attempt. False if time is up or the task was cancelled.
  mutating func wait(atLeast requested: Duration? = nil) async -> Bool {
    let pause = max(.nanoseconds(backoff.next(in: Self.pauses)), requested ?? .zero)
    guard ContinuousClock.now + pause < deadline, (try? await Task.sleep(for: pause)) != nil else { return false }
    return true
  }
}
