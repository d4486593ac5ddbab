// The margin for smiles that change their shape, what it costs ordinary portfolios, and the upgrade to it.

import Clearing
import Governance
import Primitives
import Testing

@testable import EngineFixtures

private typealias Legs = [InstrumentID: Quantity]

private let nineMonths = start + 273 * Duration64.day
private let middleCall = Market.option(100_000, expiry: nineMonths)
/// It loses little in the forty scenarios, and much when the middle volatility rises alone.
private let butterfly: Legs = [
  Market.future(expiry: nineMonths): 228_000, Market.option(60_000, .put, expiry: nineMonths): 360_000,
  middleCall: -405_000, Market.option(170_000, expiry: nineMonths): 231_000,
]
/// Beside a flat smile of 70 %, its middle is five points lower.
private let hollowSmile: [Int64] = [0, 0, 0, -10_000, -50_000, -10_000, 0, 0, 0]

extension RiskMarket {
  /// Alice holds the butterfly, and has a dollar more than her initial margin.
  fileprivate static func withButterfly(version: ProtocolVersion = newestProtocolVersion) throws -> RiskMarket {
    let venue = RiskMarket(funds: [50_000_000], insurance: 105_000, listing: butterfly.keys.sorted(), version: version)
    venue.volatility = 700_000
    venue.smile = hollowSmile
    venue.price(100_000, rounds: 3)
    for (id, lots) in butterfly.sorted(by: { $0.key < $1.key }) { venue.trade(venue.alice, lots, id) }
    #expect(try venue.withdraw(venue.alice, venue.margin(venue.alice).excess / usd(1) - 1) == nil)
    return venue
  }

  /// Bob's margin with these trades and orders.
  fileprivate func margin(of legs: Legs, orders: [WhatIf.Order] = [], fills: [WhatIf.Trade] = []) throws -> MarginView {
    var question = WhatIf()
    question.trades = legs.map { WhatIf.Trade(instrument: $0, lots: $1) } + fills
    question.orders = orders
    return try market.house.whatIf(AccountID(bob), question).after.margin
  }
}

struct SmileShapeTests: RiskSuite {
  @Test func `MARGIN-8: a butterfly leaves no debt when the middle of its smile rises`() throws {
    let venue = try RiskMarket.withButterfly()
    venue.smile = nil
    venue.price(100_000, rounds: 3)
    #expect(venue.layers.isEmpty && venue.equity(alice) > 0)
  }

  @Test func `MARGIN-8: the initial margin covers every move of the knots that it names`() throws {
    let legs = butterfly.mapValues { $0 / 100 }
    let venue = RiskMarket(listing: legs.keys.sorted())
    func value() -> Amount {
      legs.reduce(0) { $0 + $1.value * (venue.market.house.instrument($1.key)?.markPrice ?? 0) }
    }
    let initial = try venue.margin(of: legs).initial
    let before = value()
    var worst: Amount = 0
    // With nine months left, a volatility of 40 % moves by 4.8 points. These knots lie around the three strikes.
    for signs in 0..<8 {
      let knots = (0..<3).map { signs >> $0 & 1 == 0 ? 48_000 as Int64 : -48_000 }
      venue.smile = [0, 0, 0, 0, 1, 2, 2, 2, 2].map { knots[$0] }
      venue.price(100_000, rounds: 2)
      worst = max(worst, (before - value()) / 1_000)
    }
    #expect((initial / 2...initial).contains(worst))
  }

  @Test func `MARGIN-8: a butterfly in one expiry is no hedge for the opposite one in another`() throws {
    let near = butterfly.mapValues { $0 / 100 }
    var far = Legs()
    for (id, lots) in near {
      let later = InstrumentID(
        underlying: 0, kind: id.kind ?? .future, expiry: id.expiry + Duration64.day, strike: id.strike)
      far[try #require(later)] = -lots
    }
    let both = near.merging(far) { $1 }
    let venue = RiskMarket(listing: both.keys.sorted())
    let alone = try venue.margin(of: near).initial
    #expect(try venue.margin(of: both).initial > alone * 3 / 2)
  }

  @Test func `MARGIN-8: no subset of the open orders costs more by its fills than the orders reserved`() throws {
    let legs = butterfly.mapValues { $0 / 100 }
    let venue = RiskMarket(listing: legs.keys.sorted())
    var orders: [WhatIf.Order] = []
    for (id, lots) in legs.sorted(by: { $0.key < $1.key }) where id.kind != .future {
      let mark = try #require(venue.market.house.instrument(id)?.markPrice)
      orders.append(WhatIf.Order(instrument: id, side: lots > 0 ? .buy : .sell, lots: 500, price: mark + usd(50)))
      if id == middleCall { orders.append(WhatIf.Order(instrument: id, side: .buy, lots: 900, price: mark - usd(50))) }
    }
    let resting = try venue.margin(of: legs, orders: orders)
    #expect(try resting.initial > venue.margin(of: legs).initial)
    for subset in 1..<1 << orders.count {
      let fills = orders.enumerated().filter { subset >> $0.offset & 1 == 1 }.map { _, order in
        WhatIf.Trade(instrument: order.instrument, lots: order.side.sign * order.lots, price: order.price)
      }
      let left = orders.enumerated().filter { subset >> $0.offset & 1 == 0 }.map(\.element)
      #expect(try venue.margin(of: legs, orders: left, fills: fills).excess >= resting.excess)
    }
  }

  @Test func `MARGIN-8: ordinary portfolios need the margin of version 5`() throws {
    let expiry = start + 28 * Duration64.day
    let future = Market.future(expiry: expiry)
    func call(_ strike: Int64) -> InstrumentID { Market.option(strike, expiry: expiry) }
    let put = Market.option(100_000, .put, expiry: expiry)
    let portfolios: [Legs] = [
      [future: 1], [call(100_000): -1], [Market.option(92_000, .put, expiry: expiry): -1, call(111_000): -1],
      [call(100_000): 1, call(110_000): -1], [future: 1, Market.future(expiry: expiry + 28 * Duration64.day): -1],
      [future: 1, call(110_000): -1], [future: 1, put: 1, call(100_000): -1],
    ]
    let margins = try [5, 6].map { (version: ProtocolVersion) in
      let venue = RiskMarket(listing: Set(portfolios.flatMap(\.keys)).sorted(), version: version)
      venue.volatility = 500_000
      venue.price(100_000, rounds: 3)
      return try portfolios.map { try venue.margin(of: $0.mapValues { $0 * 1_000 }) }
    }
    #expect(margins[0] == margins[1])
  }

  @Test func `MARGIN-8: the example of the rulebook`() throws {
    let expiry = start + 30 * Duration64.day + Duration64.hour
    let legs: Legs = [
      Market.option(90_000, expiry: expiry): 7_000, Market.option(100_000, expiry: expiry): -10_000,
      Market.option(110_000, expiry: expiry): 5_000, Market.future(expiry: expiry): -1_700,
    ]
    let venue = RiskMarket(listing: legs.keys.sorted())
    venue.volatility = 500_000
    venue.price(100_000, rounds: 3)
    let margin = try venue.margin(of: legs)
    #expect([margin.initial, margin.maintenance].map(wholeDollars) == [24_492, 17_062])
  }

  @Test func `MARGIN-8, WATCH-1: an account that only the shapes put in breach gets its margin call`() throws {
    let venue = try RiskMarket.withButterfly()
    venue.isReplayed = true
    for middle in stride(from: -40_000 as Int64, through: 0, by: 10_000) {
      venue.smile?[4] = middle
      venue.price(100_000)
      let margin = try venue.margin(alice)
      #expect((venue.stage(alice) != nil) == (margin.equity < margin.maintenance))
    }
    #expect(venue.market.house.statistics.marginCalls == 1)
  }

  @Test func `MARGIN-7, MARGIN-8: the default fund is sized for the shapes from the upgrade on`() throws {
    let venue = try RiskMarket.withButterfly(version: 5)
    let before = venue.market.house.stressLoss()
    venue.upgrade()
    #expect(venue.market.house.stressLoss() > before + usd(500_000))
  }

  // MARK: The upgrade

  @Test func `MARGIN-9: the upgrade stops new risk at once, and liquidates nobody before the notice ends`() throws {
    let venue = try RiskMarket.withButterfly(version: 5)
    venue.market.decide(.parameter(ParameterValue(.marginNoticeSeconds, 4)))
    let before = try venue.margin(alice)
    venue.upgrade()
    let after = try venue.margin(alice)
    #expect(after.initial > 4 * before.initial && after.noticeEnd == venue.market.time + 4 * second)
    #expect(after.maintenance == before.maintenance && after.stopLevel == before.stopLevel)
    #expect(after.announcedMaintenance ?? 0 > 3 * after.equity)
    #expect(venue.order(alice, -1, middleCall) == .insufficientMargin)
    #expect(venue.act(alice, .withdraw(amount: 1, destination: [1])) == .insufficientMargin)

    venue.isReplayed = true
    venue.price(100_000, rounds: 3)
    #expect(venue.market.house.statistics.marginCalls == 0 && venue.turns.isEmpty)
    venue.price(100_000)
    #expect(
      venue.held(alice, middleCall) > -405_000 && venue.layers.isEmpty && venue.market.house.marginNoticeEnd == nil)
  }

  @Test func `MARGIN-9: who pays in the announced margin keeps its positions`() throws {
    let venue = try RiskMarket.withButterfly(version: 5)
    venue.market.decide(.parameter(ParameterValue(.marginNoticeSeconds, 1)))
    venue.upgrade()
    let told = try #require(try venue.margin(alice).announcedMaintenance)
    #expect(venue.act(maker, .transfer(to: AccountID(alice), amount: told - venue.equity(alice) + usd(100))) == nil)
    venue.price(100_000, rounds: 3)
    #expect(try abs(venue.margin(alice).maintenance - told) < usd(100) && venue.margin(alice).noticeEnd == nil)
    #expect(venue.market.house.statistics.marginCalls == 0)
  }

  @Test func `MARGIN-9: during the notice a butterfly can be closed leg by leg, until it has its margin`() throws {
    let venue = try RiskMarket.withButterfly(version: 5)
    venue.upgrade()
    // Half of the middle leg at once would leave her below the maintenance margin that is in force.
    #expect(venue.order(alice, 200_000, middleCall) == .insufficientMargin)
    let legs = butterfly.sorted { $0.key < $1.key }
    for (id, lots) in legs { venue.order(maker, lots, id) }
    for _ in 0..<60 where try venue.margin(alice).excess < 0 {
      for (id, lots) in legs { venue.order(alice, -lots / 50, id) }
      let margin = try venue.margin(alice)
      #expect(margin.equity >= margin.maintenance)
    }
    let margin = try venue.margin(alice)
    #expect(margin.excess >= 0 && margin.noticeEnd != nil && venue.turns.isEmpty)
  }

  @Test func `MARGIN-9: upgrades in quick succession each give their whole notice`() throws {
    let venue = try RiskMarket.withButterfly(version: 3)
    venue.market.decide(.parameter(ParameterValue(.marginNoticeSeconds, 4)))
    venue.upgrade()
    let firstEnd = venue.market.time + 4 * second
    venue.price(100_000, rounds: 2)
    venue.upgrade()
    venue.upgrade()
    #expect(venue.market.house.market.era.keepsOutcomes && venue.market.house.marginNoticeEnd == firstEnd)
    #expect(try venue.margin(alice).announcedMaintenance ?? 0 > 3 * venue.equity(alice))

    venue.isReplayed = true
    venue.price(100_000, rounds: 3)
    #expect(
      venue.market.house.marginNoticeEnd == firstEnd + 2 * second && venue.market.house.statistics.marginCalls == 0)
    venue.price(100_000)
    #expect(venue.market.house.statistics.marginCalls == 1)
  }

  @Test func `MARGIN-9: the rules of version 6 wait for those of version 5`() throws {
    let venue = try RiskMarket.withButterfly(version: 4)
    venue.price(100_000, every: 12)
    let before = try venue.margin(alice)
    venue.upgrade()
    venue.upgrade()
    #expect(venue.market.house.protocolVersion == 6 && !venue.market.house.market.era.keepsOutcomes)
    #expect(try venue.margin(alice) == before)

    // The grace ends in a block that has no prices.
    venue.isReplayed = true
    venue.market.time += 2 * second
    venue.block()
    #expect(
      try venue.margin(alice).initial > 4 * before.initial && venue.margin(alice).maintenance == before.maintenance)
    var fresh = restarted(&venue.market.house)
    #expect(try fresh.account(AccountID(alice))?.margin == venue.margin(alice))
  }

  @Test func `MARGIN-9: the rules and their notice begin only after a batch that is locked across activation`() throws {
    let sealed = SealedMarket(version: 5)
    let from = sealed.market.scheduleUpgrade()
    sealed.queue(sealed.envelope(alice, [futureOrder(.buy, 1)]))
    sealed.market.time += second
    sealed.block(sealed.prices(100_000))
    while sealed.market.height <= from { sealed.block() }
    sealed.restart()
    #expect(sealed.house.protocolVersion == 6 && !sealed.house.market.era.keepsOutcomes)
    #expect(sealed.house.marginNoticeEnd == nil)
    sealed.market.time += second
    sealed.open()
    #expect(sealed.outcomes.map(\.rejection) == [nil] && sealed.house.market.era.keepsOutcomes)
    #expect(sealed.house.marginNoticeEnd == sealed.market.time + Duration64.day)
  }
}
