// Writes a configuration as a file in which every key is documented.

import Platform
import ServiceKit

extension NodeConfiguration {
  /// The documented file with the default values, for `init`.
  public static func template() -> String { NodeConfiguration().documentedText() }

  /// This configuration as a file that documents every key; parsing it gives the same values.
  public func documentedText() -> String {
    var text = """
      # Configuration of a Novation node. Every key is optional; the values shown are the ones in use.
      # Paths may be relative to this file. Check it with `novation start --config FILE --check`.

      """
    for section in Setting.sections {
      let settings: [Setting<NodeConfiguration>] = Setting.all.filter { $0.section == section.name }
      text += "\n# \(section.documentation)\n\(settings.allSatisfy(isUnset) ? "# " : "")[\(section.name)]\n"
      for setting in settings {
        text += "\n"
        for line in setting.documentation { text += "# \(line)\n" }
        let mark: String = isUnset(setting) ? "# " : ""
        text += "# Accepted: \(setting.kind.accepted).\n\(mark)\(setting.name) = \(literal(setting.kind))\n"
      }
    }
    return text
  }

  /// The keys whose values differ from those of another configuration.
  public func changes(from other: NodeConfiguration) -> [String] {
    Setting.all.filter { literal($0.kind) != other.literal($0.kind) }.map(\.path)
  }

  /// Such a key is written as a comment, so that a release that does not know it still reads the file.
  private func isUnset(_ setting: Setting<NodeConfiguration>) -> Bool {
    switch setting.kind {
    case .optionalSize(let place, _), .optionalDuration(let place, _): self[keyPath: place] == nil
    default: setting.isCommentedByDefault && literal(setting.kind) == NodeConfiguration().literal(setting.kind)
    }
  }

  /// The value as TOML.
  private func literal(_ kind: Setting<NodeConfiguration>.Kind) -> String {
    switch kind {
    case .text(let place, _, _), .path(let place), .optionalPath(let place), .secret(let place, _):
      quoted(self[keyPath: place])
    case .choice(_, let get, _): quoted(get(self))
    case .list(let place, _, _):
      "[" + self[keyPath: place].map(quoted).joined(separator: ", ") + "]"
    case .integer(let place, _): String(self[keyPath: place])
    case .size(let place, _): quoted(ByteSize.format(self[keyPath: place]))
    case .duration(let place, _): quoted(TimeSpan.format(self[keyPath: place]))
    case .optionalSize(let place, _): quoted(self[keyPath: place].map(ByteSize.format) ?? "")
    case .optionalDuration(let place, _): quoted(self[keyPath: place].map(TimeSpan.format) ?? "")
    case .peers(let place, _): "[" + self[keyPath: place].map { quoted($0.description) }.joined(separator: ", ") + "]"
    }
  }

  /// A basic string of TOML 1.0.
  private func quoted(_ text: String) -> String {
    var out = "\""
    for scalar in text.unicodeScalars {
      switch scalar {
      case "\"": out += "\\\""
      case "\\": out += "\\\\"
      case "\u{0}"..<" ", "\u{7f}":
        let digits = String(scalar.value, radix: 16)
        out += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
      default: out.unicodeScalars.append(scalar)
      }
    }
    return out + "\""
  }
}
