// Checks the syntax of a JSON text (RFC 8259) in one pass without recursion, and lists its tokens.

/// A value or a key. The tokens inside a list or an object follow its own, each key before its value.
struct JSONToken {
  enum Kind: UInt8 {
    case null, yes, no, number
    /// A string of ASCII characters without escapes.
    case plainString
    case string
    case array, object
  }

  var kind: Kind
  /// Offset of the first byte.
  var start: UInt32
  /// For a scalar, the offset after its last byte. For a list or an object, the index after its last token.
  var end: UInt32

  var isContainer: Bool { kind == .array || kind == .object }
}

/// Accepts one extension of the standard: a comma after the last element or member, as version 1 did.
struct JSONScanner {
  let bytes: UnsafeBufferPointer<UInt8>
  private(set) var offset: Int = 0
  private(set) var tokens: [JSONToken] = []
  /// Indices of the lists and objects that are not closed yet.
  private var open: [Int] = []
  private var values: Int = 0

  /// `text` is UTF-8 of at most `UInt32.max` bytes.
  static func tokens(of text: [UInt8]) throws(JSONFault) -> [JSONToken] {
    try text.withUnsafeBufferPointer { (bytes) throws(JSONFault) in
      var scanner: JSONScanner = JSONScanner(bytes)
      try scanner.scanDocument()
      return scanner.tokens
    }
  }

  private init(_ bytes: UnsafeBufferPointer<UInt8>) {
    self.bytes = bytes
    tokens.reserveCapacity(min(bytes.count / 12 + 4, 1 << 20))
  }

  /// Zero at the end of the text.
  private var next: UInt8 { offset < bytes.count ? bytes[offset] : 0 }

  private mutating func scanDocument() throws(JSONFault) {
    try scanValue()
    while let container = open.last {
      let isObject: Bool = tokens[container].kind == .object
      let closer: UInt8 = UInt8(ascii: isObject ? "}" : "]")
      skipSpace()
      if next != closer, tokens.count > container + 1 {
        guard next == UInt8(ascii: ",") else { throw unexpected(isObject ? "a comma or }" : "a comma or ]") }
        offset += 1
        skipSpace()
      }
      if next == closer {
        offset += 1
        tokens[container].end = UInt32(tokens.count)
        open.removeLast()
      } else {
        if isObject { try scanKey() }
        try scanValue()
      }
    }
    skipSpace()
    guard offset == bytes.count else { throw unexpected("the end of the document") }
  }

  private mutating func skipSpace() {
    while next == 0x20 || next == 0x0a || next == 0x0d || next == 0x09 { offset += 1 }
  }

  private mutating func scanKey() throws(JSONFault) {
    guard next == UInt8(ascii: "\"") else { throw unexpected("a key in double quotes") }
    try scanString()
    skipSpace()
    guard next == UInt8(ascii: ":") else { throw unexpected("a colon") }
    offset += 1
  }

  /// Takes a scalar, or opens a list or an object.
  private mutating func scanValue() throws(JSONFault) {
    skipSpace()
    values += 1
    guard values <= JSONLimits.values else {
      throw fault("the document has more than the limit of \(JSONLimits.values) values")
    }
    switch next {
    case UInt8(ascii: "\""): try scanString()
    case UInt8(ascii: "{"), UInt8(ascii: "["):
      guard open.count < JSONLimits.depth else {
        throw fault("lists and objects are nested deeper than the limit of \(JSONLimits.depth) levels")
      }
      open.append(tokens.count)
      add(next == UInt8(ascii: "{") ? .object : .array, upTo: offset + 1)
    case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"):
      let scan: JSONNumber.Scan = JSONNumber.scan(bytes, from: offset)
      guard case .valid(let end) = scan else { throw badNumber(scan) }
      add(.number, upTo: end)
    case UInt8(ascii: "t"): try scanWord("true", as: .yes)
    case UInt8(ascii: "f"): try scanWord("false", as: .no)
    case UInt8(ascii: "n"): try scanWord("null", as: .null)
    default: throw unexpected("a JSON value")
    }
  }

  private mutating func add(_ kind: JSONToken.Kind, upTo end: Int) {
    tokens.append(JSONToken(kind: kind, start: UInt32(offset), end: UInt32(end)))
    offset = end
  }

  private mutating func scanWord(_ word: String, as kind: JSONToken.Kind) throws(JSONFault) {
    guard bytes[offset...].starts(with: word.utf8) else { throw unexpected("a JSON value") }
    add(kind, upTo: offset + word.utf8.count)
  }

  private mutating func scanString() throws(JSONFault) {
    var place: Int = offset + 1
    var kind: JSONToken.Kind = .plainString
    while place < bytes.count {
      let byte: UInt8 = bytes[place]
      if byte == UInt8(ascii: "\"") { return add(kind, upTo: place + 1) }
      if byte &- 0x20 < 0x60, byte != UInt8(ascii: "\\") {
        place += 1
      } else {
        guard let length = JSONString.character(in: bytes, at: place)?.length else { throw badCharacter(at: place) }
        kind = .string
        place += length
      }
    }
    throw fault("this string has no closing quote")
  }
}

/// The characters of a JSON string (RFC 8259, section 7).
enum JSONString {
  typealias Character = (scalar: Unicode.Scalar, length: Int)

  /// The character at `place`. Nil for a control character, a bad escape or invalid UTF-8.
  static func character(in bytes: UnsafeBufferPointer<UInt8>, at place: Int) -> Character? {
    if bytes[place] == UInt8(ascii: "\\") { return escape(in: bytes, at: place) }
    if bytes[place] < 0x80 { return bytes[place] < 0x20 ? nil : (Unicode.Scalar(bytes[place]), 1) }
    var parser: UTF8.ForwardParser = UTF8.ForwardParser()
    var rest: Slice<UnsafeBufferPointer<UInt8>>.Iterator = bytes[place...].makeIterator()
    guard case .valid(let encoded) = parser.parseScalar(from: &rest) else { return nil }
    return (UTF8.decode(encoded), encoded.count)
  }

  /// The text of a string that the scanner accepted; `range` excludes the quotes.
  static func text(in bytes: UnsafeBufferPointer<UInt8>, _ range: Range<Int>) -> String {
    var text: [UInt8] = []
    text.reserveCapacity(range.count)
    var place: Int = range.lowerBound
    while place < range.upperBound {
      if bytes[place] == UInt8(ascii: "\\"), let escaped = escape(in: bytes, at: place) {
        UTF8.encode(escaped.scalar) { text.append($0) }
        place += escaped.length
      } else {
        text.append(bytes[place])
        place += 1
      }
    }
    return String(decoding: text, as: UTF8.self)
  }

  private static func escape(in bytes: UnsafeBufferPointer<UInt8>, at place: Int) -> Character? {
    guard place + 1 < bytes.count else { return nil }
    let letter: Unicode.Scalar = Unicode.Scalar(bytes[place + 1])
    switch letter {
    case "\"", "\\", "/": return (letter, 2)
    case "b": return ("\u{8}", 2)
    case "f": return ("\u{c}", 2)
    case "n": return ("\n", 2)
    case "r": return ("\r", 2)
    case "t": return ("\t", 2)
    default: break
    }
    guard let first = codeUnit(in: bytes, at: place) else { return nil }
    if let scalar = Unicode.Scalar(first) { return (scalar, 6) }
    guard first < 0xdc00, let second = codeUnit(in: bytes, at: place + 6), (0xdc00...0xdfff).contains(second)
    else { return nil }
    return Unicode.Scalar(0x10000 + (first - 0xd800) << 10 + (second - 0xdc00)).map { ($0, 12) }
  }

  /// The value of `\uXXXX`.
  private static func codeUnit(in bytes: UnsafeBufferPointer<UInt8>, at place: Int) -> UInt32? {
    guard place + 6 <= bytes.count, bytes[place] == UInt8(ascii: "\\"), bytes[place + 1] == UInt8(ascii: "u")
    else { return nil }
    var value: UInt32 = 0
    for byte in bytes[(place + 2)..<(place + 6)] {
      let letter: UInt8 = (byte | 0x20) &- UInt8(ascii: "a")
      guard byte &- 0x30 < 10 || letter < 6 else { return nil }
      value = value << 4 | UInt32(letter < 6 ? letter + 10 : byte - 0x30)
    }
    return value
  }
}
