import Curve
import Primitives
import Sodium
import Testing
import ZeroKnowledge

@Suite struct VerifierTests {
  @Test func onlySupportedShapesExist() {
    for (bits, values) in [(0, 1), (4, 1), (24, 1), (128, 1), (-8, 1), (8, 0), (8, 65), (8, -1), (.max, .min)] {
      #expect(RangeShape(bits: bits, values: values) == nil)
    }
    #expect(RangeShape(bits: 8, values: 1)?.proofBytes == 480 && RangeShape(bits: 64, values: 1)?.proofBytes == 672)
  }

  @Test func `RANGE-2: a proof has one encoding`() throws {
    let proof = try Statement(bits: 8, [7]).proof()
    for bytes in [[], Array(proof.bytes.dropLast()), proof.bytes + [0], proof.bytes + proof.bytes.prefix(64)] {
      #expect(RangeProof(bytes: bytes, shape: proof.shape) == nil)
    }
    var order = (-Scalar25519.one).bytes.bytes
    order[0] += 1
    for element in proof.elements.indices {
      let refused = proof.isScalar(element) ? order : Array(repeating: 0, count: 32)
      #expect(proof.replacing(element, with: refused) == nil, "element \(element)")
    }
  }

  @Test func anyChangedElementIsRejected() throws {
    let statement = try Statement(bits: 8, [7, 200, 0])
    let proof = statement.proof()
    for (element, bytes) in proof.elements.enumerated() {
      #expect(!RangeVerifier.verify([statement.claim(try proof.shifting(element))]), "element \(element)")
      // The lowest and the highest bit make the encoding of a point invalid.
      for (byte, bit) in [(0, 1), (31, 0x80)] as [(Int, UInt8)] {
        var flipped = bytes
        flipped[byte] ^= bit
        guard let changed = proof.replacing(element, with: flipped) else { continue }
        #expect(!RangeVerifier.verify([statement.claim(changed)]), "element \(element), byte \(byte)")
      }
    }
  }

  @Test func `RANGE-3: a proof holds for its own statement alone`() throws {
    let statement = try Statement(bits: 16, [1, 2])
    let (proof, commitments, transcript) = (statement.proof(), statement.commitments, statement.transcript)
    var longer = transcript
    longer.append("", [])
    #expect(proof.verifies(commitments, transcript: transcript))
    #expect(!proof.verifies(commitments, transcript: longer))
    for others in [commitments.reversed(), [commitments[0]], [], commitments + [commitments[0]]] {
      #expect(!proof.verifies(others, transcript: transcript))
    }
    // Four values of 8 bits have proofs of the same length.
    let narrow = try #require(RangeShape(bits: 8, values: 4).flatMap { RangeProof(bytes: proof.bytes, shape: $0) })
    let identity = ValueCommitment(RistrettoPoint.identity)
    #expect(!narrow.verifies(commitments + [identity, identity], transcript: transcript))
  }

  @Test func `RANGE-4: one false proof spoils a batch of mixed shapes`() throws {
    let shapes: [(Int, [Int128])] = [(8, [1, 2, 3, 4, 5]), (64, [6]), (32, [7, 8])]
    let claims = try shapes.map { try Statement(bits: $0, $1).claim() }
    #expect(RangeVerifier.verify(claims) && RangeVerifier.verify([]))
    let falseClaim = try Statement(bits: 16, [9, 65_536]).claim()
    for place in 0...claims.count {
      #expect(!RangeVerifier.verify(Array(claims[..<place] + [falseClaim] + claims[place...])))
    }
  }

  /// No challenge depends on the last two scalars, and the equation is linear in each.
  @Test(arguments: [1, 2]) func `RANGE-4: errors of two proofs do not cancel`(fromEnd: Int) throws {
    let statement = try Statement(bits: 8, [3])
    let proof = statement.proof()
    let element = proof.elements.count - fromEnd
    let pair = try [Scalar25519.one, -.one].map { statement.claim(try proof.shifting(element, by: $0)) }
    #expect(!RangeVerifier.verify(pair))
  }

  /// A private book is verified in this form.
  @Test(arguments: [1, 2]) func `RANGE-4: errors of two implicit proofs do not cancel`(fromEnd: Int) throws {
    let statement = try Statement(bits: 8, [3])
    let proof = statement.implicitProof()
    func holds(_ pair: [RangeProof]) throws -> Bool {
      let equation = try #require(RangeVerifier.equation(implicit: pair.map { ($0, statement.transcript) }))
      let sums = equation.weights.map { RistrettoPoint.sum($0, statement.commitments.map(\.point)) }
      return sums.reduce(equation.remainder, +).isIdentity
    }
    let element = proof.elements.count - fromEnd
    #expect(try holds([proof, proof]))
    #expect(try !holds([proof.shifting(element, by: .one), proof.shifting(element, by: -.one)]))
  }

  @Test func `RANGE-4: the weights depend on every byte of every proof`() throws {
    let statement = try Statement(bits: 8, [3])
    let proof = statement.implicitProof()
    let weights = try ([proof] + proof.elements.indices.map { try proof.shifting($0) }).map { second in
      try #require(RangeVerifier.equation(implicit: [proof, second].map { ($0, statement.transcript) })).weights[0][0]
    }
    #expect(Set(weights).count == weights.count)
  }

  @Test func `RANGE-5: the equation of implicit proofs holds for the true commitments`() throws {
    func holds(_ statements: [Statement], _ proofs: [RangeProof]? = nil) throws -> Bool {
      let proofs = proofs ?? statements.map { $0.implicitProof() }
      let equation = try #require(RangeVerifier.equation(implicit: zip(proofs, statements).map { ($0, $1.transcript) }))
      let sums = zip(equation.weights, statements).map { RistrettoPoint.sum($0, $1.commitments.map(\.point)) }
      return sums.reduce(equation.remainder, +).isIdentity
    }
    let (first, second) = (try Statement(bits: 32, [1, 2, 3]), try Statement(bits: 64, [4]))
    #expect(try holds([first, second]) && holds([]))
    #expect(try !holds([first, Statement(bits: 64, [-1])]))
    #expect(try !holds([Statement(bits: 64, [5])], [second.implicitProof()]))
    // Neither kind of proof passes for the other.
    #expect(try !holds([second], [second.proof()]))
    #expect(!RangeVerifier.verify([second.claim(second.implicitProof())]))
    let invalid = try #require(second.implicitProof().replacing(0, with: Array(repeating: 0xff, count: 32)))
    #expect(RangeVerifier.equation(implicit: [(invalid, second.transcript)]) == nil)
  }
}
