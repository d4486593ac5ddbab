// What the API may ask about the funding of a perpetual.

public import Primitives

public struct FundingView: Hashable, Sendable {
  public let instrument: InstrumentID
  public let total: FundingTotal
  /// The rate of the last period that has ended.
  public let rate: FundingRate
  /// The rate that the running period would pay if it ended now.
  public let expectedRate: FundingRate
  /// The real time from which an index ends the running period. Nil before the first period, and once trading has ended.
  public let periodEnd: Timestamp?
  /// The most that the premium can be for eight hours, in either direction.
  public let premiumLimitPpm: Int64
  /// The real time at which trading ends, while the notice of that is running (PERP-9).
  public let endsAt: Timestamp?

  package init(
    instrument: InstrumentID, total: FundingTotal, rate: FundingRate, expectedRate: FundingRate, periodEnd: Timestamp?,
    premiumLimitPpm: Int64, endsAt: Timestamp?
  ) {
    self.instrument = instrument
    self.total = total
    self.rate = rate
    self.expectedRate = expectedRate
    self.periodEnd = periodEnd
    self.premiumLimitPpm = premiumLimitPpm
    self.endsAt = endsAt
  }
}
