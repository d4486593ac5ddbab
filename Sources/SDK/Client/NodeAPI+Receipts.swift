// Looks a transaction up.

package import APIModel
package import Platform
package import Primitives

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
      var receipt = try ReceiptProof(answer, chain: chain, groupKey: key).receipt(of: hash)
      receipt.consistency = claimed?.consistency
      return try NodeAnswer(Array(JSONText.render(receipt, pretty: false).utf8))
    } catch {
      throw CommandFailure(
        .unknown, "outcome unknown: the receipt is not proven: \(printable(String(describing: error)))",
        hint: "ask another node; \(proofOverride) shows the node's word")
    }
  }

  /// The key under which receipts are verified. Nil where the node's word is enough.
  func receiptKey(timeout: Duration) async throws(CommandFailure) -> PublicKey? {
    let key = try await trustedPin(timeout: timeout)?.groupKey
    guard key == nil, provesReceipts else { return key }
    throw CommandFailure(
      .failed, "the node shows no group key, so its receipts cannot be verified",
      hint: "a new network has one within seconds; \(proofOverride) takes the node's word")
  }
}
