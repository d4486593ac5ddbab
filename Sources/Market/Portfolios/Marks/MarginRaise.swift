// RAISE-1: what announced risk parameters and the risk role add to the initial margin in one underlying.

public struct MarginRaise: Equatable, Sendable {
  /// In ppm: of the worst loss, of what each charge is levied on, and of the whole.
  private let range: Int64
  private let shortOption: Int64
  private let delta: Int64
  private let vega: Int64
  private let measure: Int64

  /// Nil if nothing rises. Each `priceRange` is that of the underlying.
  public init?(from present: RiskParameters, to coming: RiskParameters, measurePpm: Int64) {
    let wider = max(0, coming.priceRange - present.priceRange)
    range = (wider * 1_000_000 + present.priceRange - 1) / present.priceRange
    shortOption = max(0, coming.shortOption - present.shortOption)
    (delta, vega) = (max(0, coming.delta - present.delta), max(0, coming.vega - present.vega))
    measure = measurePpm
    if range | shortOption | delta | vega | measure == 0 { return nil }
  }

  /// For a worst loss, the index value of short options and of the net delta, and the vega that offsets.
  func announced(loss: Int128, short: Int128 = 0, exposure: Int128 = 0, offsetVega: Int128 = 0) -> Int128 {
    MarginRates.share(loss, range) + MarginRates.share(short, shortOption) + MarginRates.share(exposure, delta)
      + MarginRates.share(offsetVega, vega)
  }

  /// The whole raise of a margin. Like `announced`, it is monotone and subadditive, which cushions rely on.
  func total(on risk: Int128, announced: Int128) -> Int128 { announced + MarginRates.share(risk + announced, measure) }
}
