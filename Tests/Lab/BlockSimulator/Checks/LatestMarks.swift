// What a lot of each series was last worth: its mark, or its payoff.

import Clearing
import Primitives

struct LatestMarks {
  private(set) var all: [InstrumentID: Amount] = [:]
  private var settlements: [FeedKey: Price] = [:]

  subscript(series: InstrumentID) -> Amount { all[series] ?? 0 }

  mutating func update(_ instruments: Set<InstrumentID>, after events: [Event], in house: ClearingHouse) {
    for case .expirySettled(let underlying, let expiry, let price, _, _) in events.lazy.map(\.kind) {
      settlements[FeedKey(underlying, expiry)] = price
    }
    for series in instruments {
      let payoff = settlements[FeedKey(series.underlying, series.expiry)].map {
        max(0, series.kind == .put ? series.strike - $0 : $0 - series.strike)
      }
      if let price = payoff ?? house.instrument(series)?.markPrice { all[series] = price / Limits.pricePerLot }
    }
  }
}
