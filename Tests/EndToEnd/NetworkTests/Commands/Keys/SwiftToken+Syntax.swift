// As much of Swift's grammar as it takes to follow a value from where it is used to where it is written.

/// Neighbouring tokens, such as an expression or an argument.
typealias Tokens = ArraySlice<SwiftToken>

extension SwiftToken {
  private static let keywords: Set<String> = ["return", "in", "case", "try", "await", "else", "where", "let", "var"]
  private static let elementwise: Set<String> = [
    "map", "flatMap", "compactMap", "forEach", "filter", "contains", "allSatisfy", "count", "first", "last",
    "firstIndex",
  ]

  /// Whether this is that word, operator or opening bracket. The text of a string is none of them.
  func isCode(_ code: String) -> Bool { kind != .text && text == code }

  /// What a member, a call, a subscript, a trailing closure or a question mark applies to. In `a.b(c)`, the operand of the
  /// brackets is `b`, and that of `b` is `a`.
  var operand: SwiftToken? {
    guard let previous else { return nil }
    if kind == .word {
      guard previous.isCode("."), !previous.followsSpace || previous.beginsLine else { return nil }
      return previous.previous.flatMap { $0.endsValue ? $0 : nil }
    }
    let isAttached = isCode("{") || (!followsSpace && (kind == .brackets || isCode("?")))
    return isAttached && previous.endsValue ? previous : nil
  }

  private var endsValue: Bool { kind == .symbol ? text == "?" && !followsSpace : !Self.keywords.contains(text) }

  var isTypeName: Bool { kind == .word && text.first?.isUppercase == true }

  /// The content of brackets, divided at its commas.
  var items: [Tokens] { children.split { $0.isCode(",") } }

  /// The statement that this token is a part of, among its neighbours.
  var statement: Tokens {
    let all = parent?.children ?? []
    let start = all[...index].lastIndex(where: \.beginsStatement) ?? 0
    return all[start..<(all[(index + 1)...].firstIndex(where: \.beginsStatement) ?? all.count)]
  }

  private var beginsStatement: Bool {
    guard beginsLine, kind != .symbol, !["else", "where", "{"].contains(where: isCode), let previous else {
      return false
    }
    return previous.endsValue || previous.isCode(">") || previous.isCode("in") || previous.isCode("return")
  }

  /// The `func` whose body these braces are.
  var function: SwiftFunction? {
    guard isCode("{"), parent != nil, let keyword = statement.first(where: { $0.isCode("func") || $0.isCode("init") })
    else { return nil }
    return SwiftFunction(keyword: keyword, body: self)
  }

  /// The type whose declaration or extension these braces are.
  var typeName: String? {
    guard isCode("{"), parent != nil else { return nil }
    return statement.first { ["struct", "enum", "class", "extension"].contains(where: $0.isCode) }?.next?.text
  }

  /// The name of the method that takes these braces as its closure.
  var methodOfClosure: SwiftToken? {
    let taker = operand ?? (parent?.isCode("(") == true ? parent : nil)
    return taker?.kind == .brackets ? taker?.operand : taker
  }

  /// What the method of this name passes to its closure first: each element of a list, or the document of `query.print`.
  var suppliedValue: Tokens? {
    if isCode("print") { return next?.isCode("(") == true ? next?.items.first : nil }
    return Self.elementwise.contains(text) ? operand.map { [$0] } : nil
  }

  /// The tokens before `in` in a closure that names its parameters; nil for any other braces.
  var closureHead: Tokens? {
    guard isCode("{"), let first = children.first, !first.isCode("for"),
      let end = first.statement.firstIndex(where: { $0.isCode("in") && $0.next?.isCode(":") != true })
    else { return nil }
    return children[..<end]
  }
}

extension Tokens {
  /// The label of an argument or of a tuple's element.
  var label: String? { dropFirst().first?.isCode(":") == true ? first?.text : nil }

  var withoutLabel: Tokens { label == nil ? self : dropFirst(2) }

  /// The names that a pattern such as `name: String` or `(name, key)` binds.
  var boundNames: [SwiftToken] {
    guard let first else { return [] }
    return first.isCode("(") ? first.items.compactMap(\.first) : [first]
  }
}

/// A function or an initialiser.
struct SwiftFunction {
  let keyword: SwiftToken
  let body: SwiftToken

  var name: String { keyword.isCode("init") ? body.parent?.typeName ?? "" : keyword.next?.text ?? "" }

  /// Each with its label, its name, a colon and its type.
  var parameters: [Tokens] { body.statement[keyword.index...].first { $0.isCode("(") }?.items ?? [] }

  static func name(of parameter: Tokens) -> SwiftToken? { parameter.first { $0.isCode(":") }?.previous }

  /// The arguments that the function gets where its name stands, by the name of their parameter. Nil if that is no call of it.
  func arguments(at use: SwiftToken) -> [SwiftToken: Tokens]? {
    if let call = use.next { return call.isCode("(") ? arguments(in: call) : nil }
    // A function that is passed by name is called too, as in `list.map(name)`.
    guard let method = use.parent?.operand, let supplied = method.suppliedValue,
      let parameter = parameters.first.flatMap(Self.name)
    else { return nil }
    return [parameter: supplied]
  }

  private func arguments(in call: SwiftToken) -> [SwiftToken: Tokens]? {
    var given = call.items[...]
    var found: [SwiftToken: Tokens] = [:]
    for parameter in parameters {
      guard let name = Self.name(of: parameter) else { continue }
      if let argument = given.first, argument.label ?? "_" == parameter.first?.text {
        found[name] = argument.withoutLabel
        given.removeFirst()
      } else if let equals = parameter.firstIndex(where: { $0.isCode("=") }) {
        found[name] = parameter[(equals + 1)...]
      } else if !parameter.contains(where: { $0.isCode("->") }) {
        return nil
      }
      // A variadic parameter takes all that are left.
      if parameter.last?.isCode("...") == true { (found[name], given) = (call.children[...], []) }
    }
    return given.isEmpty ? found : nil
  }

  /// Whether a call of this name can mean this function, judged by where it stands and by what precedes it.
  func isMeant(by use: SwiftToken) -> Bool {
    guard let scope = body.parent, use.previous?.isCode("func") != true else { return false }
    if body.statement.contains(where: { $0.isCode("private") || $0.isCode("fileprivate") }), use.file != body.file {
      return false
    }
    if keyword.isCode("init") { return true }
    if let receiver = use.operand, !receiver.isCode("Self") {
      guard let type = scope.typeName else { return false }
      let isStatic = body.statement.contains { $0.isCode("static") }
      return isStatic ? receiver.isCode(type) : !receiver.isTypeName
    }
    guard use.operand != nil || use.previous?.isCode(".") != true else { return false }
    guard let type = scope.typeName else { return use.ancestors.contains(scope) }
    return use.ancestors.contains { $0.typeName == type }
  }
}
