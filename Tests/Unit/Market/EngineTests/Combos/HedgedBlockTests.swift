// Combos and firm quotes in which no leg has the ratio 1, such as ten calls against three futures.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct HedgedBlockTests: ComboFixture {
  private let future: InstrumentID = Market.future()

  private var hedge: [ComboLeg] { [ComboLeg(instrument: future, ratio: 3), ComboLeg(instrument: low, ratio: -10)] }

  private func marks(_ legs: [ComboLeg], in market: Market) -> [Price] {
    legs.map { market.house.instrument($0.instrument)?.markPrice ?? 0 }
  }

  private func net(_ prices: [Price], of legs: [ComboLeg]) -> Price {
    zip(legs, prices).reduce(0) { $0 + $1.0.ratio * $1.1 }
  }

  /// Alice buys 0.1 of the legs on Bob's firm quote.
  private func buy(_ legs: [ComboLeg], at price: Price, in market: Market) -> TransactionOutcome {
    market.nonce += 1
    let quote = FirmQuote(
      chain: Market.chain, signer: Market.bob, taker: AccountID(Market.alice), legs: legs, side: .sell, price: price,
      quantity: 100, number: Nonce.make(time: market.time, random: market.nonce), expiry: market.time + 30 * second)
    return market.act(Market.alice, .negotiate([QuoteUse(quote: quote, quantity: 100)]))
  }

  @Test func `SPREAD-4, RFQ-5: three futures against ten calls share a remainder that neither divides`() {
    let market = Market()
    let marks = marks(hedge, in: market)
    let outcome = buy(hedge, at: net(marks, of: hedge) + 1_000, in: market)
    #expect(outcome.rejection == nil)
    #expect(outcome.fills.map(\.price) == [marks[0] - 3_000, marks[1] - 1_000])
    #expect(market.position(Market.alice, future) == 300 && market.position(Market.alice, low) == -1_000)
    #expect(market.position(Market.bob, future) == -300 && market.position(Market.bob, low) == 1_000)
  }

  @Test(arguments: [[3, -10], [9, 10], [2, -3], [6, -10, 9], [4, 6, -9]] as [[Int64]])
  func `SPREAD-4: the legs add up to every net price exactly`(ratios: [Int64]) {
    let market = Market()
    let legs = zip([future, low, Market.option(110_000)], ratios).map { ComboLeg(instrument: $0, ratio: $1) }
    let marks = marks(legs, in: market)
    for units in Int64(-6)...6 {
      let price = net(marks, of: legs) + units * Limits.pricePerLot
      let outcome = buy(legs, at: price, in: market)
      let prices = outcome.fills.map(\.price)
      #expect(outcome.rejection == nil && net(prices, of: legs) == price, "\(units)")
      #expect(zip(prices, marks).allSatisfy { $0 >= 0 && abs($0 - $1) <= 20 * Limits.pricePerLot }, "\(units)")
    }
  }

  @Test func `RFQ-5: a remainder pushes no leg out of its band`() {
    var rules = TradingRules()
    rules.bandOfIndex = 20_000
    let market = Market(trading: rules)
    let marks = marks(hedge, in: market)
    // The future's band is 2,000 USD wide, which takes 6,000 of the difference.
    let outcome = buy(hedge, at: net(marks, of: hedge) + usd(6_500) + 1_000, in: market)
    #expect(outcome.fills.map(\.price) == [marks[0] + usd(2_000) - 3_000, marks[1] - usd(50) - 1_000])
    #expect(buy(hedge, at: net(marks, of: hedge) + usd(40_000) + 1_000, in: market).rejection == .outsideBand)
  }

  @Test func `SPREAD-1: such legs can be listed, and trade in their own book`() {
    let market = Market()
    let combo = InstrumentID(combo: 1, of: 0)
    #expect(create(market, hedge) == nil && market.house.combo(combo)?.lot == 10)
    market.order(Market.bob, .sell, combo, 100, at: 275_000)
    #expect(market.order(Market.alice, .buy, combo, 100, at: 275_000)?.state == .filled)
    #expect(net(market.result.outcomes[0].fills.map(\.price), of: hedge) == usd(275_000))
  }

  @Test func `SPREAD-1, RFQ-1: before version 7 one leg must have the ratio 1`() {
    let market = Market(Market.genesis(), version: 6)
    #expect(create(market, hedge) == .badTerms)
    #expect(buy(hedge, at: net(marks(hedge, in: market), of: hedge), in: market).rejection == .badTerms)
    let withUnit = [ComboLeg(instrument: future, ratio: 1), ComboLeg(instrument: low, ratio: -3)]
    #expect(buy(withUnit, at: net(marks(withUnit, in: market), of: withUnit), in: market).rejection == nil)
  }
}
