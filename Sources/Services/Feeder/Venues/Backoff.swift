// How long to wait after a failed request.

package import Primitives

/// Doubles with each failure in a row. A rate limit starts higher, since requests during it can prolong it.
package struct Backoff: Sendable {
  private static let afterFailure: ClosedRange<Instant> = Duration64.second...8 * Duration64.second
  private static let afterLimit: ClosedRange<Instant> = 5 * Duration64.second...Duration64.minute
  /// A broken header must not silence a venue for good.
  private static let requestedMax: Instant = Duration64.hour

  private var failures: Int = 0

  package init() {}

  package mutating func reset() { failures = 0 }

  /// Never less than the venue asked for, up to an hour.
  package mutating func wait(after fault: SourceFault) -> Instant {
    let range: ClosedRange<Instant> = fault.reason == .limited ? Self.afterLimit : Self.afterFailure
    defer { failures = min(failures + 1, 8) }
    return max(min(range.lowerBound << failures, range.upperBound), min(fault.retryAfter ?? 0, Self.requestedMax))
  }
}
