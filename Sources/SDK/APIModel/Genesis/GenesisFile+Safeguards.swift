// The safeguards that a market with real money should start with, and the warning for a genesis that lacks them.

import ClearingModel

extension GenesisFile {
  /// Sets price limits (B1), a trading band with volatility auctions (B2) and checked surfaces (SURF-2). It creates no money.
  public mutating func protectPrices() {
    protectTrading()
    risk = risk ?? Risk()
    risk?.surfaceMovePpm = 150_000
  }

  /// Sets the price limits and the trading band alone.
  mutating func protectTrading() {
    trading = Trading(
      limitOfMarkPpm: 300_000, limitOfIndexPpm: 50_000, bandOfMarkPpm: 50_000, bandOfIndexPpm: 25_000,
      volatilityAuctionSeconds: 5)
    // Without BAND-1, an option that has no vega could trade only within a tick of its mark.
    if protocolVersion ?? 1 >= 4 {
      trading?.limitOfVolatilityPpm = 300_000
      trading?.bandOfVolatilityPpm = 150_000
    }
  }

  /// CUSTODY-10: the default limits and delay for a lone custodian, written out so that they can be edited.
  public mutating func protectWithdrawals() { custody = Custody(CustodyTerms(sources: [])) }

  /// Nil if it has every safeguard, or is not that of a new network for real money.
  public var safeguardWarning: String? {
    guard network != "test", resume == nil, anchor == nil else { return nil }
    let safeguards: [(name: String, settings: [Int64?])] = [
      ("price limits", [trading?.limitOfMarkPpm, trading?.limitOfIndexPpm]),
      ("a trading band", [trading?.bandOfMarkPpm, trading?.bandOfIndexPpm]),
      ("surface checks", [risk?.surfaceMovePpm]),
      ("custody limits", [custody == nil ? 0 : 1]),
      ("a withdrawal delay", [custody.map { $0.delaySeconds ?? 1 }]),
    ]
    let missing = safeguards.filter { $0.settings.allSatisfy { $0 ?? 0 == 0 } }.map(\.name)
    guard !missing.isEmpty else { return nil }
    return "this genesis is unprotected: it lacks \(missing.joined(separator: ", ")); "
      + "a quorum can add them to a running network with `novation validator propose parameter`"
  }
}
