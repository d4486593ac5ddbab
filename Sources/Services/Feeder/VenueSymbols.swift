// What the venues call one underlying: a section such as [SOL] of the feeder's configuration.

struct VenueSymbols: Equatable, Sendable {
  let underlying: String
  /// A venue without an entry is left out of the index.
  private(set) var tickers: [Venue: String] = [:]
  /// What the names of each venue's options begin with. A venue without an entry is left out of the surfaces.
  private(set) var options: [Venue: String] = [:]

  static let standard: [VenueSymbols] = ["BTC", "ETH"].map(VenueSymbols.init)

  /// Starts with the venues' symbols for a standard underlying, and with none for any other.
  init(underlying: String) {
    self.underlying = underlying
    for venue in Venue.allCases {
      tickers[venue] = venue.tickerAPI?.standardTickers[underlying]
      options[venue] = venue.chainAPI?.standardOptions[underlying]
    }
  }

  /// A ticker as the configuration writes it, where "" leaves the venue out.
  subscript(ticker venue: Venue) -> String {
    get { tickers[venue] ?? "" }
    set { tickers[venue] = newValue.isEmpty ? nil : newValue }
  }

  /// The same for options.
  subscript(options venue: Venue) -> String {
    get { options[venue] ?? "" }
    set { options[venue] = newValue.isEmpty ? nil : newValue }
  }

  /// The key of a venue's ticker, such as `kraken`. A venue that also lists options has a longer one, such as `deribit_index`.
  static func tickerKey(_ venue: Venue) -> String { venue.rawValue + (venue.chainAPI == nil ? "" : "_index") }

  static func optionsKey(_ venue: Venue) -> String { venue.rawValue + "_options" }

  /// Symbols go into URLs unescaped.
  static func isSymbol(_ text: String) -> Bool {
    text.utf8.count <= 32 && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-" || $0 == "_") }
  }
}
