// What the feeder makes of its sources: for metrics, the log and `--once`.

package import Platform
public import Primitives

/// The state of one source: a venue's ticker or its option chain.
public struct SourceReport: Sendable {
  public let name: String
  /// A ticker's latest price in USD.
  public var price: Double?
  /// How many expiries a kept chain has. Nil for a ticker.
  public var expiries: Int?
  /// The ticker agrees with the index, but has no vote: its quote rests, or it is derived from venues that answer.
  public var isOnStandby: Bool = false
  /// Since the request that brought the latest usable reply.
  public var ageSeconds: Double?
  /// From the index, as a fraction.
  public var deviation: Double?
  /// Nil while the source is in use or on standby.
  package var fault: SourceFault?
  /// Replies and failed requests so far that were not used.
  package var dropped: [SourceFault.Reason: Int] = [:]

  public var problem: (reason: String, detail: String)? { fault.map { ($0.reason.rawValue, $0.detail) } }
}

/// What each option venue says about one expiry, and the result.
public struct ExpiryReport: Sendable {
  public struct Figures: Sendable {
    /// In USD, on the feeder's index.
    public let forward: Double
    /// At the money, as a fraction.
    public let volatility: Double
  }

  public let expiry: Timestamp
  /// `isListed` is false where the figures are interpolated from the venue's other expiries.
  public let venues: [(name: String, figures: Figures, isListed: Bool)]
  /// Nil if the venues do not decide one.
  public let result: Figures?
}

/// One pass over an underlying.
public struct UnderlyingReport: Sendable {
  public let symbol: String
  /// Nil if the sources do not decide one.
  public var index: Double?
  /// The tickers by name, and then the chains.
  public var sources: [SourceReport] = []
  /// The expiries that the option chains in use list.
  public var chainExpiries: Int = 0
  /// The network's expiries, or the venues' if there is no node. Empty without an index.
  public var expiries: [ExpiryReport] = []
  /// The names of the venues that bear the index out.
  package var indexVenues: [String] = []
  /// The names of the option venues that are live and in use.
  package var optionVenues: [String] = []
  /// Since the request for the newest chain behind a surface. Of several surfaces, the oldest counts.
  package var surfaceAgeSeconds: Double?
  /// The listed expiries without a line.
  package var unpriced: Int = 0
  package var lines: [JSONValue] = []
}

/// A span of time in seconds, to the millisecond.
func seconds(_ span: Instant) -> Double { Double(span / Duration64.millisecond) / 1000 }
