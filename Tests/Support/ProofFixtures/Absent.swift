package struct Absent: Error {}

/// Unwraps a value where `#require` is not available.
package func present<Value>(_ value: Value?) throws -> Value {
  guard let value else { throw Absent() }
  return value
}
