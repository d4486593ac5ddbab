// A printed certificate, verified: a header, the state after it, and the group's signature on both.

import APIModel
import ChainModel
import Consensus
import Platform
import Primitives
import Sodium
import Threshold
import Wire

struct CertifiedState {
  let header: Header
  let stateRoot: Digest
  /// Validators of a vote list that was verified as well; nil without one.
  let voters: Int?
  /// The key that has signed it; nil if only the votes are trusted.
  let trustedKey: PublicKey?
  /// As printed. Only those that led from the trusted key have been checked.
  let successions: [String]
  /// The document as it must be printed.
  let expected: JSONValue

  /// Refuses anything but the certificate of a state of this chain under the trusted group key. A vote list is held
  /// against the genesis, where there is one, and then has to be right as well; where there is no trusted group key, it
  /// alone is the proof.
  init(_ document: JSONValue, verifier: ProofVerifier) throws(ProofFault) {
    let header: Header = try Self.decode(document, "header", "header")
    let chain = verifier.chain
    let hash = header.hash(chain: chain)
    guard let rootText = document["stateRoot"]?.string, let root = Digest(hex: rootText) else {
      throw ProofFault("stateRoot is not 64 hex digits")
    }
    guard let signatureText = document["signature"]?.string, let bytes = Hex.decode(signatureText),
      let signature = Signature(bytes)
    else { throw ProofFault("signature is not 128 hex digits") }
    let statement = CertificateStatement(
      chain: chain, epoch: header.epoch, view: header.view, height: header.height, headerHash: hash, stateRoot: root)
    let certificate = GroupCertificate(statement, signature: signature)
    var votes: Certificate?
    // VER-3: an upgrade gives the validators of the genesis a later number.
    let committee: Committee? = verifier.genesis.map {
      Committee(chain: chain, epoch: header.epoch, keys: $0.committee.keys)
    }
    if let text = document["certificate"], text != .null, let committee {
      let list: Certificate = try Self.decode(document, "certificate", "quorum certificate")
      guard header.validatorSetHash == committee.setHash else {
        throw ProofFault(
          """
          the header belongs to another committee than the genesis's: verify its 64-byte certificate with \
          --group-key instead
          """
        )
      }
      guard list.kind == .state, list.block == hash, list.view == header.view, list.stateRoot == root else {
        throw ProofFault("the votes are for another block or state")
      }
      guard list.verify(committee: committee, scheme: .ed25519) else {
        throw ProofFault("the votes are invalid: fewer than \(committee.quorum) valid validator signatures")
      }
      votes = list
    }
    guard let printed = document["groupKey"]?.string, let printedKey = PublicKey(hex: printed) else {
      throw ProofFault("groupKey is not 64 hex digits")
    }
    let successions: [String]? = document["successions"]?.array?.map { $0.string ?? "" }
    try verifier.key?.require(printedKey, after: successions ?? [], chain: chain)
    guard verifier.key != nil || votes != nil else {
      throw ProofFault("the document has no votes: give --group-key to verify its signature")
    }
    guard certificate.verify(chain: chain, groupKey: printedKey) else {
      throw ProofFault("the group signature is invalid for this header and state root")
    }
    self.header = header
    stateRoot = root
    self.successions = successions ?? []
    trustedKey = verifier.key == nil ? nil : printedKey
    voters = votes?.entries.count
    var expected = CertificateDocument(certificate, header: header, chain: chain, groupKey: printedKey)
    if let votes, let committee {
      expected.add(votes, of: committee)
    }
    var members = JSONValue.members(of: expected)
    // Absent and null are the same to whoever prints documents.
    members["receipt"] = .null
    if votes == nil {
      members["certificate"] = .null
      if document["certificate"] != .null {
        // Without the genesis nothing says whose votes they are.
        members["votes"] = nil
        members["certificate"] = nil
      }
    }
    // They claim nothing by themselves. Those that this verifier needed have led it to the key.
    members["successions"] = successions.map { .array($0.map(JSONValue.string)) }
    if verifier.key == nil {
      // Whoever prints the document could have made a key of its own: the votes say nothing about it.
      for name in ["groupKey", "signature", "message", "successions"] { members[name] = nil }
    }
    self.expected = .object(members)
  }

  static func decode<Value: WireDecodable>(
    _ document: JSONValue, _ field: String, _ name: String
  ) throws(ProofFault) -> Value {
    guard let text = document[field]?.string, let bytes = Hex.decode(text) else {
      throw ProofFault("\(field) is not hexadecimal text")
    }
    do throws(WireError) {
      return try WireReader.decode(Value.self, from: bytes)
    } catch {
      throw ProofFault("\(field) is not a valid \(name): \(error)")
    }
  }
}
