/// One option of a venue's chain.
public struct ChainQuote: Sendable, Equatable {
  /// In USD.
  public var strike: Double
  public var isCall: Bool
  /// Annual implied volatility as a fraction: 0.55 is 55 %.
  public var volatility: Double?
  /// The venue's mark in USD. Marks only refine the forward.
  public var mark: Double?

  public init(strike: Double, isCall: Bool, volatility: Double?, mark: Double? = nil) {
    self.strike = strike
    self.isCall = isCall
    self.volatility = volatility
    self.mark = mark
  }
}
