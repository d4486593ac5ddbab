// What prices each expiry's contracts. Copying it out of the state is quick, and the pricing can then run on any thread.

import Clearing
import Primitives

struct ExpiryMarkets: Sendable {
  private var sources: [FeedKey: MarkSource] = [:]
  private let fundings: [FundingView]

  init(_ clearing: borrowing ClearingHouse) {
    fundings = clearing.fundings()
    for group in clearing.market.portfolios.marks.groups { sources[group.key] = group.source }
  }

  /// Nil unless the contract is a perpetual.
  func fundingRate(of contract: InstrumentView) -> FundingRate? {
    fundings.first { $0.instrument == contract.id }?.rate
  }

  /// Nil for an expiry without prices.
  func market(of contract: InstrumentView) -> ExpiryMarket? {
    sources[FeedKey(contract.id.underlying, contract.expiry)]?.market(expiry: contract.expiry)
  }
}
