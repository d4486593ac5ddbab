// Sends a transaction until its outcome is known.

import Client
public import NovationTypes
import Platform
import Primitives

extension NodeClient {
  /// Refusals that a later attempt can get past.
  private static let temporaryCodes: Set<String> = ["slowDown", "http429", "noLane", "noQuorum"]

  /// Sends a transaction and returns its receipt once it is final. With `withProof` it also waits for the proof, which is
  /// then in `Receipt.document`.
  ///
  /// If the connection breaks or the node is busy, it sends the same bytes again until the timeout. Once an attempt may have
  /// arrived, every failure but `rejected` is `outcomeUnknown`, also when the task is cancelled.
  @discardableResult
  public func send(_ transaction: SignedTransaction, withProof: Bool = false) async throws(NovationError) -> Receipt {
    try await send(transaction, withProof: withProof, isNew: false)
  }

  /// `isNew`: it was signed for this call, so only this call's attempts can have executed it.
  func send(_ transaction: SignedTransaction, withProof: Bool, isNew: Bool) async throws(NovationError) -> Receipt {
    var retries = Retries(timeout: timeout)
    var doubt: NovationError?
    while true {
      let submission: NodeAPI.Submission = await api.submit(
        transaction.bytes, hash: transaction.digest, wait: withProof ? .proven : .final,
        timeoutSeconds: retries.secondsLeft, isFirstAttempt: isNew && doubt == nil)
      // Only a repeated client id is answered with the receipt of another transaction.
      guard transaction.hasClientID || submission.receipt["transaction"]?.string == transaction.hash else {
        throw .outcomeUnknown(transaction: transaction.hash, reason: "the node sent another transaction's receipt")
      }
      do throws(NovationError) {
        return try submission.executedReceipt()
      } catch {
        switch error {
        case .rejected: throw error
        case .outcomeUnknown(_, let reason): doubt = .outcomeUnknown(transaction: transaction.hash, reason: reason)
        case .refused(let code, _) where !Self.temporaryCodes.contains(code): throw doubt ?? error
        default: break
        }
        guard await retries.wait(atLeast: submission.retryAfter) else { throw doubt ?? error }
      }
    }
  }
}

extension NodeAPI.Submission {
  /// The receipt of a transaction that executed. Every other result is thrown.
  func executedReceipt() throws(NovationError) -> Receipt {
    let fields: DocumentFields = DocumentFields(receipt)
    let hash: String = printable(receipt["transaction"]?.string ?? "")
    let status: String? = receipt["status"]?.string
    guard status == "final" || status == "rejected" else {
      throw .outcomeUnknown(transaction: hash, reason: failure?.message ?? "it is not final yet")
    }
    if status == "rejected", !fields.has("height"), let failure {
      throw failure.code == .unreachable
        ? .unreachable(failure.message)
        : .refused(code: printable(receipt["error"]?["code"]?.string ?? ""), message: failure.message)
    }
    let result: Receipt
    do throws(MalformedField) {
      result = try Receipt(fields, document: fields.json)
    } catch {
      throw .outcomeUnknown(transaction: hash, reason: "the receipt is malformed: \(error)")
    }
    guard result.rejection == nil else { throw .rejected(result) }
    return result
  }
}
