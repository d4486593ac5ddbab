// The numbers of one file. `TypedNumber` has the grammar; this adds the file's decimal mark and a fast path.

import Glibc
public import Platform

public struct CSVNumbers {
  public struct Number: Equatable, Sendable {
    public var value: Double
    /// What is written beside it, in lower case: "%", "usd" or "btc". Usually empty.
    public var unit: String = ""
  }

  /// What R, databases and reports write for a missing value.
  private static let placeholders: Set<String> = ["na", "n/a", "null", "none", "-", "\\n"]

  /// The decimal mark of the whole file.
  public private(set) var mark: DecimalMark
  /// The line that proved the mark.
  private var provenIn: Int?
  private let reader: CSVReader

  /// Unless `mark` is given, the first rows of `columns` decide it. If they leave it open, a comma-separated file has
  /// decimal points, and in any other file an ambiguous number is an error.
  public init(_ reader: CSVReader, columns: [Int], mark: DecimalMark = .unknown) {
    self.reader = reader
    self.mark = mark
    reader.preview {
      for column in columns where self.mark == .unknown { _ = try? parse(column) }
    }
    if self.mark == .unknown, reader.isCommaSeparated { self.mark = .point }
  }

  /// A cell of the current row; nil if it is empty or a placeholder such as `NA`.
  public mutating func read(_ column: Int) throws(CSVError) -> Number? {
    let bytes: UnsafeBufferPointer<UInt8> = reader.bytes(column)
    guard !bytes.isEmpty else { return nil }
    if let value: Double = plain(bytes) { return Number(value: value) }
    return try parse(column)
  }

  private mutating func parse(_ column: Int) throws(CSVError) -> Number? {
    let text: String = Self.withLeadingMinus(reader.text(column))
    guard !text.allSatisfy(\.isWhitespace), !Self.placeholders.contains(text.lowercased()) else { return nil }
    let number: TypedNumber
    do {
      number = try TypedNumber(text, mark: mark)
    } catch {
      guard !error.isAmbiguous else { throw ambiguity(column) }
      let isOtherMark: Bool = (try? TypedNumber(text)) != nil
      let origin: String? = isOtherMark ? provenIn.map { ", as in line \($0)" } : nil
      throw reader.error(column: column, error.reason + (origin ?? ""))
    }
    if mark == .unknown {
      if number.evidence != .unknown {
        (mark, provenIn) = (number.evidence, reader.line)
      } else if text.utf8.contains(0x2e) {
        throw ambiguity(column)
      }
    }
    let value: Double = number.double
    guard value.isFinite else { throw reader.error(column: column, "is too large") }
    return Number(value: value, unit: number.unit)
  }

  /// Accounting formats write a negative number as `(1.5)` or `1.5-`.
  private static func withLeadingMinus(_ text: String) -> String {
    guard text.contains(where: \.isNumber) else { return text }
    if text.hasPrefix("("), text.hasSuffix(")") { return "-" + text.dropFirst().dropLast() }
    return text.hasSuffix("-") && text.dropLast().last?.isNumber == true ? "-" + text.dropLast() : text
  }

  private func ambiguity(_ column: Int) -> CSVError {
    reader.error(
      column: column, "is ambiguous: its separator may group thousands or mark decimals", kind: .ambiguousNumber)
  }

  /// Digits with at most one decimal mark, correctly rounded. Nil for any other form.
  private func plain(_ bytes: UnsafeBufferPointer<UInt8>) -> Double? {
    guard mark != .unknown, bytes.count <= 40, bytes[0].isDigit, bytes[bytes.count - 1].isDigit else { return nil }
    let point: UInt8 = mark == .comma ? 0x2c : 0x2e
    var digits: UInt64 = 0
    var divisor: Double = 1
    var isFraction: Bool = false
    for byte in bytes {
      if byte.isDigit {
        digits = digits &* 10 &+ UInt64(byte &- 0x30)
        if isFraction { divisor *= 10 }
      } else {
        guard byte == point, !isFraction else { return nil }
        isFraction = true
      }
    }
    // Both operands are exact, so the quotient is rounded once.
    if bytes.count <= 19, digits <= 1 << 53 { return Double(digits) / divisor }
    return withUnsafeTemporaryAllocation(of: CChar.self, capacity: 41) { text in
      for index in bytes.indices { text[index] = bytes[index] == point ? 0x2e : CChar(bytes[index]) }
      text[bytes.count] = 0
      return text.baseAddress.map { strtod($0, nil) }
    }
  }
}
