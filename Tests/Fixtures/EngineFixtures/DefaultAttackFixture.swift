import Clearing
import Ledger
import Primitives
import Testing

/// The helpers that `DefaultAttackTests` uses in both the quick and the checked tier.
protocol DefaultAttackFixture: LiquidationFixture {}

extension DefaultAttackFixture {
  /// Alice has sold a tenth of a contract of each of many options.
  func seller(of strikes: [Int64], _ kinds: [InstrumentKind], funds: Int64, insurance: Int64 = 0) -> (
    market: Market, sold: [InstrumentID]
  ) {
    let sold = strikes.flatMap { strike in kinds.map { Market.option(strike, $0) } }.sorted()
    var genesis = Market.genesis(funds: funds, liquidation: rules(insurance: insurance))
    genesis.listings = sold.map { Listing(instrument: $0, tick: 10_000, lot: 1) }
    genesis.accounts[1].amount = usd(100_000_000)
    let market = Market(genesis)
    market.checks = false
    return (market, sold)
  }

  func trade(
    _ market: Market, _ sold: some Sequence<InstrumentID>, to buyer: PublicKey, lots: Quantity = 100
  ) {
    for (signer, side) in [(buyer, Side.buy), (Market.alice, .sell)] {
      let orders = sold.map { Action.place(PlaceOrder(instrument: $0, side: side, quantity: lots, price: usd(10))) }
      market.submit(market.transaction(signer, orders))
      #expect(market.result.outcomes.first?.errors.isEmpty == true)
    }
  }

  /// Positions that the backstop takes over in each of four rounds, of an account with so many lots of each of six hundred.
  func moves(lots: Quantity) -> [Int] {
    let (market, sold) = seller(of: (0..<300).map { 85_000 + 100 * $0 }, [.call, .put], funds: 20_000 * lots)
    trade(market, sold, to: Market.bob, lots: lots)
    for number in 0..<Limits.maxBackstops {
      let provider = key(1_000 + UInt64(number))
      enrich(market, provider, 5_000_000)
      market.act(provider, .backstop(limit: usd(1_000_000)))
    }
    return (0..<4).map { _ in
      market.price(160_000)
      return market.result.events.count {
        if case .positionMoved(_, let to, _, _, _, _) = $0.kind { to != AccountID(Market.bob) } else { false }
      }
    }
  }
}
