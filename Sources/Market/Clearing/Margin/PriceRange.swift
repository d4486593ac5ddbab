// The price range R of the scenarios (Z4): it follows how much the index moves, up with an hour's notice, and down
// by less than a point a day.

public import Ledger
import Pricing
public import Primitives
public import Wire

/// Where the range of an underlying stands. Ranges are in 1e-6.
public struct RangeRecord: TableRecord, Hashable {
  /// The last index that counted, and its market time plus any outage since a rise was announced.
  public private(set) var time: Timestamp
  public private(set) var price: Price
  /// Weighted mean square of what the index moves in a day, in 1e-12.
  public private(set) var variance: Int64
  /// In force, and from the next index that counts on.
  public private(set) var range: Int64
  public private(set) var next: Int64

  /// 0.75 x 3 deviations of two days, in 1e-6, and a quarter of 30 %.
  private static let (factor, base): (Int64, Int64) = (3_181_981, 75_000)
  /// What an hour weighs, in 1e-6: after a day 97 % of all before are left.
  private static let weight: Int64 = 1_268

  /// As if the index had always moved as much as this range is for.
  init(_ price: Price, at time: Timestamp, range: Int64) {
    (self.price, self.time, self.range, next) = (price, time, range, range)
    variance = Self.variance(for: range)
  }

  /// The standard deviation of a day's move that a price range is meant for, in 1e-6.
  public static func dailyMove(for range: Int64) -> Int64 { (max(0, range - base) * 1_000_000 + factor - 1) / factor }

  private static func variance(for range: Int64) -> Int64 {
    let deviation: Int64 = dailyMove(for: range)
    return deviation * deviation
  }

  /// Whether `follow` can compute with a record that came from another network.
  var isPlausible: Bool {
    (0...ClearingHouse.latestTime).contains(time) && (0...Limits.maxPrice).contains(price)
      && (0...1_000_000_000_000).contains(variance) && min(range, next) >= 0 && max(range, next) <= 1_000_000
  }

  /// An index at least an hour later.
  mutating func follow(_ price: Price, at time: Timestamp, within limits: ClosedRange<Int64>) {
    let passed = max(1, (time - self.time) / Duration64.hour)
    // In 1e-9; a price that more than doubles counts as one that doubles.
    let move = min(1_000_000_000, Int128((price - self.price).magnitude) * 1_000_000_000 / Int128(max(1, self.price)))
    let daily = move * move / 1_000_000 * 24 / Int128(passed)
    let weight = min(1_000_000, Int128(passed) * Int128(Self.weight))
    variance += Int64((daily - Int128(variance)) * weight / 1_000_000)
    // What is beyond the highest range is not remembered either, so that it begins to fall at once.
    variance = min(variance, Self.variance(for: limits.upperBound))
    let deviation = Int64(FixedMath.isqrt(UInt128(max(0, variance))))
    let wanted = Self.base + deviation * Self.factor / 1_000_000
    range = next
    next = min(max(wanted, limits.lowerBound), limits.upperBound)
    (self.price, self.time) = (price, time)
  }

  /// PERIOD-3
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

extension ClearingHouse {
  /// Z4, RAISE-4: in force for an underlying, or its next one, in 1e-6.
  func priceRange(_ underlying: UnderlyingID, _ which: (RangeRecord) -> Int64 = { $0.range }) -> Int64 {
    let (risk, least) = (terms.risk, terms.leastPriceRange(of: underlying))
    guard least < risk.priceRangeMost, let record = tables.ranges[FeedKey(underlying)] else { return least }
    return min(max(which(record), least), risk.priceRangeMost)
  }

  /// After a completed round of an index that is not in doubt (Y5): what two liars say widens no range for weeks.
  mutating func followRange(_ price: Price, at time: Timestamp, of key: FeedKey) {
    let risk = terms.risk
    guard risk.priceRange < risk.priceRangeMost else { return }
    guard var record = tables.ranges[key] else {
      tables.ranges.put(RangeRecord(price, at: time, range: risk.priceRange), for: key)
      return
    }
    guard time - record.time >= Duration64.hour else { return }
    record.follow(price, at: time, within: risk.priceRange...risk.priceRangeMost)
    tables.ranges.put(record, for: key)
  }
}
