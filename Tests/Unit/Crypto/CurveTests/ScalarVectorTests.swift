// Public scalar arithmetic against libsodium, and the vector operations against that arithmetic.

import Curve
import Primitives
import Sodium
import Testing

@Suite struct ScalarVectorTests {
  let a = edgeScalars + scalars("a", 30)
  let b = scalars("b", 30) + edgeScalars

  @Test func arithmeticIsLibsodiums() {
    for x in a {
      #expect(b.map { (x + $0).bytes } == b.map { Libsodium.add(x, $0) })
      #expect(b.map { (x - $0).bytes } == b.map { Libsodium.subtract(x, $0) })
      #expect(b.map { (x * $0).bytes } == b.map { Libsodium.multiply(x, $0) })
    }
  }

  @Test func signedValuesWrapAroundTheOrder() {
    let word = Scalar25519(.max) + .one
    #expect(Scalar25519(signed: 0) == .zero)
    #expect(Scalar25519(signed: -5) + Scalar25519(5) == .zero)
    #expect(Scalar25519(signed: 3 << 64 + 7) == Scalar25519(3) * word + Scalar25519(7))
    #expect(Scalar25519(signed: .min) == -(Scalar25519(1 << 63) * word))
    #expect(Scalar25519(signed: .max) + Scalar25519(signed: .min) == -.one)
  }

  @Test func operatorsWorkElementByElement() {
    let (x, y) = (ScalarVector(a), ScalarVector(b))
    #expect(Array(x + y) == zip(a, b).map { $0 + $1 })
    #expect(Array(x - y) == zip(a, b).map { $0 - $1 })
    #expect(Array(x * y) == zip(a, b).map { $0 * $1 })
    #expect(Array(x * b[0]) == a.map { $0 * b[0] })
    #expect(x.sum() == a.reduce(.zero, +))
    #expect(x.innerProduct(y) == (x * y).sum())
    #expect(x != y && x != x.part(0..<5) && x == x.part(a.indices))
  }

  @Test func addingAtAnOffsetLeavesTheRest() {
    var vector = ScalarVector(Array(b[..<4]))
    vector.add(ScalarVector([b[4], b[5]]), times: b[6], at: 1)
    vector.add(ScalarVector([]), at: 4)
    vector.append(b[7])
    vector[0] = b[8]
    #expect(Array(vector) == [b[8], b[1] + b[4] * b[6], b[2] + b[5] * b[6], b[3], b[7]])
  }

  @Test func powersAreTheSubsetProductsOfRepeatedSquares() {
    let (first, ratio) = (b[0], b[1])
    let powers = Array(sequence(first: first) { $0 * ratio }.prefix(32))
    #expect(Array(ScalarVector(powersOf: ratio, count: 32, first: first)) == powers)
    let squares = Array(sequence(first: ratio) { $0 * $0 }.prefix(5))
    #expect(Array(ScalarVector(first: first, factors: squares)) == powers)
    #expect(Array(ScalarVector(first: first, factors: [])) == [first])
    #expect(ScalarVector(powersOf: ratio, count: 0).isEmpty)
  }

  @Test func inversionFailsOnlyForZero() throws {
    let nonzero = a.filter { $0 != .zero }
    #expect(Array(try #require(ScalarVector(nonzero).inverted())) == nonzero.map { $0.inverted() })
    #expect(ScalarVector(a).inverted() == nil)
    #expect(ScalarVector([]).inverted()?.isEmpty == true)
  }
}
