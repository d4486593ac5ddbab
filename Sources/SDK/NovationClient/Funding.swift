// What the holders of each perpetual pay each other.

import APIModel
import Client
public import FoundationEssentials
public import NovationTypes

/// A perpetual's funding. The rates are fractions of the index for eight hours, and longs pay a positive one.
public struct Funding: Sendable, Hashable {
  /// Such as `BTC-PERP`.
  public let instrument: String
  /// The carry plus the premium, in the last period that has ended.
  public let rate: Double
  /// The interest that dated futures imply.
  public let carry: Double
  /// The part that follows the perpetual's own book.
  public let premium: Double
  /// The dollars that one long contract has paid since the listing.
  public let total: FixedDecimal
  /// When trading stops, if a quorum has announced the perpetual's end.
  public let endsAt: Date?

  init(_ funding: FundingRateDocument) throws(MalformedField) {
    instrument = funding.instrument
    rate = try funding.rate.asDouble
    carry = try funding.carry.asDouble
    premium = try funding.premium.asDouble
    total = try funding.total.asDecimal
    endsAt = try funding.endsAt?.asTime
  }
}

extension NodeClient {
  /// The funding of every listed perpetual.
  public func funding() async throws(NovationError) -> [Funding] {
    try await read(RequestPath("funding")) { (rates: FundingRatesDocument, _) in try rates.perpetuals.map(Funding.init)
    }
  }
}
