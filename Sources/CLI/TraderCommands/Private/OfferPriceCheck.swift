// Gives the legs of a private trade the guard of orders. Each party is refused a price that is far for its own side.

import ArgumentParser
import BookWallet
import Clearing
import Client
import CommandKit
import Primitives

struct OfferPriceCheck: ParsableArguments {
  enum Party { case member, client }

  @OptionGroup var farPrice: FarPriceFlag
  @OptionGroup var strictness: StrictFlag

  func check(_ legs: [PrivateTrade.Leg], for party: Party, on node: PrivateNode) async throws {
    let deals = legs.map { leg in
      let isBought = (leg.quantity > 0) == (party == .client)
      return PriceLimit(
        binding: isBought ? .buy : .sell, legs: [ComboLeg(instrument: leg.instrument, ratio: 1)], at: leg.price)
    }
    try await farPrice.priceGuard(strictness, at: node.api, terms: node.terms, timeout: node.timeout.duration)?
      .check(deals)
  }
}
