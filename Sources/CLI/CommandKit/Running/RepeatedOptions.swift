// ArgumentParser keeps only the last value of an option, so `--amount 100 --amount 100000` would send 100,000. Every command
// line passes through here, and is refused if it gives an option two different values.

import ArgumentParser
import Platform

enum RepeatedOptions {
  /// What is needed here of the help that ArgumentParser writes as JSON.
  private struct Help: Decodable {
    struct Command: Decodable {
      var arguments: [Argument]?
    }

    struct Argument: Decodable {
      var kind: String
      var isRepeating: Bool
      var names: [Name]?
    }

    struct Name: Decodable {
      var name: String
    }

    var command: Command
  }

  /// - Parameter words: A command line that `command` has parsed.
  static func refuse(in words: [String], of command: any ParsableCommand.Type) throws(CommandFailure) {
    var values: [Substring: Set<Substring>] = [:]
    for (word, next) in zip(words.prefix { $0 != "--" }, words.dropFirst() + [""]) where word.hasPrefix("--") {
      let parts = word.dropFirst(2).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      values[parts[0], default: []].insert(parts.count > 1 ? parts[1] : next[...])
    }
    guard values.values.contains(where: { $0.count > 1 }) else { return }
    let help = JSONText.parse(Help.self, Array(command._dumpHelp().utf8))
    for option in help?.command.arguments ?? [] where option.kind == "option" && !option.isRepeating {
      guard let name = option.names?.map(\.name).first(where: { values[$0[...], default: []].count > 1 }) else {
        continue
      }
      throw CommandFailure(.usage, "--\(name) is given more than once, with different values", hint: "give it once")
    }
  }
}
