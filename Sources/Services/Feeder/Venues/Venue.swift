// The venues, and the interface behind which each one's file hides its requests, replies and limits.
//
// To add a venue, write a type that conforms to `TickerAPI`, `ChainAPI` or both, and give it a case here. Its keys in the
// configuration, its pollers and its metrics follow from that.

import Platform
import Primitives

package enum Venue: String, CaseIterable, Comparable, Sendable {
  case coinbase, kraken, bitstamp, gemini, deribit, okx, bybit

  /// The venues that quote a price for the index.
  package static let indexVenues: [Venue] = allCases.filter { $0.tickerAPI != nil }
  /// The venues that list options, in their order of precedence.
  package static let optionVenues: [Venue] = allCases.filter { $0.chainAPI != nil }

  var api: any VenueAPI {
    switch self {
    case .coinbase: Coinbase()
    case .kraken: Kraken()
    case .bitstamp: Bitstamp()
    case .gemini: Gemini()
    case .deribit: Deribit()
    case .okx: OKX()
    case .bybit: Bybit()
    }
  }

  var tickerAPI: (any TickerAPI)? { api as? any TickerAPI }
  var chainAPI: (any ChainAPI)? { api as? any ChainAPI }

  /// Whether the venue's price comes from its own order book. Deribit's index is an average of the other venues' prices.
  var isIndependent: Bool { self != .deribit }

  /// What metrics, the log and `--once` call the venue's option chain.
  package var chainName: String { rawValue + "-chain" }

  package static func < (left: Venue, right: Venue) -> Bool { left.rawValue < right.rawValue }
}

/// A venue's public HTTP API.
protocol VenueAPI: Sendable {
  /// Where the venue serves it.
  var url: String { get }
  /// The average time between two requests that keeps one host within the venue's rate limit.
  var requestSpacing: Instant { get }
  /// The same for a venue that asks for fewer requests than it allows. Tickers keep to it as far as they stay fresh.
  var preferredSpacing: Instant { get }

  /// The error, maintenance or rate limit that a reply reports in the venue's own way. `document` is null if the reply is
  /// not JSON. A status other than 200 is a fault in any case.
  func fault(in document: JSONValue, status: Int, now: Timestamp) -> SourceFault?
}

extension VenueAPI {
  var preferredSpacing: Instant { requestSpacing }
}

/// A venue that quotes coins in USD.
protocol TickerAPI: VenueAPI {
  /// The venue's symbols for BTC and ETH.
  var standardTickers: [String: String] { get }
  /// Whether one request asks for all symbols, joined by commas.
  var joinsTickers: Bool { get }

  func tickerTarget(_ symbol: String) -> String
  /// Venues quote one coin, and a contract is for `size` of them.
  func quote(_ symbol: String, in document: JSONValue, size: Double) throws(SourceFault) -> Quote
}

extension TickerAPI {
  var joinsTickers: Bool { false }
}

/// A venue that lists options.
protocol ChainAPI: VenueAPI {
  /// What the names of the venue's options on BTC and ETH begin with.
  var standardOptions: [String: String] { get }

  func chainTarget(_ symbol: String) -> String
  /// Skips rows that are not options on `symbol`, or that lack a forward or a volatility.
  func chain(_ symbol: String, in document: JSONValue, size: Double) throws(SourceFault) -> OptionChain
}
