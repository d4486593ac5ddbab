import Audits
import Clearing
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct AuctionTests {
  let call = Market.option(100_000)

  func set(_ market: Market, _ state: InstrumentState, _ id: InstrumentID? = nil) -> TransactionOutcome {
    market.act(Market.authority, .setState(id ?? call, state))
  }

  func state(_ market: Market) -> InstrumentState? { market.house.instrument(call)?.state }

  func trades(_ market: Market) -> [TradeEvent] {
    market.result.events.compactMap { if case .trade(let trade) = $0.kind { trade } else { nil } }
  }

  // MARK: PHASE-2

  /// Every price on the tick, tried, on both sides of the mark of 2,505.
  @Test(arguments: [1, 2, 3, 4] as [UInt64])
  func `PHASE-2: the price is the best of all prices by the rule`(_ seed: UInt64) {
    var random = SeededRandom(seed: seed)
    for _ in 0..<40 {
      let market = Market(funds: 100_000_000)
      market.checks = false
      _ = set(market, .auction)
      var orders: [(side: Side, price: Int64, lots: Int64)] = []
      for _ in 0..<(1 + random.below(7)) {
        let side: Side = random.below(2) == 0 ? .buy : .sell
        let order = (side, Int64(2_497 + random.below(16)), Int64(1 + random.below(4)) * 100)
        orders.append(order)
        market.order(side == .buy ? Market.alice : Market.bob, side, call, order.2, at: order.1)
      }
      let mark = market.house.instrument(call)?.markPrice ?? 0
      var best: (volume: Int64, surplus: Int64, prices: [Int64]) = (0, 0, [])
      // Ticks of 0.01 USD.
      for price in stride(from: usd(2_497), through: usd(2_513), by: 10_000) {
        let demand = orders.filter { $0.side == .buy && usd($0.price) >= price }.reduce(0) { $0 + $1.lots }
        let supply = orders.filter { $0.side == .sell && usd($0.price) <= price }.reduce(0) { $0 + $1.lots }
        let (volume, surplus) = (min(demand, supply), demand - supply)
        if volume > best.volume || volume == best.volume && abs(surplus) < abs(best.surplus) {
          best = (volume, surplus, [price])
        } else if volume == best.volume, abs(surplus) == abs(best.surplus) {
          best.prices.append(price)
        }
      }
      let view = market.house.instrument(call)?.auction
      guard best.volume > 0 else {
        #expect(view?.price == nil)
        continue
      }
      let allBuyers = best.prices.allSatisfy { price in
        let demand = orders.filter { $0.side == .buy && usd($0.price) >= price }.reduce(0) { $0 + $1.lots }
        return demand > orders.filter { $0.side == .sell && usd($0.price) <= price }.reduce(0) { $0 + $1.lots }
      }
      let allSellers = best.prices.allSatisfy { price in
        let demand = orders.filter { $0.side == .buy && usd($0.price) >= price }.reduce(0) { $0 + $1.lots }
        return demand < orders.filter { $0.side == .sell && usd($0.price) <= price }.reduce(0) { $0 + $1.lots }
      }
      let near = best.prices.min { abs($0 - mark / 10_000 * 10_000) < abs($1 - mark / 10_000 * 10_000) }
      let expected = allBuyers ? best.prices.max() : allSellers ? best.prices.min() : near
      #expect(view?.price == expected && view?.quantity == best.volume, "\(orders)")
      _ = set(market, .open)
      market.price()
      #expect(trades(market).reduce(0) { $0 + $1.quantity } == best.volume)
      #expect(market.house.checkInvariants().isEmpty)
    }
  }
}
