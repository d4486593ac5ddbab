import Curve
import Primitives
import Sodium
import Testing
import Threshold
import Wire

/// SEAL-7.
@Suite struct BundleTests {
  let committee = Holders()
  let bodies = [bytes("buy 1"), bytes("sell 2"), bytes("cancel 3")]
  let envelopes: [DecryptionBatch.Envelope]
  let batch: DecryptionBatch

  init() throws {
    envelopes = try committee.envelopes(bodies)
    batch = committee.batch(envelopes)
  }

  /// Holder 1's bundle, with `errors` added to its first shares and a fresh proof.
  func forged(adding errors: [EdwardsPoint]) throws -> ShareBundle {
    var points = try committee.bundle(1, batch).points
    for (index, error) in errors.enumerated() { points[index] = (EdwardsPoint(points[index]).known + error).encoding }
    return Forger.bundle(points, from: 1, committee, envelopes)
  }

  @Test(arguments: [1, 4, 7]) func everyThresholdOfHoldersOpensTheSameAndFewerOpenNothing(count: Int) throws {
    let committee = Holders(count: count)
    let batch = committee.batch(try committee.envelopes(bodies))
    let shares = try committee.shares(Array(1...Participant(count)), batch)
    for subset in 0..<1 << count {
      let chosen = shares.filter { subset >> Int($0.holder - 1) & 1 == 1 }
      #expect(batch.open(with: chosen.reversed()) == (chosen.count >= committee.keys.threshold ? bodies : nil))
    }
  }

  @Test func theLastHoldersOfALargeCommitteeOpen() throws {
    let committee = Holders(count: 128)
    let batch = committee.batch([try committee.envelope([7])])
    #expect(batch.open(with: try committee.shares(Array(86...128), batch)) == [[7]])
  }

  @Test func fSharesInterpolateToAWrongKey() throws {
    var committee = Holders(count: 7)
    let envelopes = try committee.envelopes(bodies)
    let shares = try committee.shares([2, 5], committee.batch(envelopes))
    committee.keys.threshold = 2
    #expect(committee.batch(envelopes).open(with: shares) == [nil, nil, nil])
  }

  @Test func sharesOfOneEnvelopeDoNotOpenAnother() throws {
    let shares = try committee.shares([1, 2], committee.batch([envelopes[0]]))
    #expect(committee.batch([envelopes[1]]).open(with: shares) == [nil])
  }

  @Test func aHolderCountsOnceAndUnusableSharesNotAtAll() throws {
    let shares = try committee.shares([1, 4], batch)
    let unusable = [
      shares[0], VerifiedShares(holder: 0, points: shares[0].points),
      VerifiedShares(holder: 5, points: shares[0].points),
      VerifiedShares(holder: 2, points: []), VerifiedShares(holder: 3, points: Array(Forger.undecodable.prefix(3))),
    ]
    #expect(batch.open(with: [shares[0]] + unusable) == nil)
    #expect(batch.open(with: shares + unusable) == bodies)
  }

  @Test func aBundleIsTheSameEveryTimeAndIsStoredWithoutItsProof() throws {
    let bundle = try committee.bundle(1, batch)
    #expect(try committee.bundle(1, committee.batch(envelopes)) == bundle)
    #expect(bundle.wireBytes.count == 68 + 32 * 3)
    #expect(try WireReader.decode(ShareBundle.self, from: bundle.wireBytes) == bundle)
    let shares = try #require(batch.verify(bundle, from: 1))
    #expect(shares.wireBytes.count == 6 + 32 * 3)
    #expect(try WireReader.decode(VerifiedShares.self, from: shares.wireBytes) == shares)
  }

  @Test func theProofsNonceDiffersBetweenBatchesOfTheSameEnvelope() throws {
    let commitments = try [Holders.batchID, .zero].map { id in
      let proof = try committee.bundle(1, committee.batch([envelopes[0]], id: id)).proof
      return proof.answer - proof.challenge * committee.secrets[0]
    }
    #expect(commitments[0] != commitments[1])
  }

  @Test func aBundleHoldsForOneHolderAndOneBatch() throws {
    let bundle = try committee.bundle(1, batch)
    for holder in [0, 2, 5, .max] as [Participant] { #expect(batch.verify(bundle, from: holder) == nil) }
    let others = [
      committee.batch(envelopes, id: .zero), committee.batch(envelopes.reversed()), committee.batch([]),
      committee.batch(Array(envelopes.prefix(2))), committee.batch(envelopes + [envelopes[0]]),
      Holders(name: "other").batch(envelopes),
    ]
    for other in others { #expect(other.verify(bundle, from: 1) == nil) }
  }

  @Test func aWrongShareOrALeftOutHolderMakesNoBundle() throws {
    let wrong = batch.bundle(from: 1, share: committee.share(2))
    #expect(wrong == nil)
    var reduced = committee
    reduced.keys.publicShares[0] = nil
    let leftOut = reduced.batch(envelopes).bundle(from: 1, share: committee.share(1))
    #expect(leftOut == nil)
    #expect(reduced.batch(envelopes).verify(try committee.bundle(1, batch), from: 1) == nil)
  }

  @Test func changingAnyByteSpoilsABundle() throws {
    let encoded = try committee.bundle(1, batch).wireBytes
    for index in encoded.indices {
      var changed = encoded
      changed[index] ^= 1 << UInt8(index % 8)
      let bundle = try? WireReader.decode(ShareBundle.self, from: changed)
      #expect(bundle.flatMap { batch.verify($0, from: 1) } == nil, "byte \(index)")
    }
  }

  @Test func wrongSharesAreRefusedEvenIfTheirErrorsCancel() throws {
    #expect(batch.verify(try forged(adding: []), from: 1) != nil)
    let honest = Forger.context(try committee.bundle(1, batch).points, from: 1, committee, envelopes)
    let error = EdwardsPoint.base
    let cases: [[EdwardsPoint]] = [
      [error], [.neutral, .neutral, error], [error, -error], [.neutral, error, -error],
      // These cancel under the weights of the honest bundle.
      [error.multiplied(by: Forger.weight(1, honest)), -error],
      [.neutral, error.multiplied(by: Forger.weight(2, honest)), -error.multiplied(by: Forger.weight(1, honest))],
    ]
    for errors in cases { #expect(batch.verify(try forged(adding: errors), from: 1) == nil) }
  }

  @Test func torsionInSharesDoesNotChangeThePlainText() throws {
    let others = try committee.shares([2, 3, 4], batch)
    for point in Forger.torsion {
      let shares = try #require(batch.verify(try forged(adding: [point, Forger.torsion[3], point]), from: 1))
      for other in others { #expect(batch.open(with: [shares, other]) == bodies) }
    }
  }

  @Test func smallOrderAndNonCanonicalSharesAreRefused() throws {
    var points = try committee.bundle(1, batch).points
    for point in Forger.torsion.map(\.encoding) + Forger.undecodable {
      points[1] = point
      #expect(batch.verify(Forger.bundle(points, from: 1, committee, envelopes), from: 1) == nil)
    }
  }

  @Test func aValidPayloadThatDoesNotOpenLeavesTheOthersAlone() throws {
    let (label, key, padded) = (bytes("label"), committee.key, try #require(SealPadding.pad([1])))
    let payloads = [
      Forger.payload(padded: padded, label: label, key: key) { $0[5] ^= 1 },
      Forger.payload(padded: padded.dropLast() + [1], label: label, key: key),
      Forger.payload(padded: [255, 255] + padded.dropFirst(2), label: label, key: key),
    ]
    #expect(payloads.allSatisfy { isValid($0, label: label, key: key) })
    let batch = committee.batch(payloads.map { .init(label: label, payload: $0) } + envelopes)
    #expect(batch.open(with: try committee.shares([3, 4], batch)) == [nil, nil, nil] + bodies)
  }

  @Test func aMalformedPayloadNeitherStallsABatchNorRevealsAnything() throws {
    let rest = envelopes[0].payload.dropFirst(32)
    let payloads: [[UInt8]] = [
      [], [1, 2, 3], Forger.torsion[1].encoding.bytes + rest, Forger.undecodable[3].bytes + rest,
    ]
    let batch = committee.batch(payloads.map { .init(label: [], payload: $0) } + envelopes)
    let shares = try committee.shares([1, 2], batch)
    #expect(batch.open(with: shares) == [nil, nil, nil, nil] + bodies)
    for point in shares[0].points.prefix(4) {
      #expect(EdwardsPoint(point)?.timesEight().encoding == committee.keys.publicShare(of: 1))
    }
  }

  @Test func theLargestBatchOpensWithDuplicatesAndALargerOneIsRefused() throws {
    let full = (0..<DecryptionBatch.envelopesMax).map { envelopes[$0 % 3] }
    let batch = committee.batch(full)
    #expect(batch.open(with: try committee.shares([1, 2], batch)) == full.indices.map { bodies[$0 % 3] })
    var bundle = try committee.bundle(1, batch)
    #expect(try WireReader.decode(ShareBundle.self, from: bundle.wireBytes) == bundle)
    bundle.points.append(bundle.points[0])
    #expect(throws: WireError.self) { try WireReader.decode(ShareBundle.self, from: bundle.wireBytes) }
    for refused in [[], full + [envelopes[0]]] {
      let none = committee.batch(refused).bundle(from: 1, share: committee.share(1))
      #expect(none == nil)
    }
  }
}
