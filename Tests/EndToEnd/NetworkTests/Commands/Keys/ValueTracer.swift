// What an expression in Swift source can stand for, as far as its text tells.

/// One of the values that an expression can have. A list counts as all of its elements.
enum TracedValue {
  /// A string, with the literal that it comes from.
  case text(String, SwiftToken)
  case tuple([(label: String?, values: [TracedValue])], SwiftToken)
  /// Anything else: where the trace ends, and the keys that were read from there.
  case opaque(TraceEnd, keys: [String])
}

/// A declaration or a call that a value comes from.
struct TraceEnd: Hashable {
  let token: SwiftToken
  /// Tells apart the values of one token, such as `look.status` and `look.funds`.
  var member: String = ""
  /// Set if the token is a parameter of this function, whose calls can tell more.
  var parameterOf: SwiftToken?
}

struct ValueTracer {
  /// The arguments of the calls that the trace has come through, by their parameter's name.
  var arguments: [SwiftToken: Tokens] = [:]
  /// What `self` is in those calls, by the function's body.
  var receivers: [SwiftToken: SwiftToken] = [:]

  /// These give the value that they are called on, or some of its elements.
  private static let selecting: Set<String> = [
    "array", "object", "first", "last", "filter", "sorted", "reversed", "prefix", "suffix", "dropFirst", "dropLast",
  ]

  func values(of expression: Tokens) -> [TracedValue] {
    guard let last = expression.last else { return [] }
    func split(at symbol: String) -> [Tokens] { expression.split { $0.isCode(symbol) && $0.followsSpace } }
    if split(at: "?").count > 1 {
      return split(at: ":").flatMap { values(of: $0.split { $0.isCode("?") && $0.followsSpace }.last ?? []) }
    }
    for symbol in [",", "??"] {
      let parts = expression.split { $0.isCode(symbol) }
      if parts.count > 1 { return parts.flatMap(values) }
    }
    let terms = split(at: "+")
    if terms.count > 1 {
      let joinsStrings = terms.contains { $0.count == 1 && $0.first?.kind == .string }
      return joinsStrings ? Self.joined(terms.map(values), at: last) : terms.flatMap(values)
    }
    // Any other operator makes a new value.
    let hasOperator = expression.contains { $0.kind == .symbol && !$0.isCode(".") && !$0.isCode("?") }
    return hasOperator ? Self.opaque(last) : values(endingWith: last)
  }

  /// The values of a chain such as `a["b"]?.array`, by its last token.
  func values(endingWith token: SwiftToken) -> [TracedValue] {
    if token.kind == .string {
      let pieces = token.children.map { $0.kind == .text ? [.text($0.text, token)] : values(of: $0.children[...]) }
      return Self.joined(pieces, at: token)
    }
    guard let operand = token.operand else { return token.kind == .word ? values(named: token) : literal(token) }
    if token.isCode("?") { return values(endingWith: operand) }
    if token.kind == .word { return member(token, of: operand) }
    if token.isCode("[") { return subscripted(operand, by: token) }
    return result(of: token, calling: operand)
  }

  private func literal(_ brackets: SwiftToken) -> [TracedValue] {
    let items = brackets.items
    if brackets.isCode("(") {
      guard items.count > 1 else { return values(of: brackets.children[...]) }
      return [.tuple(items.map { ($0.label, values(of: $0.withoutLabel)) }, brackets)]
    }
    let isDictionary = brackets.children.contains { $0.isCode(":") && !$0.followsSpace }
    return brackets.isCode("[") && !isDictionary ? items.flatMap(values) : Self.opaque(brackets)
  }

  private func values(named word: SwiftToken) -> [TracedValue] {
    if word.isCode("nil") || word.isCode("null") { return [] }
    if word.isCode("self") { return valuesOfSelf(at: word) }
    guard let declaration = SwiftDeclaration.of(word) else { return Self.opaque(word) }
    let whole: [TracedValue] =
      switch declaration.origin {
      case .expression(let expression): values(of: expression)
      case .parameter(let function):
        arguments[declaration.name].map(values)
          ?? [.opaque(TraceEnd(token: declaration.name, parameterOf: function.body), keys: [])]
      case .unknown: Self.opaque(declaration.name)
      }
    if let element = declaration.element { return Self.select(String(element), of: whole) }
    return whole.map { $0.labelled(as: declaration.type) }
  }

  /// What `self` is in the function around `token`.
  func valuesOfSelf(at token: SwiftToken) -> [TracedValue] {
    guard let body = token.ancestors.first(where: { $0.parent?.typeName != nil }) else { return Self.opaque(token) }
    guard let name = receivers[body] else { return Self.opaque(body) }
    return name.operand.map(values(endingWith:)) ?? valuesOfSelf(at: name)
  }

  private func member(_ name: SwiftToken, of operand: SwiftToken) -> [TracedValue] {
    if operand.isCode("Self") || operand.isCode("self") { return values(named: name) }
    let whole = values(endingWith: operand)
    return Self.selecting.contains(name.text) ? whole : Self.select(name.text, of: whole)
  }

  private func subscripted(_ operand: SwiftToken, by brackets: SwiftToken) -> [TracedValue] {
    let whole = values(endingWith: operand)
    let keys = values(of: brackets.children[...]).compactMap(\.text)
    // Without a key that is known, this is an element of a list or a value of a dictionary.
    if keys.isEmpty { return brackets.next?.isCode("?") == true ? Self.opaque(brackets) : whole }
    return whole.compactMap(\.origin).flatMap { end, path in keys.map { .opaque(end, keys: path + [$0]) } }
  }

  private func result(of call: SwiftToken, calling method: SwiftToken) -> [TracedValue] {
    guard method.kind == .word, let list = method.operand else { return Self.opaque(call) }
    if Self.selecting.contains(method.text) { return values(endingWith: list) }
    if method.isCode("enumerated") {
      return [.tuple([("offset", Self.opaque(call)), ("element", values(endingWith: list))], call)]
    }
    guard ["map", "flatMap", "compactMap"].contains(method.text), call.isCode("{"), call.closureHead == nil,
      call.children.first?.statement.count == call.children.count
    else { return Self.opaque(call) }
    return values(of: call.children[...])
  }

  /// An element of tuples by its label or number, or a property of other values.
  private static func select(_ name: String, of values: [TracedValue]) -> [TracedValue] {
    values.flatMap { value -> [TracedValue] in
      switch value {
      case .tuple(let elements, let brackets):
        let found = elements.enumerated().first { $1.label == name || String($0) == name }
        return found?.element.values ?? opaque(brackets)
      case .text(_, let literal): return opaque(literal)
      case .opaque(var end, let keys):
        end.member += (keys + [name]).map { "." + $0 }.joined()
        return [.opaque(end, keys: [])]
      }
    }
  }

  /// Every string that joins one value of each piece. A piece that is no known string stands for the whole.
  private static func joined(_ pieces: [[TracedValue]], at token: SwiftToken) -> [TracedValue] {
    if let unknown = pieces.joined().first(where: { $0.text == nil }) { return [unknown] }
    let texts = pieces.reduce([""]) { starts, piece in
      starts.flatMap { start in piece.compactMap(\.text).map { start + $0 } }
    }
    return texts.map { .text($0, token) }
  }

  private static func opaque(_ token: SwiftToken) -> [TracedValue] { [.opaque(TraceEnd(token: token), keys: [])] }
}

extension TracedValue {
  var text: String? {
    if case .text(let text, _) = self { text } else { nil }
  }

  var origin: (end: TraceEnd, keys: [String])? {
    if case .opaque(let end, let keys) = self { (end, keys) } else { nil }
  }

  /// A tuple takes the labels of the type that it is declared with, such as `[(key: String, title: String)]`.
  fileprivate func labelled(as type: Tokens) -> TracedValue {
    guard case .tuple(let elements, let brackets) = self,
      let declared = type.flatMap({ [$0] + $0.descendants }).first(where: { $0.isCode("(") })
    else { return self }
    return .tuple(zip(declared.items, elements).map { ($0.label, $1.values) }, brackets)
  }
}
