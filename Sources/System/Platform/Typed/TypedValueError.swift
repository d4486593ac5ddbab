// The error of every parser in this folder. They read values as people type them (docs/spec/operations/files.md, "Typed values").

/// Why a typed value was refused. The caller adds where it stood: an option, a JSON key or a CSV cell.
public struct TypedValueError: Error, Equatable, Sendable, CustomStringConvertible {
  /// The start of the value, safe to print.
  public let text: String
  /// Completes a sentence whose subject is the value: "is not a number".
  public let reason: String
  /// The value has two valid readings, and `reason` names both.
  public let isAmbiguous: Bool

  public init(_ text: some StringProtocol, _ reason: String, isAmbiguous: Bool = false) {
    let start: String = String(String.UnicodeScalarView(text.unicodeScalars.prefix(61)))
    self.text = printable(start.unicodeScalars.count > 60 ? String(start.unicodeScalars.dropLast()) + "..." : start)
    self.reason = reason
    self.isAmbiguous = isAmbiguous
  }

  public var description: String { "\"\(text)\" \(reason)" }
}

extension StringProtocol {
  /// Without white space at either end.
  var trimmed: SubSequence {
    var rest: SubSequence = self[...]
    while rest.first?.isWhitespace == true { rest = rest.dropFirst() }
    while rest.last?.isWhitespace == true { rest = rest.dropLast() }
    return rest
  }
}

extension UInt8 {
  var isASCIIDigit: Bool { (0x30...0x39).contains(self) }
  var isASCIILetter: Bool { (0x61...0x7a).contains(self | 0x20) }
}
