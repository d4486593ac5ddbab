// ANSWER-3: what a reply to a transaction proves.

import APIModel
import Platform

enum SubmissionVerdict {
  case receipt(JSONValue)
  /// The transaction has not executed, and this attempt will not execute it.
  case refused
  case unknown

  /// A node gives these instead of taking a transaction. Any other 5xx may come after it was passed on.
  private static let unavailable: Set<String> = ["noLane", "noQuorum"]
  /// By their definition the request was not carried out. Proxies also give 403, 404 and 405 in place of a lost reply.
  private static let turnedAway: Set<Int> = [301, 307, 308, 401, 407, 413, 429]
  private static let receiptStates: [JSONValue] = ["final", "rejected", "accepted", "queued"]

  /// `isFirstAttempt`: nobody has sent these bytes before.
  init(_ reply: HTTPReply, isFirstAttempt: Bool) {
    let document = JSONText.parse(JSONValue.self, reply.body)
    if [200, 202, 422].contains(reply.status), let receipt = document?.completedReceipt,
      Self.receiptStates.contains(receipt["status"] ?? .null)
    {
      self = .receipt(receipt)
    } else if let error = document.flatMap(NodeRefusal.init) {
      let isRefusal =
        (400..<500).contains(reply.status) || reply.status == 503 && Self.unavailable.contains(error.code)
      self = isRefusal && (isFirstAttempt || !error.hint.contains(ErrorHint.historyMissing)) ? .refused : .unknown
    } else {
      self = Self.turnedAway.contains(reply.status) || reply.asksForTLS ? .refused : .unknown
    }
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
  /// A server's answer to plain HTTP on its TLS port.
  var asksForTLS: Bool { status == 400 && String(decoding: body.prefix(1024), as: UTF8.self).contains("HTTPS") }
}
