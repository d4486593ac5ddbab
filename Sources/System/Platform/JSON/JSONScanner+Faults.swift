// Words a syntax error, naming the mistake that most likely caused it.

extension JSONScanner {
  enum Expectation: Equatable {
    case value, key, colon, end
    /// A comma or a closing bracket, after the value that ends at this offset.
    case separator(after: Int)
  }

  func fault(_ reason: String) -> JSONFault { JSONFault(reason, at: offset, in: bytes) }

  func unexpected(_ expected: Expectation) -> JSONFault {
    guard offset < bytes.count else {
      guard let container = open.last else { return JSONFault("the document is empty") }
      return fault("the document ends before \(name(of: container)) is closed")
    }
    return fault(foreignSyntax() ?? explanation(expected))
  }

  func badNumber(_ scan: JSONNumber.Scan) -> JSONFault {
    switch scan {
    case .leadingZero: fault("a number must not have a leading zero; put a date or a code in double quotes")
    case .tooLong: fault("a number's length and exponent have a limit of \(JSONLimits.numberLength)")
    case .missingDigit, .valid: fault(notANumber)
    }
  }

  /// For the string that begins at `offset`.
  func badCharacter(at place: Int) -> JSONFault {
    let reason: String
    switch bytes[place] {
    case 0x0a, 0x0d: return fault("this string has no closing quote on its line")
    case UInt8(ascii: "\\"):
      reason =
        bytes[place...].starts(with: "\\u".utf8)
        ? "\\u needs four hexadecimal digits, and a surrogate needs its pair"
        : "invalid escape; write a backslash as \\\\"
    case ..<0x20: reason = "the control character \(Self.code(Unicode.Scalar(bytes[place]))) must be escaped"
    default: reason = Self.notUTF8
    }
    return JSONFault(reason, at: place, in: bytes)
  }

  private static let notUTF8: String = "invalid UTF-8; save the file as UTF-8"

  private var notANumber: String { "\(word) is not a JSON number; write it like 0.5, -12 or 1e6" }

  /// What other languages and word processors allow, wherever it stands.
  private func foreignSyntax() -> String? {
    let rest: Slice<UnsafeBufferPointer<UInt8>> = bytes[offset...]
    if ["//", "/*", "#"].contains(where: { rest.starts(with: $0.utf8) }) { return "JSON does not allow comments" }
    if rest.starts(with: "```".utf8) { return "remove the Markdown code fence" }
    if bytes[offset] < 0x20 { return "unexpected control character \(Self.code(Unicode.Scalar(bytes[offset])))" }
    guard let scalar = JSONString.character(in: bytes, at: offset)?.scalar else {
      return bytes[offset] < 0x80 ? nil : Self.notUTF8
    }
    switch scalar {
    case "'", "`": return "use double quotes (\"), not single quotes"
    case "\u{2018}"..."\u{201f}", "\u{ab}", "\u{bb}": return "use straight double quotes (\"), not curly quotes"
    case "\u{2010}"..."\u{2015}", "\u{2212}": return "use a plain minus sign (-), not \(Self.code(scalar))"
    case "\u{a0}", "\u{2000}"..."\u{200f}", "\u{2028}"..."\u{202f}", "\u{2060}", "\u{3000}", "\u{feff}":
      return "remove the invisible character \(Self.code(scalar))"
    default: return nil
    }
  }

  private func explanation(_ expected: Expectation) -> String {
    let byte: UInt8 = bytes[offset]
    let isCloser: Bool = byte == UInt8(ascii: "}") || byte == UInt8(ascii: "]")
    switch expected {
    case .colon: return "expected a colon after the key, found \(word)"
    case .end:
      return byte == UInt8(ascii: "{") || byte == UInt8(ascii: "[")
        ? "a second document begins here; only one is allowed" : "unexpected \(word) after the end of the document"
    case .separator(let end): return isCloser ? wrongCloser : missingSeparator(after: end)
    case .key:
      if isCloser { return wrongCloser }
      if byte == UInt8(ascii: ",") { return "extra comma" }
      if byte &- 0x30 < 10, tokens.last?.kind == .number, bytes[offset - 1] == UInt8(ascii: ",") {
        return "a number must not contain a comma; write it like 2500.75"
      }
      return "expected a key in double quotes, found \(word)"
    case .value:
      if byte == UInt8(ascii: ",") || isCloser { return "missing value before \(word)" }
      if byte == UInt8(ascii: ".") || byte == UInt8(ascii: "+") { return notANumber }
      switch word.lowercased() {
      case "\"true\"", "\"false\"", "\"null\"", "\"none\"": return "write true, false or null, not \(word)"
      case "\"nan\"", "\"inf\"", "\"infinity\"": return notANumber
      default: return "expected a JSON value, found \(word); text needs double quotes"
      }
    }
  }

  private var wrongCloser: String { "\(word) does not close \(open.last.map { name(of: $0) } ?? "anything")" }

  private func missingSeparator(after end: Int) -> String {
    if end == offset, let last = tokens.last, Int(last.end) == end, bytes[offset] != UInt8(ascii: "\"") {
      if last.kind == .number { return "unexpected \(word) in a number; text needs double quotes" }
      if last.kind == .string || last.kind == .plainString {
        return "unexpected \(word) after a string; check the quotes before it"
      }
    }
    guard "\"{[-0123456789tfn".utf8.contains(bytes[offset]) else { return "expected a comma, found \(word)" }
    return "missing comma after the value that ends on line \(JSONFault.Position(of: end, in: bytes).line)"
  }

  private func name(of container: Int) -> String {
    let line: Int = JSONFault.Position(of: Int(tokens[container].start), in: bytes).line
    return "the \(tokens[container].kind == .object ? "object" : "list") that begins on line \(line)"
  }

  /// The word or punctuation mark at `offset`, in quotes. It is cut short, in case a key file was given by mistake.
  private var word: String {
    let length: Int = bytes[offset...].prefix(12).prefix { $0 > 0x20 && !"\"',:=[]{}".utf8.contains($0) }.count
    return "\"\(printable(String(decoding: bytes[offset...].prefix(max(length, 1)), as: UTF8.self)))\""
  }

  private static func code(_ scalar: Unicode.Scalar) -> String {
    let digits: String = String(scalar.value, radix: 16, uppercase: true)
    return "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
  }
}
