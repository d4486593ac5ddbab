// Splits one row into fields (RFC 4180), in place and without allocating.

/// A field's bytes in the reader's buffer, without its quotes and surrounding white space.
struct Field {
  var start: Int = 0
  var end: Int = 0
  /// A doubled quote in it stands for one.
  var isQuoted: Bool = false

  var isEmpty: Bool { start == end }
}

struct RowScanner {
  enum Outcome {
    /// `next` is where the following row starts, `lines` further down.
    case row(count: Int, next: Int, lines: Int)
    case tooLong(isInQuotes: Bool)
    case tooManyFields
    case unclosedQuote(field: Int)
    case textAfterQuote(field: Int)
  }

  static let quote: UInt8 = 0x22
  static let lineFeed: UInt8 = 0x0a
  static let carriageReturn: UInt8 = 0x0d

  let bytes: UnsafeMutableBufferPointer<UInt8>
  let fields: UnsafeMutableBufferPointer<Field>
  var separator: UInt8

  /// Scans the row at `start`. It must end before `end`, unless `isLast` says that the file ends there.
  func scan(from start: Int, to end: Int, isLast: Bool) -> Outcome {
    var position: Int = start
    var lines: Int = 1
    for index in fields.indices {
      position = skipPadding(from: position, to: end)
      var field: Field = Field(start: position, end: position)
      if position < end, bytes[position] == Self.quote {
        guard let close: Int = closingQuote(from: position + 1, to: end, lines: &lines) else {
          return isLast ? .unclosedQuote(field: index) : .tooLong(isInQuotes: true)
        }
        field = Field(start: position + 1, end: close, isQuoted: true)
        while field.start < close, bytes[field.start] <= 0x20 { field.start += 1 }
        position = skipPadding(from: close + 1, to: end)
        guard position == end || endsField(bytes[position]) else { return .textAfterQuote(field: index) }
      } else {
        while position < end, !endsField(bytes[position]) { position &+= 1 }
        field.end = position
      }
      while field.end > field.start, bytes[field.end &- 1] <= 0x20 { field.end &-= 1 }
      fields[index] = field
      guard position < end else {
        return isLast ? .row(count: index + 1, next: end, lines: lines) : .tooLong(isInQuotes: false)
      }
      guard bytes[position] == separator else { return endRow(at: position, end, isLast, count: index + 1, lines) }
      position &+= 1
    }
    return .tooManyFields
  }

  /// Skips the rest of a line without regard to quotes. The result has no fields.
  func skipLine(from start: Int, to end: Int, isLast: Bool) -> Outcome {
    for position in start..<end where Self.endsLine(bytes[position]) {
      return endRow(at: position, end, isLast, count: 0, 1)
    }
    return isLast ? .row(count: 0, next: end, lines: 1) : .tooLong(isInQuotes: false)
  }

  static func endsLine(_ byte: UInt8) -> Bool { byte == lineFeed || byte == carriageReturn }

  private func endsField(_ byte: UInt8) -> Bool { byte == separator || (byte <= 0x0d && Self.endsLine(byte)) }

  private func endRow(at position: Int, _ end: Int, _ isLast: Bool, count: Int, _ lines: Int) -> Outcome {
    var next: Int = position + 1
    if bytes[position] == Self.carriageReturn {
      guard next < end || isLast else { return .tooLong(isInQuotes: false) }
      if next < end, bytes[next] == Self.lineFeed { next += 1 }
    }
    return .row(count: count, next: next, lines: lines)
  }

  /// Spaces and control characters, such as the NULs of a fixed-width export.
  private func skipPadding(from start: Int, to end: Int) -> Int {
    var position: Int = start
    while position < end, bytes[position] <= 0x20, !endsField(bytes[position]) { position &+= 1 }
    return position
  }

  private func closingQuote(from start: Int, to end: Int, lines: inout Int) -> Int? {
    var position: Int = start
    while position < end {
      let byte: UInt8 = bytes[position]
      if byte == Self.quote {
        guard position + 1 < end, bytes[position + 1] == Self.quote else { return position }
        position += 1
      } else if byte == Self.carriageReturn || (byte == Self.lineFeed && bytes[position - 1] != Self.carriageReturn) {
        lines += 1
      }
      position += 1
    }
    return nil
  }
}
