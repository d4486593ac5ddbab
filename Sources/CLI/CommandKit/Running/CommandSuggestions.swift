// What somebody may have meant by a word that is not a subcommand where it stands.
//
// A suggestion stays with the noun that was typed. `validator add` may mean `validator propose add`, but never `genesis add`.

import ArgumentParser
import Platform

struct CommandSuggestions {
  let root: any ParsableCommand.Type

  /// Words that people try, and that no command is named after.
  private static let synonyms: [String: String] = [
    "balance": "query account", "equity": "query account", "portfolio": "query account",
    "buy": "order place --side buy", "sell": "order place --side sell", "fill": "order history",
    "market": "query instrument", "version": "--version",
  ]

  /// Jobs that concern a noun, but are done by a command of another name.
  private static let otherHomes: [String: [String]] = [
    "risk lift": ["validator propose lift", "instrument resume"],
    "risk resume": ["validator propose lift", "instrument resume"],
    "risk confirm": ["validator propose confirm"], "instrument lift": ["instrument resume", "validator propose lift"],
    "validator halt": ["validator propose confirm"], "validator resume": ["validator propose lift"],
    "account deposit": ["attest deposit"], "account withdraw": ["withdraw request"], "account transfer": ["transfer"],
    "account position": ["query position"], "account margin": ["query margin"], "account pnl": ["pnl"],
    "account statement": ["export statement"], "account history": ["order history", "export statement"],
    "query status": ["status"], "query pnl": ["pnl"], "query chain": ["chain"], "query history": ["order history"],
    "query book": ["book"], "query trade": ["trades"], "query validator": ["validator status"],
    "combo cancel": ["cancel"],
    "private list": ["query private-book"], "query fill": ["order history"], "export pnl": ["export statement", "pnl"],
    "devnet start": ["devnet up"],
    "devnet stop": ["devnet down"],
  ]

  /// Words that ask to see something.
  private static let viewing: Set<String> = ["list", "ls", "show", "get", "info", "view", "status", "query"]
  /// Words that ask for an action which no command is named after, and so are nobody's name.
  private static let acting: Set<String> = ["delete", "delist", "edit", "update", "close", "stop", "pause", "modify"]
  /// For each noun, the command that shows one of them by its name or ID.
  private static let lookups: [String: String] = [
    "account": "query account", "order": "query order", "instrument": "query instrument",
    "validator": "validator status",
  ]
  /// The nouns whose `query` counterpart is spelled otherwise.
  private static let queryNames: [String: String] = ["withdraw": "withdrawal", "liquidation": "liquidations"]

  /// A word as typed, followed by its plural and singular.
  static func forms(of word: String) -> [String] {
    [word, word + "s"] + (word.lowercased().hasSuffix("s") ? [String(word.dropLast())] : [])
  }

  /// Command lines without the program's name, the likeliest first; empty if nothing is likely.
  /// - Parameters:
  ///   - path: The subcommands before the word.
  ///   - next: The word after it, which is the noun in `novation list validators`.
  func guesses(for word: String, after path: [String], before next: String?) -> [String] {
    let commands = Self.paths(below: root)
    let forms = Self.forms(of: word)
    let named = commands.filter { Self.isNamed($0, forms) }
    var found = path.isEmpty ? [] : guesses(for: forms, about: path, named: named, in: commands)
    if path.isEmpty, let next,
      let noun = commands.first(where: { $0.count == 1 && Self.isNamed($0, Self.forms(of: next)) })
    {
      found = guesses(for: forms, about: noun, named: named, in: commands)
    }
    // Without a noun, the word itself says what the command is about.
    if found.isEmpty, path.isEmpty { found = Self.shallowest(named) + Self.synonym(of: forms) }
    guard found.isEmpty else { return Array(found.prefix(4)) }

    let siblings = commands.filter { $0.dropLast() == path[...] }.compactMap(\.last)
    // A word that means something is no slip: `key delete` is not `key delegate`.
    let isAction = Self.acting.contains(word.lowercased())
    if !isAction, let slip = TypedName.closest(to: word, in: siblings + siblings.map { $0 + "s" }) {
      return [(path + [slip]).joined(separator: " ")]
    }
    guard named.isEmpty, !isAction, path.count == 1, let lookup = Self.lookups[path[0]] else { return [] }
    return ["\(lookup) \(printable(word))"]
  }

  /// The commands that do what the word says to the noun at the start of `path`.
  private func guesses(for forms: [String], about path: [String], named: [[String]], in commands: [[String]])
    -> [String]
  {
    let noun = path[0]
    if let homes = forms.compactMap({ Self.otherHomes["\(noun) \($0.lowercased())"] }).first { return homes }
    let related = named.filter { $0.dropLast().contains(noun) }
    let below = related.filter { $0.starts(with: path) }
    if let child = below.first(where: { $0.count == path.count + 1 }) { return [child.joined(separator: " ")] }
    let query = ["query", Self.queryNames[noun] ?? noun]
    let isViewing = Self.viewing.contains(forms[0].lowercased())
    let views = isViewing && commands.contains(query) ? [query.joined(separator: " ")] : []
    let synonyms = Self.synonym(of: forms).filter { $0.split(separator: " ").contains(noun[...]) }
    let found = views + Self.shallowest(below.isEmpty ? related : below) + synonyms
    guard found.isEmpty, isViewing else { return found }
    return commands.filter { $0.dropLast() == path[...] && Self.viewing.contains($0.last ?? "") }
      .map { $0.joined(separator: " ") }
  }

  private static func isNamed(_ command: [String], _ forms: [String]) -> Bool {
    forms.contains { TypedName.match($0, in: command.suffix(1)) != nil }
  }

  private static func synonym(of forms: [String]) -> [String] {
    Array(forms.compactMap { synonyms[$0.lowercased()] }.prefix(1))
  }

  private static func shallowest(_ commands: [[String]]) -> [String] {
    let depth = commands.map(\.count).min()
    return commands.filter { $0.count == depth }.map { $0.joined(separator: " ") }
  }

  private static func paths(below command: any ParsableCommand.Type) -> [[String]] {
    command.configuration.subcommands.filter { $0.configuration.shouldDisplay }.flatMap { child in
      [[child._commandName]] + paths(below: child).map { [child._commandName] + $0 }
    }
  }
}
