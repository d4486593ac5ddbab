// The API's documents give amounts, ids, times and names as text. This turns such a text into the library's value.

package import FoundationEssentials
import Platform
import Primitives

package struct MalformedField: Error, CustomStringConvertible {
  package let description: String

  package init(_ description: String) { self.description = description }
}

extension String {
  package var asDecimal: FixedDecimal {
    get throws(MalformedField) { try require(FixedDecimal(self), "a decimal") }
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
