// The bridge from a JSON document to `Decodable` types.

/// One run of decoding. A strict run records which keys the types asked for, to find those that none did.
final class JSONDecoding {
  let document: JSONDocument
  /// By token: an object that was opened, or a key that was asked for. Empty unless the run is strict.
  private var isUsed: [Bool]
  /// Names that were asked for and absent: what an unknown key may be a misspelling of.
  private var absent: Set<String> = []

  init(_ document: JSONDocument, isStrict: Bool) {
    self.document = document
    isUsed = isStrict ? [Bool](repeating: false, count: document.tokens.count) : []
  }

  func noteUse(of index: Int) { if !isUsed.isEmpty { isUsed[index] = true } }

  func noteAbsence(of name: String) { if !isUsed.isEmpty { absent.insert(name) } }

  /// A key whose value is null counts as absent.
  func refuseUnknownKeys() throws(JSONFault) {
    for object in isUsed.indices where isUsed[object] && document.tokens[object].kind == .object {
      for key in document.children(of: object) where !isUsed[key] && document.tokens[key + 1].kind != .null {
        let meant: String? = TypedName.closest(to: document.string(at: key), in: absent.sorted())
        let hint: String = meant.map { "; did you mean \($0)?" } ?? ""
        throw document.fault("\(document.path(to: key)): unknown key\(hint)", at: key)
      }
    }
  }
}

/// A value that does not fit its type. Path and position cost a pass over the document, so they are found only for an
/// error that no `init(from:)` catches.
struct JSONMismatch: Error {
  enum Cause {
    case wrong(String)
    case missing(key: String, isKnown: @Sendable (String) -> Bool)
  }

  let index: Int
  let cause: Cause

  func fault(in document: JSONDocument) -> JSONFault {
    let path: String = document.path(to: index)
    switch cause {
    case .wrong(let reason): return document.fault(index == 0 ? reason : "\(path): \(reason)", at: index)
    case .missing(let key, let isKnown):
      let others: [String] = document.children(of: index).prefix(256).map(document.string(at:)).filter { !isKnown($0) }
      let hint: String = TypedName.closest(to: key, in: others).map { "; is \(excerpt($0)) misspelt?" } ?? ""
      return document.fault("\(index == 0 ? key : "\(path).\(key)") is missing\(hint)", at: index)
    }
  }
}

/// Decodes the value at one token. A number is accepted for a string, and a string that holds a number for a number.
struct JSONValueDecoder: Decoder, SingleValueDecodingContainer {
  let run: JSONDecoding
  let index: Int

  /// Errors carry their own path.
  var codingPath: [any CodingKey] { [] }
  var userInfo: [CodingUserInfoKey: Any] { [:] }

  private var kind: JSONToken.Kind { run.document.tokens[index].kind }

  func container<Key: CodingKey>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
    guard kind == .object else { throw mismatch("an object") }
    return KeyedDecodingContainer(Members<Key>(self))
  }

  func unkeyedContainer() throws -> any UnkeyedDecodingContainer {
    guard kind == .array else { throw mismatch("a list") }
    return Elements(list: self, rest: run.document.children(of: index))
  }

  func singleValueContainer() -> any SingleValueDecodingContainer { self }

  func decodeNil() -> Bool { kind == .null }

  func decode(_ type: Bool.Type) throws -> Bool {
    guard kind == .yes || kind == .no else { throw mismatch("true or false") }
    return kind == .yes
  }

  func decode(_ type: String.Type) throws -> String {
    switch kind {
    case .plainString, .string: return run.document.string(at: index)
    case .number: return run.document.number(at: index).plain
    default: throw mismatch("a string")
    }
  }

  func decode(_ type: Double.Type) throws -> Double { try number().double }
  func decode(_ type: Float.Type) throws -> Float { Float(try number().double) }
  func decode(_ type: Int.Type) throws -> Int { try integer() }
  func decode(_ type: Int8.Type) throws -> Int8 { try integer() }
  func decode(_ type: Int16.Type) throws -> Int16 { try integer() }
  func decode(_ type: Int32.Type) throws -> Int32 { try integer() }
  func decode(_ type: Int64.Type) throws -> Int64 { try integer() }
  func decode(_ type: UInt.Type) throws -> UInt { try integer() }
  func decode(_ type: UInt8.Type) throws -> UInt8 { try integer() }
  func decode(_ type: UInt16.Type) throws -> UInt16 { try integer() }
  func decode(_ type: UInt32.Type) throws -> UInt32 { try integer() }
  func decode(_ type: UInt64.Type) throws -> UInt64 { try integer() }

  func decode<Value: Decodable>(_ type: Value.Type) throws -> Value {
    do {
      return try Value(from: self)
    } catch DecodingError.dataCorrupted(let context) {
      // Thrown by the type itself, such as an enumeration without that case.
      throw fault(excerpt(context.debugDescription))
    }
  }

  func number(expecting expected: @autoclosure () -> String = "a number") throws(JSONMismatch) -> JSONNumber {
    if kind == .number { return run.document.number(at: index) }
    guard kind == .plainString, let number = JSONNumber(run.document.string(at: index)) else {
      throw mismatch(expected())
    }
    return number
  }

  private func integer<Integer: FixedWidthInteger>() throws(JSONMismatch) -> Integer {
    if let small = run.document.smallInteger(at: index), let value = Integer(exactly: small) { return value }
    guard let value = try number(expecting: "a whole number").integer(Integer.self) else {
      throw mismatch("a whole number from \(Integer.min) to \(Integer.max)")
    }
    return value
  }

  private func mismatch(_ expected: String) -> JSONMismatch {
    let found: String =
      switch kind {
      case .null: "null"
      case .yes: "true"
      case .no: "false"
      case .number: excerpt(run.document.number(at: index).description)
      case .plainString, .string: "\"\(excerpt(run.document.string(at: index)))\""
      case .array: "a list"
      case .object: "an object"
      }
    return fault("expected \(expected), found \(found)")
  }

  fileprivate func fault(_ reason: String) -> JSONMismatch { JSONMismatch(index: index, cause: .wrong(reason)) }
}

private struct Members<Key: CodingKey>: KeyedDecodingContainerProtocol {
  private let object: JSONValueDecoder
  /// Key tokens by name, for large objects only.
  private var table: [String: Int] = [:]

  init(_ object: JSONValueDecoder) {
    self.object = object
    object.run.noteUse(of: object.index)
    guard object.run.document.count(of: object.index) > JSONDocument.smallObject else { return }
    for key in keys { table[object.run.document.string(at: key)] = key }
  }

  private var keys: JSONDocument.Children { object.run.document.children(of: object.index) }

  var codingPath: [any CodingKey] { [] }
  var allKeys: [Key] { keys.compactMap { Key(stringValue: object.run.document.string(at: $0)) } }

  private func find(_ key: Key) -> JSONValueDecoder? {
    let (name, run): (String, JSONDecoding) = (key.stringValue, object.run)
    guard let token = table.isEmpty ? keys.first(where: { run.document.string(at: $0, is: name) }) : table[name] else {
      run.noteAbsence(of: name)
      return nil
    }
    run.noteUse(of: token)
    return JSONValueDecoder(run: run, index: token + 1)
  }

  private func member(_ key: Key) throws(JSONMismatch) -> JSONValueDecoder {
    if let member = find(key) { return member }
    throw JSONMismatch(
      index: object.index, cause: .missing(key: key.stringValue, isKnown: { Key(stringValue: $0) != nil }))
  }

  func contains(_ key: Key) -> Bool { find(key) != nil }
  func decodeNil(forKey key: Key) throws -> Bool { try member(key).decodeNil() }
  func decode(_ type: String.Type, forKey key: Key) throws -> String { try member(key).decode(type) }
  func decode<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value { try member(key).decode(type) }

  func decodeIfPresent(_ type: String.Type, forKey key: Key) throws -> String? {
    try find(key).flatMap { $0.decodeNil() ? nil : try $0.decode(type) }
  }

  /// The default would look for the key three times.
  func decodeIfPresent<Value: Decodable>(_ type: Value.Type, forKey key: Key) throws -> Value? {
    try find(key).flatMap { $0.decodeNil() ? nil : try $0.decode(type) }
  }

  func nestedContainer<Inner: CodingKey>(keyedBy type: Inner.Type, forKey key: Key) throws
    -> KeyedDecodingContainer<Inner>
  {
    try member(key).container(keyedBy: type)
  }

  func nestedUnkeyedContainer(forKey key: Key) throws -> any UnkeyedDecodingContainer {
    try member(key).unkeyedContainer()
  }

  func superDecoder() -> any Decoder { object }
  func superDecoder(forKey key: Key) throws -> any Decoder { try member(key) }
}

private struct Elements: UnkeyedDecodingContainer {
  let list: JSONValueDecoder
  var rest: JSONDocument.Children
  var currentIndex: Int = 0

  var codingPath: [any CodingKey] { [] }
  var count: Int? { list.run.document.count(of: list.index) }
  var isAtEnd: Bool { rest.isAtEnd }

  /// Moves on only if `read` succeeds, so that a caller can try another type.
  private mutating func take<Value>(_ read: (JSONValueDecoder) throws -> Value) throws -> Value {
    var after: JSONDocument.Children = rest
    guard let token = after.next() else { throw list.fault("expected more than \(currentIndex) elements") }
    let value: Value = try read(JSONValueDecoder(run: list.run, index: token))
    rest = after
    currentIndex += 1
    return value
  }

  mutating func decodeNil() throws -> Bool {
    var ahead: Elements = self
    guard try ahead.take({ $0.decodeNil() }) else { return false }
    self = ahead
    return true
  }

  mutating func decode<Value: Decodable>(_ type: Value.Type) throws -> Value { try take { try $0.decode(type) } }

  mutating func nestedContainer<Key: CodingKey>(keyedBy type: Key.Type) throws -> KeyedDecodingContainer<Key> {
    try take { try $0.container(keyedBy: type) }
  }

  mutating func nestedUnkeyedContainer() throws -> any UnkeyedDecodingContainer {
    try take { try $0.unkeyedContainer() }
  }

  mutating func superDecoder() throws -> any Decoder { try take { $0 } }
}
