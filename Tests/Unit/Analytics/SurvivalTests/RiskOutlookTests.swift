// The outlook of an account's screen, against what-if queries and against payoffs that can be worked out by hand.

import Clearing
import Foundation
import Primitives
import Survival
import Testing

@testable import SurvivalFixtures

@Suite struct RiskOutlookTests {
  private func outlooks(_ venue: Venue) throws -> [RiskOutlook] {
    RiskOutlook.all(of: try #require(venue.house.portfolio(of: venue.account)), pause: {})
  }

  private func scenario(_ legs: [Leg], volatility: Int64 = 800_000) throws -> MarginScenario {
    try #require(try outlooks(Venue(legs, volatility: volatility)).first?.scenario)
  }

  private func buffer(_ margin: MarginView, above level: RiskOutlook.Level) -> Amount {
    margin.equity
      - (level == .initial ? margin.initial : level == .maintenance ? margin.maintenance : margin.stopLevel ?? .max)
  }

  @Test func `It stops at whichever pause throws`() throws {
    let venue = try Venue([.future(1)])
    try venue.setBuffer(.liquidation, to: 20_000)
    let portfolio = try #require(venue.house.portfolio(of: venue.account))
    var all = 0
    _ = RiskOutlook.all(of: portfolio) { all += 1 }
    try #require(all > 50)
    for last in [1, all / 2, all] {
      var pauses = 0
      #expect(throws: CancellationError.self) {
        try RiskOutlook.all(of: portfolio) {
          pauses += 1
          if pauses == last { throw CancellationError() }
        }
      }
      #expect(pauses == last)
    }
  }

  @Test func `One future meets each level where its margin, which falls with the price, says`() throws {
    let venue = try Venue([.future(1)])
    try venue.setBuffer(.liquidation, to: 20_000)
    let outlook = try #require(try outlooks(venue).first)
    #expect(outlook.scenario?.kind == .move(-180_000, .unchanged) && outlook.scenario?.loss == usd(18_000))
    #expect(outlook.limits.map(\.level) == [.initial, .maintenance, .stop])
    // Equity is the price less 80,000, and each level a share of the price.
    for (limit, share) in zip(outlook.limits, [0.1905, 0.14925, 0.04975]) {
      #expect(abs(Double(try #require(limit.fall)) / 1e6 - 80_000 / (1 - share)) < 10 && limit.rise == nil)
    }
    #expect(outlook.today == outlook.atExpiry && outlook.today.allSatisfy { $0.value == $0.price - usd(80_000) })
  }

  @Test(arguments: 1...6 as ClosedRange<UInt64>)
  func `No move before a limit breaches its level, and a move just beyond it does`(seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    let legs = [80_000.0, 95_000, 105_000, 120_000].map { strike in
      let contracts = Double(random.between(1, 3)) * (random.below(3) == 0 ? 1 : -1)
      let life = random.between(2, 40) * Duration64.day
      return random.below(2) == 0 ? Leg.call(strike, contracts, life: life) : Leg.put(strike, contracts, life: life)
    }
    let venue = try Venue(legs + [.future(-5, underlying: 1)])
    try venue.setBuffer(.liquidation, to: Double(try venue.margin().initial) / 1e6 * 1.2)
    let all = try outlooks(venue)
    #expect(all.map(\.underlying) == [0, 1] && all[1].limits.allSatisfy { $0.rise != nil })
    for outlook in all {
      func margin(at move: Double) throws -> MarginView { try venue.margin(after: move, of: outlook.underlying) }
      for limit in outlook.limits {
        for (price, furthest) in [(limit.fall, log(0.01)), (limit.rise, log(10.0))] {
          let move = price.map { log(Double($0) / Double(outlook.index)) } ?? furthest
          for share in [0.2, 0.5, 0.8, 0.99] { #expect(buffer(try margin(at: move * share), above: limit.level) >= 0) }
          if price != nil { #expect(buffer(try margin(at: move * 1.01), above: limit.level) < 0) }
        }
      }
      for point in outlook.today {
        #expect(point.value == (try margin(at: log(Double(point.price) / Double(outlook.index))).equity))
      }
    }
  }

  @Test func `A level that equity is below has no limits, and the lower ones keep theirs`() throws {
    let venue = try Venue([.future(1)])
    try venue.setBuffer(.liquidation, to: 16_000)
    #expect(try outlooks(venue)[0].limits.map { $0.fall != nil } == [false, true, true])
    #expect(try outlooks(venue)[0].limits.map(\.isBreached) == [true, false, false])
  }

  @Test func `At the first expiry its options are worth their payoffs, and later ones keep a time value`() throws {
    let week = 7 * Duration64.day
    let spread = try Venue([.call(101_234, 2, life: week), .put(93_000, -1, life: week)])
    let cash = try spread.house.whatIf(spread.account, WhatIf()).before.cash
    let outlook = try outlooks(spread)[0]
    #expect(outlook.expiry == Venue.start + week)
    #expect(Set(outlook.atExpiry.map(\.price)).isSuperset(of: [usd(101_234), usd(93_000)]))
    for point in outlook.atExpiry {
      let payoff = 2 * max(0, point.price - usd(101_234)) - max(0, usd(93_000) - point.price)
      // Each of the 3,000 lots may be rounded by a millionth of a dollar.
      #expect(abs(point.value - cash - payoff) <= 3_000)
    }

    let calendar = try Venue([.call(100_000, -1, life: week), .call(100_000, 1)])
    let calendarCash = try calendar.house.whatIf(calendar.account, WhatIf()).before.cash
    let peak = try #require(try outlooks(calendar)[0].atExpiry.max { $0.value < $1.value })
    // Black's price of a call at the money with 23 days left, at a volatility of 80 %.
    let later = 100_000 * erf(0.8 * (23.0 / 365).squareRoot() / 8.0.squareRoot())
    #expect(peak.price == usd(100_000) && abs(Double(peak.value - calendarCash) / 1e6 - later) < 1)
  }

  @Test func `In the settlement window, a move changes only the open part of the settlement price`() throws {
    var future = Leg.future(1)
    future.life = Duration64.hour
    let venue = try Venue([future], clockRate: 60)
    while venue.house.marketTime(at: venue.time) < Venue.start + 50 * Duration64.minute { venue.publish() }
    let outlook = try outlooks(venue)[0]
    let (fallen, now) = (outlook.atExpiry[0], outlook.atExpiry[outlook.atExpiry.count / 2])
    #expect(now.price - fallen.price == usd(30_000) && now.value - fallen.value == usd(10_000))
  }

  @Test func `Each kind of portfolio names the scenario that hurts it`() throws {
    #expect(try scenario([.future(-1)]).kind == .move(180_000, .unchanged))
    #expect(try scenario([.call(100_000, -1)]).kind == .move(180_000, .raised))
    #expect(try scenario([.put(50_000, -1)], volatility: 300_000).kind == .tail(-660_000, weight: 210_000))
    #expect(try scenario([.call(150_000, 1, life: 2 * Duration64.day)]).kind == .premiums)
    var later = Leg.future(-1)
    later.life = 33 * Duration64.day
    #expect(try scenario([.future(1), later]).kind == .basis)
    let butterfly: [Leg] = [.call(90_000, 7), .call(100_000, -10), .call(110_000, 5), .future(-1.7)]
    #expect(try scenario(butterfly, volatility: 500_000).kind == .smileShapes)
    // A short butterfly loses most at its middle strike, which lies between the moves of 0 and 4.5 %.
    let hour = Duration64.hour
    let narrow: [Leg] = [
      .call(100_250, -50, life: hour), .call(102_250, 100, life: hour), .call(104_250, -50, life: hour),
    ]
    let kind = try scenario(narrow).kind
    #expect([nil, .lowered].map { MarginScenario.Kind.between(0...45_000, $0) }.contains(kind), "\(kind)")
  }

  @Test(arguments: 1...12 as ClosedRange<UInt64>)
  func `Without charges, the scenario's loss is the whole initial margin`(seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    var risk = RiskParameters()
    (risk.delta, risk.shortOption, risk.vega, risk.haircut) = (0, 0, 0, 0)
    let legs = [90_000.0, 98_000, 102_000, 111_000].map { strike in
      let contracts = Double(random.between(1, 3)) * (random.below(2) == 0 ? 0.001 : -0.001)
      return Leg.call(
        strike, contracts, life: [Duration64.hour, Duration64.day, 30 * Duration64.day][Int(random.below(3))])
    }
    let venue = try Venue(legs, risk: risk)
    let loss = try outlooks(venue)[0].scenario?.loss ?? 0
    // What remains is the slope of the delta charge, on an exposure of at most 1,200 USD.
    #expect((0...usd(0.01)).contains(try venue.margin().initial - loss))
  }

  @Test func `A fully collateralised account has its curves, and neither a scenario nor a limit`() throws {
    let outlook = try outlooks(Venue([.put(90_000, -1)], isCollateralised: true))[0]
    #expect(outlook.scenario == nil && outlook.limits.allSatisfy { $0.fall == nil && $0.rise == nil })
    #expect(outlook.today[0].value < outlook.today[outlook.today.count - 1].value)
  }

  @Test func `Before version 4 there is no stop level`() throws {
    #expect(try outlooks(Venue([.future(1)], version: 3))[0].limits.map(\.level) == [.initial, .maintenance])
  }
}
