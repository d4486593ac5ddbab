// Looks a transaction up.

package import APIModel
package import Platform
package import Primitives
import Verifier

extension NodeAPI {
  /// The proven form of what the node has answered to a lookup with `proof=true`. Throws with exit code 4 if there is none.
  /// The answer itself if the node is trusted, or says only that an envelope is queued.
  package func provenReceipt(_ answer: [UInt8], of hash: Digest, timeout: Duration) async throws(CommandFailure)
    -> NodeAnswer<ReceiptDocument>
  {
    let claimed = JSONText.parse(ReceiptDocument.self, answer)
    guard claimed?.claimsNoOutcome != true, let key = try await receiptKey(timeout: timeout) else {
      return try NodeAnswer(answer)
    }
    // The certificate ties the chain that it names to the key.
    let named = claimed?.proof.flatMap { Digest(hex: $0.chainId) }
    let chain = try await trustedPin(timeout: timeout)?.chain ?? named ?? .zero
    do {
      var receipt = try await receiptProof(in: answer, of: hash, chain: chain, under: key, timeout: timeout)
        .receipt(of: hash)
      receipt.consistency = claimed?.consistency
      return try NodeAnswer(Array(JSONText.render(receipt, pretty: false).utf8))
    } catch {
      throw CommandFailure(
        .unknown, "outcome unknown: the receipt is not proven: \(printable(String(describing: error)))",
        hint: "ask another node; \(proofOverride) shows the node's word")
    }
  }

  /// The proof in a node's answer, or the one that it gives for the same transaction after a hand-over.
  func receiptProof(in answer: [UInt8], of hash: Digest, chain: Digest, under key: TrustedKey, timeout: Duration)
    async throws -> ReceiptProof
  {
    let path = RequestPath("transactions", hash.hex).with("proof", "true")
    return try await checking(answer, under: key, refetchingAt: path, timeout: timeout) {
      try ReceiptProof($0, chain: chain, key: key)
    }
  }

  /// The key under which receipts are verified. Nil where the node's word is enough.
  func receiptKey(timeout: Duration) async throws(CommandFailure) -> TrustedKey? {
    let key = try await trustedPin(timeout: timeout)?.key
    guard key == nil, provesReceipts else { return key }
    throw CommandFailure(
      .failed, "the node shows no group key, so its receipts cannot be verified",
      hint: "a new network has one within seconds; \(proofOverride) takes the node's word")
  }
}
