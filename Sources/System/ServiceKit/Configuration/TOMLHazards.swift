// What the TOML parser must not be given. toml++ 3.4 ends the process on some mistakes instead of reporting them, and recurses
// once for each part of a key. This finds those; every other mistake is the parser's to name.

struct TOMLHazards {
  /// Of brackets, and of the parts of a key; our files need three.
  private static let depthMax = 16

  private var rest: ArraySlice<UInt8>
  /// The brackets and braces that are open in a value.
  private var open: [Unicode.Scalar] = []
  /// The last character that was no space, comment or line end within a value.
  private var last: Unicode.Scalar = "\n"
  private var dots = 0

  /// The first one, with its line from 1.
  static func first(in text: String) -> (line: Int, message: String)? {
    let bytes = Array(text.utf8)
    var scanner = TOMLHazards(rest: bytes[...])
    scanner.take("\u{feff}")
    while let byte = scanner.rest.first {
      guard let message = scanner.step(Unicode.Scalar(byte)) else { continue }
      return (bytes[..<scanner.rest.startIndex].count { $0 == UInt8(ascii: "\n") } + 1, message)
    }
    return nil
  }

  private init(rest: ArraySlice<UInt8>) { self.rest = rest }

  /// Passes a character, or the string or comment that begins with it.
  private mutating func step(_ next: Unicode.Scalar) -> String? {
    guard next.isASCII else { return "non-ASCII characters must be inside quotes" }
    if last == "=" || open.last == "[", isAtDate { return "no key takes a date; put strings in quotes" }
    rest.removeFirst()
    switch next {
    case " ", "\t", "\r": return nil
    case "\n" where !open.isEmpty: return nil
    case "#":
      rest = rest.drop { $0 != UInt8(ascii: "\n") }
      return nil
    case "\"", "'": skipString(String(next))
    case "[" where last == "\n":
      take("[")
      while take(" ") || take("\t") {}
      guard isAtKey else { return "expected the name of a section after '['" }
    case "[", "{": open.append(next)
    case "}" where open.last == "[": return "expected a value or ']', found '}'"
    case "]", "}": _ = open.popLast()
    case ".": dots += 1
    case "\n", "=", ",": dots = 0
    default: break
    }
    last = next
    return max(open.count, dots) > Self.depthMax ? "nested more than \(Self.depthMax) levels deep" : nil
  }

  private var isAtKey: Bool {
    guard let first = rest.first.map({ Character(Unicode.Scalar($0)) }), first.isASCII else { return false }
    return first.isLetter || first.isNumber || "-_\"'".contains(first)
  }

  private var isAtDate: Bool {
    rest.prefix(4).allSatisfy { (0x30...0x39).contains($0) } && rest.dropFirst(4).first == UInt8(ascii: "-")
  }

  /// From behind its first quote. One that is not closed takes the rest, of which the parser reads no more than the string.
  private mutating func skipString(_ quote: String) {
    let end = take(quote + quote) ? quote + quote + quote : quote
    while !rest.isEmpty, !take(end) {
      if quote == "\"" { take("\\") }
      rest = rest.dropFirst()
    }
    // The text of a long one may end in quotes.
    while end != quote, take(quote) {}
  }

  @discardableResult private mutating func take(_ text: String) -> Bool {
    guard rest.starts(with: text.utf8) else { return false }
    rest.removeFirst(text.utf8.count)
    return true
  }
}
