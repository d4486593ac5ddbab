// The price range R of the margin scenarios follows the realised volatility of each index (Z4).
//
// The index is sampled once an hour of market time. A new range takes effect one sample later, so a rise comes with an hour's
// notice. The variance decays slowly, so the range falls by less than a point a day.

public import ClearingModel
public import Ledger
import Pricing
public import Primitives
import Rulebook
public import Wire

/// The state of one underlying's adaptive price range. Ranges are in parts per million.
public struct RangeRecord: TableRecord, Hashable {
  /// The market time of the last sample, plus any outage since a rise was announced.
  public private(set) var time: Timestamp
  /// The index at the last sample.
  public private(set) var price: Price
  /// The exponentially weighted mean square of a day's move, in 1e-12.
  public private(set) var variance: Int64
  /// The range in force.
  public private(set) var range: Int64
  /// The range from the next sample on.
  public private(set) var next: Int64

  /// The range is `basePpm` plus this multiple of a day's standard deviation: three quarters of three deviations over two days.
  private static let deviationFactorPpm: Int64 = 3_181_981
  /// A quarter of a fixed range of 30 %.
  private static let basePpm: Int64 = 75_000
  /// The weight of one hour in the variance. After a day, 97 % of all earlier weight is left.
  private static let hourWeightPpm: Int64 = 1_268
  /// The variance of an index that doubles every day, in 1e-12.
  private static let varianceMax: Int64 = 1_000_000_000_000
  private static let hoursPerDay: Int128 = 24

  /// The first sample, as if the index had always moved as much as `range` is meant for.
  init(_ price: Price, at time: Timestamp, range: Int64) {
    self.price = price
    self.time = time
    self.range = range
    next = range
    variance = Self.variance(for: range)
  }

  /// The standard deviation of a day's move that a price range is meant for, in parts per million and rounded up.
  public static func dailyMove(for range: Int64) -> Int64 {
    (max(0, range - basePpm) * Units.onePpm + deviationFactorPpm - 1) / deviationFactorPpm
  }

  private static func variance(for range: Int64) -> Int64 {
    let deviation = dailyMove(for: range)
    return deviation * deviation
  }

  /// Whether `sample` can compute with this record without overflow. Ask it of a record from another network.
  var isPlausible: Bool {
    (0...Limits.latestTime).contains(time) && (0...Limits.maxPrice).contains(price)
      && (0...Self.varianceMax).contains(variance) && min(range, next) >= 0 && max(range, next) <= Units.onePpm
  }

  /// Takes an index from at least an hour after the last sample. The announced range comes into force, and a new one within
  /// `limits` is announced.
  mutating func sample(_ price: Price, at time: Timestamp, within limits: ClosedRange<Int64>) {
    let ppm = Int128(Units.onePpm)
    let ppb = Int128(Units.onePpb)
    let hours = Int128(max(1, (time - self.time) / Duration64.hour))
    // A price that more than doubles counts as one that doubles.
    let movePpb = min(ppb, Int128((price - self.price).magnitude) * ppb / Int128(max(1, self.price)))
    let dailyVariance = movePpb * movePpb / ppm * Self.hoursPerDay / hours
    let weightPpm = min(ppm, hours * Int128(Self.hourWeightPpm))
    variance += Int64((dailyVariance - Int128(variance)) * weightPpm / ppm)
    // Variance beyond the highest range is not remembered, so that the range begins to fall as soon as the market calms.
    variance = min(variance, Self.variance(for: limits.upperBound))

    let deviationPpm = Int64(FixedMath.isqrt(UInt128(max(0, variance))))
    let wanted = Self.basePpm + deviationPpm * Self.deviationFactorPpm / Units.onePpm
    range = next
    next = min(max(wanted, limits.lowerBound), limits.upperBound)
    self.price = price
    self.time = time
  }

  /// Delays the next sample by a span of market time, because a notice does not run during an outage (PERIOD-3).
  mutating func pause(for span: Timestamp) { time = time.saturatingAdding(span) }

  public func encode(to writer: inout WireWriter) {
    for value in [time, price, variance, range, next] { writer.write(value) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    time = try reader.read()
    price = try reader.read()
    variance = try reader.read()
    range = try reader.read()
    next = try reader.read()
  }
}

extension Oracle {
  /// The price range in force for an underlying, in parts per million. It is never below the minimum that the terms set for that
  /// underlying (Z4, RAISE-4).
  public func priceRange(_ underlying: UnderlyingID, under terms: MarketTerms) -> Int64 {
    boundedRange(of: underlying, under: terms) { $0.range }
  }

  /// The price range that comes into force with the next sample.
  public func nextPriceRange(_ underlying: UnderlyingID, under terms: MarketTerms) -> Int64 {
    boundedRange(of: underlying, under: terms) { $0.next }
  }

  private func boundedRange(
    of underlying: UnderlyingID, under terms: MarketTerms, _ range: (RangeRecord) -> Int64
  ) -> Int64 {
    let least = terms.leastPriceRange(of: underlying)
    let most = terms.risk.priceRangeMost
    guard least < most, let record = tables.ranges[FeedKey(underlying)] else { return least }
    return min(max(range(record), least), most)
  }

  /// Samples a trusted index round, if the range is adaptive and an hour of market time has passed since the last sample.
  mutating func samplePriceRange(_ price: Price, at marketTime: Timestamp, of key: FeedKey, under terms: MarketTerms) {
    let least = terms.risk.priceRange
    let most = terms.risk.priceRangeMost
    guard least < most else { return }
    guard var record = tables.ranges[key] else {
      tables.ranges.put(RangeRecord(price, at: marketTime, range: least), for: key)
      return
    }
    guard marketTime - record.time >= Duration64.hour else { return }
    record.sample(price, at: marketTime, within: least...most)
    invariant((least...most).contains(record.next), "a price range was announced outside its limits")
    tables.ranges.put(record, for: key)
  }
}
