// A screen about one thing.

/// Lines of `name  value`, with the values aligned and wrapped to the width of the screen.
public struct Facts: Sendable {
  private var lines: [(name: String, value: TextTable.Cell)] = []
  public init() {}

  public mutating func add(_ name: String, _ value: TextTable.Cell) { lines.append((name, value)) }

  /// Nothing if the value is nil.
  public mutating func add(_ name: String, _ value: String?) {
    if let value { add(name, TextTable.Cell(value)) }
  }

  public func render(style: Style = Style(isOn: false)) -> String {
    let margin: Int = (lines.map { TextLayout.width(of: $0.name) }.max() ?? 0) + 2
    var text: String = ""
    for (name, value) in lines {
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

  /// Hexadecimal strings longer than a hash, such as signatures, continue in lines of 64 digits.
  private static func lines(of text: String, width: Int) -> [String] {
    guard text.count > max(64, width), text.allSatisfy(\.isHexDigit) else { return TextLayout.wrap(text, width: width) }
    let digits: [Character] = Array(text)
    return stride(from: 0, to: digits.count, by: 64).map { String(digits[$0..<min($0 + 64, digits.count)]) }
  }
}
