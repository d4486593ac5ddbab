// How long to wait after a failed request.

package import Platform
package import Primitives

extension SourceFault {
  private static let afterFailure: ClosedRange<Instant> = Duration64.second...8 * Duration64.second
  /// A rate limit starts higher, since requests during it can prolong it.
  private static let afterLimit: ClosedRange<Instant> = 5 * Duration64.second...Duration64.minute
  /// A broken header must not silence a venue for good.
  private static let requestedMax: Instant = Duration64.hour

  /// Counts this fault in `backoff`. Never less than the venue asked for, up to an hour.
  package func pause(_ backoff: inout Backoff) -> Instant {
    let pause = backoff.next(in: reason == .limited ? Self.afterLimit : Self.afterFailure)
    return max(pause, min(retryAfter ?? 0, Self.requestedMax))
  }
}
