// Decides how a `TextTable` fits a screen. Each step is taken only if the table is still too wide after the one before.

struct TableLayout {
  /// The columns of the grid, in order.
  private(set) var shown: [Int]
  /// The columns that are written as `title value` below each row.
  private(set) var folded: [Int] = []
  /// The optional columns that have values but no room.
  private(set) var hidden: [Int] = []
  private(set) var widths: [Int]

  static let gap: Int = 2
  /// Text is not wrapped narrower than this.
  private static let narrowestText: Int = 28

  private let limit: Int

  /// - Parameter body: The text of the cells, by column.
  init(columns: [TextTable.Column], body: [[String]], width: Int) {
    limit = width
    shown = Array(columns.indices)
    let content: [Int] = body.map { $0.map { TextLayout.width(of: $0) }.max() ?? 0 }
    let natural: [Int] = columns.indices.map { max(TextLayout.width(of: columns[$0].title), content[$0]) }
    widths = natural
    guard excess > 0 else { return }

    if body.first?.isEmpty == false { shown.removeAll { body[$0].allSatisfy { $0.allSatisfy { $0 == " " } } } }
    // Titles may take two lines, and text several.
    let tight: [Int] = columns.indices.map { max(Self.narrowestTitle(columns[$0].title), content[$0]) }
    let tightest: [Int] = columns.indices.map { (column: Int) -> Int in
      guard columns[column].alignment == .left else { return tight[column] }
      let word: Int = body[column].flatMap { $0.split(separator: " ") }.map { TextLayout.width(of: $0) }.max() ?? 0
      return min(tight[column], max(word, Self.narrowestText, Self.narrowestTitle(columns[column].title)))
    }
    widths = tightest
    removeColumns(columns)
    // What room is left goes back to the text, and then to the titles if all of them fit on one line.
    for column in shown { widths[column] = min(tight[column], widths[column] + max(0, -excess)) }
    if shown.reduce(excess, { $0 + natural[$1] - widths[$1] }) <= 0 { widths = natural }
  }

  private var excess: Int { shown.reduce(-Self.gap) { $0 + widths[$1] + Self.gap } - limit }

  /// Lowest priority first. Among equals, a column as wide as a hash goes first, and then the last.
  private mutating func removeColumns(_ columns: [TextTable.Column]) {
    let sizes: [Int] = widths
    func rank(_ column: Int) -> (Int, Int, Int) {
      (columns[column].priority.rawValue, sizes[column] > 40 ? 0 : 1, -column)
    }
    let all: [Int] = shown
    for column in all.sorted(by: { rank($0) < rank($1) }) where excess > 0 && shown.count > 1 {
      // The first column names the row.
      guard column != all.first else { continue }
      shown.removeAll { $0 == column }
    }
    // Removing a wide column may have made room for narrow ones that went before it.
    for column in all.sorted(by: { rank($0) > rank($1) }) where !shown.contains(column) {
      if excess + sizes[column] + Self.gap <= 0 {
        shown = (shown + [column]).sorted()
      } else if columns[column].priority == .optional {
        hidden = (hidden + [column]).sorted()
      } else {
        folded = (folded + [column]).sorted()
      }
    }
  }

  /// The width of a title on two lines.
  private static func narrowestTitle(_ title: String) -> Int {
    let words: [Substring] = title.split(separator: " ")
    return words.indices.map { (cut: Int) -> Int in
      max(
        TextLayout.width(of: words[..<cut].joined(separator: " ")),
        TextLayout.width(of: words[cut...].joined(separator: " ")))
    }.min() ?? 0
  }
}
