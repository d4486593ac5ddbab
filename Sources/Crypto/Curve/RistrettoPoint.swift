// Elements of ristretto255 (RFC 9496) for public data only: the running time depends on the values. Sums with secret
// scalars are in `Pedersen`. The arithmetic is in `CEdwards`.

import CEdwards
public import Primitives
public import Sodium

/// An element of a group of prime order L. Unlike an `EdwardsPoint` it has no cofactor, and exactly one encoding.
public struct RistrettoPoint: Sendable, Equatable {
  /// The only stored property, so an array of these is an array of `edwards_point` to C.
  private let raw: edwards_point

  public static let identity: RistrettoPoint = RistrettoPoint(raw: edwards_neutral())
  public static let base: RistrettoPoint = RistrettoPoint(raw: edwards_base())

  private init(raw: edwards_point) { self.raw = raw }

  /// Nil unless this is the canonical encoding of an element (section 4.3.1). The identity is one.
  public init?(_ encoding: RistrettoEncoding) {
    guard let points = Self.decode([encoding]) else { return nil }
    self = points[0]
  }

  /// All the elements, or nil if any encoding is invalid. Faster than one by one: the square roots share vector lanes.
  public static func decode(_ encodings: [RistrettoEncoding], backend: CurveBackend = .fastest) -> [RistrettoPoint]? {
    var areValid: Bool = false
    let points: [RistrettoPoint] = written(count: encodings.count) {
      areValid = ristretto_decode(backend.handle, $0, encodings.map(\.byteSwappedWords), encodings.count)
    }
    return areValid ? points : nil
  }

  public var encoding: RistrettoEncoding { Self.encode([self])[0] }

  /// Faster than one by one, like `decode`.
  public static func encode(_ points: [RistrettoPoint], backend: CurveBackend = .fastest) -> [RistrettoEncoding] {
    var words: [MemoryWords] = Array(repeating: (0, 0, 0, 0), count: points.count)
    reading(points) { ristretto_encode(backend.handle, &words, $0, points.count) }
    return words.map { RistrettoEncoding(byteSwapping: $0) }
  }

  /// The element derived from 64 bytes of a hash (section 4.3.4). Nobody knows its logarithm to any other.
  public init(uniformBytes: [UInt8]) {
    precondition(uniformBytes.count == 64)
    self = Self.map(uniformBytes: uniformBytes)[0]
  }

  /// One element for each 64 bytes.
  public static func map(uniformBytes: [UInt8], backend: CurveBackend = .fastest) -> [RistrettoPoint] {
    precondition(uniformBytes.count % 64 == 0)
    let count: Int = uniformBytes.count / 64
    return written(count: count) { ristretto_derive(backend.handle, $0, uniformBytes, count) }
  }

  public var isIdentity: Bool { self == .identity }

  public static func == (a: Self, b: Self) -> Bool { ristretto_equal(a.raw, b.raw) }

  public static func + (a: Self, b: Self) -> Self { Self(raw: edwards_add(a.raw, b.raw)) }
  public static func - (a: Self, b: Self) -> Self { a + -b }
  public static prefix func - (a: Self) -> Self { Self(raw: edwards_negate(a.raw)) }

  public func multiplied(by scalar: Scalar25519) -> Self { Self.sum([(scalar, self)]) }

  /// The sum of scalars[i] * points[i]; the counts must match. The longer the sum, the less a term costs.
  /// A long sum calls `pause` between its steps.
  public static func sum(
    _ scalars: ScalarVector, _ points: [RistrettoPoint], backend: CurveBackend = .fastest, pause: () -> Void = {}
  ) -> RistrettoPoint {
    precondition(scalars.count == points.count)
    let call: @convention(c) (UnsafeMutableRawPointer?) -> Void = { $0?.load(as: Pause.self).call() }
    return withoutActuallyEscaping(pause) { pause in
      var context: Pause = Pause(call: pause)
      return withUnsafeMutablePointer(to: &context) { context in
        reading(points) { Self(raw: edwards_sum_many(backend.handle, scalars.raw, $0, points.count, call, context)) }
      }
    }
  }

  public static func sum(_ terms: [(Scalar25519, RistrettoPoint)], backend: CurveBackend = .fastest) -> RistrettoPoint {
    sum(ScalarVector(terms.map(\.0)), terms.map(\.1), backend: backend)
  }

  /// Cuts the points into one equal block for each factor, and returns the sum of factor * block, element by element.
  /// A factor of one costs almost nothing, and the others share their doublings.
  public static func fold(
    _ points: [RistrettoPoint], by factors: ScalarVector, backend: CurveBackend = .fastest
  ) -> [RistrettoPoint] {
    precondition(!factors.isEmpty && points.count % factors.count == 0)
    let length: Int = points.count / factors.count
    return written(count: length) { sums in
      reading(points) { edwards_fold(backend.handle, sums, factors.raw, $0, factors.count, length) }
    }
  }

  /// Carries a closure through C.
  private struct Pause {
    let call: () -> Void
  }

  private static func reading<R>(_ points: [RistrettoPoint], _ body: (UnsafePointer<edwards_point>?) -> R) -> R {
    points.withUnsafeBufferPointer { $0.withMemoryRebound(to: edwards_point.self) { body($0.baseAddress) } }
  }

  private static func written(
    count: Int, by body: (UnsafeMutablePointer<edwards_point>?) -> Void
  ) -> [RistrettoPoint] {
    var points: [RistrettoPoint] = Array(repeating: .identity, count: count)
    points.withUnsafeMutableBufferPointer { $0.withMemoryRebound(to: edwards_point.self) { body($0.baseAddress) } }
    return points
  }
}
