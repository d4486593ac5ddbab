// ANSWER-3: what a reply to a transaction proves.

import APIModel
import ClearingModel
import Platform
import Primitives
import Wire

enum SubmissionVerdict {
  case receipt(JSONValue)
  /// This attempt does not execute the transaction. Another may have.
  case attemptRefused
  /// No attempt has executed it, and none will.
  case neverExecutes
  case unknown

  /// A node gives these instead of taking a transaction. Any other 5xx may come after it was passed on.
  private static let unavailable: Set<String> = ["noLane", "noQuorum"]
  /// By their definition the request was not carried out. Proxies also give 403, 404 and 405 in place of a lost reply.
  private static let turnedAway: Set<Int> = [301, 307, 308, 401, 407, 413, 429]
  private static let receiptStates: [JSONValue] = ["final", "rejected", "accepted", "queued"]

  init(_ reply: HTTPReply, to hash: Digest) {
    let document = JSONText.parse(JSONValue.self, reply.body)
    if [200, 202, 422].contains(reply.status), let receipt = document?.completedReceipt,
      Self.receiptStates.contains(receipt["status"] ?? .null)
    {
      self = .receipt(receipt)
    } else if let error = document.flatMap(NodeRefusal.init) {
      let isRefusal =
        (400..<500).contains(reply.status) || reply.status == 503 && Self.unavailable.contains(error.code)
      let isSettled = document?["error"]?["neverExecutes"]?.string == hash.hex
      self = !isRefusal ? .unknown : isSettled ? .neverExecutes : .attemptRefused
    } else {
      self = Self.turnedAway.contains(reply.status) ? .attemptRefused : .unknown
    }
  }

  /// Why a receipt does not say what became of the request in `bytes`; nil if it does.
  static func doubt(about receipt: JSONValue, of bytes: [UInt8], hash: Digest, isFirstAttempt: Bool) -> String? {
    let isOwn = receipt["transaction"]?.string == hash.hex
    let code = receipt["status"] == "rejected" ? receipt["error"]?["code"]?.string : nil
    guard !isOwn || code != nil, let sent = try? WireReader.decode(Transaction.self, from: bytes) else { return nil }
    guard isOwn else {
      // Only a repeated client ID is answered with the receipt of another transaction.
      let mayRepeat = sent.clientID != nil && sent.envelope == nil
      return mayRepeat ? nil : "the node sent another transaction's receipt"
    }
    guard !isFirstAttempt, let copy = receipt.rejectionOfCopy, receipt["error"]?["neverExecutes"]?.string != hash.hex
    else { return nil }
    return "a copy was rejected as \(copy.name), but the transaction may have executed before"
  }

  /// The transaction that has used the client ID of the envelope in `bytes`. No node can tell whether it asked the same.
  static func earlierUse(in receipt: JSONValue, of bytes: [UInt8]) -> Digest? {
    guard let first = receipt["duplicateOf"]?.string,
      (try? WireReader.decode(Transaction.self, from: bytes))?.envelope != nil
    else { return nil }
    return Digest(hex: first)
  }
}

/// The error document of a node. A gateway's own JSON lacks one of its three texts.
struct NodeRefusal {
  let code: String
  let message: String
  let hint: String

  init?(_ document: JSONValue) {
    guard let code = document["error"]?["code"]?.string, let message = document["error"]?["message"]?.string,
      let hint = document["error"]?["hint"]?.string
    else { return nil }
    (self.code, self.message, self.hint) = (code, message, hint)
  }
}

extension HTTPReply {
  /// A server's answer to plain HTTP on its TLS port. It chooses a message, never an outcome.
  var asksForTLS: Bool { status == 400 && String(decoding: body.prefix(1024), as: UTF8.self).contains("HTTPS") }
}
