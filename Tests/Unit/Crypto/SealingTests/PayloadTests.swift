import Curve
import Primitives
import Sodium
import Testing
import Threshold

/// SEAL-3.
@Suite struct PayloadTests {
  let committee = Holders()
  let label = bytes("label")
  let padded = SealPadding.pad(bytes("buy 1")).known

  @Test(arguments: [(0, 400), (254, 400), (255, 1_168), (4_094, 4_240)])
  func aPayloadHasTheSizeOfItsClassAndOpens(count: Int, size: Int) throws {
    let body = (0..<count).map { UInt8(truncatingIfNeeded: $0) }
    let envelope = try committee.envelope(body)
    #expect(envelope.payload.count == size)
    #expect(SealedPayload(envelope.payload)?.bytes == envelope.payload)
    #expect(isValid(envelope.payload, label: label, key: committee.key))
    let batch = committee.batch([envelope])
    #expect(batch.open(with: try committee.shares([1, 3], batch)) == [body])
  }

  @Test func aBodyThatIsTooLargeIsRefused() {
    #expect(throws: SealError.bodyTooLarge) { try committee.envelope([UInt8](repeating: 0, count: 4_095)) }
  }

  @Test func nothingIsSealedToAKeyOutsideTheGroup() {
    let mixed = Forger.torsion.dropFirst().map { ($0 + .base).encoding }
    for key in Forger.torsion.map(\.encoding) + mixed + Forger.undecodable {
      #expect(throws: SealError.invalidKey) {
        try SealedPayload(sealing: [1], label: label, key: PublicKey(words: key.words), seed: seed(1))
      }
    }
  }

  @Test func aRepeatedSeedRepeatsNeitherSecretNorNonce() throws {
    let other = Holders(name: "other").key
    let inputs: [([UInt8], [UInt8], PublicKey, UInt8)] = [
      ([1], [1], committee.key, 1), ([2], [1], committee.key, 1), ([1, 0], [1], committee.key, 1),
      ([1], [2], committee.key, 1), ([1], [1], other, 1), ([1], [1], committee.key, 2),
    ]
    var points = Set<PointEncoding>()
    for (body, label, key, number) in inputs {
      let payload = try SealedPayload(sealing: body, label: label, key: key, seed: seed(number))
      let (c, z) = (payload.bytes[64..<96], payload.bytes[96..<128])
      let commitment = EdwardsPoint.sum(
        [(-Scalar25519(canonical: Bytes32(c).known).known, EdwardsPoint(payload.ephemeral).known.timesEight())],
        base: Scalar25519(canonical: Bytes32(z).known).known)
      points.formUnion([payload.ephemeral, commitment.encoding])
    }
    #expect(points.count == 2 * inputs.count)
  }

  @Test func changingAnyByteOfThePayloadSpoilsTheProof() throws {
    let payload = try committee.envelope([1]).payload
    for index in payload.indices {
      var changed = payload
      changed[index] ^= 1 << UInt8(index % 8)
      #expect(!isValid(changed, label: label, key: committee.key), "byte \(index)")
    }
  }

  @Test func changingAnyByteOfTheLabelSpoilsTheProof() throws {
    let label = (0..<160).map { UInt8($0) }
    let payload = try SealedPayload(sealing: [1], label: label, key: committee.key, seed: seed(1))
    for index in label.indices {
      var changed = label
      changed[index] ^= 1
      #expect(!payload.isValid(label: changed, key: committee.key), "byte \(index)")
    }
    for changed in [[], label + [0], Array(label.dropLast())] {
      #expect(!payload.isValid(label: changed, key: committee.key))
    }
  }

  @Test func aPayloadIsValidForOneKeyOnly() throws {
    #expect(!isValid(try committee.envelope([1]).payload, label: label, key: Holders(name: "other").key))
  }

  @Test func aCopiedOrRelatedUCannotBeProven() throws {
    let victim = try committee.envelope(bytes("secret")).payload
    let (u, v) = (
      EdwardsPoint(PointEncoding(victim[0..<32]).known).known, EdwardsPoint(PointEncoding(victim[32..<64]).known).known
    )
    let related = [
      (u, v), (u.doubled(), v.doubled()), (-u, -v), (u + .base, v + Forger.generator), (u + Forger.torsion[1], v),
    ]
    for (u, v) in related {
      let forged = Forger.payload(
        padded: padded, label: bytes("mine"), key: committee.key, u: u.encoding, v: v.encoding)
      #expect(!isValid(forged, label: bytes("mine"), key: committee.key))
    }
    // Torsion does not change U, but it changes the bytes that the victim's proof covers.
    #expect(!isValid((u + Forger.torsion[1]).encoding.bytes + victim[32...], label: label, key: committee.key))
  }

  @Test func bothPointsNeedTheSameLogarithm() {
    #expect(isValid(Forger.payload(padded: padded, label: label, key: committee.key), label: label, key: committee.key))
    let forged = Forger.payload(padded: padded, label: label, key: committee.key, v: Forger.generator.encoding)
    #expect(!isValid(forged, label: label, key: committee.key))
  }

  /// With r = 0 the proof's equations hold, so only the check of the points refuses these.
  @Test func smallOrderAndNonCanonicalPointsAreRefused() {
    #expect(Set(Forger.torsion.map(\.encoding)).count == 8)
    for point in Forger.torsion.map(\.encoding) + Forger.undecodable {
      let forged = Forger.payload(padded: padded, label: label, key: committee.key, r: .zero, u: point, v: point)
      #expect(!isValid(forged, label: label, key: committee.key))
    }
  }

  @Test func aSendersOwnTorsionChangesNothing() throws {
    let u = EdwardsPoint.base.multiplied(by: scalar("r") * Forger.eighth)
    let payloads = Forger.torsion.map {
      Forger.payload(padded: padded, label: label, key: committee.key, u: (u + $0).encoding)
    }
    #expect(payloads.allSatisfy { isValid($0, label: label, key: committee.key) })
    let batch = committee.batch(payloads.map { .init(label: label, payload: $0) })
    for holders in [[1, 2], [2, 4], [1, 4]] as [[Participant]] {
      #expect(batch.open(with: try committee.shares(holders, batch)) == Array(repeating: bytes("buy 1"), count: 8))
    }
  }

  @Test func otherLengthsAndNonCanonicalScalarsDoNotParse() throws {
    for count in [0, 31, 128, 144, 399, 401, 4_241] {
      #expect(SealedPayload([UInt8](repeating: 0, count: count)) == nil)
    }
    let order = try #require(Hex.decode("edd3f55c1a631258d69cf7a2def9de1400000000000000000000000000000010"))
    for offset in [64, 96] {
      var payload = try committee.envelope([1]).payload
      payload.replaceSubrange(offset..<offset + 32, with: order)
      #expect(SealedPayload(payload) == nil)
    }
  }
}
