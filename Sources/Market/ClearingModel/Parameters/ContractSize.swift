// COIN-2: the end of a symbol states how many coins one contract is for.
//
// So every instrument name, proof and link carries the size, and equal symbols mean equal contracts. The engine knows only contracts.

extension UnderlyingTerms {
  private static let suffixes: [String: Int] = ["1K": 3, "1M": 6, "1B": 9]

  /// A contract is for ten to this power of coins: 6 for SHIB1M, and 0 for BTC.
  public var sizeExponent: Int { Self.suffixes[String(symbol.suffix(2))] ?? 0 }

  /// Coins per contract.
  public var contractSize: Int64 { (0..<sizeExponent).reduce(1) { size, _ in size * 10 } }

  /// The symbol without its size: SHIB for SHIB1M.
  public var coin: String { sizeExponent == 0 ? symbol : String(symbol.dropLast(2)) }
}
