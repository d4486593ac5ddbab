// Rewrites a command line as people type it into one that ArgumentParser reads.

import ArgumentParser
import Platform

enum TypedCommandLine {
  /// Accepts subcommands in the singular or plural, and negative numbers as the values of options.
  /// Throws if a word is not a subcommand but suggests one, naming it.
  static func normalised(_ arguments: [String], root: any ParsableCommand.Type) throws -> [String] {
    var words: [String] = joiningNegativeValues(arguments)
    var command: any ParsableCommand.Type = root
    let start: Int = words.first == "help" ? 1 : 0
    for place in words.indices.dropFirst(start) {
      let children: [any ParsableCommand.Type] = command.configuration.subcommands
      guard !children.isEmpty, !words[place].hasPrefix("-") else { break }
      let names: [String] = children.map { $0._commandName }
      let word: String = words[place]
      let forms = CommandSuggestions.forms(of: word)
      guard let name: String = forms.compactMap({ TypedName.match($0, in: names) }).first,
        let child: Int = names.firstIndex(of: name)
      else {
        guard command.configuration.defaultSubcommand == nil else { break }
        let guesses = CommandSuggestions(root: root).guesses(
          for: word, after: Array(words[start..<place]), before: words.dropFirst(place + 1).first)
        guard !guesses.isEmpty else { break }
        let list = guesses.map { "`novation \($0)`" }.joined(separator: " or ")
        throw CommandFailure(.usage, "\"\(printable(word))\" is not a command", hint: "did you mean \(list)?")
      }
      (words[place], command) = (name, children[child])
    }
    return words
  }

  /// `--price -5` becomes `--price=-5`. No option's name starts with a digit.
  private static func joiningNegativeValues(_ arguments: [String]) -> [String] {
    var words: [String] = []
    for word in arguments {
      let isNegative: Bool = word.first == "-" && word.dropFirst().first.map("0123456789.$".contains) == true
      if isNegative, let option: String = words.last, option.hasPrefix("--"), !option.contains("="),
        !words.contains("--")
      {
        words[words.count - 1] = option + "=" + word
      } else {
        words.append(word)
      }
    }
    return words
  }
}
