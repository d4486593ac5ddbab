import Curve
import Sodium

/// Collects the terms of one multi-scalar product of public data.
struct Terms {
  private var scalars: ScalarVector = ScalarVector(zeros: 0)
  private var points: [RistrettoPoint] = []

  mutating func append(_ scalar: Scalar25519, _ point: RistrettoPoint) {
    scalars.append(scalar)
    points.append(point)
  }

  mutating func append(_ scalars: ScalarVector, _ points: some Collection<RistrettoPoint>) {
    self.scalars.append(contentsOf: scalars)
    self.points += points
  }

  mutating func reserve(points count: Int) { points.reserveCapacity(count) }

  var sum: RistrettoPoint { sum(pause: {}) }

  func sum(pause: () -> Void) -> RistrettoPoint { RistrettoPoint.sum(scalars, points, pause: pause) }
}
