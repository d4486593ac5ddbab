// What somebody may have meant by a word that is not a subcommand where it stands.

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

  /// The commands whose `query` counterpart takes a name or an ID.
  private static let queried: [String] = ["account", "order", "instrument", "validator"]

  /// Command lines without the program's name, the likeliest first; empty if nothing is likely.
  /// - Parameters:
  ///   - forms: The word as typed, followed by its singular and plural.
  ///   - path: The subcommands before it.
  ///   - siblings: The subcommands that could stand there.
  func guesses(for forms: [String], after path: [String], among siblings: [String]) -> [String] {
    let elsewhere = Self.paths(below: root).filter { other in
      forms.contains { TypedName.match($0, in: other.suffix(1)) != nil }
    }
    if let depth = elsewhere.map(\.count).min() {
      return elsewhere.filter { $0.count == depth }.prefix(3).map { $0.joined(separator: " ") }
    }
    if let synonym = forms.compactMap({ Self.synonyms[$0.lowercased()] }).first { return [synonym] }
    if let slip = TypedName.closest(to: forms[0], in: siblings + siblings.map { $0 + "s" }) {
      return [(path + [slip]).joined(separator: " ")]
    }
    return path.count == 1 && Self.queried.contains(path[0]) ? ["query \(path[0]) \(printable(forms[0]))"] : []
  }

  private static func paths(below command: any ParsableCommand.Type) -> [[String]] {
    command.configuration.subcommands.filter { $0.configuration.shouldDisplay }.flatMap { child in
      [[child._commandName]] + paths(below: child).map { [child._commandName] + $0 }
    }
  }
}
