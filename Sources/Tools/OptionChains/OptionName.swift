// Option names as venues write them: BTC-27MAR26-100000-C and BTC_USDC-27MAR26-100000-C (Deribit),
// BTC-USD-260327-100000-C (OKX), BTC-260327-100000-C (Binance) and BTC-27MAR26-100000-C-USDT (Bybit).

import Platform
import Pricing
import Primitives

struct OptionName {
  struct Terms {
    var kind: OptionKind
    var strike: Price
    var expiry: Timestamp
  }

  /// Nil if the text does not have the shape of an option's name.
  private(set) var market: Market?
  /// Expiry, strike and kind.
  private var parts: [String] = []

  init(_ text: String) {
    guard text.utf8.count <= 80 else { return }
    parts = text.uppercased().split { $0 == "-" || $0 == "_" || $0.isWhitespace }.map { String($0) }
    guard parts.count >= 4, Self.isSymbol(parts[0]) else { return }
    let symbol: String = parts.removeFirst()
    let quote: Int? = [0, parts.count - 1].first { Market.quotes.contains(parts[$0]) }
    market = Market(symbol: symbol, quote: quote.map { parts.remove(at: $0) })
  }

  /// Capital letters and digits, at most eight, starting with a letter.
  static func isSymbol(_ text: String) -> Bool {
    text.utf8.count <= 8 && text.first?.isLetter == true
      && text.utf8.allSatisfy { (0x41...0x5a).contains($0) || (0x30...0x39).contains($0) }
  }

  var terms: Terms? {
    guard let date: String = parts.first else { return nil }
    // The usual spelling does without the general grammar, which is far slower.
    if parts.count == 3, parts[2] == "C" || parts[2] == "P", let dollars = Price(parts[1]),
      (1..<10_000_000).contains(dollars),
      let expiry = ExpiryName.parse(date), ExpiryName.format(expiry) == date
    {
      return Terms(kind: parts[2] == "C" ? .call : .put, strike: dollars * 1_000_000, expiry: expiry)
    }
    let century: String = date.utf8.count == 6 && UInt32(date) != nil ? "20" : ""
    guard let name: String = try? TypedName.instrument("X-\(century)\(parts.joined(separator: "-"))") else {
      return nil
    }
    let canonical: [Substring] = name.split(separator: "-")
    guard canonical.count == 4, let expiry: Timestamp = ExpiryName.parse(String(canonical[1])),
      let strike: Price = Decimal.parse(String(canonical[2].map { $0 == "d" ? "." : $0 }), scale: Decimal.moneyScale),
      strike > 0
    else { return nil }
    return Terms(kind: canonical[3] == "C" ? .call : .put, strike: strike, expiry: expiry)
  }
}
