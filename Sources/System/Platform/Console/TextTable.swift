// Tables for people: columns aligned, numbers at their decimal point, colour added after the widths are known.
//
// Layout and number formats are our own because Foundation's formatters, and the libraries that import Foundation, need
// ICU. Its archive of 47 MB would go into the static executable.

/// A table with a heading line. Cells are plain text.
///
/// A table that is wider than the screen loses its empty columns, wraps its titles and text, hides its optional columns
/// and then moves columns to a line below each row. No value is ever cut. In a pipe, it has every column and one line a row.
public struct TextTable: Sendable {
  public enum Alignment: Sendable {
    case left
    case right
    /// Right, with decimal points in one column: "12.5" above "1200". A terminal shows "12.5" above "1,200.0".
    case decimal
    /// Like `decimal`, but a terminal shows cents.
    case money
    /// Like `money`, but with further decimals where the amounts have them: for limit prices, and for sums to be paid.
    case exactMoney
  }

  /// Which columns make room when the screen is too narrow.
  public enum Priority: Int, Sendable {
    /// Hidden, with a note that says so.
    case optional
    /// Moved below the row before any normal column.
    case low
    case normal
    /// Moved last.
    case high
  }

  public struct Column: Sendable {
    public var title: String
    public var alignment: Alignment
    public var priority: Priority

    public init(_ title: String, _ alignment: Alignment = .left, priority: Priority = .normal) {
      self.title = title
      self.alignment = alignment
      self.priority = priority
    }
  }

  public struct Cell: Sendable, ExpressibleByStringLiteral, ExpressibleByStringInterpolation {
    public var text: String
    public var colour: Style.Colour?

    public init(_ text: String, _ colour: Style.Colour? = nil) {
      self.text = printable(text)
      self.colour = colour
    }

    public init(stringLiteral value: String) { self.init(value) }
  }

  /// A column with more decimals than this holds figures of different scales, which zeros would not make clearer.
  private static let paddedPlacesMax: Int = 6

  public let columns: [Column]
  public private(set) var rows: [[Cell]] = []

  public init(_ columns: [Column]) { self.columns = columns }

  /// Missing cells are empty; there must not be more cells than columns.
  public mutating func add(_ cells: [Cell]) {
    precondition(cells.count <= columns.count)
    rows.append(cells + Array(repeating: "", count: columns.count - cells.count))
  }

  /// Lines that end in a line end, without trailing spaces.
  public func render(style: Style = Style(isOn: false)) -> String {
    shown(in: style).drawn(in: style)
  }

  private func drawn(in style: Style) -> String {
    let body: [[String]] = columns.indices.map(padDecimals)
    let layout: TableLayout = TableLayout(columns: columns, body: body, width: style.width)
    var text: String = grid(layout, style, alignsBottom: true) { (columns[$0].title, .dim) }
    for row in rows.indices {
      text += grid(layout, style, alignsBottom: false) { (body[$0][row], rows[row][$0].colour) }
      text += details(of: rows[row], layout.folded, style)
    }
    guard !layout.hidden.isEmpty else { return text }
    let names: String = layout.hidden.map { columns[$0].title.lowercased() }.joined(separator: ", ")
    return text
      + TextLayout.wrap("no room for \(names): widen the terminal or use --json", width: style.width)
      .map { style(.dim, $0) + "\n" }.joined()
  }

  /// Whether every column has room in the grid.
  public func fits(_ style: Style) -> Bool {
    let body = columns.indices.map(shown(in: style).padDecimals)
    let layout: TableLayout = TableLayout(columns: columns, body: body, width: style.width)
    return layout.folded.isEmpty && layout.hidden.isEmpty
  }

  /// On a terminal, the numbers of each column get separators and the same number of decimals.
  private func shown(in style: Style) -> TextTable {
    guard style.isTerminal else { return self }
    var table = self
    for (column, alignment) in columns.map(\.alignment).enumerated() where alignment.isNumeric {
      let amounts = rows.map { AmountText($0[column].text) }
      let present = amounts.compactMap(\.self)
      let places =
        alignment == .decimal
        ? AmountText.exactPlaces(of: present) : AmountText.moneyPlaces(of: present, isExact: alignment == .exactMoney)
      for case (let row, let amount?) in amounts.enumerated() {
        table.rows[row][column].text = places > Self.paddedPlacesMax ? amount.exactText : amount.text(places: places)
      }
    }
    return table
  }

  /// One row of the grid, on as many lines as its tallest cell needs.
  private func grid(
    _ layout: TableLayout, _ style: Style, alignsBottom: Bool, _ cell: (Int) -> (text: String, colour: Style.Colour?)
  ) -> String {
    let cells: [[String]] = layout.shown.map { TextLayout.wrap(list: cell($0).text, width: layout.widths[$0]) }
    let height: Int = cells.map(\.count).max() ?? 1
    var text: String = ""
    for line in 0..<height {
      var pending: String = ""
      for (column, lines) in zip(layout.shown, cells) {
        let place: Int = alignsBottom ? line - (height - lines.count) : line
        let padded: String = pad(
          lines.indices.contains(place) ? lines[place] : "", layout.widths[column], columns[column].alignment)
        let content: String = padded.trimmedEnd
        if !content.isEmpty {
          text += pending + (cell(column).colour.map { style($0, content) } ?? content)
          pending = ""
        }
        pending += TextLayout.spaces(padded.count - content.count + TableLayout.gap)
      }
      text += "\n"
    }
    return text
  }

  /// The cells of a row that have no room in the grid, as indented `title value` pairs.
  private func details(of row: [Cell], _ folded: [Int], _ style: Style) -> String {
    var lines: [String] = []
    for column in folded where !row[column].text.isEmpty {
      let (cell, title): (Cell, String) = (row[column], columns[column].title.lowercased())
      let label: String = title.isEmpty ? "" : style(.dim, title) + " "
      let pair: String = "  " + label + (cell.colour.map { style($0, cell.text) } ?? cell.text)
      if let last: String = lines.last, TextLayout.width(of: last + pair) <= style.width {
        lines[lines.count - 1] += pair
      } else {
        lines += TextLayout.wrap(pair, width: style.width, indent: 4)
      }
    }
    return lines.map { $0 + "\n" }.joined()
  }

  /// The column's cells with room after the point, so that aligning right aligns the points.
  private func padDecimals(_ column: Int) -> [String] {
    let texts = rows.map { $0[column].text }
    guard columns[column].alignment.isNumeric else { return texts }
    let tails = texts.map { text in text.firstIndex(of: ".").map { text.distance(from: $0, to: text.endIndex) } ?? 0 }
    let longest = tails.max() ?? 0
    return zip(texts, tails).map { $0 + String(repeating: " ", count: longest - $1) }
  }

  private func pad(_ text: String, _ width: Int, _ alignment: Alignment) -> String {
    let space: String = TextLayout.spaces(width - TextLayout.width(of: text))
    return alignment == .left ? text + space : space + text
  }
}

extension TextTable.Alignment {
  fileprivate var isNumeric: Bool { self != .left && self != .right }
}

extension String {
  fileprivate var trimmedEnd: String {
    var text = self[...]
    while text.last == " " { text.removeLast() }
    return String(text)
  }
}
