// A JSON document of any shape: what the API answers and what `--json` prints.

/// Objects print with sorted keys, so that the same data always gives the same text.
public enum JSONValue: Sendable, Equatable {
  case null
  case bool(Bool)
  case integer(Int64)
  case unsigned(UInt64)
  /// A number with a fraction, or one too large for the cases above. Amounts are written as strings.
  case decimal(JSONNumber)
  case string(String)
  case array([JSONValue])
  case object([String: JSONValue])

  /// A figure such as milliseconds; null if it is not finite.
  public static func number(_ value: Double) -> JSONValue { JSONNumber(value).map(JSONValue.decimal) ?? .null }

  /// Whole numbers that fit become integers, however they are written.
  init(_ number: JSONNumber) {
    self = number.integer().map(JSONValue.integer) ?? number.integer().map(JSONValue.unsigned) ?? .decimal(number)
  }

  public subscript(key: String) -> JSONValue? {
    if case .object(let members) = self { members[key] } else { nil }
  }

  public var string: String? {
    if case .string(let value) = self { value } else { nil }
  }

  public var array: [JSONValue]? {
    if case .array(let value) = self { value } else { nil }
  }

  public var object: [String: JSONValue]? {
    if case .object(let value) = self { value } else { nil }
  }

  public var bool: Bool? {
    if case .bool(let value) = self { value } else { nil }
  }

  public var integer: Int64? {
    switch self {
    case .integer(let value): value
    case .unsigned(let value): Int64(exactly: value)
    default: nil
    }
  }

  /// The exact value of a number, or of a string that holds a JSON number.
  public var number: JSONNumber? {
    switch self {
    case .decimal(let value): value
    case .integer, .unsigned, .string: scalarText.flatMap { JSONNumber($0) }
    default: nil
    }
  }

  /// `number` as the nearest `Double`. For statistics and models, never for amounts.
  public var double: Double? { number?.double }

  /// A string, or the exact value of a number without an exponent: the text for a decimal parser.
  public var decimalText: String? { string ?? number?.plain }

  /// A scalar as people read it; nil for lists, objects and null.
  public var scalarText: String? {
    switch self {
    case .null, .array, .object: nil
    case .bool(let value): value ? "yes" : "no"
    case .integer(let value): String(value)
    case .unsigned(let value): String(value)
    case .decimal(let value): value.description
    case .string(let value): value
    }
  }
}

extension JSONValue: Codable {
  public init(from decoder: any Decoder) throws {
    if let decoder = decoder as? JSONValueDecoder {
      self = decoder.run.document.value(at: decoder.index)
      return
    }
    let container = try decoder.singleValueContainer()
    if container.decodeNil() {
      self = .null
    } else if let value = try? container.decode(Bool.self) {
      self = .bool(value)
    } else if let value = try? container.decode(Int64.self) {
      self = .integer(value)
    } else if let value = try? container.decode(UInt64.self) {
      self = .unsigned(value)
    } else if let value = try? container.decode(Double.self) {
      self = .number(value)
    } else if let value = try? container.decode(String.self) {
      self = .string(value)
    } else if let value = try? container.decode([JSONValue].self) {
      self = .array(value)
    } else {
      self = .object(try container.decode([String: JSONValue].self))
    }
  }

  public func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    switch self {
    case .null: try container.encodeNil()
    case .bool(let value): try container.encode(value)
    case .integer(let value): try container.encode(value)
    case .unsigned(let value): try container.encode(value)
    case .decimal(let value): try container.encode(value)
    case .string(let value): try container.encode(value)
    case .array(let value): try container.encode(value)
    case .object(let value): try container.encode(value)
    }
  }
}

extension JSONValue: ExpressibleByStringLiteral, ExpressibleByIntegerLiteral, ExpressibleByBooleanLiteral,
  ExpressibleByArrayLiteral, ExpressibleByDictionaryLiteral
{
  public init(stringLiteral value: String) { self = .string(value) }
  public init(integerLiteral value: Int64) { self = .integer(value) }
  public init(booleanLiteral value: Bool) { self = .bool(value) }
  public init(arrayLiteral elements: JSONValue...) { self = .array(elements) }
  public init(dictionaryLiteral elements: (String, JSONValue)...) {
    self = .object(Dictionary(elements) { _, last in last })
  }
}
