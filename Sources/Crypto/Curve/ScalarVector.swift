// Vectors of public integers modulo L, whose loops run in `CEdwards`. Verifying range proofs takes several products for
// every bit, and millions for a large batch. Secret vectors are `SecretScalars`.

import CEdwards
import Primitives
public import Sodium

/// The operators work element by element, so `+` does not concatenate. Counts that do not match trap.
public struct ScalarVector: Sendable, Equatable, RandomAccessCollection {
  private(set) var raw: [edwards_scalar]

  private init(raw: [edwards_scalar]) { self.raw = raw }

  public init(_ scalars: [Scalar25519]) { raw = scalars.map(\.raw) }

  public init(repeating scalar: Scalar25519, count: Int) { raw = Array(repeating: scalar.raw, count: count) }

  public init(zeros count: Int) { self.init(repeating: .zero, count: count) }

  /// first, first * ratio, first * ratio^2 and so on.
  public init(powersOf ratio: Scalar25519, count: Int, first: Scalar25519 = .one) {
    raw = Self.written(count: count) { edwards_scalars_powers($0, first.raw, ratio.raw, count) }
  }

  /// 2^k entries for k factors: entry i is `first` times factors[b] for every bit b that is set in i. An entry costs one
  /// product.
  public init(first: Scalar25519, factors: [Scalar25519]) {
    precondition(factors.count < 32)
    raw = Self.written(count: 1 << factors.count) {
      edwards_scalars_subset_products($0, first.raw, factors.map(\.raw), factors.count)
    }
  }

  public var startIndex: Int { 0 }
  public var endIndex: Int { raw.count }

  public subscript(index: Int) -> Scalar25519 {
    get { Scalar25519(raw: raw[index]) }
    set { raw[index] = newValue.raw }
  }

  /// A copy of some entries, indexed from zero.
  public func part(_ range: Range<Int>) -> ScalarVector { ScalarVector(raw: Array(raw[range])) }

  public mutating func append(_ scalar: Scalar25519) { raw.append(scalar.raw) }

  public mutating func append(contentsOf other: ScalarVector) { raw += other.raw }

  /// Adds factor * other[i] to the entry at offset + i.
  public mutating func add(_ other: ScalarVector, times factor: Scalar25519 = .one, at offset: Int = 0) {
    precondition(offset >= 0 && other.count <= count - offset)
    raw.withUnsafeMutableBufferPointer {
      edwards_scalars_accumulate($0.baseAddress?.advanced(by: offset), other.raw, factor.raw, other.count)
    }
  }

  public static func == (a: Self, b: Self) -> Bool { a.raw.elementsEqual(b.raw) { $0.word == $1.word } }

  public static func + (a: Self, b: Self) -> Self { a.adding(b, times: .one) }
  public static func - (a: Self, b: Self) -> Self { a.adding(b, times: -.one) }
  public static func * (a: Self, factor: Scalar25519) -> Self { Self(zeros: a.count).adding(a, times: factor) }

  public static func * (a: Self, b: Self) -> Self {
    precondition(a.count == b.count)
    var products: [edwards_scalar] = a.raw
    edwards_scalars_mul(&products, b.raw, b.count)
    return Self(raw: products)
  }

  public func innerProduct(_ other: ScalarVector) -> Scalar25519 {
    precondition(other.count == count)
    return Scalar25519(raw: edwards_scalars_inner_product(raw, other.raw, count))
  }

  public func sum() -> Scalar25519 { Scalar25519(raw: raw.reduce(edwards_scalar(), edwards_scalar_add)) }

  /// The inverse of every entry, or nil if any is zero. It inverts their product once and peels off one factor at a time.
  public func inverted() -> ScalarVector? {
    var inverses: [edwards_scalar] = raw
    var product: edwards_scalar = Scalar25519.one.raw
    for index in indices {
      inverses[index] = product
      product = edwards_scalar_mul(product, raw[index])
    }
    guard var inverse: edwards_scalar = Scalar25519(raw: product).inverted()?.raw else { return nil }
    for index in indices.reversed() {
      inverses[index] = edwards_scalar_mul(inverses[index], inverse)
      inverse = edwards_scalar_mul(inverse, raw[index])
    }
    return ScalarVector(raw: inverses)
  }

  private func adding(_ other: ScalarVector, times factor: Scalar25519) -> ScalarVector {
    precondition(other.count == count)
    var sum: ScalarVector = self
    sum.add(other, times: factor)
    return sum
  }

  /// `body` writes every entry.
  private static func written(count: Int, by body: (UnsafeMutablePointer<edwards_scalar>?) -> Void) -> [edwards_scalar]
  {
    Array(unsafeUninitializedCapacity: count) { buffer, initialized in
      body(buffer.baseAddress)
      initialized = count
    }
  }
}

extension Scalar25519 {
  fileprivate init(raw: edwards_scalar) {
    guard let scalar = Scalar25519(canonical: Bytes32(byteSwapping: raw.word)) else {
      preconditionFailure("CEdwards reduces every scalar")
    }
    self = scalar
  }

  fileprivate var raw: edwards_scalar { edwards_scalar(word: bytes.byteSwappedWords) }
}
