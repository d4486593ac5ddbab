// JSON that says something else than it seems to is refused: a misspelt key would silently be left out.

import FoundationEssentials

/// What is wrong with a document, as a sentence that names the place.
public struct JSONFault: Error, CustomStringConvertible {
  public let description: String
  /// The key at fault where no other place of the document has the same.
  public var key: String?
}

extension JSONText {
  /// Reads a value that has no other keys than its type knows, and none twice.
  public static func read<Value: Codable>(_ type: Value.Type = Value.self, strictly bytes: [UInt8]) throws(JSONFault)
    -> Value
  {
    if let name = RepeatedNames.first(in: bytes) {
      throw JSONFault(description: "\(printable(name)) appears twice in one object", key: name)
    }
    let value: Value
    do {
      value = try JSONDecoder().decode(type, from: Data(bytes))
    } catch let error as DecodingError {
      throw JSONFault(description: explain(error))
    } catch {
      throw JSONFault(description: "\(error)")
    }
    if let given = parse(JSONValue.self, bytes), let known = parse(JSONValue.self, Array(render(value).utf8)),
      let key = unknownKey(given, known)
    {
      throw JSONFault(
        description: "\(printable(key)): unknown key", key: key.split(separator: ".").last.map(String.init))
    }
    return value
  }

  /// The path of a key that `given` has and `known` lacks; null counts as absent.
  private static func unknownKey(_ given: JSONValue, _ known: JSONValue) -> String? {
    switch (given, known) {
    case (.object(let given), .object(let known)):
      for (key, value) in given.sorted(by: { $0.key < $1.key }) where value != .null {
        guard let match = known[key] else { return key }
        if let inner = unknownKey(value, match) { return "\(key).\(inner)" }
      }
      return nil
    case (.array(let given), .array(let known)):
      for (index, (value, match)) in zip(given, known).enumerated() {
        if let inner = unknownKey(value, match) { return "\(index).\(inner)" }
      }
      return nil
    default: return nil
    }
  }

  private static func explain(_ error: DecodingError) -> String {
    func place(_ path: [any CodingKey]) -> String { path.map(\.stringValue).joined(separator: ".") }
    switch error {
    case .keyNotFound(let key, let context): return "\(place(context.codingPath + [key])) is missing"
    case .typeMismatch(_, let context), .valueNotFound(_, let context):
      return "\(place(context.codingPath)): \(context.debugDescription)"
    case .dataCorrupted(let context): return "not JSON: \(context.debugDescription)"
    @unknown default: return "\(error)"
    }
  }
}
