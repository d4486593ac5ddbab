import Glibc

/// A Swift file as this suite reads it: its code without comments and without the text of string literals, and the
/// modules it imports. It is a scanner, not a parser: regular-expression literals are taken for code.
struct SwiftSource {
  /// Line by line; what stood in comments and strings is gone, interpolated code stays.
  let lines: [String]

  init(_ text: String) {
    var scanner = Scanner(text)
    lines = scanner.code().split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
  }

  /// The imported modules with their line numbers, submodules cut off: `public import struct NIOCore.ByteBuffer` is
  /// NIOCore.
  var imports: [(line: Int, module: String)] {
    lines.enumerated().filter { strstr($1, "import") != nil }.flatMap { index, line in
      line.split(separator: ";").compactMap { statement in
        statement.firstMatch(of: Self.importStatement).map { (index + 1, String($0.module)) }
      }
    }
  }

  nonisolated(unsafe) private static let importStatement: Regex<(Substring, module: Substring)> =
    /^\s*(?:@\w+(?:\([^)]*\))?\s+)*(?:(?:public|package|internal|fileprivate|private)\s+)?import\s+(?:(?:struct|class|enum|protocol|typealias|func|let|var)\s+)?(?<module>\w+)/
}

/// Copies code and drops the rest, a byte at a time: whatever matters here is ASCII.
private struct Scanner {
  private let input: [UInt8]
  private var position = 0
  private var output: [UInt8] = []

  init(_ text: String) { input = Array(text.utf8) }

  mutating func code() -> String {
    copyCode(untilParenthesis: false)
    return String(decoding: output, as: UTF8.self)
  }

  /// Up to the end, or up to the parenthesis that closes an interpolation.
  private mutating func copyCode(untilParenthesis: Bool) {
    var depth = 0
    while position < input.count {
      if starts(with: "//") {
        while position < input.count, input[position] != Self.newline { position += 1 }
      } else if starts(with: "/*") {
        skipBlockComment()
      } else if let hashes = stringHashes() {
        skipString(hashes: hashes)
      } else {
        let byte = input[position]
        if byte == UInt8(ascii: "(") { depth += 1 }
        if byte == UInt8(ascii: ")") { depth -= 1 }
        if untilParenthesis, depth < 0 { return }
        output.append(byte)
        position += 1
      }
    }
  }

  private static let newline = UInt8(ascii: "\n")

  private func starts(with text: StaticString) -> Bool {
    position < input.count && input[position] == text.utf8Start.pointee && starts(with: text, hashes: 0)
  }

  /// Whether `text` stands here, followed by so many `#`.
  private func starts(with text: StaticString, hashes: Int) -> Bool {
    let length = text.utf8CodeUnitCount
    guard position + length + hashes <= input.count else { return false }
    return (0..<length).allSatisfy { input[position + $0] == text.utf8Start[$0] }
      && (0..<hashes).allSatisfy { input[position + length + $0] == UInt8(ascii: "#") }
  }

  /// Comments nest in Swift. Line ends are kept so that line numbers stay true.
  private mutating func skipBlockComment() {
    var depth = 0
    repeat {
      if starts(with: "/*") {
        depth += 1
        position += 2
      } else if starts(with: "*/") {
        depth -= 1
        position += 2
      } else {
        if input[position] == Self.newline { output.append(Self.newline) }
        position += 1
      }
    } while depth > 0 && position < input.count
  }

  /// The number of `#` before an opening quote here, or nil if no string opens here.
  private func stringHashes() -> Int? {
    var hashes = 0
    while position + hashes < input.count, input[position + hashes] == UInt8(ascii: "#") { hashes += 1 }
    return position + hashes < input.count && input[position + hashes] == UInt8(ascii: "\"") ? hashes : nil
  }

  private mutating func skipString(hashes: Int) {
    position += hashes
    let quote: StaticString = starts(with: "\"\"\"") ? "\"\"\"" : "\""
    position += quote.utf8CodeUnitCount
    while position < input.count {
      if starts(with: quote, hashes: hashes) {
        position += quote.utf8CodeUnitCount + hashes
        output.append(contentsOf: "\"\"".utf8)
        return
      }
      if starts(with: "\\", hashes: hashes) {
        skipEscape(length: 1 + hashes)
      } else {
        if input[position] == Self.newline { output.append(Self.newline) }
        position += 1
      }
    }
  }

  private mutating func skipEscape(length: Int) {
    position += length
    guard position < input.count else { return }
    let interpolates = input[position] == UInt8(ascii: "(")
    position += 1
    guard interpolates else { return }
    output.append(UInt8(ascii: "("))
    copyCode(untilParenthesis: true)
    output.append(UInt8(ascii: ")"))
    position += 1
  }
}
