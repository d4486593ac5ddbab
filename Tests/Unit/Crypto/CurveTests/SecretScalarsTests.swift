// Secret vectors and their commitments, which libsodium computes, against the public arithmetic of `CEdwards`.

import Curve
import Primitives
import Sodium
import Testing

@Suite struct SecretScalarsTests {
  let a = edgeScalars + scalars("a", 5)
  let b = scalars("b", 5) + edgeScalars
  let seed = SecretBytes(copying: noise("seed", 0))

  @Test func integersKeepTheirSignAndBits() {
    let values: [Int128] = [0, 1, -1, 5, 1 << 64, -(1 << 64), .max, .min]
    #expect(SecretScalars(values).revealed() == values.map { Scalar25519(signed: $0) })
    #expect(SecretScalars([-7]).revealed() == [-Scalar25519(7)])
    let bits = SecretScalars([0b10_0000_0101, 0b1_0000_0010]).bits(width: 9)
    #expect(bits.isEqual(to: SecretScalars([1, 0, 1, 0, 0, 0, 0, 0, 0, 0, 1, 0, 0, 0, 0, 0, 0, 1])))
  }

  @Test func arithmeticMatchesThePublicOne() {
    let (x, y) = (SecretScalars(public: a), SecretScalars(public: b))
    let (p, q) = (ScalarVector(a), ScalarVector(b))
    #expect((x + y).revealed() == Array(p + q) && (x + b).isEqual(to: x + y))
    #expect((x - y).revealed() == Array(p - q) && (x - b).isEqual(to: x - y))
    #expect((x * y).revealed() == Array(p * q) && (x * b).isEqual(to: x * y))
    #expect((x + b[0]).revealed() == a.map { $0 + b[0] })
    #expect((x - b[0]).revealed() == a.map { $0 - b[0] })
    #expect((x * b[0]).revealed() == a.map { $0 * b[0] })
    #expect(x.sum().revealed() == [p.sum()])
    #expect(x.innerProduct(y).revealed() == [p.innerProduct(q)])
    #expect(x.innerProduct(b).revealed() == [p.innerProduct(q)])
    #expect(x.innerProducts(rows: [a, b]).revealed() == [p.innerProduct(p), p.innerProduct(q)])
    #expect(SecretScalars(zeros: 0).sum().revealed() == [.zero])
  }

  @Test func partsAreCutAndJoined() {
    let x = SecretScalars(public: b)
    let joined = SecretScalars(joining: [x[4], x[2..<2], SecretScalars(zeros: 2), x[1..<3]])
    #expect(joined.revealed() == [b[4], .zero, .zero, b[1], b[2]])
  }

  @Test func onlyCanonicalBytesAreRestored() {
    #expect(SecretScalars(canonical: SecretScalars(public: a).bytes)?.revealed() == a)
    var order = (-Scalar25519.one).bytes.bytes
    order[0] += 1
    #expect(SecretScalars(canonical: SecretBytes(copying: b[0].bytes.bytes + order)) == nil)
    #expect(SecretScalars(canonical: SecretBytes(count: 33)) == nil)
    #expect(!"\(SecretScalars([123_456_789]))".contains("123"))
  }

  @Test func derivedScalarsDependOnEveryInput() {
    let other = SecretBytes(copying: noise("seed", 1))
    let seeds = [
      seed, other, SecretScalars([1]).derivedSeed(from: seed, context: []),
      SecretScalars([2]).derivedSeed(from: seed, context: []), SecretScalars([1]).derivedSeed(from: other, context: []),
      SecretScalars([1]).derivedSeed(from: seed, context: [0]),
    ]
    let vectors =
      seeds.map { SecretScalars(count: 3, seed: $0, domain: "a", context: [1]) } + [
        SecretScalars(count: 2, seed: seed, domain: "a", context: [1]),
        SecretScalars(count: 3, seed: seed, domain: "b", context: [1]),
        SecretScalars(count: 3, seed: seed, domain: "a", context: [2]),
      ]
    #expect(Set(vectors.flatMap { $0.revealed() }).count == 26)
    #expect(vectors[0].isEqual(to: SecretScalars(count: 3, seed: seed, domain: "a", context: [1])))
  }

  @Test func commitmentsAreRightForZerosToo() throws {
    let (values, blindings) = ([.zero, .zero, b[0]] + a, [.zero, b[1], .zero] + b)
    let base = try #require(RistrettoPoint(Pedersen.blindingBase))
    let expected = zip(values, blindings).map { RistrettoPoint.sum([($0, .base), ($1, base)]).encoding }
    #expect(
      Pedersen.commit(values: SecretScalars(public: values), blindings: SecretScalars(public: blindings)) == expected)
    #expect(expected[0] == .zero)
  }

  @Test func vectorCommitmentsAreSums() throws {
    let points = [.zero] + encodings("one", a.count - 1)
    let others = encodings("zero", a.count)
    let blinding = SecretScalars(public: [b[0]])
    let expected = RistrettoPoint.sum(
      ScalarVector(a + [b[0]]), try #require(RistrettoPoint.decode(points + [Pedersen.blindingBase])))
    #expect(Pedersen.commit(SecretScalars(public: a), to: points, blinding: blinding) == expected.encoding)

    let bits = a.indices.map { Int128($0 % 3 % 2) }
    let chosen = a.indices.map { bits[$0] == 1 ? points[$0] : others[$0] }
    #expect(
      Pedersen.commit(bits: SecretScalars(bits), ifOne: points, ifZero: others, blinding: blinding)
        == chosen.reduce(Libsodium.multiply(Pedersen.blindingBase, by: b[0]), Libsodium.add))
  }

  @Test func invalidPointsGiveNoCommitment() {
    var (topBitSet, negative) = (Pedersen.valueBase, Pedersen.valueBase)
    topBitSet.words.3 |= 0x80
    negative.words.0 |= 1 << 56
    let one = SecretScalars([1])
    for point in [topBitSet, negative] {
      #expect(Pedersen.commit(one, to: [point], blinding: one) == nil)
      #expect(Pedersen.commit(SecretScalars([0]), to: [point], blinding: one) == nil)
      #expect(Pedersen.commit(bits: one, ifOne: [point], ifZero: [.zero], blinding: one) == nil)
    }
  }
}
