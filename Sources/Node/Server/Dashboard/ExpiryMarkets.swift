// What prices each expiry's contracts. Copying it out of the state is quick, and the pricing can then run on any thread.

import Clearing
import Primitives

struct ExpiryMarkets: Sendable {
  private var sources: [FeedKey: MarkSource] = [:]

  init(_ clearing: borrowing ClearingHouse) {
    for group in clearing.market.portfolios.marks.groups { sources[group.key] = group.source }
  }

  /// Nil for an expiry without prices.
  func market(of contract: InstrumentView) -> ExpiryMarket? {
    sources[FeedKey(contract.id.underlying, contract.expiry)]?.market(expiry: contract.expiry)
  }
}
