// A risk market whose validators lose their option venues, and keep their index.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

extension RiskMarket {
  /// From now on, the validators report no surface of any expiry.
  func loseSurfaces() {
    dead = market.house.genesis.listings.map { FeedKey($0.instrument.underlying, $0.instrument.expiry) }
  }

  /// Loses the surfaces, and reports the index alone until they have this origin. An overdue one takes six hours.
  func carry(until origin: SurfaceOrigin) {
    loseSurfaces()
    price(100_000, rounds: 2)
    guard origin == .overdue else { return }
    price(100_000, every: 6 * 3_600)
    // The gap in the index has begun a grace.
    price(100_000, rounds: 3)
  }

  /// The feed of an instrument's expiry.
  func feed(of id: InstrumentID) throws -> FeedView {
    try #require(market.house.oracle().feeds.first { $0.underlying == "BTC" && $0.expiry == id.expiry })
  }

  func mark(_ id: InstrumentID) throws -> Price { try #require(market.house.instrument(id)?.markPrice) }

  /// A block in which some validators report only a surface for the expiry of `btc`, by default for the present round.
  func reportSurface(forward dollars: Int64, by seats: Range<Int> = 0..<4, roundsLate: Round = 0) {
    let quote = SurfaceQuote(
      underlying: 0, expiry: btc.expiry, forward: usd(dollars),
      volatilities: SurfaceQuote.pillars.map { _ in volatility })
    let observation = Observation(
      round: market.house.round(at: market.time) - roundsLate, prices: [], surfaces: [quote])
    block(Market.validators[seats].map { market.transaction($0, [.observe(observation)]) })
  }

  /// The taker buys signed lots of the legs at their marks, on a firm quote from the maker.
  func takeQuote(_ taker: PublicKey, _ lots: Quantity, _ legs: [ComboLeg]) throws -> RejectionCode? {
    market.nonce += 1
    let quote = FirmQuote(
      chain: Market.chain, signer: maker, taker: AccountID(taker), legs: legs, side: lots > 0 ? .sell : .buy,
      price: try legs.reduce(0) { try $0 + $1.ratio * mark($1.instrument) }, quantity: abs(lots),
      number: Nonce.make(time: market.time, random: market.nonce), expiry: market.time + 30 * second)
    return act(taker, .negotiate([QuoteUse(quote: quote, quantity: abs(lots))]))
  }

  /// Sets the trader's equity to a percentage of the initial margin that it would have after buying signed lots.
  func setEquity(of trader: PublicKey, percent: Int64, after lots: Quantity, _ id: InstrumentID) throws {
    var question = WhatIf()
    question.trades = [WhatIf.Trade(instrument: id, lots: lots)]
    let initial = try market.house.whatIf(AccountID(trader), question).after.margin.initial
    setEquity(of: trader, to: wholeDollars(initial * percent / 100))
  }
}
