// The sums of DSR-5, and how a gap is divided among days.

import Primitives
public import Wire

/// The late seconds of one day. A second is late for a deadline if the next counted round is further away than that.
public struct OutageDay: Hashable, Sendable, WireCodable {
  /// Whole days since genesis.
  public let number: UInt64
  /// One sum for each of `OutageLimits.deadlines`.
  public private(set) var lateSeconds: [UInt32]

  init(number: UInt64) {
    self.number = number
    lateSeconds = Array(repeating: 0, count: OutageLimits.deadlines.count)
  }

  static func number(of round: RoundNumber) -> UInt64 { round / OutageLimits.daySeconds }

  /// The first day of the window that ends with `day`.
  static func windowStart(endingWith day: UInt64) -> UInt64 { day - min(day, OutageLimits.windowDays - 1) }

  /// What is late for any deadline is late for the shortest.
  var isFlawless: Bool { lateSeconds[0] == 0 }

  /// Adds the late seconds of the gap that fall on this day.
  mutating func add(_ gap: Range<RoundNumber>) {
    let midnight: RoundNumber = number * OutageLimits.daySeconds
    let start: RoundNumber = max(gap.lowerBound, midnight)
    for (place, deadline) in OutageLimits.deadlines.enumerated() where gap.upperBound > deadline {
      let end: RoundNumber = min(gap.upperBound - deadline, midnight + OutageLimits.daySeconds)
      guard end > start else { break }
      lateSeconds[place] += UInt32(end - start)
    }
  }

  /// The window that ends with the day of the gap's end, oldest day first: `known` with the gap added.
  static func window(of known: [OutageDay], adding gap: Range<RoundNumber>) -> [OutageDay] {
    let last: UInt64 = number(of: gap.upperBound)
    return (windowStart(endingWith: last)...last).map { number in
      var day: OutageDay = known.first { $0.number == number } ?? OutageDay(number: number)
      day.add(gap)
      return day
    }
  }

  /// The sums over several days, one for each deadline.
  static func total(of days: [OutageDay]) -> [UInt64] {
    OutageLimits.deadlines.indices.map { place in days.reduce(0) { $0 + UInt64($1.lateSeconds[place]) } }
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(number)
    for sum in lateSeconds { writer.write(sum) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(number: try reader.read())
    guard number <= Self.number(of: ordinalLimit) else { throw reader.invalid("day") }
    for place in lateSeconds.indices {
      lateSeconds[place] = try reader.read()
      guard lateSeconds[place] <= OutageLimits.daySeconds else { throw reader.invalid("late seconds") }
    }
  }
}
