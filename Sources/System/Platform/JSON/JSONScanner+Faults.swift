// Words a syntax error: what the grammar expects at the scanner's position, and what stands there.

extension JSONScanner {
  func fault(_ reason: String) -> JSONFault { JSONFault(reason, at: offset, in: bytes) }

  /// `expected` completes the phrase "expected ...".
  func unexpected(_ expected: String) -> JSONFault {
    guard offset < bytes.count else {
      return tokens.isEmpty ? JSONFault("the document is empty") : fault("expected \(expected), but the document ends")
    }
    guard let scalar = scalar(at: offset) else { return fault(Self.notUTF8) }
    return fault("expected \(expected), found \(Self.name(of: scalar))")
  }

  func badNumber(_ scan: JSONNumber.Scan) -> JSONFault {
    switch scan {
    case .leadingZero: fault("a number must not have a leading zero")
    case .tooLong: fault("a number's length and exponent have a limit of \(JSONLimits.numberLength)")
    case .missingDigit, .valid: fault("this number lacks a digit")
    }
  }

  /// For a character that a string must not contain.
  func badCharacter(at place: Int) -> JSONFault {
    let reason =
      switch scalar(at: place) {
      case nil: Self.notUTF8
      case "\n", "\r": "this string has no closing quote on its line"
      case "\\": "invalid escape"
      case let control?: "the control character \(Self.name(of: control)) must be escaped"
      }
    return JSONFault(reason, at: place, in: bytes)
  }

  private static let notUTF8: String = "not UTF-8 text; save the file as UTF-8"

  /// Nil for invalid UTF-8, and for a zero byte, which only the wider encodings put into a text.
  private func scalar(at place: Int) -> Unicode.Scalar? {
    guard bytes[place] < 0x80 else { return JSONString.character(in: bytes, at: place)?.scalar }
    return bytes[place] == 0 ? nil : Unicode.Scalar(bytes[place])
  }

  /// Any character but visible ASCII is given by its number, since it may be invisible or look like another.
  private static func name(of scalar: Unicode.Scalar) -> String {
    if ("!"..."~").contains(scalar) { return "\"\(scalar)\"" }
    let digits = String(scalar.value, radix: 16, uppercase: true)
    return "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
  }
}
