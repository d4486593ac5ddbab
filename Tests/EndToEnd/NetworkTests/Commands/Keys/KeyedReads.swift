// Finds every read of a JSON value by a key in Swift source.
//
// All such reads end in a subscript. Its key is traced back through constants, loops, closures, tuples and interpolations to
// string literals. If it is a parameter, the trace goes on in every call of that function. Helpers such as `text(_:)` therefore
// need no list, and a new one is covered at once.

struct KeyedReads {
  struct Read {
    /// The value that the first key is read from.
    let document: TraceEnd
    let keys: [String]
    /// Where the last key is written.
    let literal: SwiftToken
    /// The bodies of the functions that the document is passed to on its way to the read.
    var functions: Set<SwiftToken> = []
  }

  private(set) var reads: [Read] = []
  /// The keys of reads that do not lead back to literals.
  private(set) var untraced: [SwiftToken] = []
  /// By file, the keys that it puts into dictionaries or documents.
  private(set) var written: [String: Set<String>] = [:]

  /// Tokens do not keep their parents alive.
  private let files: [SwiftToken]
  private let words: [String: [SwiftToken]]
  /// The declarations of the names that a literal key is read from.
  private var documents: Set<SwiftToken> = []

  private static let accessors: Set<String> = [
    "string", "array", "object", "bool", "integer", "number", "double", "scalarText", "decimalText", "text",
  ]

  init(of texts: [(path: String, text: String)]) {
    files = texts.map { SwiftToken.file($0.path, text: $0.text) }
    let tokens = files.flatMap(\.descendants)
    words = Dictionary(grouping: tokens.filter { $0.kind == .word }, by: \.text)
    let brackets = tokens.filter { $0.isCode("[") && !$0.children.isEmpty }
    for token in tokens where token.kind == .string && token.children.count == 1 { noteUse(of: token) }
    for bracket in brackets where bracket.operand != nil {
      guard bracket.next?.isCode("=") != true else {
        written[bracket.file, default: []].formUnion(ValueTracer().values(of: bracket.children[...]).compactMap(\.text))
        continue
      }
      if !hasOtherType(bracket) { trace(bracket, with: ValueTracer(), from: bracket) }
    }
  }

  private mutating func noteUse(of literal: SwiftToken) {
    guard let brackets = literal.parent else { return }
    if brackets.isCode("["), literal.next?.isCode(":") == true, literal.next?.followsSpace == false {
      written[literal.file, default: []].insert(literal.children[0].text)
    }
    let receiver = brackets.operand?.isCode("text") == true ? brackets.operand : brackets.isCode("[") ? brackets : nil
    if let declaration = receiver.flatMap(Self.declaration) { documents.insert(declaration.name) }
  }

  private mutating func trace(_ bracket: SwiftToken, with tracer: ValueTracer, from site: SwiftToken) {
    guard let operand = bracket.operand else { return }
    var functions: Set<SwiftToken> = []
    let keys = tracer.values(of: bracket.children[...])
    if keys.isEmpty, readsJSON(bracket) { untraced.append(site) }
    for key in keys {
      switch key {
      // An empty key stands for an empty cell.
      case .text("", _): continue
      case .text(let key, let literal):
        let found = tracer.values(endingWith: operand).compactMap(\.origin)
        for (document, path) in found.isEmpty ? [(TraceEnd(token: bracket), [])] : found {
          add(Read(document: document, keys: path + [key], literal: literal))
        }
      default:
        if let function = key.origin?.end.parameterOf {
          functions.insert(function)
        } else if readsJSON(bracket) {
          untraced.append(site)
        }
      }
    }
    for function in functions.compactMap(\.function) { traceCalls(of: function, to: bracket, with: tracer) }
  }

  private mutating func traceCalls(of function: SwiftFunction, to bracket: SwiftToken, with tracer: ValueTracer) {
    let calls = calls(of: function)
    if calls.isEmpty, readsJSON(bracket) { untraced.append(function.keyword) }
    for (name, arguments) in calls {
      var caller = tracer
      caller.arguments.merge(arguments) { $1 }
      caller.receivers[function.body] = name
      trace(bracket, with: caller, from: name)
    }
  }

  /// What a function reads from a parameter, it reads from the argument of each of its calls.
  private mutating func add(_ read: Read) {
    reads.append(read)
    guard read.document.member.isEmpty, let function = read.document.parameterOf?.function,
      !read.functions.contains(function.body)
    else { return }
    // A method that is called on a value may be another type's of the same name.
    for (name, arguments) in calls(of: function) where name.operand?.isTypeName != false {
      for (document, path) in ValueTracer().values(of: arguments[read.document.token] ?? []).compactMap(\.origin) {
        let functions = read.functions.union([function.body])
        add(Read(document: document, keys: path + read.keys, literal: read.literal, functions: functions))
      }
    }
  }

  private func calls(of function: SwiftFunction) -> [(name: SwiftToken, arguments: [SwiftToken: Tokens])] {
    (words[function.name] ?? []).compactMap { name in
      guard let arguments = function.arguments(at: name), function.isMeant(by: name),
        !name.ancestors.contains(function.body)
      else { return nil }
      return (name, arguments)
    }
  }

  /// Whether the subscripted name is declared as something without JSON in it, such as a dictionary of amounts.
  private func hasOtherType(_ bracket: SwiftToken) -> Bool {
    if let inner = bracket.operand?.operand, inner.isCode("[") { return hasOtherType(inner) }
    let type = Self.declaration(before: bracket)?.type ?? []
    return !type.isEmpty && !type.flatMap { [$0] + $0.descendants }.contains { $0.isCode("JSONValue") }
  }

  /// Whether a subscript is that of a JSON value, and not that of a list or a dictionary.
  private func readsJSON(_ bracket: SwiftToken) -> Bool {
    let after = bracket.statement[bracket.index...].dropFirst().prefix(3).map(\.text)
    if after.starts(with: ["?", "["]) || after == ["??", ".", "null"] { return true }
    if after.starts(with: ["?", "."]), Self.accessors.contains(after.last ?? "") { return true }
    if bracket.operand?.isCode("self") == true { return bracket.ancestors.contains { $0.typeName == "JSONValue" } }
    if bracket.operand?.isCode("?") == true { return true }
    guard let declaration = Self.declaration(before: bracket) else { return false }
    return declaration.type.first?.isCode("JSONValue") == true || documents.contains(declaration.name)
  }

  /// The declaration of the name that a subscript or a method applies to.
  private static func declaration(before token: SwiftToken) -> SwiftDeclaration? {
    let name = token.operand?.isCode("?") == true ? token.operand?.operand : token.operand
    return name.flatMap { $0.kind == .word && $0.operand == nil ? SwiftDeclaration.of($0) : nil }
  }
}
