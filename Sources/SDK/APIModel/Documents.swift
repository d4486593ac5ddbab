// What all JSON documents of the API have in common. Each is one type, shared by the node that writes it and the commands that read it.
// Amounts, prices and quantities are decimal strings; hashes, keys and signatures are lower-case hexadecimal. Keys are
// stable: they may be added to, never renamed.

/// A value that the document always names: null where there is none.
@propertyWrapper public struct Nullable<Value: Codable & Sendable>: Codable, Sendable {
  public var wrappedValue: Value?

  public init(wrappedValue: Value?) { self.wrappedValue = wrappedValue }

  public init(from decoder: any Decoder) throws {
    let container = try decoder.singleValueContainer()
    wrappedValue = container.decodeNil() ? nil : try container.decode(Value.self)
  }

  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    if let wrappedValue { try container.encode(wrappedValue) } else { try container.encodeNil() }
  }
}

/// What every read carries: which state it saw.
public struct ReadPoint: Equatable, Codable, Sendable {
  public var height: UInt64
  public var stateRoot: String
  /// linearizable | causal | local | speculative
  public var consistency: String

  public init(height: UInt64, stateRoot: String, consistency: String) {
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}

public struct ErrorDocument: Codable, Sendable {
  public struct Detail: Codable, Sendable {
    /// A stable identifier for the error.
    public var code: String
    public var message: String
    /// How to fix the error.
    public var hint: String
    /// Only in the reply to a submission: the transaction's hash, if no attempt has executed it and none will
    /// (ANSWER-3). Without it, a refusal says nothing about earlier attempts.
    public var neverExecutes: HashText?
    public var rule: BindingRuleText?
    public var deposit: GapDepositText?
    /// Only beside a proof, which fixes `message` and `hint`: the words that they have without one, if those differ. It
    /// is not proven.
    public var advice: RefusalAdvice?

    public init(code: String, message: String, hint: String) {
      self.code = code
      self.message = message
      self.hint = hint
    }
  }

  public var error: Detail

  public init(code: String, message: String, hint: String) {
    error = Detail(code: code, message: message, hint: hint)
  }
}
