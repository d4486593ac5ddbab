// A printed block, verified: the certificate of its own state or of a later one, and the headers between, each of which
// names the one before.

import APIModel
import Consensus
import Platform
import Primitives

extension ProofVerifier {

  func verifyBlock(_ document: JSONValue) throws(ProofFault) -> ProofReport {
    guard let proof = document["proof"], proof != .null else {
      throw ProofFault("the block has no proof; request it with --proof")
    }
    guard let certificate = proof["certificate"], let headers = proof["headers"]?.array,
      headers.count <= BlockProofDocument.headersMax
    else { throw ProofFault("proof.certificate is missing, or proof.headers is not a list of headers") }
    let certified = try CertifiedState(certificate, verifier: self)
    let (header, roots) = try certified.ancestry(headers, at: "proof.headers", chain: chain)
    let root = roots[header.height]
    var expected: [String: JSONValue] = [
      "height": JSONValue(ordinal: header.height), "hash": .string(header.hash(chain: chain).hex),
      "parent": .string(header.parentHash.hex), "timestamp": .string(ISO8601.format(header.timestamp)),
      "view": JSONValue(ordinal: header.view), "leader": .integer(Int64(header.leader)),
      "leaderBy": .string(LeaderChoice(isElected: header.isCandidate).rawValue),
      "proof": ["certificate": certified.expected, "headers": .array(headers)],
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
