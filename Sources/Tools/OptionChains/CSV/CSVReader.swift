// The CSV reader of the whole program (docs/spec/operations/files.md). It streams a file of any size in a few megabytes of memory.
//
// It is our own because the CSV libraries import full Foundation, which links 47 MB of ICU into the static executable.

import Platform

/// Reads the data rows of a CSV or gzipped CSV file.
///
///     let reader = try CSVReader(path: path)
///     guard let header = try reader.findHeader(missing: { $0.columns(named: "price").isEmpty ? 1 : 0 }) else { ... }
///     while try reader.next() { print(reader.line, reader.text(0)) }
///
/// `CSVNumbers` and `CSVTimes` read the values of the current row.
public final class CSVReader {
  public struct Progress: Sendable {
    public var rows: Int
    /// Read from the file, before decompression.
    public var bytes: Int64
  }

  /// A kind of row below the header that has content but is not data.
  public enum Aside: String, Sendable, CaseIterable {
    case comment, header, units, total
  }

  private static let totalLabels: Set<String> = ["total", "totals", "subtotal", "grandtotal", "sum", "average"]
  private static let spreadsheetErrors: [[UInt8]] =
    ["#N/A", "#REF!", "#VALUE!", "#DIV/0!", "#NUM!", "#NAME?", "#NULL!"].map { Array($0.utf8) }
  private static let previewRows: Int = 1_000

  /// The rows that were skipped, with the first line of each kind.
  public private(set) var asides: [Aside: (count: Int, line: Int)] = [:]
  /// Data rows so far.
  public private(set) var rowCount: Int = 0
  /// Whether a complete row that starts with `#` is data, as in files whose rows have names.
  public var readsHashRows: Bool = false

  private let file: FileSource
  private let rows: RowStream
  private var header: CSVHeader = CSVHeader(line: 0, fields: [], separator: 0x2c)
  private var namesHaveDigit: [Bool] = []
  /// 1 if each row starts with a row number for which the header has no field, as R writes it.
  private var offset: Int = 0
  /// Fields in the first data row.
  private var firstWidth: Int?
  private var asideCount: Int = 0
  /// The first line with a value beyond the last named column.
  private var unnamedLine: Int?

  public init(
    path: String, limits: CSVLimits = CSVLimits(), progress: @escaping (Progress) -> Void = { _ in }
  ) throws(CSVError) {
    file = try FileSource(path: path)
    rows = RowStream(try TextSource.open(file, path: path), path: path, limits: limits)
    rows.onRead = { [unowned self] in progress(Progress(rows: rowCount, bytes: file.consumed)) }
  }

  /// Finds the header and the separator. Call it once, before reading rows.
  /// - Parameter missing: How many of the caller's columns a candidate lacks.
  /// - Returns: The first line that lacks none. If there is no such line, the closest one, below which nothing can be
  ///   read. Nil for a file without text.
  public func findHeader(missing: @escaping (CSVHeader) -> Int) throws(CSVError) -> CSVHeader? {
    guard let found: CSVHeader = try HeaderSearch(rows: rows, missing: missing).run() else { return nil }
    header = found
    namesHaveDigit = found.names.map { $0.utf8.contains(where: \.isDigit) }
    rows.separator = found.separator
    try rows.refill()
    offset = hasRowNumbers() ? 1 : 0
    return found
  }

  /// Moves to the next data row. False at the end of the file.
  public func next() throws(CSVError) -> Bool {
    while try nextFilledRow() {
      if try isAside() { continue }
      try checkWidth()
      rowCount += 1
      guard rowCount <= rows.limits.rows else {
        throw error("the file has more than the limit of \(HumanText.count(Int64(rows.limits.rows))) rows")
      }
      return true
    }
    return false
  }

  /// Visits the first 1,000 rows without consuming them. Call it before `next`, which will report any bad row: here
  /// such a row only ends the visit.
  public func preview(_ visit: () -> Void) {
    holding { while rowCount < Self.previewRows, (try? next()) == true { visit() } }
  }

  /// What has been skipped so far, in sentences.
  public var notes: [String] {
    var notes: [String] = []
    if let first = header.titleLines.first {
      notes.append("skipped \(counted(header.titleLines.count, "line")) above the header, starting at line \(first)")
    }
    for aside in Aside.allCases where aside != .header {
      guard let (count, line) = asides[aside] else { continue }
      notes.append("skipped \(counted(count, "\(aside.rawValue) row")), starting at line \(line)")
    }
    if let unnamedLine { notes.append("ignored values in columns without a name, starting at line \(unnamedLine)") }
    return notes
  }

  // MARK: The current row

  /// The line on which the row starts, from 1.
  public var line: Int { rows.line }

  /// A cell without surrounding quotes and white space. Valid until the next row.
  public func bytes(_ column: Int) -> UnsafeBufferPointer<UInt8> { rows.bytes(column + offset) }

  public func text(_ column: Int) -> String { rows.text(column + offset) }

  public func error(_ text: String) -> CSVError { rows.error(text) }

  /// - Parameter reason: Completes a sentence about the cell: "is not a number".
  public func error(column: Int, _ reason: String, kind: CSVError.Kind = .invalid) -> CSVError {
    let name: String = column < header.names.count ? printable(String(header.names[column].prefix(40))) : ""
    return rows.error("\(name) (column \(column + offset + 1)) \(TypedValueError(text(column), reason))", kind: kind)
  }

  /// Commas separate the fields, so they are unlikely to mark decimals.
  var isCommaSeparated: Bool { header.separator == 0x2c }

  // MARK: Rows that are not data

  private func holding(_ body: () -> Void) {
    let start: RowStream.Mark = rows.mark
    rows.isHeld = true
    body()
    rows.isHeld = false
    rows.rewind(to: start)
    (asides, asideCount, rowCount, firstWidth, unnamedLine) = ([:], 0, 0, nil, nil)
  }

  private func nextFilledRow() throws(CSVError) -> Bool {
    while try rows.skipEmptyLines() {
      let ahead: UnsafeBufferPointer<UInt8> = rows.ahead
      let isComment: Bool = ahead[0] == 0x23 && !Self.spreadsheetErrors.contains { ahead.starts(with: $0) }
      if isComment, readsHashRows, readCompleteRow() { return true }
      // A Markdown fence is left over from pasting.
      guard !isComment, ahead[0] != 0x60 || !ahead.starts(with: "```".utf8) else {
        try rows.skipLine()
        try count(.comment)
        continue
      }
      try rows.readRow()
      if rows.firstFilled() != nil { return true }
    }
    return false
  }

  /// Consumes the next row only if it has the header's fields, and a digit after the first.
  private func readCompleteRow() -> Bool {
    let start = rows.mark
    if (try? rows.readRow()) != nil, rows.count >= header.names.count, rows.firstFilled(from: header.width) == nil,
      (1..<rows.count).contains(where: { rows.bytes($0).contains(where: \.isDigit) })
    {
      return true
    }
    rows.rewind(to: start)
    return false
  }

  private func count(_ aside: Aside) throws(CSVError) {
    asides[aside, default: (0, line)].count += 1
    asideCount += 1
    guard asideCount <= rows.limits.asides else {
      let limit: String = HumanText.count(Int64(rows.limits.asides))
      throw error("the file has more than the limit of \(limit) comments, totals and repeated headers")
    }
  }

  private func isAside() throws(CSVError) -> Bool {
    if isTotal {
      try count(.total)
      return true
    }
    guard !hasNumber else { return false }
    let texts: [String] = rows.texts
    let keys: [String] =
      texts == header.names ? header.keys : CSVHeader(line: line, fields: texts, separator: header.separator).keys
    if keys == header.keys {
      try count(.header)
      return true
    }
    guard keys.sorted() != header.keys.sorted() else {
      throw error("this header orders the columns differently from line \(header.line); split the file here")
    }
    guard rowCount == 0, asides[.units] == nil, rows.count >= header.names.count else { return false }
    try count(.units)
    return true
  }

  private var isTotal: Bool {
    guard let first: Int = rows.firstFilled() else { return false }
    let label: UnsafeBufferPointer<UInt8> = rows.bytes(first)
    let initial: Unicode.Scalar = Unicode.Scalar(label[0] | 0x20)
    guard label.count <= 12, initial == "t" || initial == "s" || initial == "g" || initial == "a" else { return false }
    return Self.totalLabels.contains(CSVHeader.key(rows.text(first)))
  }

  /// Whether a cell has a digit where the header has none, which rules out a header or a row of units.
  private var hasNumber: Bool {
    for index in 0..<rows.count where index >= namesHaveDigit.count || !namesHaveDigit[index] {
      for byte in rows.bytes(index) where byte.isDigit { return true }
    }
    return false
  }

  // MARK: Widths

  private func hasRowNumbers() -> Bool {
    var seen: Int = 0
    var isNumbered: Bool = true
    var previous: Int = -1
    var fillsLastField: Bool = false
    holding {
      while isNumbered, seen < Self.previewRows, (try? nextFilledRow()) == true {
        let number: Int = Int(rows.text(0)) ?? -1
        // Anything as large as a Unix time is data.
        isNumbered = rows.count == header.width + 1 && number > previous && number < 1_000_000_000
        fillsLastField = fillsLastField || rows.firstFilled(from: header.width) != nil
        (seen, previous) = (seen + 1, number)
      }
    }
    return isNumbered && fillsLastField
  }

  /// Empty fields may follow the last column, as many as in the header or in the first row. Any other count means that
  /// values have shifted.
  private func checkWidth() throws(CSVError) {
    let (width, named): (Int, Int) = (rows.count - offset, header.names.count)
    firstWidth = firstWidth ?? width
    if unnamedLine == nil, rows.firstFilled(from: named + offset) != nil { unnamedLine = line }
    if width == named || width == header.width { return }
    if width > named, width == firstWidth, rows.firstFilled(from: named + offset) == nil { return }
    let hint: String = width > named && isCommaSeparated ? "; a value that contains a comma needs quotes" : ""
    throw error("expected \(named) \(header.separatorName)-separated fields, but found \(width)\(hint)")
  }
}
