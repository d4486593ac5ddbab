// Where a name in Swift source gets its value.

struct SwiftDeclaration {
  enum Origin {
    /// The value of a constant, or the list that a loop or a closure goes through.
    case expression(Tokens)
    case parameter(SwiftFunction)
    /// A variable, a stored property without a value, or the parameter of any other closure.
    case unknown
  }

  /// The name where it is declared. For `$0`, it is the closure.
  let name: SwiftToken
  let origin: Origin
  /// Which element of a tuple the name takes.
  var element: Int?

  /// The annotation behind the name; empty if there is none.
  var type: Tokens {
    guard name.kind == .word, let colon = name.next, colon.isCode(":") else { return [] }
    return colon.statement[(colon.index + 1)...].prefix { ![",", "=", "{"].contains(where: $0.isCode) }
  }

  /// The nearest declaration of the name that `use` can see in its file.
  static func of(_ use: SwiftToken) -> SwiftDeclaration? {
    for (inner, scope) in zip([use] + use.ancestors, use.ancestors) where scope.isCode("{") {
      // The members of a type or a file are visible before their declaration too.
      let isMember = scope.parent == nil || scope.typeName != nil
      let visible = isMember ? scope.children[...] : scope.children[..<inner.index]
      for keyword in visible.reversed() {
        if let found = binding(use.text, at: keyword, seenFrom: inner) { return found }
      }
      if let found = parameter(use.text, of: scope) { return found }
    }
    return nil
  }

  /// What `let`, `var` or `for` declares at `keyword`, if it has that name and is in scope at `user`.
  static func binding(_ wanted: String, at keyword: SwiftToken, seenFrom user: SwiftToken) -> SwiftDeclaration? {
    guard keyword.isCode("let") || keyword.isCode("var") || keyword.isCode("for"), let pattern = keyword.next else {
      return nil
    }
    let names = Tokens([pattern]).boundNames
    guard let place = names.firstIndex(where: { $0.isCode(wanted) }) else { return nil }
    let statement = keyword.statement
    let endsWithBlock = ["if", "for", "while"].contains { statement.first?.isCode($0) == true }
    let isOwnStatement = user.parent == keyword.parent && statement.indices.contains(user.index)
    guard isOwnStatement || !endsWithBlock else { return nil }
    let ends = [",", "else", "where"] + (endsWithBlock ? ["{"] : [])
    let clause = statement[pattern.index...].prefix { !ends.contains(where: $0.isCode) }
    // In `let a = a.b`, the second `a` is an earlier one.
    if isOwnStatement, clause.indices.contains(user.index) { return nil }
    let element = pattern.isCode("(") ? place : nil
    guard let sign = clause.firstIndex(where: { $0.isCode("=") || $0.isCode("in") }) else {
      // `if let a` only unwraps an earlier one.
      return clause.count == 1 ? nil : SwiftDeclaration(name: names[place], origin: .unknown)
    }
    if keyword.isCode("var") { return SwiftDeclaration(name: names[place], origin: .unknown) }
    return SwiftDeclaration(name: names[place], origin: .expression(clause[(sign + 1)...]), element: element)
  }

  private static func parameter(_ wanted: String, of scope: SwiftToken) -> SwiftDeclaration? {
    if let function = scope.function {
      let name = function.parameters.compactMap(SwiftFunction.name).first { $0.isCode(wanted) }
      return name.map { SwiftDeclaration(name: $0, origin: .parameter(function)) }
    }
    guard let (name, place, count) = closureParameter(wanted, of: scope) else { return nil }
    guard let method = scope.methodOfClosure, let supplied = method.suppliedValue else {
      return SwiftDeclaration(name: name, origin: .unknown)
    }
    if method.isCode("print") {
      return SwiftDeclaration(name: name, origin: place == 0 ? .expression(supplied) : .unknown)
    }
    // Several parameters take a tuple apart.
    return SwiftDeclaration(name: name, origin: .expression(supplied), element: count > 1 ? place : nil)
  }

  private static func closureParameter(_ wanted: String, of closure: SwiftToken)
    -> (name: SwiftToken, place: Int, count: Int)?
  {
    if wanted.hasPrefix("$") {
      guard !isBlock(closure), let place = Int(wanted.dropFirst()) else { return nil }
      let hasSecond = closure.descendants.contains {
        $0.isCode("$1") && $0.ancestors.first { $0.isCode("{") } == closure
      }
      return (closure, place, hasSecond ? 2 : 1)
    }
    let names = (closure.closureHead ?? []).split { $0.isCode(",") }.flatMap(\.boundNames)
    return names.firstIndex { $0.isCode(wanted) }.map { (names[$0], $0, names.count) }
  }

  /// Whether these braces belong to a statement, and are no closure.
  private static func isBlock(_ braces: SwiftToken) -> Bool {
    guard braces.parent?.isCode("{") == true else { return false }
    return ["if", "guard", "for", "while", "switch", "do"].contains { braces.statement.first?.isCode($0) == true }
  }
}
