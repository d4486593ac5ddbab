// The API's documents give amounts, ids, times and names as text. This turns such a text into the library's value.

package import FoundationEssentials
import Platform
import Primitives

package struct MalformedField: Error, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }
}

extension Date {
  /// For a request, to the millisecond. Nil for a date that the chain cannot represent.
  package var asText: String? {
    let milliseconds = Int64(exactly: (timeIntervalSince1970 * 1_000).rounded())
    return milliseconds?.multiplied(by: Duration64.millisecond).map(ISO8601.format)
  }
}

extension String {
  package var asDecimal: FixedDecimal {
    get throws(MalformedField) { try require(FixedDecimal(self), "a decimal") }
  }

  package var asDouble: Double {
    get throws(MalformedField) { try require(Double(self), "a number") }
  }

  package var asID: UInt64 {
    get throws(MalformedField) { try require(UInt64(self), "an id") }
  }

  package var asTime: Date {
    get throws(MalformedField) {
      Date(timeIntervalSince1970: Double(try require(ISO8601.parse(self), "a time")) / 1e9)
    }
  }

  package func asName<Value: RawRepresentable<String>>(of type: Value.Type) throws(MalformedField) -> Value {
    try require(Value(rawValue: self), "a known name")
  }

  private func require<Value>(_ value: Value?, _ kind: String) throws(MalformedField) -> Value {
    guard let value else { throw MalformedField("\"\(printable(String(prefix(40))))\" is not \(kind)") }
    return value
  }
}
