// The funding of perpetuals as it is now: the answer of `GET /v1/funding`, and the stream's event.

public import ClearingModel
import Platform
public import Primitives

/// The rates are those of the last period that has ended. Each is a fraction of the index for eight hours, and longs
/// pay a positive one.
public struct FundingRateDocument: Codable, Sendable {
  public var instrument: String
  /// The carry plus the premium.
  public var rate: DecimalText
  /// The interest that dated futures imply.
  public var carry: DecimalText
  /// The part that follows the perpetual's own book.
  public var premium: DecimalText
  /// What one long contract has paid since the listing, in USD.
  public var total: DecimalText
  /// It is also the perpetual's mark. Null while there is none.
  @Nullable public var index: DecimalText?
  /// The first index from this time on ends the running period. Null before the first price, and once trading has ended.
  @Nullable public var periodEnd: TimeText?
  /// When trading stops, if a quorum has announced the perpetual's end.
  @Nullable public var endsAt: TimeText?

  public init(_ view: FundingView, index: Price?, underlyings: [UnderlyingTerms]) {
    instrument = InstrumentName.format(view.instrument, underlyings: underlyings)
    rate = view.rate.text
    carry = fraction(ppb: view.rate.totalPpb - view.rate.premiumPpb)
    premium = fraction(ppb: view.rate.premiumPpb)
    total = money(view.total.perContract)
    self.index = index.map(money)
    periodEnd = view.periodEnd.map { ISO8601.format($0) }
    endsAt = view.endsAt.map { ISO8601.format($0) }
  }
}

public struct FundingRatesDocument: Codable, Sendable {
  public var perpetuals: [FundingRateDocument]
  public var height: UInt64
  public var stateRoot: HashText
  public var consistency: ConsistencyText

  public init(perpetuals: [FundingRateDocument], height: UInt64, stateRoot: String, consistency: String) {
    self.perpetuals = perpetuals
    self.height = height
    self.stateRoot = stateRoot
    self.consistency = consistency
  }
}

/// A perpetual's funding total has changed. No cash moves until a position closes.
package struct FundingEventDocument: Codable, Sendable {
  package var instrument: String
  /// What one long contract has paid with this event, in USD. A short one has received as much.
  package var amount: DecimalText
  /// What one long contract has paid since the listing.
  package var total: DecimalText
  /// The rate of the period that has just ended, as a fraction for eight hours.
  package var rate: DecimalText
  package var markPrice: DecimalText
  package var height: UInt64

  package init(_ event: FundingEvent, height: Height, underlyings: [UnderlyingTerms]) {
    instrument = InstrumentName.format(event.instrument, underlyings: underlyings)
    amount = money(event.total.perContract - event.previous.perContract)
    total = money(event.total.perContract)
    rate = event.rate.text
    markPrice = money(event.mark)
    self.height = height
  }
}

extension FundingRate {
  /// Both parts together, as the API writes them.
  public var text: String { fraction(ppb: totalPpb) }
}

private func fraction(ppb: Int64) -> String { Decimal.format(ppb, scale: FundingText.scale) }
