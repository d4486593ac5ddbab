// ArgumentParser keeps only the last value of an option. Scripts may rely on that, so the others get a warning.

import ArgumentParser
import Platform

enum RepeatedOptions {
  /// - Parameter words: A command line that `command` has parsed.
  static func warn(in words: [String], of command: any ParsableCommand.Type) {
    var values: [Substring: Set<Substring>] = [:]
    for (word, next) in zip(words.prefix { $0 != "--" }, words.dropFirst() + [""]) where word.hasPrefix("--") {
      let parts = word.dropFirst(2).split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      values[parts[0], default: []].insert(parts.count > 1 ? parts[1] : next[...])
    }
    guard values.values.contains(where: { $0.count > 1 }) else { return }
    let help = JSONText.parse(JSONValue.self, Array(command._dumpHelp().utf8))
    for option in help?["command"]?["arguments"]?.array ?? []
    where option["kind"]?.string == "option" && option["isRepeating"] == .bool(false) {
      for name in (option["names"]?.array ?? []).compactMap({ $0["name"]?.string })
      where values[name[...], default: []].count > 1 {
        Terminal.warn("--\(name) is given more than once, and only its last value is used")
      }
    }
  }
}
