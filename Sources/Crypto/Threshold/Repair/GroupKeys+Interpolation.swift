// SHARE-5: public shares of participants that a key generation left out.

import Curve
public import Primitives
public import Sodium

extension GroupKeys {
  /// The point that a participant's share must match: its public share or, if it was left out, the value of the same
  /// polynomial at its index. Nil for an index outside the committee. Interpolation costs a sum of `threshold` products.
  public func verificationShare(of participant: Participant) -> PointEncoding? {
    guard participant > 0, Int(participant) <= publicShares.count else { return nil }
    if let known = publicShare(of: participant) { return known }
    var holders: [Participant] = []
    var points: [EdwardsPoint] = []
    for (index, share) in publicShares.enumerated() where holders.count < Int(threshold) {
      guard let point = share.flatMap({ EdwardsPoint($0) }) else { continue }
      holders.append(Participant(truncatingIfNeeded: index + 1))
      points.append(point)
    }
    guard holders.count == Int(threshold), let weights = try? LagrangeCoefficients(holders, at: participant) else {
      return nil
    }
    return EdwardsPoint.sum(Array(zip(weights.values, points))).encoding
  }
}
