// The output of an export, as CSV or JSON.

import Platform

/// A column's name, and how a row fills it. JSON keeps numbers apart from text, and has null for an empty cell.
struct ExportColumn<Row> {
  let name: String
  let cell: (Row) -> JSONValue

  static func text(_ name: String, _ value: @escaping (Row) -> String?) -> ExportColumn {
    ExportColumn(name: name) { value($0).map(JSONValue.string) ?? .null }
  }

  static func number(_ name: String, _ value: @escaping (Row) -> UInt64?) -> ExportColumn {
    ExportColumn(name: name) { value($0).map(JSONValue.unsigned) ?? .null }
  }
}

/// Rows that are printed as they come, for there may be any number of them: lines below a heading, or one JSON document
/// with an object for each.
final class ExportSheet<Row> {
  private let name: String
  private let columns: [ExportColumn<Row>]
  private let isJSON: Bool
  private var rows = 0

  init(_ name: String, _ columns: [ExportColumn<Row>], isJSON: Bool) {
    (self.name, self.columns, self.isJSON) = (name, columns, isJSON)
  }

  /// Only before the first row: what is refused at once leaves no half of a document.
  private var heading: String { rows > 0 ? "" : isJSON ? "{\"\(name)\": [" : CSV.line(columns.map(\.name)) + "\n" }

  func add(_ row: Row) {
    if isJSON {
      let cells = Dictionary(uniqueKeysWithValues: columns.map { ($0.name, $0.cell(row)) })
      Terminal.output.write(heading + (rows > 0 ? ",\n" : "\n") + JSONText.render(cells, pretty: false))
    } else {
      Terminal.output.write(heading + CSV.line(columns.map { $0.cell(row).scalarText ?? "" }) + "\n")
    }
    rows += 1
  }

  /// For an export that has no continuation.
  func end() { Terminal.output.write(heading + (isJSON ? "\n]}\n" : "")) }

  /// Says where the next export goes on.
  func end(through last: UInt64) {
    Terminal.output.write(
      heading + (isJSON ? "\n], \"through\": \(last), \"next\": \(last &+ 1)}\n" : ""))
    Terminal.error.line("exported through height \(last); continue with --from \(last &+ 1)")
  }
}

/// RFC 4180, with line feeds. The cells come from a node, so their control characters are replaced.
enum CSV {
  static func line(_ cells: [String]) -> String { printable(cells.map(cell).joined(separator: ",")) }

  private static func cell(_ text: String) -> String {
    guard text.contains(where: { ",\"".contains($0) }) else { return text }
    return "\"" + text.replacing("\"", with: "\"\"") + "\""
  }
}
