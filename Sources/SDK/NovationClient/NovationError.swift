import Client
@_exported public import NovationTypes
import Platform

/// Why a call failed. Messages are for people and can change; codes are stable.
public enum NovationError: Error, Hashable, CustomStringConvertible {
  /// An argument, a key file or a certificate file is wrong. Nothing was sent.
  case invalid(String)
  /// The node cannot be reached, or its certificate is not trusted. No transaction was sent.
  case unreachable(String)
  /// The node refused the request, with a code such as `notFound`, `expired` or `slowDown`. It took no transaction.
  /// The message ends with the node's advice.
  case refused(code: String, message: String)
  /// The transaction is final and had no effect. `Receipt.rejection` is the code, beside `message`, `hint` and `figures`.
  case rejected(Receipt)
  /// The transaction with this hash may have executed, or may still. Send the same `SignedTransaction` again or ask for
  /// its receipt; do not sign it again without a client id.
  case outcomeUnknown(transaction: String, reason: String)
  /// The answer is malformed, or is not from the expected network.
  case badResponse(String)

  /// One line.
  public var description: String {
    switch self {
    case .invalid(let message), .unreachable(let message), .badResponse(let message): message
    case .refused(let code, let message): "\(message) (\(code))"
    case .rejected(let receipt): Self.description(of: receipt)
    case .outcomeUnknown(let transaction, let reason): "transaction \(transaction): \(reason)"
    }
  }

  private static func description(of receipt: Receipt) -> String {
    let rule = receipt.rule.map { " (\($0))" } ?? ""
    let sentences = [receipt.message, receipt.figures?.summary, receipt.hint].compactMap(\.self)
    let explanation = sentences.isEmpty ? "" : ". " + sentences.joined(separator: " ")
    return printable("the transaction was rejected: \(receipt.rejection ?? "")\(rule)\(explanation)")
  }

  /// For a request that has no effect, so that it does not matter whether it arrived.
  init(reading error: ClientError) {
    switch error {
    case .tooLarge, .malformed: self = .badResponse(error.description)
    default: self = .unreachable(error.description)
    }
  }

  init(refusal reply: HTTPReply) {
    let (code, failure): (String, CommandFailure) = NodeAPI.refusal(reply)
    self =
      failure.code == .unreachable ? .unreachable(failure.message) : .refused(code: code, message: failure.description)
  }

  init(malformed error: any Error) { self = .badResponse("the response is malformed: \(error)") }
}
