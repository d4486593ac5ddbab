// Measures and wraps text for a terminal. Colour codes take no room, and a word is never cut.

public enum TextLayout {
  /// The width of text for people whose terminal is unknown.
  public static let standardWidth: Int = 80
  /// The width of a pipe or a file.
  public static let unlimitedWidth: Int = .max

  /// The terminal columns that one line takes.
  public static func width(of line: some StringProtocol) -> Int {
    var width: Int = 0
    var isInColourCode: Bool = false
    for character in line {
      if character == "\u{1b}" || isInColourCode {
        isInColourCode = character != "m"
      } else {
        width += isWide(character) ? 2 : 1
      }
    }
    return width
  }

  /// Breaks one line at spaces. Lines after the first start with `indent` spaces.
  public static func wrap(_ line: some StringProtocol, width limit: Int, indent: Int = 0) -> [String] {
    guard width(of: line) > limit else { return [String(line)] }
    var lines: [String] = []
    var current: String = ""
    var gap: String = ""
    for (place, word) in line.split(separator: " ", omittingEmptySubsequences: false).enumerated() {
      if place > 0 { gap += " " }
      guard !word.isEmpty else { continue }
      let size: Int = width(of: word)
      if !current.isEmpty, width(of: current) + gap.count + size > limit {
        lines.append(current)
        (current, gap) = ("", spaces(min(indent, limit - size)))
      }
      current += gap + String(word)
      gap = ""
    }
    return lines + [current]
  }

  /// Like `wrap`, but keeps each item of a list with commas on one line where it fits.
  static func wrap(list: String, width limit: Int) -> [String] {
    guard width(of: list) > limit else { return [list] }
    var lines: [String] = []
    for item in items(of: list) {
      if let last: String = lines.last, width(of: last) + 1 + width(of: item) <= limit {
        lines[lines.count - 1] += " " + item
      } else {
        lines += wrap(item, width: limit)
      }
    }
    return lines
  }

  /// Each with the comma that ends it.
  static func items(of list: String) -> [String] {
    var items: [String] = []
    for word in list.split(separator: " ") {
      if items.last?.hasSuffix(",") == false {
        items[items.count - 1] += " " + word
      } else {
        items.append(String(word))
      }
    }
    return items
  }

  /// Wraps every line that is too long, with a hanging indent.
  public static func fit(_ text: String, width limit: Int) -> String {
    guard limit != unlimitedWidth else { return text }
    return text.split(separator: "\n", omittingEmptySubsequences: false)
      .flatMap { wrap($0, width: limit, indent: $0.prefix { $0 == " " }.count + 2) }.joined(separator: "\n")
  }

  static func spaces(_ count: Int) -> String { String(repeating: " ", count: max(0, count)) }

  /// The main wide ranges of Unicode's East Asian Width property, and emoji.
  private static func isWide(_ character: Character) -> Bool {
    guard let scalar: Unicode.Scalar = character.unicodeScalars.first, scalar.value >= 0x1100 else { return false }
    switch scalar.value {
    case 0x1100...0x115f, 0x2e80...0xa4cf, 0xac00...0xd7a3, 0xf900...0xfaff, 0xfe30...0xfe6f, 0xff00...0xff60,
      0xffe0...0xffe6, 0x20000...0x3fffd:
      return true
    default: return scalar.properties.isEmojiPresentation
    }
  }
}
