// Swift source as a tree of tokens, in which a pair of brackets is one token that holds others.

/// A name, an operator, a string literal, or brackets with their content. Comments and regular expressions are dropped.
final class SwiftToken: Hashable {
  enum Kind { case word, symbol, text, string, brackets }

  let kind: Kind
  /// Of brackets, the opening one. Of a string, its quotation mark.
  let text: String
  let file: String
  let line: Int
  let followsSpace: Bool
  let beginsLine: Bool
  /// A string holds its pieces of `text`, and round brackets for each interpolation.
  private(set) var children: [SwiftToken] = []
  private(set) weak var parent: SwiftToken?
  private(set) var index: Int = 0

  init(_ kind: Kind, _ text: String, file: String, line: Int, followsSpace: Bool, beginsLine: Bool) {
    self.kind = kind
    self.text = text
    self.file = file
    self.line = line
    self.followsSpace = followsSpace
    self.beginsLine = beginsLine
  }

  /// A whole file, as if it stood in braces.
  static func file(_ path: String, text: String) -> SwiftToken {
    let root = SwiftToken(.brackets, "{", file: path, line: 1, followsSpace: true, beginsLine: true)
    var reader = Reader(input: Array(text.utf8), file: path)
    reader.readCode(into: root)
    return root
  }

  var previous: SwiftToken? { index > 0 ? parent?.children[index - 1] : nil }
  var next: SwiftToken? { parent?.children.dropFirst(index + 1).first }
  /// From the nearest outwards.
  var ancestors: [SwiftToken] { Array(sequence(first: self, next: \.parent).dropFirst()) }
  var descendants: [SwiftToken] { children.flatMap { [$0] + $0.descendants } }

  static func == (one: SwiftToken, other: SwiftToken) -> Bool { one === other }
  func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }

  fileprivate func append(_ child: SwiftToken) {
    child.parent = self
    child.index = children.count
    children.append(child)
  }
}

private struct Reader {
  let input: [UInt8]
  let file: String
  var position: Int = 0
  var line: Int = 1
  var followsSpace: Bool = true
  var beginsLine: Bool = true

  /// Reads up to the bracket that closes `group`.
  mutating func readCode(into group: SwiftToken) {
    while position < input.count {
      let start = position
      if take("\n") {
        (followsSpace, beginsLine) = (true, true)
      } else if take(" ") {
        followsSpace = true
      } else if take("//") {
        skip { $0 != UInt8(ascii: "\n") }
      } else if take("/*") {
        skip(past: "*/")
      } else if take("#/") {
        skip(past: "/#")
      } else if isAtRegex(in: group), take("/") {
        skip(past: "/")
      } else if take("#\"") {
        skip(past: "\"#")
      } else if take("\"\"\"") || take("\"") {
        readString(into: add(.string, from: start, to: group))
      } else if take("(") || take("[") || take("{") {
        readCode(into: add(.brackets, from: start, to: group))
      } else if take(")") || take("]") || take("}") {
        (followsSpace, beginsLine) = (false, false)
        return
      } else if Self.isOfWord(input[position]) {
        skip(while: Self.isOfWord)
        add(.word, from: start, to: group)
      } else {
        // A question mark or a dot is a token of its own, so that `a?.b` has four.
        if !take("??"), !take("..."), !take("..<"), !take("?"), !take(".") { skip(while: Self.operators.contains) }
        position = max(position, start + 1)
        add(.symbol, from: start, to: group)
      }
    }
  }

  private mutating func readString(into string: SwiftToken) {
    var start = position
    while position < input.count {
      let end = position
      if take("\\(") {
        add(.text, from: start, until: end, to: string)
        readCode(into: add(.brackets, from: position - 1, to: string))
        start = position
      } else if take(string.text) {
        add(.text, from: start, until: end, to: string)
        return
      } else {
        advance()
      }
    }
  }

  @discardableResult
  private mutating func add(_ kind: SwiftToken.Kind, from start: Int, until end: Int? = nil, to group: SwiftToken)
    -> SwiftToken
  {
    let text = String(decoding: input[start..<(end ?? position)], as: UTF8.self)
    let token = SwiftToken(kind, text, file: file, line: line, followsSpace: followsSpace, beginsLine: beginsLine)
    group.append(token)
    (followsSpace, beginsLine) = (false, false)
    return token
  }

  /// The project's format puts a space behind a division, and none behind the slash that opens a regular expression.
  private func isAtRegex(in group: SwiftToken) -> Bool {
    input[position] == UInt8(ascii: "/") && (followsSpace || group.children.isEmpty)
      && input.dropFirst(position + 1).first.map { !" =".utf8.contains($0) } == true
  }

  private mutating func take(_ text: String) -> Bool {
    guard position < input.count, input[position] == text.utf8.first, input[position...].starts(with: text.utf8) else {
      return false
    }
    if text == "\n" { line += 1 }
    position += text.utf8.count
    return true
  }

  /// Passes one character of a literal, or an escape.
  private mutating func advance() {
    _ = take("\\")
    if !take("\n") { position += 1 }
  }

  private mutating func skip(past end: String) {
    while position < input.count, !take(end) { advance() }
  }

  private mutating func skip(while belongs: (UInt8) -> Bool) {
    while position < input.count, belongs(input[position]) { position += 1 }
  }

  private static let operators: Set<UInt8> = Set("+-*/%=<>!&|^~".utf8)

  private static func isOfWord(_ byte: UInt8) -> Bool {
    let character = Character(Unicode.Scalar(byte))
    return character.isLetter || character.isNumber || character == "_" || character == "$"
  }
}
