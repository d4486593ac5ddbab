// A printed block, verified: the certificate of its own state or of a later one, and the headers that lead to it.

import APIModel
import Consensus
import Platform
import Primitives

extension ProofVerifier {

  func verifyBlock(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    guard let proof = document["proof"], proof != .null else {
      throw ProofFault("the block has no proof; request it with --proof")
    }
    guard let certificate = proof["certificate"] else { throw ProofFault("proof.certificate is missing") }
    let certified = try CertifiedState(certificate, verifier: self)
    let ancestry = try ProvenAncestry(proof, at: "proof", below: certified, chain: chain)
    let header = ancestry.lowest
    let root = ancestry.roots[header.height]
    var expectedProof = ["certificate": certified.expected]
    for member in ["headers", "history"] { expectedProof[member] = proof[member] }
    var expected: [String: JSONValue] = [
      "height": JSONValue(ordinal: header.height), "hash": .string(header.hash(chain: chain).hex),
      "parent": .string(header.parentHash.hex), "timestamp": .string(ISO8601.format(header.timestamp)),
      "view": JSONValue(ordinal: header.view), "leader": .integer(Int64(header.leader)),
      "leaderBy": .string(LeaderChoice(isElected: header.isCandidate).rawValue),
      "proof": .object(expectedProof),
    ]
    expected["stateRoot"] = root.map { .string($0.hex) }
    var report = try report(
      .block, certified, document, expected: .object(expected),
      reasons: [
        "transactions": "each has its own proof: `novation query transaction HASH --proof`",
        "stateRoot": "no header up to the certificate contains it",
      ])
    // Of the block, not of the certificate.
    report.height = header.height
    report.stateRoot = root?.hex
    report.timestamp = ISO8601.format(header.timestamp)
    return report
  }
}
