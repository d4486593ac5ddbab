import Curve
import Primitives
import Sodium
import Testing
import ZeroKnowledge

@Suite struct ProverTests {
  @Test(arguments: [8, 16, 32, 64], [1, 2, 3, 9]) func honestProofsVerify(bits: Int, count: Int) throws {
    var random = SeededRandom(seed: UInt64(bits * count))
    let largest = Int128(1) << bits - 1
    let numbers = [largest, 0] + (0..<count).map { _ in Int128(random.next()) & largest }
    let statement = try Statement(bits: bits, Array(numbers.prefix(count)))
    let bytes = statement.proof().bytes
    #expect(bytes.count == statement.shape.proofBytes)
    let decoded = try #require(RangeProof(bytes: bytes, shape: statement.shape))
    #expect(RangeVerifier.verify([statement.claim(decoded)]))
  }

  @Test func theLargestProofVerifies() throws {
    let statement = try Statement(bits: 64, (0..<64).map { Int128(1) << $0 })
    let claim = statement.claim()
    #expect(claim.proof.bytes.count == 1_056)
    #expect(RangeVerifier.verify([claim]))
  }

  @Test func theIdentityIsACommitmentToZero() throws {
    let shape = try #require(RangeShape(bits: 8, values: 1))
    let (zero, transcript) = (SecretScalars(zeros: 1), Transcript(label: "identity"))
    let proof = RangeProof(
      proving: zero, blindings: zero, commitments: [.zero], shape: shape, transcript: transcript,
      seed: SecretBytes(count: 32))
    #expect(proof.verifies([ValueCommitment(RistrettoPoint.identity)], transcript: transcript))
  }

  @Test(arguments: [8, 16, 32, 64]) func aValueOutsideTheRangeGivesAFalseProof(bits: Int) throws {
    for outside in [Int128(1) << bits, -1, -(Int128(1) << bits), Int128.max] {
      #expect(!RangeVerifier.verify([try Statement(bits: bits, [outside]).claim()]), "\(outside)")
    }
    // The sum of these is in range, and so is that of their low bits.
    #expect(!RangeVerifier.verify([try Statement(bits: bits, [Int128(1) << bits, -(Int128(1) << bits)]).claim()]))
  }

  @Test func `RANGE-6: masks change with the seed, the statement and the secrets`() throws {
    let statement = try Statement(bits: 8, [5])
    var otherContext = statement
    otherContext.transcript.append("batch", number: 2)
    #expect(statement.proof() == statement.proof())
    // S depends on nothing but the masks. The implicit proofs have the same transcript and seed.
    let proofs = [
      statement.proof(), statement.proof(seed: SecretBytes(count: 32)), otherContext.proof(),
      statement.implicitProof(), try Statement(bits: 8, [6]).implicitProof(),
    ]
    #expect(Set(proofs.map { $0.elements[1] }).count == proofs.count)
  }
}
