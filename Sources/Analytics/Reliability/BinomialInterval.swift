// How much a counted share says about the probability behind it.

/// Wilson's 95 % score interval for a binomial probability (E. B. Wilson, Journal of the American Statistical Association
/// 22, 1927). Unlike the normal approximation, it keeps a useful width at shares of 0 and 1.
public struct BinomialInterval: Equatable, Sendable {
  /// In 1e-6, the bounds rounded outwards and the share towards zero; for people and reports, not for state.
  public var share: Int64
  public var low: Int64
  public var high: Int64

  private static let z: Double = 1.959964

  /// The interval for `count` independent samples. Nil without any sample.
  public init?(_ within: Int, of count: Int) { self.init(within, of: count, effectiveSamples: Double(count)) }

  /// The interval for correlated samples that are worth `effectiveSamples` independent ones. Nil without any sample.
  public init?(_ within: Int, of count: Int, effectiveSamples n: Double) {
    guard count > 0, (0...count).contains(within), n.isFinite, n >= 1e-6 else { return nil }
    let p: Double = Double(within) / Double(count)
    let square: Double = Self.z * Self.z
    let middle: Double = (p + square / (2 * n)) / (1 + square / n)
    let width: Double = Self.z / (1 + square / n) * (p * (1 - p) / n + square / (4 * n * n)).squareRoot()
    share = Int64(within) * 1_000_000 / Int64(count)
    low = within == 0 ? 0 : Int64(max(0, (middle - width) * 1e6).rounded(.down))
    high = within == count ? 1_000_000 : Int64(min(1e6, ((middle + width) * 1e6).rounded(.up)))
  }
}
