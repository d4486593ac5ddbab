// A window on the text of a file that moves forward one row at a time. It knows nothing about headers.

import Platform

final class RowStream {
  /// A place to which `rewind` can return while the window is held.
  struct Mark {
    fileprivate var position: Int
    fileprivate var line: Int
  }

  let path: String
  let limits: CSVLimits
  var separator: UInt8 {
    get { scanner.separator }
    set { scanner.separator = newValue }
  }
  /// While set, the window does not move: the rows end where the buffered text does.
  var isHeld: Bool = false
  /// Called whenever more text has been read.
  var onRead: () -> Void = {}

  /// The current row's first line, from 1, and its number of fields.
  private(set) var line: Int = 0
  private(set) var count: Int = 0

  private let source: any ByteSource
  private var scanner: RowScanner
  private var position: Int = 0
  private var end: Int = 0
  private var nextLine: Int = 1
  private var textBytes: Int = 0
  private var isExhausted: Bool = false

  init(_ source: any ByteSource, path: String, limits: CSVLimits) {
    self.source = source
    self.path = path
    self.limits = limits
    scanner = RowScanner(
      bytes: .allocate(capacity: 4 * (limits.rowBytes + 2)), fields: .allocate(capacity: limits.fields), separator: 0x2c
    )
    scanner.fields.initialize(repeating: Field())
  }

  deinit {
    scanner.bytes.deallocate()
    scanner.fields.deallocate()
  }

  // MARK: Moving

  var mark: Mark { Mark(position: position, line: nextLine) }

  func rewind(to mark: Mark) { (position, nextLine) = (mark.position, mark.line) }

  /// Moves to the start of the next line that has more than spaces and separators. False if there is none.
  func skipEmptyLines() throws(CSVError) -> Bool {
    while true {
      if !isExhausted, end - position < limits.rowBytes + 2 {
        guard !isHeld else { return false }
        try refill()
      }
      guard position < end else { return false }
      guard skipBufferedEmptyLines() else { return true }
    }
  }

  /// The rest of the window, from the start of the next row.
  var ahead: UnsafeBufferPointer<UInt8> { UnsafeBufferPointer(rebasing: scanner.bytes[position..<end]) }

  /// Reads the row that `skipEmptyLines` found.
  func readRow() throws(CSVError) {
    try accept(scanner.scan(from: position, to: rowEnd, isLast: isExhausted && rowEnd == end))
  }

  /// Passes over the line that `skipEmptyLines` found.
  func skipLine() throws(CSVError) {
    try accept(scanner.skipLine(from: position, to: rowEnd, isLast: isExhausted && rowEnd == end))
  }

  /// Reads as much text as the buffer holds. Marks become invalid.
  func refill() throws(CSVError) {
    guard !isExhausted, let base: UnsafeMutablePointer<UInt8> = scanner.bytes.baseAddress else { return }
    base.update(from: base + position, count: end - position)
    (position, end) = (0, end - position)
    let room: Int = scanner.bytes.count - end
    let added: Int = try source.fill(UnsafeMutableRawBufferPointer(start: base + end, count: room))
    isExhausted = added < room
    end += added
    textBytes += added
    guard textBytes <= limits.textBytes else {
      throw CSVError("\(path): the text is longer than the limit of \(ByteSize.format(Int64(limits.textBytes)))")
    }
    onRead()
  }

  private var rowEnd: Int { min(end, position + limits.rowBytes + 2) }

  /// False if there was none. Stops before the last buffered byte, which may be the first half of CR LF.
  private func skipBufferedEmptyLines() -> Bool {
    let (bytes, separator): (UnsafeMutableBufferPointer<UInt8>, UInt8) = (scanner.bytes, scanner.separator)
    let (stop, last): (Int, Int) = (isExhausted ? end : end - 1, end - 1)
    var (place, lineStart, lines): (Int, Int, Int) = (position, position, 0)
    while place < stop {
      let byte: UInt8 = bytes[place]
      place &+= 1
      if RowScanner.endsLine(byte) {
        if byte == RowScanner.carriageReturn, place <= last, bytes[place] == RowScanner.lineFeed { place &+= 1 }
        (lineStart, lines) = (place, lines &+ 1)
      } else if byte != separator, byte != 0x20 {
        break
      }
    }
    position = lineStart
    nextLine += lines
    return lines > 0
  }

  private func accept(_ outcome: RowScanner.Outcome) throws(CSVError) {
    line = nextLine
    switch outcome {
    case .row(let fields, let next, let lines):
      (count, position) = (fields, next)
      nextLine += lines
    case .tooLong(let isInQuotes):
      let limit: String = ByteSize.format(Int64(limits.rowBytes))
      throw error("the row is longer than the limit of \(limit)" + (isInQuotes ? "; is a quote not closed?" : ""))
    case .tooManyFields: throw error("the row has more than the limit of \(limits.fields) fields")
    case .unclosedQuote(let field): throw error("the quote that opens column \(field + 1) is never closed")
    case .textAfterQuote(let field):
      throw error("column \(field + 1) has text after its closing quote; write a quote inside quotes as \"\"")
    }
  }

  // MARK: The current row

  func error(_ text: String, kind: CSVError.Kind = .invalid) -> CSVError {
    CSVError(path: path, line: line, text, kind: kind)
  }

  /// Empty beyond the last field.
  func bytes(_ index: Int) -> UnsafeBufferPointer<UInt8> {
    let field: Field = index < count ? scanner.fields[index] : Field()
    return UnsafeBufferPointer(rebasing: scanner.bytes[field.start..<field.end])
  }

  func text(_ index: Int) -> String {
    let raw: UnsafeBufferPointer<UInt8> = bytes(index)
    guard index < count, scanner.fields[index].isQuoted, raw.contains(RowScanner.quote) else {
      return TextSource.decode(raw)
    }
    var unescaped: [UInt8] = []
    var isEscape: Bool = false
    for byte in raw {
      isEscape = byte == RowScanner.quote && !isEscape
      if !isEscape { unescaped.append(byte) }
    }
    return TextSource.decode(unescaped)
  }

  var texts: [String] { (0..<count).map(text) }

  /// The index of the first field that is not empty, from `start` on.
  func firstFilled(from start: Int = 0) -> Int? {
    var index: Int = start
    while index < count, scanner.fields[index].isEmpty { index += 1 }
    return index < count ? index : nil
  }
}
