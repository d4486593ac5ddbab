// The volatility surfaces of protocol version 1. Each round of an expiry is fitted with an SVI slice (Y1). A slice that allows
// arbitrage (Y2) or jumps (Y3) is rejected, and the last accepted one stays in use.

import ClearingModel
import Ledger
import Pricing
import Primitives
import Rulebook

extension EarlierRules {
  /// How far a slice may lie from the medians at the five inner pillars: one point of volatility (Y2).
  private static let fitErrorMaxPpb: Int64 = Black76.volatilityUnit / 100
  /// The least total volatility of a slice, as a share of the earlier expiry's. Validators may differ by the remaining per cent.
  private static let calendarFloorPercent: Int128 = 99
  /// The unit of `SurfaceQuote.pillars`.
  private static let pillarUnitsPerDeviation: Int128 = 10_000

  /// Fits a slice to a round with `timeLeft` nanoseconds to its expiry, and stores it or the reason for rejecting it.
  @inline(never) static func updateSlice(
    of key: FeedKey, to feed: FeedRecord, timeLeft: Int64, expiries: [FeedKey], under rulebook: Rulebook,
    in oracle: inout Oracle
  ) {
    let jumpLimitPpm = rulebook.terms.risk.surfaceMove
    var record = oracle.tables.surfaces[key] ?? SurfaceRecord()
    let atTheMoneyPpm = feed.volatilities[SurfaceQuote.pillars.count / 2]
    let deviation = Black76.totalVolatility(volatility: atTheMoneyPpm * Units.ppbPerPpm, nanoseconds: timeLeft)
    let slice = SliceFit.slice(feed.volatilities, middle: deviation)
    if let slice {
      record.fault = fault(
        of: slice, for: key, feed, deviation: deviation, timeLeft: timeLeft, expiries: expiries, in: oracle)
    } else {
      record.fault = .shape
    }
    if record.fault == .none, Self.hasJumped(record, to: atTheMoneyPpm, timeLeft: timeLeft, limitPpm: jumpLimitPpm) {
      record.fault = .jump
    }
    // Only the very next round can confirm a jump.
    record.jump = record.fault == .jump ? atTheMoneyPpm : 0
    if record.fault == .none, let slice {
      record.slice = slice
      record.reference = timeLeft
      record.round = feed.round
    }
    oracle.tables.surfaces.put(record, for: key)
  }

  /// The first round after the upgrade from version 1 has no `previous` smile, and is compared with the slice (SURF-6).
  static func fallBackOnSlice(_ previous: inout SmileRecord?, of key: FeedKey, timeLeft: Int64, in oracle: Oracle) {
    guard previous == nil, let slice = oracle.tables.surfaces[key] else { return }
    previous = SmileRecord(slice, left: timeLeft)
  }

  /// The first check that a slice fails (Y2). `deviation` is the total volatility at the forward.
  private static func fault(
    of slice: SVISlice, for key: FeedKey, _ feed: FeedRecord, deviation: Int64, timeLeft: Int64, expiries: [FeedKey],
    in oracle: Oracle
  ) -> SurfaceFault {
    switch slice.rejection() {
    case nil: break
    case .butterfly: return .butterfly
    case .calendar: return .calendar
    case .parameterOutOfRange, .negativeVariance, .wingTooSteep: return .wings
    }
    let logMoneyness = SurfaceQuote.pillars.map {
      Int64(clamping: Int128($0) * Int128(deviation) / Self.pillarUnitsPerDeviation)
    }
    for pillar in SliceFit.inner {
      let total = slice.totalVolatility(logMoneyness: logMoneyness[pillar])
      let fittedPpb = Black76.volatility(totalVolatility: total, nanoseconds: timeLeft) ?? 0
      let medianPpb = feed.volatilities[pillar] * Units.ppbPerPpm
      guard abs(fittedPpb - medianPpb) <= Self.fitErrorMaxPpb else { return .shape }
    }

    guard let earlier = acceptedSlice(before: key, expiries: expiries, in: oracle) else { return .none }
    let earlierTimeLeft = earlier.expiry - feed.marketTime
    // Only from -2 to 2 standard deviations: further out, a slice extrapolates and reflects nobody's quotes.
    for point in logMoneyness.dropFirst().dropLast() {
      let earlierTotal = earlier.record.slice.totalVolatility(
        logMoneyness: point, nanoseconds: earlierTimeLeft, reference: earlier.record.reference)
      let total = slice.totalVolatility(logMoneyness: point)
      guard Int128(total) * 100 >= Int128(earlierTotal) * Self.calendarFloorPercent else { return .calendar }
    }
    return .none
  }

  /// The nearest earlier expiry that has an accepted slice.
  private static func acceptedSlice(
    before key: FeedKey, expiries: [FeedKey], in oracle: Oracle
  ) -> (expiry: Timestamp, record: SurfaceRecord)? {
    for earlier in expiries.reversed() where earlier.underlying == key.underlying && earlier.expiry < key.expiry {
      if let record = oracle.tables.surfaces[earlier], record.isKnown { return (earlier.expiry, record) }
    }
    return nil
  }

  /// Whether the volatility at the forward has moved by more than the limit, and the round before did not say the same (Y3).
  private static func hasJumped(
    _ record: SurfaceRecord, to atTheMoneyPpm: Int64, timeLeft: Int64, limitPpm: Int64
  ) -> Bool {
    guard record.isKnown else { return false }
    let acceptedPpm = record.volatility(0, left: timeLeft) / Units.ppbPerPpm
    if abs(acceptedPpm - atTheMoneyPpm) <= limitPpm { return false }
    let confirmsLastRound = record.jump != 0 && abs(record.jump - atTheMoneyPpm) <= limitPpm
    return !confirmsLastRound
  }
}
