// The rows of a file of moves or portfolios: CSV with two columns of text and three of numbers
// (docs/stress-tests.md).

import OptionChains
import Platform
import Stress

struct RiskFile {
  private let path: String
  private let reader: CSVReader
  private let header: CSVHeader
  private let columns: [String: Int]
  private let warn: (String) -> Void
  private var numbers: CSVNumbers
  private var spellings: SimilarNames = SimilarNames()

  /// Every column is required, so that a misspelt one cannot pass for an empty one.
  init(_ path: String, texts: [String], numbers: [String], warn: @escaping (String) -> Void) throws {
    let names = texts + numbers
    let reader = try CSVReader(path: path)
    reader.readsHashRows = true
    guard let header = try reader.findHeader(missing: { header in names.count { header.columns(named: $0).isEmpty } })
    else { throw CSVError("\(path) is empty") }
    var columns: [String: Int] = [:]
    for name in names {
      let found = header.columns(named: name)
      guard found.count == 1 else {
        let fault = "the header has \(found.isEmpty ? "no" : "more than one") column \(name)"
        throw CSVError(path: path, line: header.line, "\(fault); it needs \(names.joined(separator: ", "))")
      }
      columns[name] = found[0]
    }
    (self.path, self.reader, self.header, self.columns) = (path, reader, header, columns)
    self.warn = warn
    let unused = header.names(besides: Array(columns.values))
    if !unused.isEmpty { warn("\(path):\(header.line): columns not used: \(unused.joined(separator: ", "))") }
    for name in numbers.compactMap({ columns[$0] }).map({ header.names[$0] })
    where name.contains(where: { "([".contains($0) }) && !name.contains("%") {
      warn("\(path):\(header.line): the unit in \"\(printable(String(name.prefix(40))))\" is not used")
    }
    self.numbers = CSVNumbers(reader, columns: numbers.compactMap { columns[$0] })
  }

  /// Totals and rows of units are refused, because here they may be meant as data. Other skipped lines get a warning.
  func next() throws -> Bool {
    let hasRow = try reader.next()
    if let line = reader.asides[.total]?.line {
      throw CSVError(path: path, line: line, "the row looks like a total; remove or rename it")
    }
    if let line = reader.asides[.units]?.line { throw CSVError(path: path, line: line, "the row has no numbers") }
    guard reader.rowCount > 0 else { throw CSVError(path: path, line: header.line, "no rows follow the header") }
    if hasRow, reader.text(0).hasPrefix("#") {
      warn(reader.error(column: 0, "is read as a name, not as a comment").description)
    }
    if !hasRow { for note in reader.notes { warn("\(path): \(note)") } }
    return hasRow
  }

  func error(_ column: String, _ reason: String) -> CSVError { reader.error(column: place(column), reason) }

  func text(_ column: String) -> String { reader.text(place(column)) }

  mutating func name(_ column: String) throws -> String {
    let name = text(column).split(whereSeparator: \.isWhitespace).joined(separator: " ")
    guard (1...StressMove.nameMax).contains(name.utf8.count) else {
      throw error(column, "must be a name of 1 to \(StressMove.nameMax) bytes")
    }
    if let other = spellings.add(name) {
      warn(
        error(column, "is a separate \(column) from \"\(printable(other))\"; spell them alike to join them").description
      )
    }
    return name
  }

  /// Nil for an empty cell.
  mutating func number(_ column: String, in range: ClosedRange<Double>) throws -> Double? {
    guard let number = try numbers.read(place(column)) else { return nil }
    guard number.unit.isEmpty, range.contains(number.value) else {
      throw error(column, "must be a plain number from \(Int(range.lowerBound)) to \(Int(range.upperBound))")
    }
    return number.value
  }

  /// A percentage, or a fraction whose size is below `bareLimit`, in 1e-6. Nil for an empty cell.
  mutating func share(_ column: String, in range: ClosedRange<Int64>, bareLimit: Double) throws -> Int64? {
    guard let number = try numbers.read(place(column)) else { return nil }
    let isPercent = number.unit == "%" || number.unit.isEmpty && header.names[place(column)].contains("%")
    guard isPercent || number.unit.isEmpty && abs(number.value) < bareLimit,
      let share = Int64(exactly: (number.value * (isPercent ? 1e4 : 1e6)).rounded()), range.contains(share)
    else {
      throw error(
        column, "must be from \(range.lowerBound / 10_000)% to \(range.upperBound / 10_000)%, with a percent sign")
    }
    return share
  }

  private func place(_ column: String) -> Int { columns[column] ?? 0 }
}
