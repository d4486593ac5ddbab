// Finds the header below any titles and comments, and with it the separator.

struct HeaderSearch {
  private static let separators: [UInt8] = Array(",;\t|".utf8)
  /// A line with this many numbers is a row of data, not a title.
  private static let numbersInData: Int = 4

  let rows: RowStream
  /// How many of the wanted columns a header lacks.
  let missing: (CSVHeader) -> Int

  /// Returns the first line that lacks no column and leaves `rows` below it. Otherwise returns the line that lacks the
  /// fewest, or nil if the file has no text.
  func run() throws(CSVError) -> CSVHeader? {
    guard try rows.skipEmptyLines() else { return nil }
    try rows.refill()
    let separators: [UInt8] = try declaredSeparator().map { [$0] } ?? Self.separators
    rows.isHeld = true
    defer { rows.isHeld = false }
    var best: (header: CSVHeader, missing: Int)?
    var firstFault: CSVError?
    var dataLines: [UInt8: Int] = [:]
    var searched: [Int] = []
    while searched.count < rows.limits.headerLines, try rows.skipEmptyLines() {
      let start: RowStream.Mark = rows.mark
      var isBlank: Bool = false
      for separator in separators {
        defer { if best?.missing != 0 { rows.rewind(to: start) } }
        rows.separator = separator
        do throws(CSVError) {
          try rows.readRow()
        } catch {
          if best == nil { firstFault = firstFault ?? error }
          continue
        }
        isBlank = rows.firstFilled() == nil
        if isBlank { break }
        if looksLikeData { dataLines[separator] = dataLines[separator] ?? rows.line }
        var header: CSVHeader = CSVHeader(line: rows.line, fields: rows.texts, separator: separator)
        header.titleLines = searched
        let lacking: Int = missing(header)
        if lacking < best?.missing ?? .max { best = (header, lacking) }
        if lacking == 0 { return try checked(header, dataLine: dataLines[separator]) }
      }
      try rows.skipLine()
      if !isBlank { searched.append(rows.line) }
    }
    if let firstFault, best?.header.names.count ?? 0 <= 1 { throw firstFault }
    return best?.header
  }

  /// Excel's `sep=;` on the first line.
  private func declaredSeparator() throws(CSVError) -> UInt8? {
    let start: [UInt8] = Array(rows.ahead.prefix(6).drop { $0 == RowScanner.quote })
    guard start.count >= 5, start.prefix(3).map({ $0 | 0x20 }) == Array("sep".utf8), start[3] == 0x3d,
      start[4] < 0x80, start[4] != RowScanner.quote, !RowScanner.endsLine(start[4])
    else { return nil }
    try rows.skipLine()
    return start[4]
  }

  private var looksLikeData: Bool {
    let numbers: Int = (0..<rows.count).count { rows.bytes($0).first?.isDigit == true }
    return numbers >= Self.numbersInData && rows.bytes(0).first != 0x23
  }

  /// Skipping such lines as titles would lose rows without a word, for example after `sort` has moved the header.
  private func checked(_ header: CSVHeader, dataLine: Int?) throws(CSVError) -> CSVHeader {
    guard let dataLine, dataLine < header.line else { return header }
    throw CSVError(
      path: rows.path, line: dataLine,
      "this looks like data, but the header is in line \(header.line); move it to the top")
  }
}

extension UInt8 {
  var isDigit: Bool { self &- 0x30 < 10 }
}
