/// Growing pauses between the attempts of one call, up to a deadline.
struct Backoff {
  private static let pauseMax: Duration = .seconds(2)

  private let deadline: ContinuousClock.Instant
  private var pause: Duration = .milliseconds(100)

  init(timeout: Duration) { deadline = .now + timeout }

  /// The time left, in the whole seconds that a node's `timeout` takes.
  var secondsLeft: Int64 { max(1, (deadline - .now + .milliseconds(500)).components.seconds) }

  /// Waits before the next attempt. False if time is up or the task was cancelled.
  mutating func wait() async -> Bool {
    guard ContinuousClock.now + pause < deadline, (try? await Task.sleep(for: pause)) != nil else { return false }
    pause = min(pause * 2, Self.pauseMax)
    return true
  }
}
