// Keeps all requests to one venue within its rate limit, whichever poller sends them. Pure: time is an input.

package import Primitives

/// Spaces the requests for tickers, and those for option chains. The two kinds do not wait for each other, because a
/// ticker that waited behind several chains would be stale.
package struct VenueThrottle: Sendable {
  private let tickerSpacing: Instant
  private let chainSpacing: Instant
  private var nextTickerAt: Instant = 0
  private var nextChainAt: Instant = 0

  package init(_ venue: Venue, _ configuration: FeederConfiguration) {
    tickerSpacing = configuration.tickerSpacing(at: venue)
    chainSpacing = venue.api.requestSpacing
  }

  /// Returns zero if a request that is wanted from `due` on may be sent now, and counts it as sent.
  /// Otherwise returns how long to wait before asking again.
  package mutating func admit(isChain: Bool, due: Instant, now: Instant) -> Instant {
    let wait = max(due, isChain ? nextChainAt : nextTickerAt) - now
    guard wait <= 0 else { return wait }
    if isChain { nextChainAt = now + chainSpacing } else { nextTickerAt = now + tickerSpacing }
    return 0
  }

  /// Holds back requests of both kinds, after the venue has reported its rate limit.
  package mutating func pause(until end: Instant) {
    nextTickerAt = max(nextTickerAt, end)
    nextChainAt = max(nextChainAt, end)
  }
}
