// Margin between scenarios: worked cases, and the upgrade to it.

import Clearing
import Governance
import Primitives
import Testing

@testable import EngineFixtures

private typealias Legs = [InstrumentID: Quantity]

private let soon = start + 2 * Duration64.hour
private let future = Market.future(expiry: soon)
private let put = Market.option(97_750, .put, expiry: soon)
/// Loses 2,250 at the strike, and nothing in any scenario.
private let hidden: Legs = [future: 1_000, put: 4_000]

/// A market with flat volatility.
private struct Venue {
  let market: Market
  private let expiries: [Timestamp]
  private let volatility: Int64

  init(
    _ ids: some Collection<InstrumentID>, volatility: Int64 = 400_000, version: ProtocolVersion = newestProtocolVersion
  ) {
    var genesis = Market.genesis(liquidation: LiquidationParameters())
    genesis.listings = Set(ids).sorted().map { Listing(instrument: $0, tick: 1_000, lot: 1) }
    (market, self.volatility) = (Market(genesis, priced: false, version: version), volatility)
    expiries = Set(ids.map(\.expiry)).sorted()
    price()
  }

  func price(_ index: Int64 = 100_000) {
    market.time += second
    let flat = SurfaceQuote.pillars.map { _ in volatility }
    let observation = Observation(
      round: market.house.round(at: market.time), prices: [IndexQuote(underlying: 0, price: usd(index))],
      surfaces: expiries.map { SurfaceQuote(underlying: 0, expiry: $0, forward: usd(index), volatilities: flat) })
    market.block(Market.validators.map { market.input(market.transaction($0, [.observe(observation)])) })
  }

  func margin(_ legs: Legs = [:]) throws -> MarginView {
    var question = WhatIf()
    question.trades = legs.map { WhatIf.Trade(instrument: $0, lots: $1) }
    return try market.house.whatIf(AccountID(Market.alice), question).after.margin
  }

  /// Alice buys from Bob at the marks, and withdraws all but a dollar of her excess margin.
  func leverage(_ legs: Legs) throws {
    for (id, lots) in legs.sorted(by: { $0.key < $1.key }) {
      let price = try #require(market.house.instrument(id)?.markPrice)
      market.act(Market.bob, .place(PlaceOrder(instrument: id, side: .sell, quantity: lots, price: price)))
      market.act(Market.alice, .place(PlaceOrder(instrument: id, side: .buy, quantity: lots, price: price)))
      #expect(market.position(Market.alice, id) == lots)
    }
    #expect(withdraw(try margin().excess - usd(1)) == nil)
  }

  func withdraw(_ amount: Amount) -> RejectionCode? {
    market.act(Market.alice, .withdraw(amount: amount, destination: [1])).rejection
  }
}

struct MarginFloorTests {
  @Test func `MARGIN-1: a strike between two scenarios hides no loss`() throws {
    // STOP-1: that strike is within a quarter of the price range.
    let margin = try Venue(hidden.keys).margin(hidden)
    #expect([margin.initial, margin.maintenance, margin.stopLevel ?? 0].allSatisfy { $0 / usd(1) == 2_250 })
  }

  @Test func `MARGIN-1: an order is refused if its fill could lose the equity between scenarios`() throws {
    let venue = Venue(hidden.keys)
    try venue.leverage([put: 4_000])
    venue.market.act(Market.bob, .transfer(to: AccountID(Market.alice), amount: usd(1_500)))
    let order = PlaceOrder(instrument: future, side: .buy, quantity: 1_000, price: usd(100_000))
    #expect(venue.market.act(Market.alice, .place(order)).rejection == .insufficientMargin)
  }

  @Test func `MARGIN-1: worthless options add nothing to the margin of a future`() throws {
    let ticket = Market.option(110_300, expiry: soon)
    let venue = Venue([future, ticket])
    #expect(try venue.margin([future: 1, ticket: 1_000_000]).initial == venue.margin([future: 1]).initial)
  }

  @Test func `MARGIN-1: the floor does not jump when a strike passes a node`() throws {
    let venue = Venue(hidden.keys)
    venue.price(100_001)
    #expect(try (usd(2_251)...usd(2_260)).contains(venue.margin(hidden).initial))
  }

  @Test func `MARGIN-1: a short option has not decayed when an earlier one of that day expires`() throws {
    var legs = Legs()
    for kind in [InstrumentKind.call, .put] {
      legs[Market.option(100_000, kind, expiry: soon)] = 3_390
      legs[Market.option(100_000, kind, expiry: start + 23 * Duration64.hour)] = -1_000
    }
    #expect(try Venue(legs.keys, volatility: 1_000_000).margin(legs).initial > usd(3_900))
  }

  @Test func `MARGIN-2: a fill costs no more than its order reserved, although the scenarios around it gain`() throws {
    let legs: Legs = [
      Market.option(106_200, expiry: soon): 100_000, Market.option(104_500, expiry: soon): -62_000, future: 2_000,
    ]
    let venue = Venue(legs.keys, volatility: 100_000)
    var resting = WhatIf()
    resting.trades = legs.map { WhatIf.Trade(instrument: $0, lots: $1) }
    var filled = resting
    resting.orders = [WhatIf.Order(instrument: future, side: .sell, lots: 500, price: usd(99_000))]
    filled.trades.append(WhatIf.Trade(instrument: future, lots: -500, price: usd(99_000)))
    let excess = try [resting, filled].map {
      try venue.market.house.whatIf(AccountID(Market.alice), $0).after.margin.excess
    }
    #expect(excess[1] >= excess[0])
  }

  @Test func `MARGIN-3: two expiries do not hide each other's losses`() throws {
    let later = soon + Duration64.hour
    let legs = hidden.merging([Market.future(expiry: later): -1_000, Market.option(102_250, expiry: later): 4_000]) {
      $1
    }
    // Each loses about 1,400 to 1,500 by itself, at a weight of one half.
    #expect(try (usd(1_400)...usd(1_600)).contains(Venue(legs.keys).margin(legs).initial))
  }

  @Test func `MARGIN-4: a straddle that expires today needs its value and the haircut`() throws {
    let legs: Legs = [Market.option(102_000, expiry: soon): 1_000, Market.option(102_000, .put, expiry: soon): 1_000]
    #expect(try Venue(legs.keys).margin(legs).initial / usd(1) == 2_040)
  }

  @Test func `MARGIN-5: the upgrade stops withdrawals at once, and calls margin only after the notice`() throws {
    let venue = Venue(hidden.keys, version: 2)
    let market = venue.market
    try venue.leverage(hidden)
    market.upgradeNow()
    let began = market.time
    #expect(market.house.marginNoticeEnd == began + Duration64.day)
    #expect(venue.withdraw(1) == .insufficientMargin)
    #expect(market.house.announcedMaintenance(of: AccountID(Market.alice)).map { $0 / usd(1) } == 1_800)
    market.decide(.parameter(ParameterValue(.marginNoticeSeconds, 5)))
    for _ in 1...4 {
      market.house = restarted(&market.house)
      venue.price()
      #expect(try venue.margin().maintenance < usd(1) && venue.margin().initial > usd(2_250))
    }
    #expect(market.house.statistics.marginCalls == 0 && market.house.marginNoticeEnd == began + 5 * second)
    venue.price()
    #expect(market.house.statistics.marginCalls == 1 && market.house.marginNoticeEnd == nil)
    market.decide(.parameter(ParameterValue(.marginNoticeSeconds, 500)))
    market.block([])
    #expect(market.house.marginNoticeEnd == nil)
  }

  @Test func `MARGIN-7: Cover 2 counts what an account can lose between scenarios`() throws {
    let venue = Venue(hidden.keys, version: 2)
    try venue.leverage(hidden)
    #expect(venue.market.house.stressLoss() == 0)
    venue.market.upgradeNow()
    #expect((usd(2_248)...usd(2_250)).contains(venue.market.house.stressLoss()))
  }

  @Test func `MARGIN-1: a parcel is appraised with the floor`() {
    let positions = hidden.sorted { $0.key < $1.key }.map { MovedPosition(instrument: $0.key, quantity: $0.value) }
    var margin: Amount = 0
    Venue(hidden.keys).market.request { port throws(Rejection) in
      margin = try port.appraise(NetPortfolio(positions: positions, netCash: 0)).initialMargin
    }
    #expect(margin / usd(1) == 2_250)
  }
}
