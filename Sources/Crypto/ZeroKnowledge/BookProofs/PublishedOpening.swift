// How a seat is opened on-chain (ZK-10, ZK-14).

import Curve
import Primitives
public import Sodium
public import Wire

/// A seat's position in the clear, with evidence that its commitments hide exactly this position.
///
/// The evidence is one blinding: that of the commitments' sum, weighted by the powers of a hash of commitments and position.
/// A wrong value survives the weighting only if that hash is a root of a polynomial of degree 48.
public struct PublishedOpening: Hashable, Sendable {
  public var position: SeatPosition
  public var blinding: Scalar25519

  public init(position: SeatPosition, blinding: Scalar25519) {
    self.position = position
    self.blinding = blinding
  }

  /// If true, the position is also within the limits. Costs one multi-scalar product of at most 51 terms.
  public func opens(_ commitments: SeatCommitments) -> Bool {
    guard position.isWithinLimits, position.has(series: commitments.seriesCount),
      let points = RistrettoPoint.decode(commitments.all)
    else { return false }
    let weights: ScalarVector = Self.weights(position, commitments)
    let value: Scalar25519 = weights.innerProduct(ScalarVector(position.values.map { Scalar25519(signed: $0) }))
    return RistrettoPoint.sum(weights, points).commits(to: value, blinding: blinding)
  }

  fileprivate static func weights(_ position: SeatPosition, _ commitments: SeatCommitments) -> ScalarVector {
    let digest: Digest = Blake2b.hash(domain: "novation/book/opening/v1", commitments.wireBytes, position.wireBytes)
    return ScalarVector(powersOf: Scalar25519(hashing: digest.bytes), count: position.values.count)
  }
}

extension SeatOpenings {
  /// Gives up the position's privacy.
  public func published() -> PublishedOpening {
    let weights: [Scalar25519] = Array(PublishedOpening.weights(position, commitments()))
    return PublishedOpening(position: position, blinding: blindings.innerProduct(weights).revealed()[0])
  }
}

extension RistrettoPoint {
  private static let blindingBase: RistrettoPoint = {
    guard let point = RistrettoPoint(Pedersen.blindingBase) else { preconditionFailure("a generator is a point") }
    return point
  }()

  /// Whether this is the Pedersen commitment to a public value with a public blinding.
  func commits(to value: Scalar25519, blinding: Scalar25519) -> Bool {
    self == Self.sum([(value, .base), (blinding, Self.blindingBase)])
  }
}

extension PublishedOpening: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(position)
    writer.write(blinding.bytes)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(position: try SeatPosition(from: &reader), blinding: try reader.readCanonicalScalar())
  }
}
