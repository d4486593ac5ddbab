import Clearing
import Ledger
import Primitives
import Testing

/// The helpers that `OutageAdmissionTests` uses in both the quick and the checked tier.
protocol OutageAdmissionFixture {}

extension OutageAdmissionFixture {
  var alice: PublicKey { Market.alice }
  var future: InstrumentID { Market.future() }

  /// Alice is long one future. She has 900 above her initial margin, which does not cover an add-on of 1,000.
  func squeezed(mostPpm: Int64 = 20_000, excess: Int64 = 900, prepare: (Market) -> Void = { _ in }) -> Market {
    let market = Market.led(daysEarlier: 11, mostPpm: mostPpm, liquidation: LiquidationParameters())
    market.open(1_000, future, at: 100_000)
    prepare(market)
    market.setExcess(of: alice, to: usd(excess))
    market.raiseAddOn()
    return market
  }
}
