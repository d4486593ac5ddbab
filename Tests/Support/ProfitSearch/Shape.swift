// Positions with several legs that traders commonly hold. The strikes are those of `Venue.pairedSeries`.

enum Shape: CaseIterable {
  case conversion, box, straddle, strangle, callSpread, riskReversal, coveredCall, basisTrade, calendar
  case protectedFuture, bothCoins

  /// Each contract as its distance from the future of the first leg's expiry, and whether it is bought.
  var legs: [(offset: Int, isBought: Bool)] {
    let (nextExpiry, nextCoin) = (Venue.series.count, 2 * Venue.series.count)
    return switch self {
    case .conversion: [(0, true), (2, false), (6, true)]
    case .box: [(1, true), (2, false), (5, false), (6, true)]
    case .straddle: [(2, true), (6, true)]
    case .strangle: [(3, true), (5, true)]
    case .callSpread: [(2, true), (3, false)]
    case .riskReversal: [(3, true), (5, false)]
    case .coveredCall: [(0, true), (3, false)]
    case .basisTrade: [(0, true), (nextExpiry, false)]
    case .calendar: [(2, false), (nextExpiry + 2, true)]
    case .protectedFuture: [(0, true), (nextExpiry + 5, true)]
    case .bothCoins: [(0, true), (nextCoin, true)]
    }
  }
}
