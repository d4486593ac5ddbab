// Reads the API's JSON into the library's types. It asks only for the members that it needs, so nodes can add others.

package import FoundationEssentials
package import Platform
import Primitives

package struct MalformedField: Error, CustomStringConvertible {
  package let description: String
}

package struct DocumentFields {
  private let document: JSONValue

  package init(_ document: JSONValue) { self.document = document }

  package var json: [UInt8] { Array(JSONText.render(document, pretty: false).utf8) }

  package func has(_ key: String) -> Bool { document[key] != nil && document[key] != .null }

  package func object(_ key: String) -> DocumentFields { DocumentFields(document[key] ?? .null) }

  package func text(_ key: String) throws(MalformedField) -> String { try read(key, "a string", \.string) }

  package func decimal(_ key: String) throws(MalformedField) -> FixedDecimal {
    try read(key, "a decimal") { $0.string.flatMap { FixedDecimal($0) } }
  }

  /// Heights are numbers in JSON, and ids are strings.
  package func number(_ key: String) throws(MalformedField) -> UInt64 {
    try read(key, "a whole number") { value in
      value.string.flatMap { UInt64($0) } ?? value.integer.flatMap { UInt64(exactly: $0) }
    }
  }

  /// A list of ids.
  package func numbers(_ key: String) throws(MalformedField) -> [UInt64] {
    try read(key, "a list of ids") { value in
      let numbers = value.array?.compactMap { $0.string.flatMap { UInt64($0) } }
      return numbers?.count == value.array?.count ? numbers : nil
    }
  }

  package func flag(_ key: String) throws(MalformedField) -> Bool { try read(key, "true or false", \.bool) }

  package func time(_ key: String) throws(MalformedField) -> Date {
    try read(key, "a time") { value in
      value.string.flatMap(ISO8601.parse).map { Date(timeIntervalSince1970: Double($0) / 1e9) }
    }
  }

  package func name<Value: RawRepresentable<String>>(_ key: String) throws(MalformedField) -> Value {
    try read(key, "a known name") { $0.string.flatMap(Value.init(rawValue:)) }
  }

  package func list<Element>(_ key: String, _ element: (DocumentFields) throws(MalformedField) -> Element)
    throws(MalformedField) -> [Element]
  {
    try read(key, "a list", \.array).map(DocumentFields.init).map(element)
  }

  private func read<Value>(_ key: String, _ kind: String, _ convert: (JSONValue) -> Value?) throws(MalformedField)
    -> Value
  {
    guard let value: Value = document[key].flatMap(convert) else {
      throw MalformedField(description: "\(key) is missing or not \(kind)")
    }
    return value
  }
}
