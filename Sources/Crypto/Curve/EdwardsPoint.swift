// Points of Edwards25519 for public data only: the running time depends on the values. Secrets go through libsodium.
// The arithmetic is in `CEdwards`.

import CEdwards
public import Primitives
public import Sodium

public struct EdwardsPoint: Sendable {
  let raw: edwards_point

  public static let neutral: EdwardsPoint = EdwardsPoint(raw: edwards_neutral())
  public static let base: EdwardsPoint = EdwardsPoint(raw: edwards_base())

  init(raw: edwards_point) { self.raw = raw }

  /// Nil unless the encoding is canonical and on the curve (RFC 8032, section 5.1.3). The point may be of any order:
  /// see `isGroupElement`, or clear its cofactor with `timesEight`.
  public init?(_ encoding: PointEncoding) {
    var point: edwards_point = edwards_point()
    var isValid: Bool = false
    encoding.withBytes { edwards_decode(CurveBackend.fastest.handle, &point, &isValid, $0.baseAddress, 1) }
    guard isValid else { return nil }
    raw = point
  }

  /// All the points, or nil if any encoding is invalid. Faster than one by one: the square roots share vector lanes.
  public static func decode(_ encodings: [PointEncoding], backend: CurveBackend = .fastest) -> [EdwardsPoint]? {
    var points: [edwards_point] = Array(repeating: edwards_point(), count: encodings.count)
    var areValid: [Bool] = Array(repeating: false, count: encodings.count)
    edwards_decode(backend.handle, &points, &areValid, encodings.map(\.byteSwappedWords), encodings.count)
    return areValid.contains(false) ? nil : points.map { EdwardsPoint(raw: $0) }
  }

  public var encoding: PointEncoding {
    var point: edwards_point = raw
    var words: MemoryWords = (0, 0, 0, 0)
    withUnsafeMutableBytes(of: &words) { edwards_encode($0.baseAddress, &point, 1) }
    return PointEncoding(byteSwapping: words)
  }

  /// The encodings of many points, which share their inversions.
  public static func encode(_ points: [EdwardsPoint]) -> [PointEncoding] {
    var words: [MemoryWords] = Array(repeating: (0, 0, 0, 0), count: points.count)
    edwards_encode(&words, points.map(\.raw), points.count)
    return words.map { PointEncoding(byteSwapping: $0) }
  }

  public var isNeutral: Bool { self == .neutral }

  public static func == (a: Self, b: Self) -> Bool { edwards_equal(a.raw, b.raw) }

  public static func + (a: Self, b: Self) -> Self { Self(raw: edwards_add(a.raw, b.raw)) }
  public static func - (a: Self, b: Self) -> Self { a + -b }
  public static prefix func - (a: Self) -> Self { Self(raw: edwards_negate(a.raw)) }

  public func doubled() -> Self { Self(raw: edwards_double(raw, 1)) }

  /// Of prime order or neutral, whatever the point was.
  public func timesEight() -> Self { Self(raw: edwards_double(raw, 3)) }

  /// Of the prime-order group and not neutral: `DeserializeElement` of RFC 9591, section 6.1.
  public var isGroupElement: Bool {
    guard !isNeutral else { return false }
    return (multiplied(by: Self.orderMinusOne) + self).isNeutral
  }

  private static let orderMinusOne = -Scalar25519.one

  public func multiplied(by scalar: Scalar25519) -> Self { Self.sum([(scalar, self)]) }

  /// The sum of scalar * point over all terms, plus `base` times the base point. The terms share their doublings.
  public static func sum(
    _ terms: [(Scalar25519, EdwardsPoint)], base: Scalar25519 = .zero, backend: CurveBackend = .fastest
  ) -> EdwardsPoint {
    let scalars: [MemoryWords] = terms.map(\.0.bytes.byteSwappedWords)
    let points: [edwards_point] = terms.map(\.1.raw)
    return base.bytes.withBytes { baseBytes in
      Self(raw: edwards_sum(backend.handle, scalars, points, terms.count, base == .zero ? nil : baseBytes.baseAddress))
    }
  }
}

/// 32 bytes in the order that C reads them. `Bytes32` holds big-endian words.
typealias MemoryWords = (UInt64, UInt64, UInt64, UInt64)

extension Bytes32 {
  var byteSwappedWords: MemoryWords {
    (words.0.bigEndian, words.1.bigEndian, words.2.bigEndian, words.3.bigEndian)
  }

  init(byteSwapping words: MemoryWords) {
    self.init(words: (words.0.bigEndian, words.1.bigEndian, words.2.bigEndian, words.3.bigEndian))
  }
}

extension CurveBackend {
  var handle: OpaquePointer? { edwards_backend_at(index) }
}
