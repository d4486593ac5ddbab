// Refuses a query parameter that would have no effect. A mistyped filter would otherwise select everything.

import HTTPTypes
import Hummingbird

struct QueryCheck: Sendable {
  /// The options of a read, which clients send with any request.
  private static let common: [Substring] = ["consistency", "atLeast", "timeout"]
  /// A refusal repeats only this much of a name, which is the client's text.
  private static let nameLengthMax: Int = 40

  private let names: [Substring]
  private let isStream: Bool

  init(_ route: Route) {
    names = route.query.split(separator: " ") + Self.common
    isStream = route.exposure == .everyone(.stream)
  }

  /// Throws for an unknown parameter, for a second value of one, and for a filter that none of a stream's topics uses.
  func check(_ request: Request) throws(APIError) {
    guard request.uri.query != nil else { return }
    let unused = isStream ? StreamRequest.unusedParameters(of: request) : []
    var values: [Substring: Substring] = [:]
    for (name, value) in request.uri.queryParameters where !name.isEmpty {
      guard names.contains(name) else { throw refusal(ofUnknown: name) }
      guard !unused.contains(name) else {
        throw Self.refusal(
          "these topics cannot be filtered by \"\(name)\"", hint: "Omit the filter, or choose a topic that takes it.")
      }
      guard values.updateValue(value, forKey: name) ?? value == value else {
        throw Self.refusal(
          "the parameter \"\(name)\" has two values", hint: "Give it once. A list is separated by commas.")
      }
    }
  }

  private func refusal(ofUnknown name: Substring) -> APIError {
    guard name != "proof" else {
      return Self.refusal(
        "this resource has no proof",
        hint:
          "Omit proof. It exists for an account, block, transaction, order, instrument, withdrawal, reliability record or sealing key."
      )
    }
    return Self.refusal(
      "the parameter \"\(name.prefix(Self.nameLengthMax))\" is unknown",
      hint: "This route takes \(names.joined(separator: ", ")).")
  }

  private static func refusal(_ message: String, hint: String) -> APIError {
    APIError(.badRequest, "badParameter", message, hint: hint)
  }
}
