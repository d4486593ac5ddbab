// The reads of a `PriceGuard` that have just failed, so that a silent node is not waited for with each order.

struct FailedReads: Sendable {
  private static let pause: Duration = .seconds(10)

  private var failedAt: [String: ContinuousClock.Instant] = [:]
  private var silentAt: ContinuousClock.Instant?

  func isPaused(_ path: String) -> Bool {
    [failedAt[path], silentAt].contains { $0.map(Self.isRecent) ?? false }
  }

  /// A node that refuses one path may answer another. One that keeps the guard waiting is asked for nothing.
  mutating func note(_ path: String, wasSlow: Bool) {
    failedAt = failedAt.filter { Self.isRecent($0.value) }
    failedAt[path] = .now
    if wasSlow { silentAt = .now }
  }

  private static func isRecent(_ failure: ContinuousClock.Instant) -> Bool { failure > .now - pause }
}
