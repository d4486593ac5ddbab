// The add-on of an underlying, and the pace at which it follows its target (DSR-8).
//
// A review waits for a counted round, so that backdated blocks cannot hold reviews inside an outage, and a long halt
// never causes several steps at once. Stress cancels an announced rise as well as a new one, so the announced rate is
// an upper bound. A lowered maximum acts at once, because that restricts nobody.

public import Ledger
public import Primitives
public import Wire

/// The add-on in force, and the one that is announced. Rates are in ppm of the net delta's value.
public struct AddOnSchedule: Hashable, Sendable, WireCodable {
  public var addOnPpm: Int64
  public var nextAddOnPpm: Int64
  /// The earliest block time of the review at which `nextAddOnPpm` takes effect.
  public var nextAt: Timestamp

  public init(addOnPpm: Int64, nextAddOnPpm: Int64, nextAt: Timestamp) {
    self.addOnPpm = addOnPpm
    self.nextAddOnPpm = nextAddOnPpm
    self.nextAt = nextAt
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(addOnPpm)
    writer.write(nextAddOnPpm)
    writer.write(nextAt)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    addOnPpm = try reader.readPpm()
    nextAddOnPpm = try reader.readPpm()
    nextAt = try reader.read()
  }
}

public struct AddOnRecord: TableRecord, Hashable {
  public private(set) var schedule: AddOnSchedule
  /// The price range (Z4) in ppm at the latest reviews, oldest first. The record's start counts as a review.
  public private(set) var ranges: [Int64]

  init(at time: Timestamp, rangePpm: Int64) {
    schedule = AddOnSchedule(addOnPpm: 0, nextAddOnPpm: 0, nextAt: time.saturatingAdding(OutageLimits.notice))
    ranges = [rangePpm]
  }

  /// Puts the announced rate into force, and announces the next step towards the target.
  mutating func review(targetPpm: Int64, rangePpm: Int64, at time: Timestamp) {
    invariant(time >= schedule.nextAt, "a review before its announced time")
    let isStressed: Bool =
      rangePpm - (ranges.first ?? rangePpm) > OutageLimits.rangeRisePpm && !Mutant.has(.addOnRisesUnderStress)
    let rate: Int64 = isStressed ? min(schedule.addOnPpm, schedule.nextAddOnPpm) : schedule.nextAddOnPpm
    let step: Int64 = Mutant.has(.addOnUnpaced) ? 1_000_000 : OutageLimits.stepPpm
    let next: Int64 = min(max(targetPpm, rate - step), isStressed ? rate : rate + step)
    schedule = AddOnSchedule(addOnPpm: rate, nextAddOnPpm: next, nextAt: time.saturatingAdding(OutageLimits.notice))
    ranges = Array((ranges + [rangePpm]).suffix(OutageLimits.rangeReviews))
  }

  /// PERIOD-3
  mutating func pause(for span: Timestamp) { schedule.nextAt = schedule.nextAt.saturatingAdding(span) }

  /// Cuts both rates to the maximum.
  mutating func limit(toPpm most: Int64) {
    schedule.addOnPpm = min(schedule.addOnPpm, most)
    schedule.nextAddOnPpm = min(schedule.nextAddOnPpm, most)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(schedule)
    writer.write(UInt32(truncatingIfNeeded: ranges.count))
    for range in ranges { writer.write(range) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    schedule = try AddOnSchedule(from: &reader)
    ranges = []
    for _ in 0..<(try reader.readCount(limit: OutageLimits.rangeReviews)) { ranges.append(try reader.readPpm()) }
  }
}

extension WireReader {
  fileprivate mutating func readPpm() throws(WireError) -> Int64 {
    let value: Int64 = try read()
    guard (0...1_000_000).contains(value) else { throw invalid("ppm") }
    return value
  }
}
