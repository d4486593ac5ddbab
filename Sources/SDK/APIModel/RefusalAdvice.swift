// The words for one particular refusal, from a node that knows the signer, the action and the state.

public struct RefusalAdvice: Codable, Sendable {
  /// Why the request was refused.
  public var message: String
  /// What to do about it.
  public var hint: String

  public init(message: String, hint: String) {
    self.message = message
    self.hint = hint
  }
}

extension ErrorDocument.Detail {
  public mutating func use(_ advice: RefusalAdvice) {
    message = advice.message
    hint = advice.hint
  }
}
