// The forward that a chain's marks stand on.
//
// A venue computes marks and quotes its forward at slightly different moments. In a fast market the two are tens of dollars
// apart, and every option in the money inherits the difference. Put-call parity, F = K + call - put, recovers the marks' own.

enum ImpliedForward {
  /// A strike that implies a forward further than this from the quoted one, as a fraction of it, has a bad mark.
  static let tolerance: Double = 0.005
  private static let strikesMin: Int = 3

  /// The mean over the strikes that have both marks, or `quoted` if fewer than three or than half of them are plausible.
  static func of(_ chain: [ChainQuote], quoted: Double) -> Double {
    var calls: [Double: Double] = [:]
    for quote in chain where quote.isCall && quote.strike.isFinite { calls[quote.strike] = quote.mark }
    let implied: [Double] = chain.compactMap { quote in
      guard !quote.isCall, let put = quote.mark, let call = calls[quote.strike] else { return nil }
      return quote.strike + call - put
    }
    let plausible: [Double] = implied.filter { abs($0 - quoted) <= quoted * tolerance }.sorted()
    guard plausible.count >= max(strikesMin, (implied.count + 1) / 2) else { return quoted }
    return quoted + plausible.reduce(0) { $0 + ($1 - quoted) } / Double(plausible.count)
  }
}
