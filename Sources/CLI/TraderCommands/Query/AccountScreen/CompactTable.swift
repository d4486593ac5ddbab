// A table for a screen that counts its rows.

import Platform

/// Where a `TextTable` would continue a row on further lines, this one gives up columns, so that a row takes one line.
struct CompactTable {
  /// The lines of the titles, and those of each row. There are several only if the essential columns are too wide.
  let heading: [String]
  let rows: [[String]]

  /// - Parameter dispensable: The titles of the columns that may be left out, in the order in which they go.
  init(_ columns: [TextTable.Column], _ cells: [[TextTable.Cell]], dispensable: [String] = [], _ style: Style) {
    var lines: [String] = []
    for count in 0...dispensable.count {
      let kept = columns.indices.filter { !dispensable.prefix(count).contains(columns[$0].title) }
      var table = TextTable(kept.map { columns[$0] })
      for row in cells { table.add(kept.map { $0 < row.count ? row[$0] : "" }) }
      let unlimited = Style(isOn: style.isOn, width: TextLayout.unlimitedWidth, isTerminal: true)
      lines = table.render(style: unlimited).split(separator: "\n").map(String.init)
      if lines.allSatisfy({ TextLayout.width(of: $0) <= style.width }) { break }
    }
    let wrapped = lines.map { TextLayout.wrap($0, width: style.width, indent: 2) }
    heading = wrapped.first ?? []
    rows = Array(wrapped.dropFirst())
  }

  /// The titles and the first rows. Nothing if there is no row.
  func lines(ofFirst count: Int = .max) -> [String] {
    count > 0 && !rows.isEmpty ? heading + rows.prefix(count).joined() : []
  }
}
