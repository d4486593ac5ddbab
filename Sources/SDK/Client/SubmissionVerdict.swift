// ANSWER-3: what a reply to a transaction proves.

import APIModel
import ClearingModel
import Platform
import Primitives
import Wire

enum SubmissionVerdict {
  case receipt(ReceiptDocument)
  /// It calls itself a receipt, and is none. Its error must not pass for a refusal.
  case malformedReceipt(JSONFault)
  /// This attempt does not execute the transaction. Another may have.
  case attemptRefused
  /// No attempt has executed it, and none will.
  case neverExecutes
  case unknown

  /// A node gives these instead of taking a transaction. Any other 5xx may come after it was passed on.
  private static let unavailable: Set<String> = ["noLane", "noQuorum"]
  /// By their definition the request was not carried out. Proxies also give 403, 404 and 405 in place of a lost reply.
  private static let turnedAway: Set<Int> = [301, 307, 308, 401, 407, 413, 429]
  private static let receiptStates: Set<String> = ["final", "rejected", "accepted", "queued"]

  init(_ reply: HTTPReply, to hash: Digest) {
    if let verdict = Self.receipt(in: reply) {
      self = verdict
    } else if let error = reply.nodeError {
      let isRefusal =
        (400..<500).contains(reply.status) || reply.status == 503 && Self.unavailable.contains(error.code)
      let isSettled = error.neverExecutes == hash.hex
      self = !isRefusal ? .unknown : isSettled ? .neverExecutes : .attemptRefused
    } else {
      self = Self.turnedAway.contains(reply.status) ? .attemptRefused : .unknown
    }
  }

  /// Nil unless the reply calls itself a receipt.
  private static func receipt(in reply: HTTPReply) -> SubmissionVerdict? {
    struct Claim: Decodable { let status: String }
    guard [200, 202, 422].contains(reply.status) else { return nil }
    do {
      let receipt = try JSONText.read(ReceiptDocument.self, reply.body)
      return receiptStates.contains(receipt.status) ? .receipt(receipt) : nil
    } catch {
      let claim = JSONText.parse(Claim.self, reply.body)
      return receiptStates.contains(claim?.status ?? "") ? .malformedReceipt(error) : nil
    }
  }

  /// Why a receipt does not say what became of the request in `bytes`; nil if it does.
  static func doubt(about receipt: ReceiptDocument, of bytes: [UInt8], hash: Digest, isFirstAttempt: Bool) -> String? {
    let isOwn = receipt.transaction == hash.hex
    let code = receipt.status == "rejected" ? receipt.error?.code : nil
    guard !isOwn || code != nil, let sent = try? WireReader.decode(Transaction.self, from: bytes) else { return nil }
    guard isOwn else {
      // Only a repeated client ID is answered with the receipt of another transaction.
      let mayRepeat = sent.clientID != nil && sent.envelope == nil
      return mayRepeat ? nil : "the node sent another transaction's receipt"
    }
    guard !isFirstAttempt, let copy = receipt.rejectionOfCopy, receipt.error?.neverExecutes != hash.hex
    else { return nil }
    return "a copy was rejected as \(copy.name), but the transaction may have executed before"
  }

  /// The transaction that has used the client ID of the envelope in `bytes`. No node can tell whether it asked the same.
  static func earlierUse(in receipt: ReceiptDocument, of bytes: [UInt8]) -> Digest? {
    guard let first = receipt.duplicateOf,
      (try? WireReader.decode(Transaction.self, from: bytes))?.envelope != nil
    else { return nil }
    return Digest(hex: first)
  }
}

extension HTTPReply {
  /// Nil unless the body is the error document of a node. A gateway's own JSON lacks one of its three texts, or has a number
  /// in that place, which the decoder would take for a text.
  var nodeError: ErrorDocument.Detail? {
    guard let error = JSONText.parse(ErrorDocument.self, body)?.error else { return nil }
    return [error.code, error.message, error.hint].allSatisfy { JSONNumber($0) == nil } ? error : nil
  }

  /// A server's answer to plain HTTP on its TLS port. It chooses a message, never an outcome.
  var asksForTLS: Bool { status == 400 && String(decoding: body.prefix(1024), as: UTF8.self).contains("HTTPS") }
}
