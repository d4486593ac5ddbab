// The dates and times of one file. `TypedTime` has the grammar; this adds the file's date order, spreadsheet serial
// dates and a fast path.

public import Platform
public import Primitives

public struct CSVTimes {
  public struct Time: Equatable, Sendable {
    /// For a date alone, its first instant.
    public var time: Timestamp
    public var hasTimeOfDay: Bool = true
  }

  /// Spreadsheets count days from 30 December 1899. These are the years 2000 to 2099.
  private static let serialDays: Range<Double> = 36_526..<73_051
  private static let serialDayOf1970: Double = 25_569

  /// The order of day and month in the whole file.
  public private(set) var order: DateOrder
  private let reader: CSVReader
  /// Neighbouring rows usually repeat a time.
  private var lastText: [UInt8] = []
  private var last: Time?
  /// Expiries recur in any order.
  private var parsed: [[UInt8]: Time] = [:]

  /// Unless `order` is given, the first rows of `columns` decide it. While it is open, an ambiguous date is an error.
  public init(_ reader: CSVReader, columns: [Int], order: DateOrder = .unknown) {
    self.reader = reader
    self.order = order
    reader.preview {
      for column in columns where self.order == .unknown { _ = try? read(column) }
    }
  }

  /// A cell of the current row.
  public mutating func read(_ column: Int) throws(CSVError) -> Time {
    let bytes: UnsafeBufferPointer<UInt8> = reader.bytes(column)
    if let last, lastText.count == bytes.count, lastText.elementsEqual(bytes) { return last }
    if let time: Timestamp = Self.unixTime(bytes) { return Time(time: time) }
    let text = Array(bytes)
    let time: Time = if let known = parsed[text] { known } else { try parse(column) }
    if parsed.count >= 256 { parsed = [:] }
    (parsed[text], lastText) = (time, text)
    last = time
    return time
  }

  private mutating func parse(_ column: Int) throws(CSVError) -> Time {
    let text: String = reader.text(column)
    do {
      let typed: TypedTime = try TypedTime(text, order: order)
      if order == .unknown { order = typed.evidence }
      return Time(time: typed.time, hasTimeOfDay: typed.hasTimeOfDay)
    } catch {
      if let serial: Time = Self.serialDate(text) { return serial }
      throw reader.error(column: column, error.reason, kind: error.isAmbiguous ? .ambiguousDate : .invalid)
    }
  }

  /// Whole seconds, milliseconds, microseconds or nanoseconds, told apart by their length as `TypedTime` does.
  private static func unixTime(_ bytes: UnsafeBufferPointer<UInt8>) -> Timestamp? {
    let unit: Int64
    switch bytes.count {
    case 10: unit = Duration64.second
    case 13: unit = Duration64.millisecond
    case 16: unit = Duration64.microsecond
    case 19: unit = 1
    default: return nil
    }
    var value: UInt64 = 0
    for byte in bytes {
      guard byte.isDigit else { return nil }
      value = value &* 10 &+ UInt64(byte &- 0x30)
    }
    return bytes[0] == 0x30 ? nil : Int64(exactly: value)?.multiplied(by: unit)
  }

  /// Rounded to the second, because a spreadsheet saves too few decimals for more.
  private static func serialDate(_ text: String) -> Time? {
    guard let number: TypedNumber = try? TypedNumber(text), number.unit.isEmpty, serialDays.contains(number.double)
    else { return nil }
    let seconds: Int64 = Int64(((number.double - serialDayOf1970) * 86_400).rounded())
    return Time(time: seconds * Duration64.second, hasTimeOfDay: seconds % 86_400 != 0)
  }
}
