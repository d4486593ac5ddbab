// The output of an export, as CSV or JSON.

import APIModel
import Platform

/// A column's name, and how a row fills it. JSON keeps numbers apart from text, and has null for an empty cell.
package struct ExportColumn<Row> {
  fileprivate enum Cell {
    case text((Row) -> String?)
    case number((Row) -> UInt64?)
  }

  fileprivate let name: StaticString
  fileprivate let cell: Cell

  package static func text(_ name: StaticString, _ value: @escaping (Row) -> String?) -> ExportColumn {
    ExportColumn(name: name, cell: .text(value))
  }

  package static func number(_ name: StaticString, _ value: @escaping (Row) -> UInt64?) -> ExportColumn {
    ExportColumn(name: name, cell: .number(value))
  }
}

/// Rows that are printed as they come, for there may be any number of them: lines below a heading, or one JSON document
/// with an object for each.
package final class ExportSheet<Row> {
  private let name: String
  /// For JSON they are sorted by name, as all keys are.
  private let columns: [ExportColumn<Row>]
  private let isJSON: Bool
  private var hasRows: Bool = false

  package init(_ name: String, _ columns: [ExportColumn<Row>], isJSON: Bool) {
    self.name = name
    self.columns = isJSON ? columns.sorted { $0.name.description < $1.name.description } : columns
    self.isJSON = isJSON
  }

  /// Prints the rows in one write.
  package func add(_ rows: [Row]) {
    guard !rows.isEmpty else { return }
    var text = heading
    if isJSON { appendObjects(of: rows, to: &text) } else { appendLines(of: rows, to: &text) }
    Terminal.output.write(text)
    hasRows = true
  }

  /// For an export that has no continuation.
  package func end() { Terminal.output.write(heading + (isJSON ? "\n]}\n" : "")) }

  /// Says where the next export goes on.
  package func end(through last: UInt64) {
    Terminal.output.write(
      heading + (isJSON ? "\n], \"through\": \(last), \"next\": \(last &+ 1)}\n" : ""))
    Terminal.error.line("exported through height \(last); continue with --from \(last &+ 1)")
  }

  /// Only before the first row: what is refused at once leaves no half of a document.
  private var heading: String {
    if hasRows { return "" }
    return isJSON ? "{\"\(name)\": [" : columns.map { $0.name.description }.joined(separator: ",") + "\n"
  }

  /// It goes by index, because an iterator over values of a generic type costs as much as writing them.
  private func appendLines(of rows: [Row], to text: inout String) {
    for row in rows {
      for place in columns.indices {
        if place > 0 { text += "," }
        switch columns[place].cell {
        case .text(let read): if let value = read(row) { text += CSV.cell(value) }
        case .number(let read): if let value = read(row) { text += String(value) }
        }
      }
      text += "\n"
    }
  }

  private func appendObjects(of rows: [Row], to text: inout String) {
    var json = JSONBuffer()
    for (place, row) in rows.enumerated() {
      json.removeAll()
      json.open("{")
      for column in columns {
        json.key(column.name)
        switch column.cell {
        case .text(let read): json.string(read(row))
        case .number(let read): json.number(read(row))
        }
      }
      json.close("}")
      text += hasRows || place > 0 ? ",\n" : "\n"
      text += String(decoding: json.bytes, as: UTF8.self)
    }
  }
}

/// RFC 4180, with line feeds. The cells come from a node, so their control characters are replaced.
private enum CSV {
  static func cell(_ text: String) -> String {
    var text = text
    let isPlain: Bool = text.withUTF8 { bytes in bytes.allSatisfy { Self.isPlain($0) } }
    if isPlain { return text }
    guard text.contains(where: { ",\"".contains($0) }) else { return printable(text) }
    return "\"" + printable(text).replacing("\"", with: "\"\"") + "\""
  }

  /// Whether it is printable ASCII that needs no quotes.
  private static func isPlain(_ byte: UInt8) -> Bool {
    byte >= UInt8(ascii: " ") && byte <= UInt8(ascii: "~") && byte != UInt8(ascii: ",") && byte != UInt8(ascii: "\"")
  }
}
