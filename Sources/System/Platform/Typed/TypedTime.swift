// Dates and times as people and spreadsheets write them. Text that the program wrote itself is read with `ISO8601.parse`.

public import Primitives

/// Which of day and month comes first in a date such as 03/04/2026.
public enum DateOrder: Sendable {
  case dayFirst
  case monthFirst
  /// A date that is valid both ways is refused.
  case unknown
}

/// A date with an optional time of day and zone, or a Unix time. A time without a zone is UTC.
///
/// `2026-03-27`, `2026-03-27 08:00 UTC`, `2026-03-27T08:00:00+0000`, `27MAR26`, `27 March 2026 8am`, `3/27/2026`,
/// `Fri, 27 Mar 2026 08:00:00 GMT`, `20260327T080000Z`, and `1774598400` in seconds, ms, us or ns.
public struct TypedTime: Hashable, Sendable {
  /// For a date alone, its first instant.
  public let time: Timestamp
  public let hasTimeOfDay: Bool
  /// The order that a numeric date such as 27/03/2026 proves by itself.
  public let evidence: DateOrder

  /// The instant meant by "until" or "to": a date alone includes its whole day.
  public var end: Timestamp { hasTimeOfDay ? time : time.saturatingAdding(Duration64.day - 1) }
  /// The same for a range that does not include its end: a date alone ends at the next midnight.
  public var exclusiveEnd: Timestamp { hasTimeOfDay ? time : time.saturatingAdding(Duration64.day) }

  public init(_ text: some StringProtocol, order: DateOrder = .unknown) throws(TypedValueError) {
    guard text.utf8.count <= 80 else { throw TypedValueError(text, "is too long to be a date or time") }
    let trimmed: String = String(text.trimmed)
    var exact: Timestamp? = ISO8601.parse(trimmed)
    if exact == nil { exact = try Self.unixTime(trimmed) }
    if let exact {
      (time, hasTimeOfDay, evidence) = (exact, true, .unknown)
      return
    }
    var reader: DateReader = DateReader(trimmed)
    (time, hasTimeOfDay, evidence) = try reader.read(order: order)
  }

  /// Whether `instant` is this time, or falls on this day if there is no time of day.
  public func contains(_ instant: Timestamp) -> Bool { instant >= time && instant <= end }

  /// The size gives the unit: from 2001 to 2262, 10 digits are seconds, 13 ms, 16 us and 19 ns.
  private static func unixTime(_ text: String) throws(TypedValueError) -> Timestamp? {
    let whole: Int = text.utf8.prefix(while: \.isASCIIDigit).count
    let hasExponent: Bool = text.utf8.contains { $0 | 0x20 == 0x65 }
    guard hasExponent || [10, 13, 16, 19].contains(whole), let number: TypedNumber = try? TypedNumber(text),
      number.unit.isEmpty, let scale: Int = [10: 9, 13: 6, 16: 3, 19: 0][number.plain().prefix { $0 != "." }.count],
      !number.isNegative
    else { return nil }
    // A spreadsheet saves 1774598400000 as 1.7746E+12, which is half an hour later.
    guard text.utf8.prefix(while: { $0 | 0x20 != 0x65 }).count(where: \.isASCIIDigit) >= 10 else {
      throw TypedValueError(text, "is a Unix time that has lost digits to rounding; write all of them")
    }
    return try number.scaled(by: scale, rounding: .nearest)
  }
}
