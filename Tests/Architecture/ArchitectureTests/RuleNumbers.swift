// Finds rule numbers in specifications, comments and test names. It scans bytes, because a regular expression over all
// sources is too slow in an unoptimised build.

/// A rule number such as "12", "K3", "OB2" or "LIQ-11".
struct RuleNumber: Hashable, CustomStringConvertible {
  /// Empty for the clearing rules that have only a number.
  let series: String
  let number: Int

  var description: String { "\(series)\(number)" }

  init(series: String, number: Int) {
    self.series = series
    self.number = number
  }

  /// Accepts digits after at most two capitals, or after any capitals and a hyphen.
  init?(_ word: String) {
    guard word.last?.isNumber == true else { return nil }
    let series: Substring = word.prefix { !$0.isNumber }
    let hyphenated: Bool = series.hasSuffix("-")
    let letters: Substring = hyphenated ? series.dropLast() : series
    guard letters.allSatisfy(\.isUppercase), hyphenated ? !letters.isEmpty : letters.count <= 2,
      let number: Int = Int(word.dropFirst(series.count))
    else { return nil }
    self.init(series: String(series), number: number)
  }
}

enum RuleNumbers {
  /// The rules that a page defines: a heading, or a bold list item or table row, that starts with the number.
  static func defined(in page: String) -> [RuleNumber] {
    page.split(separator: "\n").compactMap { (line: Substring) -> RuleNumber? in
      guard let marker: String = ["- **", "| **", "## ", "### "].first(where: { line.hasPrefix($0) }) else {
        return nil
      }
      let words: [String] = tokens(of: Array(line.dropFirst(marker.count).utf8.prefix(32)))
      if words.count > 1, words[0] == "Rule" { return RuleNumber(words[1]) }
      guard let word: String = words.first, let rule: RuleNumber = RuleNumber(word) else { return nil }
      return rule.series.isEmpty ? nil : rule
    }
  }

  /// The rules that a text cites: "K3", "K1 to K4", "MARK-1", and plain numbers in a list after "rule" or "rules".
  static func cited(in text: [UInt8]) -> Set<RuleNumber> {
    var found: Set<RuleNumber> = []
    var inList: Bool = false
    var previous: RuleNumber?
    var rangeStart: RuleNumber?
    for token: String in tokens(of: text) {
      if let rule: RuleNumber = RuleNumber(token), inList || !rule.series.isEmpty {
        found.insert(rule)
        if let first: RuleNumber = rangeStart, first.series == rule.series, first.number < rule.number {
          found.formUnion((first.number..<rule.number).map { RuleNumber(series: rule.series, number: $0) })
        }
        (previous, rangeStart) = (rule, nil)
      } else {
        (previous, rangeStart) = (nil, token == "to" ? previous : nil)
        switch token {
        case "rule", "rules", "Rule", "Rules": inList = true
        case ",", "and", "to": break
        default: inList = false
        }
      }
    }
    return found
  }

  /// The rules that a source file cites after `opening` on any line, up to `closing` or the end of the line.
  static func cited(in source: String, after opening: String, upTo closing: UInt8 = newline) -> Set<RuleNumber> {
    let bytes: [UInt8] = Array(source.utf8)
    let marker: [UInt8] = Array(opening.utf8)
    let count: Int = bytes.count
    let firstByte: UInt8 = marker[0]
    var found: Set<RuleNumber> = []
    var index: Int = 0
    while index < count {
      if bytes[index] == firstByte, bytes[index...].starts(with: marker) {
        index += marker.count
        let start: Int = index
        var hasDigit: Bool = false
        while index < count, bytes[index] != closing, bytes[index] != newline {
          hasDigit = hasDigit || isDigit(bytes[index])
          index += 1
        }
        if hasDigit { found.formUnion(cited(in: Array(bytes[start..<index]))) }
      }
      index += 1
    }
    return found
  }

  static let newline: UInt8 = UInt8(ascii: "\n")

  /// Words, which may contain hyphens, and single punctuation marks.
  private static func tokens(of text: [UInt8]) -> [String] {
    var tokens: [String] = []
    var index: Int = 0
    while index < text.count {
      let start: Int = index
      while index < text.count, isPartOfWord(text[index]) { index += 1 }
      if index == start { index += 1 }
      if text[start] != UInt8(ascii: " ") { tokens.append(String(decoding: text[start..<index], as: UTF8.self)) }
    }
    return tokens
  }

  private static func isDigit(_ byte: UInt8) -> Bool { byte >= 0x30 && byte <= 0x39 }

  /// A digit, a hyphen or an ASCII letter.
  private static func isPartOfWord(_ byte: UInt8) -> Bool {
    isDigit(byte) || byte == 0x2d || (byte | 0x20 >= 0x61 && byte | 0x20 <= 0x7a)
  }
}
