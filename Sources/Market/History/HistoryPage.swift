// A range of records that are ordered by time, newest first, and where a page of them begins.

public import Primitives

/// The first record of a page.
public struct HistoryCursor: Hashable, Sendable, CustomStringConvertible {
  public var time: Timestamp
  /// Orders the records of one time.
  public var number: UInt64

  public init(_ time: Timestamp, _ number: UInt64) { (self.time, self.number) = (time, number) }

  /// Reads a `description`.
  public init?(_ text: Substring) {
    let parts = text.split(separator: "-", maxSplits: 1)
    guard parts.count == 2, let time = Timestamp(parts[0]), let number = UInt64(parts[1]) else { return nil }
    self.init(time, number)
  }

  public var description: String { "\(time)-\(number)" }

  /// The end of a key, which sorts the newest first.
  var key: [UInt8] { HistoryKeys.bytes(~UInt64(clamping: time)) + HistoryKeys.bytes(~number) }

  init(key: [UInt8]) {
    self.init(Timestamp(clamping: ~HistoryKeys.lastNumber(of: key.dropLast(8))), ~HistoryKeys.lastNumber(of: key))
  }
}

public struct HistoryPage: Sendable {
  public static let limitMax: Int = 1_000

  public var limit: Int
  /// Both ends count.
  public var since: Timestamp = .min
  public var until: Timestamp = .max
  public var cursor: HistoryCursor?

  public init(limit: Int) { self.limit = limit }

  var first: HistoryCursor { cursor.flatMap { $0.time <= until ? $0 : nil } ?? HistoryCursor(until, .max) }
}
