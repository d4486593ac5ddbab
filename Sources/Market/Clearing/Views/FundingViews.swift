// The funding of perpetuals as the API reads it. Nothing here reads an account or an order.

import Governance
import Ledger
import Primitives

extension ClearingHouse {
  /// Nil unless the instrument is a listed perpetual.
  public func funding(of id: InstrumentID) -> FundingView? {
    guard let record = market.funding[id] else { return nil }
    let periodEnd = record.period.map { genesis.time &+ Timestamp(clamping: $0.lastRound) &* Limits.roundLength }
    let ending = MarketSetting(.perpetualSwitch(of: id.underlying), .number(0))
    let notice = market.rulebook.amendments.announced.first { $0.setting == ending }
    return FundingView(
      instrument: id, total: record.total, rate: record.rate, expectedRate: market.expectedFundingRate(of: id),
      periodEnd: periodEnd, premiumLimitPpm: terms.premiumLimitPpm, endsAt: record.endedAt == nil ? notice?.from : nil)
  }

  /// That of every listed perpetual, ascending by underlying.
  public func fundings() -> [FundingView] { market.funding.table.sortedKeys().compactMap(funding) }
}
