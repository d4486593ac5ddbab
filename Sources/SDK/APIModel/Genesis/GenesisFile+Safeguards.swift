// The safeguards that a market with real money should start with, and the warning for a genesis that lacks them.

extension GenesisFile {
  /// Sets price limits (B1), a trading band with volatility auctions (B2) and checked surfaces (SURF-2). It creates no money.
  public mutating func protectPrices() {
    trading = Trading(
      limitOfMarkPpm: 300_000, limitOfIndexPpm: 50_000, bandOfMarkPpm: 50_000, bandOfIndexPpm: 25_000,
      volatilityAuctionSeconds: 5)
    risk = Risk(surfaceMovePpm: 150_000)
  }

  /// Nil if it has every safeguard, or is not that of a new network for real money.
  public var safeguardWarning: String? {
    guard network != "test", resume == nil, anchor == nil else { return nil }
    let safeguards: [(name: String, settings: [Int64?])] = [
      ("price limits", [trading?.limitOfMarkPpm, trading?.limitOfIndexPpm]),
      ("a trading band", [trading?.bandOfMarkPpm, trading?.bandOfIndexPpm]),
      ("surface checks", [risk?.surfaceMovePpm]),
    ]
    let missing = safeguards.filter { $0.settings.allSatisfy { $0 ?? 0 == 0 } }.map(\.name)
    guard !missing.isEmpty else { return nil }
    return "this genesis is unprotected: it lacks \(missing.joined(separator: ", ")); "
      + "`novation genesis create --protected` sets the recommended safeguards"
  }
}
