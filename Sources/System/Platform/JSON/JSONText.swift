// Reading and writing JSON. docs/spec/operations/files.md lists what the reader accepts.
//
// The reader is our own because `JSONDecoder` accepts duplicate keys. A proof could then show one value to the verifier,
// and another to the program that acts on it.

import FoundationEssentials

/// The one way to read JSON. Numbers are exact, and a duplicate key is an error.
///
///     let reply: JSONValue = try JSONText.read(bytes)
///     let genesis: GenesisFile = try JSONText.read(strictly: bytes)
public enum JSONText {
  /// Ignores keys that the type does not know, as is right for replies of other programs and later versions.
  public static func read<Value: Decodable>(_ type: Value.Type = Value.self, _ bytes: [UInt8]) throws(JSONFault)
    -> Value
  {
    try decode(bytes, isStrict: false)
  }

  /// Refuses keys that the type does not know, as is right for what people write: they may be misspelt.
  public static func read<Value: Decodable>(_ type: Value.Type = Value.self, strictly bytes: [UInt8]) throws(JSONFault)
    -> Value
  {
    try decode(bytes, isStrict: true)
  }

  /// `read` for callers that have no use for the reason.
  public static func parse<Value: Decodable>(_ type: Value.Type = Value.self, _ bytes: [UInt8]) -> Value? {
    try? read(type, bytes)
  }

  /// The text of a value, with sorted keys and escaped control characters.
  public static func render(_ value: some Encodable, pretty: Bool = true) -> String {
    let encoder: JSONEncoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
    if pretty { encoder.outputFormatting.insert(.prettyPrinted) }
    // Encoding fails on floating-point infinities only, which nothing here produces.
    guard let data = try? encoder.encode(value) else { return "null" }
    return data.withUnsafeBytes { escapingControls($0) ?? String(decoding: $0, as: UTF8.self) }
  }

  /// `JSONEncoder` escapes only the C0 controls. This escapes the other characters that could drive a terminal or reorder
  /// its text, which leaves the value as it is. Nil if `json` is printable ASCII, which takes one pass to see.
  public static func escapingControls(_ json: UnsafeRawBufferPointer) -> String? {
    var highest: UInt8 = 0
    for byte in json { highest = max(highest, byte) }
    guard highest >= 0x7f else { return nil }
    return String(decoding: json, as: UTF8.self).unicodeScalars.reduce(into: "") { text, scalar in
      if scalar.value >= 0x7f, isControl(scalar) {
        text += unicodeEscape(scalar)
      } else {
        text.unicodeScalars.append(scalar)
      }
    }
  }

  private static func decode<Value: Decodable>(_ bytes: [UInt8], isStrict: Bool) throws(JSONFault) -> Value {
    let run: JSONDecoding = JSONDecoding(try JSONDocument(bytes), isStrict: isStrict)
    let value: Value
    do {
      value = try JSONValueDecoder(run: run, index: 0).decode(Value.self)
    } catch {
      throw (error as? JSONMismatch)?.fault(in: run.document) ?? JSONFault(excerpt("\(error)"))
    }
    try run.refuseUnknownKeys()
    return value
  }
}

extension JSONValue {
  /// The members of a document as it is printed.
  public static func members(of document: some Encodable) -> [String: JSONValue] {
    JSONText.parse(JSONValue.self, Array(JSONText.render(document, pretty: false).utf8))?.object ?? [:]
  }
}
