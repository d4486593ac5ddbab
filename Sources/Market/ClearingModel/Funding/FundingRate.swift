// The rate at which a perpetual's longs pay its shorts, and the formulas of its two parts (PERP-5, PERP-6).
//
// The *carry* is the interest that dated futures imply, so that a perpetual is no cheaper to hold than they are. The *premium*
// follows the perpetual's own book, and pulls its price back to the index.
//
// For example, the index is 100,000. Two forwards that are 73 days apart differ by 1,000, so the carry is 5 % a year. The bids
// pay 20 USD more than the index and the fee, so the premium is 0.02 % for each eight hours. A long contract then pays 4.57 USD
// of carry and 20 USD of premium in eight hours.

import Pricing
public import Primitives
public import Wire

/// Both parts are shares of the mark in parts per billion, and are negative if the shorts pay.
public struct FundingRate: Hashable, Sendable {
  /// The forward of an expiry.
  package typealias Forward = (expiry: Timestamp, price: Price)

  /// The market time that the premium and `totalPpb` are stated for.
  public static let interval: Timestamp = 8 * Duration64.hour
  public static let zero: FundingRate = FundingRate(carryPpb: 0, premiumPpb: 0)

  private static let wholePpb: Int128 = 1_000_000_000
  /// A quarter of the mark in a year.
  private static let carryMaxPpb: Int128 = 250_000_000
  private static let intervalsPerYear: Int64 = Black76.nanosecondsPerYear / interval

  /// For a year.
  public let carryPpb: Int64
  /// For eight hours.
  public let premiumPpb: Int64

  public init(carryPpb: Int64, premiumPpb: Int64) {
    self.carryPpb = carryPpb
    self.premiumPpb = premiumPpb
  }

  /// Both parts together for eight hours, as venues quote it. It is rounded, and no payment is computed from it.
  public var totalPpb: Int64 { premiumPpb.saturatingAdding(carryPpb / Self.intervalsPerYear) }

  /// The difference of two forwards, as a share of the index for each year between them (PERP-5).
  package static func carryPpb(from near: Forward, to far: Forward, index: Price) -> Int64 {
    invariant(near.expiry < far.expiry && index > 0, "a carry needs two expiries in their order, and an index")
    let yearlyDifference = Int128(far.price - near.price) * Int128(Black76.nanosecondsPerYear)
    let carry = yearlyDifference * wholePpb / (Int128(index) * Int128(far.expiry - near.expiry))
    return Int64(min(max(carry, -carryMaxPpb), carryMaxPpb))
  }

  /// What the bids pay beyond the index less what the offers give away, as a share of the index (PERP-6).
  package static func premiumPpb(bids: Price, offers: Price, index: Price, limitPpm: Int64) -> Int64 {
    let premium = Int128(bids - offers) * wholePpb / Int128(index)
    let limit = Mutant.has(.premiumUnlimited) ? wholePpb : Int128(limitPpm) * 1_000
    return Int64(min(max(premium, -limit), limit))
  }

  /// What a long contract pays in so much market time, in millionths of the unit of a price. It is cut towards zero (PERP-4).
  func payment(on mark: Price, over elapsed: Timestamp) -> Int128 {
    // With the limits of a price and of the rate, each product stays within 128 bits for a span of 50 days. A period that counts
    // spans at most 15 seconds, which is 18 days on the fastest clock.
    let markTimesSpan = Int128(mark) * Int128(min(max(0, elapsed), 50 * Duration64.day))
    let carry = markTimesSpan * Int128(carryPpb) / Int128(Black76.nanosecondsPerYear)
    let premium = markTimesSpan * Int128(premiumPpb) / Int128(Self.interval)
    return (carry + premium) / (Self.wholePpb / 1_000_000)
  }
}

extension FundingRate: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(carryPpb)
    writer.write(premiumPpb)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(carryPpb: try reader.read(), premiumPpb: try reader.read())
  }
}
