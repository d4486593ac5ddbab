import Clearing
import Ledger
import Pricing
import Primitives
import Testing

/// The helpers that `SettlementMarkTests` uses in both the quick and the checked tier.
protocol SettlementMarkFixture {}

extension SettlementMarkFixture {
  var future: InstrumentID { Market.future() }

  /// Alice has 22,000 and is long one future from 100,000. The index has been 100,000 until `left` seconds before the expiry.
  func market(
    version: ProtocolVersion = newestProtocolVersion, left: Int64, trading: TradingRules = TradingRules()
  ) -> Market {
    var genesis: MarketGenesis = Market.genesis(liquidation: LiquidationParameters(), trading: trading)
    genesis.accounts[0].amount = usd(22_000)
    let market: Market = Market(genesis, version: version)
    market.order(Market.bob, .sell, future, 1_000, at: 100_000)
    #expect(market.order(Market.alice, .buy, future, 1_000, at: 100_000)?.state == .filled)
    market.time = Market.friday - 1_900 * second
    while market.time < Market.friday - left * second {
      market.price(after: min(10 * second, Market.friday - left * second - market.time))
    }
    return market
  }

  func mark(_ market: Market, _ id: InstrumentID) -> Price? { market.house.instrument(id)?.markPrice }

  func wasLiquidated(_ market: Market) -> Bool { market.house.statistics.liquidations > 0 }
}
