import Clearing
import Ledger
import Primitives
import Testing
import Wire

/// The helpers that `LiquidationTests` uses in both the quick and the checked tier.
protocol LiquidationFixture {}

extension LiquidationFixture {
  var call: InstrumentID { Market.option(100_000) }
  var alice: AccountID { AccountID(Market.alice) }

  func rules(insurance: Int64 = 0, capital: Int64 = 0) -> LiquidationParameters {
    var rules = LiquidationParameters()
    rules.insurance = usd(insurance)
    rules.houseCapital = usd(capital)
    return rules
  }

  func short(
    _ rules: LiquidationParameters, lots: Quantity = 1_000, funds: Int64 = 30_000
  ) -> Market {
    let market = Market(Market.genesis(funds: funds, liquidation: rules))
    market.order(Market.alice, .sell, call, lots, at: 2_000)
    market.order(Market.bob, .buy, call, lots, at: 2_000)
    #expect(market.position(Market.alice, call) == -lots)
    return market
  }

  func enrich(_ market: Market, _ key: PublicKey, _ dollars: Int64) {
    market.act(
      Market.custodian,
      .deposit(
        Deposit(
          account: AccountID(key), amount: usd(dollars), reference: Digest(words: (key.words.3, UInt64(dollars), 1, 0)))
      ))
  }

  func stages(_ market: Market) -> [LiquidationStage] {
    market.result.events.compactMap { if case .liquidation(let event) = $0.kind { event.stage } else { nil } }
  }
}
