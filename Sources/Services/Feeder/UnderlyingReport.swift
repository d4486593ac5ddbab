// What the feeder makes of its sources: for metrics, the log and `--once`.

package import Platform

/// The state of one source: a venue's ticker, or Deribit's option chain.
public struct SourceReport: Sendable {
  public static let chainName: String = "deribit-chain"

  public let name: String
  /// A ticker's latest price in USD.
  public var price: Double?
  /// Since the request that brought the latest usable reply.
  public var ageSeconds: Double?
  /// From the index, as a fraction.
  public var deviation: Double?
  /// Nil while the source is in use.
  package var fault: SourceFault?
  /// Replies and failed requests so far that were not used.
  package var dropped: [SourceFault.Reason: Int] = [:]

  public var problem: (reason: String, detail: String)? { fault.map { ($0.reason.rawValue, $0.detail) } }
}

/// One pass over an underlying.
public struct UnderlyingReport: Sendable {
  public let symbol: String
  /// Nil if the sources do not decide one.
  public var index: Double?
  public var sources: [SourceReport] = []
  /// The expiries of the option chain in use.
  public var chainExpiries: Int = 0
  /// The listed expiries without a line.
  package var unpriced: Int = 0
  package var lines: [JSONValue] = []
}
