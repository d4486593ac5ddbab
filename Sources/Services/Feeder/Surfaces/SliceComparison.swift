// How far two venues' figures for one expiry are apart, and how they are mixed.

import Primitives
import SmileFit

extension TermStructure.Slice {
  /// Honest venues' volatilities may differ by five points at the money, and by one more for each standard deviation.
  static let volatilityTolerances: [Double] = FittedSmile.pillars.map { 0.05 + 0.01 * abs($0) }
  /// The pillars within two standard deviations. Beyond them venues list few strikes, and honest ones differ widely.
  static let corePillars: [Int] = FittedSmile.pillars.indices.filter { abs(FittedSmile.pillars[$0]) < 2 }
  static let allPillars: [Int] = Array(FittedSmile.pillars.indices)

  var volatilityAtTheMoney: Double { volatilities[volatilities.count / 2] }

  /// The largest difference in the basis or at one of `pillars`, as a multiple of what honest venues may differ by. For the
  /// basis that is 0.5 %, and 1 % more for each year to expiry.
  func distance(to other: Self, at pillars: [Int], now: Timestamp) -> Double {
    var largest = abs(basis - other.basis) / (0.005 + 0.01 * TermStructure.years(to: expiry, from: now))
    for pillar in pillars {
      largest = max(largest, abs(volatilities[pillar] - other.volatilities[pillar]) / Self.volatilityTolerances[pillar])
    }
    return largest
  }

  /// Moves every figure by the fraction `weight` of the way to `other`.
  func moved(towards other: Self, by weight: Double) -> Self {
    Self(
      expiry: expiry, basis: basis + weight * (other.basis - basis),
      volatilities: zip(volatilities, other.volatilities).map { $0 + weight * ($1 - $0) })
  }

  /// The median of each figure. With one liar among the three, each lies between those of the other two.
  static func median(_ first: Self, _ second: Self, _ third: Self) -> Self {
    func middle(_ a: Double, _ b: Double, _ c: Double) -> Double { max(min(a, b), min(max(a, b), c)) }
    return Self(
      expiry: first.expiry, basis: middle(first.basis, second.basis, third.basis),
      volatilities: allPillars.map { middle(first.volatilities[$0], second.volatilities[$0], third.volatilities[$0]) })
  }
}
