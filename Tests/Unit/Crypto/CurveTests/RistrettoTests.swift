// `RistrettoPoint` against libsodium, on every backend of this processor.

import Curve
import Primitives
import Sodium
import Testing

@Suite struct RistrettoTests {
  @Test func theBaseAndTheIdentityHaveTheirStandardEncodings() {
    #expect(RistrettoPoint.base.encoding == Pedersen.valueBase)
    #expect(RistrettoPoint.identity.encoding == .zero)
    #expect(RistrettoPoint(.zero)?.isIdentity == true)
    #expect(!RistrettoPoint.base.isIdentity)
  }

  @Test(arguments: CurveBackend.supported)
  func derivedElementsAreLibsodiums(backend: CurveBackend) {
    let halves = Self.fieldEdges.prefix(12).map(\.bytes) + [Array(repeating: 0xff, count: 32)]
    let inputs = (0..<100).map { noise("derive", $0) } + halves.flatMap { first in halves.map { first + $0 } }
    let points = RistrettoPoint.map(uniformBytes: inputs.flatMap { $0 }, backend: backend)
    #expect(RistrettoPoint.encode(points, backend: backend) == inputs.map(Libsodium.derive))
    #expect(RistrettoPoint(uniformBytes: inputs[7]) == points[7])
  }

  @Test(arguments: CurveBackend.supported)
  func exactlyTheCanonicalEncodingsDecode(backend: CurveBackend) throws {
    let good = encodings("flip", 1)[0].bytes
    let flipped = try (0..<256).map { bit in
      var bytes = good
      bytes[bit / 8] ^= 1 << UInt8(bit % 8)
      return try #require(RistrettoEncoding(bytes))
    }
    let random = try (0..<600).map { try #require(RistrettoEncoding(noise("decode", $0).prefix(32))) }
    var accepted = 0
    for encoding in Self.fieldEdges + flipped + random {
      // In company, so that the square root is taken on the vector lanes.
      let points = RistrettoPoint.decode([Pedersen.valueBase, encoding], backend: backend)
      #expect((points != nil) == Libsodium.isValid(encoding), "\(encoding.hex)")
      #expect(RistrettoPoint(encoding) == points?[1])
      guard let points else { continue }
      #expect(points[1].encoding == encoding)
      accepted += 1
    }
    #expect((60..<200).contains(accepted))
  }

  @Test(arguments: CurveBackend.supported)
  func oneInvalidEncodingAnywhereFailsABatch(backend: CurveBackend) throws {
    let valid = encodings("batch", 67)
    for count in [0, 1, 2, 5, 32, 33, 67] {
      let points = try #require(RistrettoPoint.decode(Array(valid[..<count]), backend: backend))
      #expect(RistrettoPoint.encode(points, backend: backend) == Array(valid[..<count]))
    }
    let notSquare = try #require(RistrettoEncoding([8] + Array(repeating: 0, count: 31)))
    try #require(!Libsodium.isValid(notSquare))
    for index in valid.indices {
      var changed = valid
      changed[index] = notSquare
      #expect(RistrettoPoint.decode(changed, backend: backend) == nil)
    }
  }

  /// A sum and its decoded encoding are usually different points of the curve.
  @Test func everyRepresentativeOfAnElementIsEqualAndEncodesAlike() throws {
    let inputs = encodings("add", 40)
    let points = try #require(RistrettoPoint.decode(inputs))
    for index in 1..<points.count {
      let sum = points[index - 1] + points[index]
      let decoded = try #require(RistrettoPoint(Libsodium.add(inputs[index - 1], inputs[index])))
      #expect(sum == decoded && sum != -decoded && sum != points[index])
      #expect(sum.encoding == decoded.encoding)
      #expect((sum - decoded).isIdentity && (sum - decoded).encoding == .zero)
    }
  }

  @Test(arguments: CurveBackend.supported)
  func shortSumsAreLibsodiums(backend: CurveBackend) throws {
    let factors = edgeScalars + scalars("short", 15)
    let inputs = [.zero] + encodings("short", factors.count - 1)
    let points = try #require(RistrettoPoint.decode(inputs))
    for count in [0, 1, 2, 16, 17, factors.count] {
      let sum = RistrettoPoint.sum(Array(zip(factors, points).prefix(count)), backend: backend)
      #expect(sum.encoding == Libsodium.sum(Array(factors[..<count]), inputs))
    }
    #expect(points[1].multiplied(by: factors[40]).encoding == Libsodium.multiply(inputs[1], by: factors[40]))
  }

  /// The counts reach narrow and wide windows, and a sum in two parts. Point i is i times one element, so libsodium can
  /// check the sum with one product.
  @Test(arguments: CurveBackend.supported, [36, 60, 100, 150, 250, 600, 1500, 3000, 8000, 16_384, 16_385])
  func longSumsAreLibsodiums(backend: CurveBackend, count: Int) {
    let element = RistrettoPoint(uniformBytes: noise("long", count))
    let points = Array(sequence(first: .identity) { $0 + element }.prefix(count))
    var factors = ScalarVector(powersOf: scalars("long", 1)[0], count: count - edgeScalars.count)
    factors.append(contentsOf: ScalarVector(edgeScalars))
    let logarithm = factors.innerProduct(ScalarVector((0..<UInt64(count)).map { Scalar25519($0) }))
    var pauses = 0
    let sum = RistrettoPoint.sum(factors, points, backend: backend) { pauses += 1 }
    #expect(sum.encoding == Libsodium.multiply(element.encoding, by: logarithm))
    #expect(count < 600 || pauses >= 24, "a pause before each window")
  }

  @Test(arguments: CurveBackend.supported)
  func aLongSumMayPutAllTermsInOneBucket(backend: CurveBackend) {
    let points = Array(repeating: RistrettoPoint.base, count: 300)
    for factor in edgeScalars {
      let sum = RistrettoPoint.sum(ScalarVector(repeating: factor, count: 300), points, backend: backend)
      #expect(sum.encoding == Libsodium.multiply(Pedersen.valueBase, by: factor * Scalar25519(300)))
    }
  }

  @Test(arguments: CurveBackend.supported, [1, 2, 8, 17, 18, 35])
  func foldingSumsTheBlocks(backend: CurveBackend, blocks: Int) throws {
    let inputs = encodings("fold", 3 * blocks)
    let points = try #require(RistrettoPoint.decode(inputs))
    for placeOfOne in [0, blocks - 1] {
      var factors = scalars("fold", blocks)
      factors[placeOfOne] = .one
      let expected = (0..<3).map { column in Libsodium.sum(factors, (0..<blocks).map { inputs[3 * $0 + column] }) }
      #expect(
        RistrettoPoint.encode(RistrettoPoint.fold(points, by: ScalarVector(factors), backend: backend)) == expected)
    }
  }

  /// Small numbers, and those around p = 2^255 - 19, with the top bit clear and set.
  private static let fieldEdges: [RistrettoEncoding] = (0..<48).flatMap { (index: UInt64) -> [RistrettoEncoding] in
    let first: UInt64 = (index / 2) << 56
    let top: UInt64 = (index % 2) << 7
    return [RistrettoEncoding(words: (first, 0, 0, top)), RistrettoEncoding(words: (~first, .max, .max, ~top))]
  }
}
