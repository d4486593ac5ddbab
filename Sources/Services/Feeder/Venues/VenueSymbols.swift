// What the venues call one underlying: a section such as [SOL] of the feeder's configuration.

struct VenueSymbols: Sendable {
  let underlying: String
  /// A product and a pair; empty to leave the venue out.
  var coinbase: String = ""
  var kraken: String = ""
  var deribitIndex: String = ""
  /// What the names of its options begin with.
  var deribitOptions: String = ""

  static let standard: [VenueSymbols] = [
    VenueSymbols(
      underlying: "BTC", coinbase: "BTC-USD", kraken: "XBTUSD", deribitIndex: "btc_usd", deribitOptions: "BTC"),
    VenueSymbols(
      underlying: "ETH", coinbase: "ETH-USD", kraken: "ETHUSD", deribitIndex: "eth_usd", deribitOptions: "ETH"),
  ]

  /// Nil where the venue is left out.
  func ticker(at venue: Venue) -> String? {
    let symbol =
      switch venue {
      case .coinbase: coinbase
      case .kraken: kraken
      case .deribit: deribitIndex
      }
    return symbol.isEmpty ? nil : symbol
  }

  /// Symbols go into URLs unescaped.
  static func isSymbol(_ text: String) -> Bool {
    text.utf8.count <= 32 && text.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "-" || $0 == "_") }
  }
}
