// The sixteen proofs that dalek-cryptography/bulletproofs publishes. They check the verifier, which checks the prover.

import Curve
import Foundation
import Primitives
import Sodium
import TestSupport
import Testing
import ZeroKnowledge

private struct PublishedProofs: Decodable {
  struct Entry: Decodable {
    let bits: Int
    let commitments: [String]
    let proof: String
  }

  let transcriptLabel: String
  let proofs: [Entry]

  /// Under `NOVATION_SHARED`, or else in `shared` beside the package.
  static let path = PackageRoot.shared + "/vectors/bulletproofs.json"

  static func claims() throws -> [RangeClaim] {
    let file = try JSONDecoder().decode(Self.self, from: Data(contentsOf: URL(fileURLWithPath: path)))
    try #require(file.proofs.count == 16)
    return try file.proofs.map { entry in
      let shape = try #require(RangeShape(bits: entry.bits, values: entry.commitments.count))
      let proof = try #require(Hex.decode(entry.proof).flatMap { RangeProof(bytes: $0, shape: shape) })
      #expect(Hex.encode(proof.bytes) == entry.proof)
      let commitments = try entry.commitments.map { hex in
        try #require(RistrettoEncoding(hex: hex).flatMap { ValueCommitment($0) })
      }
      return RangeClaim(proof: proof, commitments: commitments, transcript: Transcript(label: file.transcriptLabel))
    }
  }
}

@Suite(.enabled(if: FileManager.default.fileExists(atPath: PublishedProofs.path))) struct PublishedProofTests {
  @Test func `RANGE-1, RANGE-3: all are accepted, alone and together`() throws {
    let claims = try PublishedProofs.claims()
    for claim in claims { #expect(RangeVerifier.verify([claim]), "\(claim.proof.shape)") }
    #expect(RangeVerifier.verify(claims))
  }

  @Test func eachIsRejectedWithAnyElementAltered() throws {
    for claim in try PublishedProofs.claims() {
      for element in claim.proof.elements.indices {
        let accepted = try claim.proof.shifting(element).verifies(claim.commitments, transcript: claim.transcript)
        #expect(!accepted, "\(claim.proof.shape), element \(element)")
      }
    }
  }

  @Test func eachIsRejectedForAnotherStatement() throws {
    for claim in try PublishedProofs.claims() {
      #expect(!claim.proof.verifies(claim.commitments, transcript: Transcript(label: "another")))
      for index in claim.commitments.indices {
        var commitments = claim.commitments
        commitments[index] = ValueCommitment(commitments[index].point + .base)
        #expect(!claim.proof.verifies(commitments, transcript: claim.transcript))
      }
    }
  }
}
