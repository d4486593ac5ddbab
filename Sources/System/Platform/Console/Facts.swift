// A screen about one thing.

/// Lines of `name  value`, with the values aligned and wrapped to the width of the screen.
///
/// On a terminal, amounts of money get separators, and those that begin a value are aligned with each other. A number is an
/// amount if "USD" follows it, or if it begins a value that was added as `money`.
public struct Facts: Sendable {
  private struct Line {
    var name: String
    var value: TextTable.Cell
    var isMoney: Bool = false
    var isLimit: Bool = false
  }

  private var lines: [Line] = []
  private let showsCents: Bool

  /// - Parameter showsCents: Whether a terminal rounds amounts to cents. That suits balances, but not a receipt.
  public init(showsCents: Bool = false) { self.showsCents = showsCents }

  public mutating func add(_ name: String, _ value: TextTable.Cell) { lines.append(Line(name: name, value: value)) }

  /// A value that begins with an amount of money. Nothing if it is nil.
  /// - Parameter isLimit: The amount is the most that one may ask for, so it is never rounded up.
  public mutating func add(_ name: String, money: String?, colour: Style.Colour? = nil, isLimit: Bool = false) {
    guard let money else { return }
    lines.append(Line(name: name, value: TextTable.Cell(money, colour), isMoney: true, isLimit: isLimit))
  }

  /// Nothing if the value is nil.
  public mutating func add(_ name: String, _ value: String?) {
    if let value { add(name, TextTable.Cell(value)) }
  }

  public func render(style: Style = Style(isOn: false)) -> String {
    let margin: Int = (lines.map { TextLayout.width(of: $0.name) }.max() ?? 0) + 2
    var text: String = ""
    for (name, value) in zip(lines.map { printable($0.name) }, style.isTerminal ? valuesForPeople : lines.map(\.value))
    {
      var parts: [String] = Self.lines(of: value.text, width: style.width - margin)
      var indent: Int = margin
      let widest: Int = parts.map { TextLayout.width(of: $0) }.max() ?? 0
      // A hash or a path that is too wide for the column starts further left, or else below its name.
      if margin + widest > style.width, widest + 2 <= style.width {
        let fitsBeside: Bool = TextLayout.width(of: name) + 2 + widest <= style.width
        indent = fitsBeside ? style.width - widest : 2
        parts = (fitsBeside ? [] : [""]) + Self.lines(of: value.text, width: style.width - indent)
      }
      for (place, part) in parts.enumerated() {
        let gap: String = part.isEmpty ? "" : TextLayout.spaces(indent - (place == 0 ? TextLayout.width(of: name) : 0))
        text += (place == 0 ? style(.dim, name + gap) : gap) + (value.colour.map { style($0, part) } ?? part) + "\n"
      }
    }
    return text
  }

  private var valuesForPeople: [TextTable.Cell] {
    let parts = lines.map(Self.leadingAmount)
    let places = AmountText.moneyPlaces(of: parts.compactMap(\.amount), isExact: !showsCents)
    let amounts = zip(lines, parts).map { $1.amount?.text(places: places, isCut: $0.isLimit) }
    let width = amounts.compactMap { $0?.count }.max() ?? 0
    return lines.indices.map { (line: Int) -> TextTable.Cell in
      let start = amounts[line].map { TextLayout.spaces(width - $0.count) + $0 } ?? ""
      return TextTable.Cell(start + groupingDollars(in: parts[line].rest), lines[line].value.colour)
    }
  }

  private static func leadingAmount(of line: Line) -> (amount: AmountText?, rest: Substring) {
    let text = line.value.text
    let number = text.prefix { $0.isNumber || $0 == "." || $0 == "-" }
    let rest = text[number.endIndex...]
    guard line.isMoney || rest.hasPrefix(" USD"), let amount = AmountText(number) else { return (nil, text[...]) }
    return (amount, rest)
  }

  private func groupingDollars(in text: Substring) -> String {
    let words = text.split(separator: " ", omittingEmptySubsequences: false)
    return zip(words, words.dropFirst() + [""]).map { (word: Substring, next: Substring) -> String in
      let bracket = word.prefix { $0 == "(" }
      guard next.hasPrefix("USD"), let amount = AmountText(word[bracket.endIndex...]) else { return String(word) }
      return bracket + amount.text(places: AmountText.moneyPlaces(of: [amount], isExact: !showsCents))
    }.joined(separator: " ")
  }

  /// Hexadecimal strings longer than a hash, such as signatures, continue in lines of 64 digits.
  private static func lines(of text: String, width: Int) -> [String] {
    guard text.count > max(64, width), text.allSatisfy(\.isHexDigit) else { return TextLayout.wrap(text, width: width) }
    let digits: [Character] = Array(text)
    return stride(from: 0, to: digits.count, by: 64).map { String(digits[$0..<min($0 + 64, digits.count)]) }
  }
}
