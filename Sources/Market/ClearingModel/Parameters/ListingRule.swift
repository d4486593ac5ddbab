// Which contracts of an underlying there are to be at any time (rules LIST-1 to LIST-3).

public import Ledger
public import Primitives
public import Wire

/// A calendar of expiries and a ladder of strikes around the index.
public struct ListingRule: Hashable, Sendable {
  public var underlying: UnderlyingID
  /// LIST-2: so many of the next days, Fridays, last Fridays of a month and last Fridays of a quarter are expiries.
  public var days: UInt8 = 0
  public var weeks: UInt8 = 0
  public var months: UInt8 = 0
  public var quarters: UInt8 = 0
  /// Of the day, UTC of market time, at which they expire.
  public var hour: UInt8 = 8
  /// LIST-3: strikes on each side of the index, and their distance: at most this part of the index in 1e-6.
  public var strikes: UInt8 = 0
  public var step: Int64 = 0
  /// Price and quantity step of options.
  public var tick: Price = 0
  public var lot: Quantity = 0
  /// Of the future of each expiry; lot 0: there is none.
  public var futureTick: Price = 0
  public var futureLot: Quantity = 0
  /// Instruments of the underlying at which the rule lists no more.
  public var limit: UInt32 = 1_000

  static let maxDays: UInt8 = 14
  static let maxOthers: UInt8 = 12
  public static let maxStrikes: UInt8 = 50
  /// Twelve quarters, and some.
  private static let horizonDays = 1_200

  public init(underlying: UnderlyingID) { self.underlying = underlying }

  /// A rule that asks for nothing ends the one before.
  public var isEmpty: Bool { days == 0 && weeks == 0 && months == 0 && quarters == 0 }

  /// Whether the engine can list by it.
  public var isAcceptable: Bool {
    func fits(_ tick: Price, _ lot: Quantity) -> Bool {
      tick > 0 && tick.isMultiple(of: Limits.pricePerLot) && tick <= Limits.maxPrice
        && (1...Limits.maxOrderQuantity).contains(lot)
    }
    return days <= Self.maxDays && [weeks, months, quarters].allSatisfy { $0 <= Self.maxOthers } && hour < 24
      && strikes <= Self.maxStrikes && (strikes == 0 || (1...500_000).contains(step) && fits(tick, lot))
      && (futureLot == 0 || fits(futureTick, futureLot)) && (strikes > 0 || futureLot > 0)
      && limit <= Limits.maxInstruments
  }

  /// LIST-2: ascending. A day that is several of these counts for all of them.
  public func expiries(after now: Timestamp) -> [Timestamp] {
    var (days, weeks, months, quarters) = (days, weeks, months, quarters)
    var found: [Timestamp] = []
    func take(_ left: inout UInt8, if fits: Bool) -> Bool {
      guard fits, left > 0 else { return false }
      left -= 1
      return true
    }
    let today = Int(max(0, now) / Duration64.day)
    for day in today..<today + Self.horizonDays {
      guard days > 0 || weeks > 0 || months > 0 || quarters > 0 else { break }
      let time = Int64(day) * Duration64.day + Int64(hour) * Duration64.hour
      guard time > now else { continue }
      // 1970 began on a Thursday.
      let isFriday = day % 7 == 1
      let month = CivilDate(daysSince1970: day).month
      let isLast = isFriday && CivilDate(daysSince1970: day + 7).month != month
      let isExpiry = [
        take(&days, if: true), take(&weeks, if: isFriday), take(&months, if: isLast),
        take(&quarters, if: isLast && month % 3 == 0),
      ]
      if isExpiry.contains(true) { found.append(time) }
    }
    return found
  }

  /// LIST-3: the largest of 1, 2 and 5 times a power of ten, at least 0.001 USD, that is within the rule's part of the
  /// index.
  public func distance(at index: Price) -> Price {
    let most = Price(clamping: Int128(index) * Int128(step) / 1_000_000)
    var power = Limits.pricePerLot
    while power <= most / 10 { power *= 10 }
    return [5 * power, 2 * power].first { $0 <= most } ?? power
  }

  /// What there has to be: futures, then the strikes next to the index first, so that a limit cuts off the far ones.
  public func listings(at now: Timestamp, index: Price) -> [Listing] {
    let expiries = expiries(after: now)
    var found: [Listing] = []
    func add(_ kind: InstrumentKind, _ strike: Price, _ tick: Price, _ lot: Quantity) {
      for expiry in expiries {
        guard let id = InstrumentID(underlying: underlying, kind: kind, expiry: expiry, strike: strike) else {
          continue
        }
        found.append(Listing(instrument: id, tick: tick, lot: lot))
      }
    }
    if futureLot > 0 { add(.future, 0, futureTick, futureLot) }
    guard strikes > 0 else { return found }
    let distance = distance(at: index)
    let below = index / distance
    for place in 0..<Int64(strikes) {
      for level in [below - place, below + place + 1] where level > 0 {
        add(.call, level * distance, tick, lot)
        add(.put, level * distance, tick, lot)
      }
    }
    return found
  }
}

extension ListingRule: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(underlying)
    for value in [days, weeks, months, quarters, hour, strikes] { writer.write(value) }
    for value in [step, tick, lot, futureTick, futureLot] { writer.write(value) }
    writer.write(limit)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    underlying = try reader.read()
    days = try reader.read()
    weeks = try reader.read()
    months = try reader.read()
    quarters = try reader.read()
    hour = try reader.read()
    strikes = try reader.read()
    step = try reader.read()
    tick = try reader.read()
    lot = try reader.read()
    futureTick = try reader.read()
    futureLot = try reader.read()
    limit = try reader.read()
  }
}

/// A rule in force.
public struct ListingRuleRecord: TableRecord, Hashable {
  public var rule: ListingRule
  /// Hours of market time since 1970 through which everything is listed.
  public var hour: Int64

  package init(_ rule: ListingRule) {
    self.rule = rule
    hour = -1
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(rule)
    writer.write(hour)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    rule = try ListingRule(from: &reader)
    hour = try reader.read()
  }
}
