// How a perpetual's funding total follows the rounds of its index (PERP-4, PERP-5).
//
// The total moves only together with a usable index, and before the marks are derived from that. The rest of the engine therefore
// sees one new booked mark, and checks margins, ends steps and pays debts as it does after any round. No account is read here.

import Ledger
import Oracle
import Primitives

extension MarketState {
  /// The carry leaves out the expiries of the next week, whose basis is mostly noise, and spans at least two weeks.
  private static let carryStartMin: Timestamp = 7 * Duration64.day
  private static let carrySpanMin: Timestamp = 14 * Duration64.day

  /// Follows a new index of the perpetual's underlying, which replaces `previous`. If that ends a period, it adds the payment to
  /// the total and begins the next. Call it once all rounds of the block are complete, and then measure the book.
  public mutating func accrueFunding(of id: InstrumentID, after previous: FeedRecord?) {
    guard let record = funding[id], record.endedAt == nil, let index = feed(FeedKey(id.underlying)) else { return }
    // The old index must have been usable until this block, and the new one must be usable now.
    let previousStanding = previous.map { PriceStanding(time: $0.time, isInDoubt: $0.isInDoubt) }
    let isUsable = mayAccrueFunding(of: id)
    if !isUsable || !permits(.trade, previousStanding) { funding.voidPeriod(of: id) }
    if let period = record.period, index.round < period.lastRound { return }

    beginPeriod(of: id, at: index)
    if !isUsable { funding.voidPeriod(of: id) }
  }

  /// Whether traders can act on the present index, and it ends a step. Nobody may pay for a time in which they could not leave.
  private func mayAccrueFunding(of id: InstrumentID) -> Bool {
    !block.isHeld && !terms.controls.halts(id.underlying) && pricesPermit(cureUse, for: id)
  }

  /// Pays for the running period, if there is one, and replaces it.
  private mutating func beginPeriod(of id: InstrumentID, at index: FeedRecord) {
    guard var record = funding[id] else { return }
    let before = record.total
    if let period = record.period {
      record.accrue(expectedFundingRate(of: id), on: index.price, over: index.marketTime - period.marketTime)
    }
    record.period = FundingPeriod(from: index)
    funding.store(record, of: id)

    guard record.total != before else { return }
    markedAt = nil
    emit(
      .funding(
        FundingEvent(instrument: id, total: record.total, previous: before, mark: index.price, rate: record.rate)))
  }

  // MARK: The rate

  /// The rate that the running period pays if it ends with the present prices.
  public func expectedFundingRate(of id: InstrumentID) -> FundingRate {
    guard let period = funding[id]?.period, !period.isVoid, let index = feed(FeedKey(id.underlying)) else {
      return .zero
    }
    let premiumPpb = FundingRate.premiumPpb(
      bids: period.leastValue(of: .buy), offers: period.leastValue(of: .sell), index: index.price,
      limitPpm: terms.premiumLimitPpm)
    return FundingRate(carryPpb: carryPpb(of: id.underlying, at: index), premiumPpb: premiumPpb)
  }

  /// The carry between two listed expiries, or zero unless both exist and have usable prices (PERP-5).
  private func carryPpb(of underlying: UnderlyingID, at index: FeedRecord) -> Int64 {
    guard let near = firstForward(of: underlying, from: index.marketTime + Self.carryStartMin),
      let far = firstForward(of: underlying, from: near.expiry + Self.carrySpanMin)
    else { return 0 }
    return FundingRate.carryPpb(from: near, to: far, index: index.price)
  }

  /// The forward of the first expiry that is not before `earliest`. Nil if that one has no usable price.
  private func firstForward(of underlying: UnderlyingID, from earliest: Timestamp) -> FundingRate.Forward? {
    // A perpetual comes after all expiries, and has no feed.
    guard let key = marks.groups.first(where: { $0.key.underlying == underlying && $0.key.expiry >= earliest })?.key,
      let round = feed(key), permits(.trade, priceStanding(of: key))
    else { return nil }
    return (key.expiry, round.price)
  }
}
