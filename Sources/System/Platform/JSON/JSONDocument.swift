// A valid JSON text with its tokens. Values are addressed by token index, and built only when they are asked for.

struct JSONDocument {
  /// UTF-8 without a byte order mark.
  let text: [UInt8]
  let tokens: [JSONToken]

  /// Objects up to this size are searched by comparing every key.
  static let smallObject: Int = 32

  /// Refuses a syntax error, a duplicate key and anything beyond `JSONLimits`.
  init(_ bytes: [UInt8]) throws(JSONFault) {
    guard bytes.count <= JSONLimits.bytes else {
      throw JSONFault("the document is longer than the limit of \(ByteSize.format(Int64(JSONLimits.bytes)))")
    }
    text = TextEncoding.utf8(bytes)
    tokens = try JSONScanner.tokens(of: text)
    var keys: [Int] = []
    for index in tokens.indices where tokens[index].kind == .object {
      keys.removeAll(keepingCapacity: true)
      keys.append(contentsOf: children(of: index))
      if let (first, second) = duplicate(among: keys) {
        let line: Int = JSONFault.Position(of: Int(tokens[first].start), in: text).line
        throw fault("duplicate key \"\(excerpt(string(at: second)))\", first given on line \(line)", at: second)
      }
    }
  }

  /// The elements of a list, or the keys of an object. A key's value is the next token.
  struct Children: Sequence, IteratorProtocol {
    fileprivate let tokens: [JSONToken]
    fileprivate var index: Int
    fileprivate let end: Int
    fileprivate let keyLength: Int

    var isAtEnd: Bool { index >= end }

    mutating func next() -> Int? {
      guard index < end else { return nil }
      let child: Int = index
      let value: Int = child + keyLength
      index = tokens[value].isContainer ? Int(tokens[value].end) : value + 1
      return child
    }
  }

  func children(of container: Int) -> Children {
    let token: JSONToken = tokens[container]
    return Children(tokens: tokens, index: container + 1, end: Int(token.end), keyLength: token.kind == .object ? 1 : 0)
  }

  func count(of container: Int) -> Int { children(of: container).count { _ in true } }

  func string(at index: Int) -> String {
    let range: Range<Int> = Int(tokens[index].start) + 1..<Int(tokens[index].end) - 1
    return text.withUnsafeBufferPointer { bytes in
      tokens[index].kind == .plainString
        ? String(decoding: UnsafeBufferPointer(rebasing: bytes[range]), as: UTF8.self)
        : JSONString.text(in: bytes, range)
    }
  }

  /// Whether the string at `index` equals `name`.
  func string(at index: Int, is name: String) -> Bool {
    let token: JSONToken = tokens[index]
    guard token.kind == .plainString else { return string(at: index) == name }
    guard Int(token.end - token.start) - 2 == name.utf8.count else { return false }
    var place: Int = Int(token.start)
    for byte in name.utf8 {
      place += 1
      if text[place] != byte { return false }
    }
    return true
  }

  func number(at index: Int) -> JSONNumber {
    text.withUnsafeBufferPointer {
      JSONNumber(scanned: UnsafeBufferPointer(rebasing: $0[Int(tokens[index].start)..<Int(tokens[index].end)]))
    }
  }

  /// The number at `index` if it is at most 18 digits and nothing else, as most are.
  func smallInteger(at index: Int) -> Int64? {
    let token: JSONToken = tokens[index]
    guard token.kind == .number, token.end - token.start <= 18 else { return nil }
    var value: Int64 = 0
    for place in Int(token.start)..<Int(token.end) {
      guard text[place] &- 0x30 < 10 else { return nil }
      value = value * 10 + Int64(text[place] - 0x30)
    }
    return value
  }

  /// Recurses at most `JSONLimits.depth` deep.
  func value(at index: Int) -> JSONValue {
    switch tokens[index].kind {
    case .null: return .null
    case .yes: return .bool(true)
    case .no: return .bool(false)
    case .plainString, .string: return .string(string(at: index))
    case .number: return smallInteger(at: index).map(JSONValue.integer) ?? JSONValue(number(at: index))
    case .array: return .array(children(of: index).map { value(at: $0) })
    case .object:
      var members: [String: JSONValue] = Dictionary(minimumCapacity: count(of: index))
      for key in children(of: index) { members[string(at: key)] = value(at: key + 1) }
      return .object(members)
    }
  }

  func fault(_ reason: String, at index: Int) -> JSONFault {
    JSONFault(reason, at: Int(tokens[index].start), in: text)
  }

  /// The way from the root to a value or key, such as `moves[0].spot`. Empty for the root.
  func path(to index: Int) -> String {
    var path: String = ""
    var container: Int = 0
    while container < index {
      var (position, child): (Int, Int) = (-1, index)
      for next in children(of: container) {
        guard next <= index else { break }
        (position, child) = (position + 1, next)
      }
      let isObject: Bool = tokens[container].kind == .object
      path += isObject ? (path.isEmpty ? "" : ".") + excerpt(string(at: child)) : "[\(position)]"
      container = isObject ? child + 1 : child
    }
    return path
  }

  /// Keys are compared as Swift compares strings, so two that a dictionary would merge are duplicates.
  private func duplicate(among keys: [Int]) -> (first: Int, second: Int)? {
    guard keys.count <= Self.smallObject, keys.allSatisfy({ tokens[$0].kind == .plainString }) else {
      var seen: [String: Int] = Dictionary(minimumCapacity: keys.count)
      for key in keys {
        if let first = seen.updateValue(key, forKey: string(at: key)) { return (first, key) }
      }
      return nil
    }
    for second in keys.indices {
      for first in 0..<second where haveSameBytes(tokens[keys[first]], tokens[keys[second]]) {
        return (keys[first], keys[second])
      }
    }
    return nil
  }

  private func haveSameBytes(_ left: JSONToken, _ right: JSONToken) -> Bool {
    let count: Int = Int(left.end - left.start)
    return count == Int(right.end - right.start)
      && (0..<count).allSatisfy { text[Int(left.start) + $0] == text[Int(right.start) + $0] }
  }
}
