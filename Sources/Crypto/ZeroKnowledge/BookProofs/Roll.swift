// ZK-12: at expiry a seat's lots turn into cash. The same linear map is applied to commitments, values and blindings, so a
// client computes its new openings from the public payoffs alone.

import Curve
public import Primitives
import Sodium

struct Roll {
  /// The factors of `SeatPosition.values` that give the new cash.
  private let factors: [Scalar25519]

  /// Nil unless the payoffs are within the limits.
  init?(payoffs: [Amount]) {
    guard payoffs.count <= BookProofLimits.series, payoffs.allSatisfy(BookProofLimits.isCoefficient) else { return nil }
    factors = ([1] + payoffs + payoffs.map { -$0 }).map { Scalar25519(signed: Int128($0)) }
  }

  /// The new cash commitment. Short lots are subtracted first, which keeps the factors as short as the payoffs.
  func cash(of points: [RistrettoPoint]) -> RistrettoPoint {
    let series: Int = factors.count / 2
    return points[0]
      + RistrettoPoint.sum((0..<series).map { (factors[1 + $0], points[1 + $0] - points[1 + series + $0]) })
  }

  func cashBlinding(of blindings: SecretScalars) -> SecretScalars { blindings.innerProduct(factors) }
}

extension SeatCommitments {
  /// The commitments in a new term of `series` series. Nil unless there is one valid payoff per lot for each old series
  /// and every commitment is a point.
  public func rolled(payoffs: [Amount], series: Int) -> SeatCommitments? {
    guard payoffs.count == seriesCount, (0...BookProofLimits.series).contains(series),
      let roll = Roll(payoffs: payoffs), let points = RistrettoPoint.decode(all)
    else { return nil }
    return .flat(cash: roll.cash(of: points).encoding, series: series)
  }
}

extension SeatOpenings {
  /// Opens the rolled commitments. Nil unless there is one valid payoff per lot for each old series.
  public func rolled(payoffs: [Amount], series: Int) -> SeatOpenings? {
    guard (0...BookProofLimits.series).contains(series), let roll = Roll(payoffs: payoffs),
      let cash = position.value(at: payoffs)
    else { return nil }
    let cashBlinding: SecretScalars = roll.cashBlinding(of: blindings)
    return SeatOpenings(
      .flat(series: series, cash: cash),
      blindings: series == 0 ? cashBlinding : SecretScalars(joining: [cashBlinding, SecretScalars(zeros: 2 * series)]))
  }
}
