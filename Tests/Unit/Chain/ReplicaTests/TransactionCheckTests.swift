// `TransactionCheck` on a batch: each verdict must stay with its own transaction.

import Clearing
import Execution
import Governance
import Primitives
import Sodium
import Testing
import Wire

@testable import ReplicaFixtures

@Suite struct TransactionCheckTests {
  private static let chain: Digest = Digest(words: (5, 6, 7, 8))

  /// Bytes that do not decode and transactions of another chain never reach the verifier, which shifts its verdicts.
  @Test func `SIG-1: every mix of good and bad transactions gets the right verdicts`() throws {
    let key: SigningKey = try #require(SigningKey(seed: [UInt8](repeating: 9, count: 32)))
    let good: [UInt8] = Self.signed(by: key, chain: Self.chain)
    var forged: [UInt8] = good
    forged[forged.count - 64] ^= 1
    let undecodable: [UInt8] = Array(good.dropLast())
    let kinds: [[UInt8]] = [good, forged, Self.signed(by: key, chain: .zero), undecodable]
    #expect(TransactionCheck.run(all: [], chain: Self.chain, scheme: .ed25519).isEmpty)
    for mix in 0..<64 {
      let batch: [[UInt8]] = [kinds[mix % 4], kinds[mix / 4 % 4], kinds[mix / 16]] + kinds.prefix(mix % 5)
      let inputs: [TransactionInput] = TransactionCheck.run(all: batch, chain: Self.chain, scheme: .ed25519)
      #expect(inputs.map(\.signatureValid) == batch.map { $0 == good })
      #expect(inputs.map { $0.transaction == nil } == batch.map { $0 == undecodable })
      #expect(inputs.map(\.hash) == batch.map { TransactionCheck.hash(of: $0) })
    }
  }

  private static func signed(by key: SigningKey, chain: Digest) -> [UInt8] {
    let report: EvidenceReport = EvidenceReport(kind: .doubleVote, committee: 1, keys: [key.publicKey], proof: [1])
    var transaction: Transaction = Transaction(
      chain: chain, signer: key.publicKey, nonce: 1, expiry: 1, actions: [.reportEvidence(report)])
    transaction.signature = key.sign(transaction.signingBytes)
    return transaction.wireBytes
  }
}
