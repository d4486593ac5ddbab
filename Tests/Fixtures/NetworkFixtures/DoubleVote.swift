// What no node of ours does: a validator's key signs two votes of one view. Somebody reports it.

import Clearing
import Consensus
import Foundation
import Governance
import Primitives
import Sodium
import Testing
import Wire

enum DoubleVote {
  /// The report's canonical bytes. `offender` and `reporter` are key files without a password.
  static func report(of offender: String, by reporter: String, to api: API) throws -> [UInt8] {
    let (rogue, witness) = (try SigningKey.read(offender), try SigningKey.read(reporter))
    let set = api.get("/v1/validators").json
    let keys = try set["validators"].list.map { try #require(PublicKey(hex: $0["publicKey"].text)) }
    let chain = try #require(Digest(hex: api.status["chainId"].text))
    let committee = Committee(chain: chain, epoch: UInt64(set["epoch"].integer), keys: keys)
    let place = try #require(keys.firstIndex(of: rogue.publicKey))
    let votes = [1, 2].map { block in
      Vote(
        kind: .first, epoch: committee.epoch, view: 7, block: Digest(words: (block, 0, 0, 0)),
        voter: ValidatorIndex(place)
      ).signed(by: .ed25519(rogue), committee: committee)
    }
    let proof = Evidence.votes(votes[0], votes[1]).wireBytes
    let evidence = EvidenceReport(kind: .doubleVote, committee: committee.epoch, keys: keys, proof: proof)
    let now = Timestamp(Date().timeIntervalSince1970 * 1e9)
    var transaction = Transaction(
      chain: chain, signer: witness.publicKey, nonce: Nonce.make(time: now, random: 1),
      expiry: now + 60 * Duration64.second, actions: [.reportEvidence(evidence)])
    transaction.signature = witness.sign(transaction.signingBytes)
    return transaction.wireBytes
  }
}

extension SigningKey {
  /// That of a key file without a password.
  static func read(_ path: String) throws -> SigningKey {
    let text = String(decoding: try #require(FileManager.default.contents(atPath: path)), as: UTF8.self)
    let secret = try #require(text.firstMatch(of: /\nsecret = ([0-9a-f]{64})/)).1
    return try #require(Hex.decode(String(secret)).flatMap { SigningKey(seed: $0) })
  }
}
