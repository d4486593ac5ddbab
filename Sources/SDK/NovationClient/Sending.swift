// Sends a transaction until its outcome is known.

import APIModel
import Client
public import NovationTypes
import Platform
import Primitives

extension NodeClient {
  /// Sends a transaction and returns its receipt once it is final. With `withProof`, which is the default for a URL, it also
  /// waits for the proof and verifies it. The proof is then in `Receipt.document`. To pass it on to others, give `withProof: true`,
  /// which also keeps the successions that this client already knows.
  ///
  /// If the connection breaks or the node is busy, it sends the same bytes again until the timeout. They may have been sent
  /// before, so it throws `refused` only if the node shows that they never execute. Every other failure but `rejected` is
  /// `outcomeUnknown`, also when the task is cancelled.
  @discardableResult
  public func send(_ transaction: SignedTransaction, withProof: Bool? = nil) async throws(NovationError) -> Receipt {
    try await send(transaction, withProof: withProof, isNew: false)
  }

  /// The API for one call, and what that waits for. A remote node's receipt counts only with its proof, unless the caller declines.
  func submitter(withProof: Bool?) -> (api: NodeAPI, wait: NodeAPI.Wait) {
    let isRemote = api.client.endpoint.socketPath == nil
    var api = api
    api.provesReceipts = isRemote && withProof != false
    api.wantsWholeProofs = withProof == true
    api.proofOverride = "withProof: false"
    return (api, withProof ?? isRemote ? .proven : .final)
  }

  /// `isNew`: it was signed for this call, so only this call's attempts can have executed it.
  func send(_ transaction: SignedTransaction, withProof: Bool?, isNew: Bool) async throws(NovationError) -> Receipt {
    let (api, wait) = submitter(withProof: withProof)
    var retries = Retries(timeout: timeout)
    var isFirstAttempt = isNew
    while true {
      let submission: NodeAPI.Submission = await api.submit(
        transaction.bytes, hash: transaction.digest, wait: wait,
        timeoutSeconds: retries.secondsLeft, isFirstAttempt: isFirstAttempt)
      do throws(NovationError) {
        return try submission.executedReceipt()
      } catch {
        if case .outcomeUnknown = error { isFirstAttempt = false }
        // Without a failure, the receipt is malformed or not final yet.
        guard submission.isWorthRepeating || submission.failure == nil,
          await retries.wait(atLeast: submission.retryAfter)
        else { throw error }
      }
    }
  }
}

extension NodeAPI.Submission {
  /// The receipt of a transaction that executed. Every other result is thrown.
  func executedReceipt() throws(NovationError) -> Receipt {
    let hash: String = printable(receipt.duplicateOf ?? receipt.transaction)
    guard receipt.status == "final" || receipt.status == "rejected" else {
      throw .outcomeUnknown(transaction: hash, reason: failure?.message ?? "it is not final yet")
    }
    if receipt.status == "rejected", receipt.height == nil, let failure {
      throw failure.code == .unreachable
        ? .unreachable(failure.message)
        : .refused(code: printable(receipt.error?.code ?? ""), message: failure.description)
    }
    let result: Receipt
    do throws(MalformedField) {
      result = try Receipt(receipt, json: json)
    } catch {
      throw .outcomeUnknown(transaction: hash, reason: "the receipt is malformed: \(error)")
    }
    guard result.rejection == nil else { throw .rejected(result) }
    return result
  }
}
