// Compares the names of header fields without making a lower-case copy.

extension String {
  /// Whether this header name is `lowerCase` in any case. The parser admits only token characters.
  @inlinable public func isField(_ lowerCase: StaticString) -> Bool {
    utf8.count == lowerCase.utf8CodeUnitCount
      && lowerCase.withUTF8Buffer { name in utf8.elementsEqual(name) { $0 | 0x20 == $1 } }
  }
}
