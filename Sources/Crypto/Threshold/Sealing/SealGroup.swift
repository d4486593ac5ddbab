// The constants of the group in which envelopes are sealed: the prime-order subgroup of Edwards25519.
//
// Points travel as eighths. The receiver multiplies by eight, which lands in the subgroup whatever was sent and costs
// three doublings where a subgroup check would cost a full multiplication.

import Curve
import Primitives
import Sodium

enum SealGroup {
  /// The inverse of the cofactor.
  static let eighth: Scalar25519 = {
    guard let inverse: Scalar25519 = Scalar25519(8).inverted() else { preconditionFailure("8 has an inverse") }
    return inverse
  }()

  /// H, the second generator. It comes from a hash, so nobody knows its logarithm to the base point.
  static let generator: EdwardsPoint = {
    for counter: UInt8 in 0...UInt8.max {
      let digest: Digest = Blake2b.hash(domain: "novation/seal-generator/v1", [counter])
      if let point: EdwardsPoint = element(fromEighth: PointEncoding(words: digest.words)) { return point }
    }
    preconditionFailure("half of all hashes are points")
  }()

  static let generatorEncoding: PointEncoding = generator.encoding

  /// Eight times the encoded point. Nil if the encoding is not canonical, not on the curve, or of small order.
  static func element(fromEighth encoding: PointEncoding) -> EdwardsPoint? {
    guard let point: EdwardsPoint = EdwardsPoint(encoding)?.timesEight(), !point.isNeutral else { return nil }
    return point
  }

  /// The same for many points, which is faster than one by one. Nil if any of them is refused.
  static func elements(fromEighths encodings: [PointEncoding]) -> [EdwardsPoint]? {
    guard let points: [EdwardsPoint] = EdwardsPoint.decode(encodings)?.map({ $0.timesEight() }) else { return nil }
    return points.contains(where: \.isNeutral) ? nil : points
  }
}
