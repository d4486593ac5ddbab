// Listing by a calendar and a ladder: rules LIST-1 to LIST-4.

import Audits
import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct ListingRuleTests {
  func time(_ text: String) throws -> Timestamp { try #require(ISO8601.parse(text)) }

  /// The example of the rulebook.
  func rule() -> ListingRule {
    var rule = ListingRule(underlying: 0)
    (rule.days, rule.weeks, rule.strikes, rule.step) = (2, 2, 2, 20_000)
    (rule.tick, rule.lot) = (usd(5), 10)
    return rule
  }

  @Test func `LIST-2: days, Fridays, and the last ones of months and quarters`() throws {
    var rule = rule()
    let wednesday = try time("2026-03-25T09:00:00Z")
    let thursday = try time("2026-03-26T08:00:00Z")
    #expect(
      rule.expiries(after: wednesday).map(ISO8601.format).map { $0.prefix(10) } == [
        "2026-03-26", "2026-03-27", "2026-04-03",
      ])
    #expect(
      rule.expiries(after: thursday).map(ISO8601.format).map { $0.prefix(10) } == [
        "2026-03-27", "2026-03-28", "2026-04-03",
      ])
    (rule.days, rule.weeks, rule.months, rule.quarters, rule.hour) = (0, 0, 3, 3, 16)
    #expect(
      rule.expiries(after: wednesday).map(ISO8601.format) == [
        "2026-03-27T16:00:00Z", "2026-04-24T16:00:00Z", "2026-05-29T16:00:00Z", "2026-06-26T16:00:00Z",
        "2026-09-25T16:00:00Z",
      ])
    (rule.months, rule.quarters) = (12, 12)
    #expect(rule.expiries(after: wednesday).count == 20)
  }

  @Test func `LIST-3: distances of 1, 2 and 5 times a power of ten`() {
    var rule = rule()
    for (index, distance) in [(101_300, 2_000), (99_999, 1_000), (250_000, 5_000), (4_000, 50), (50, 1)]
      as [(Int64, Int64)]
    {
      #expect(rule.distance(at: usd(index)) == usd(distance), "\(index)")
    }
    #expect(rule.distance(at: 1) == 1_000)
    #expect(rule.distance(at: Limits.maxPrice) == usd(20_000))
    func strikes(_ index: Int64) -> [Int64] {
      Set(rule.listings(at: start, index: usd(index)).map { $0.instrument.strike / usd(1) }).sorted()
    }
    #expect(strikes(101_300) == [98_000, 100_000, 102_000, 104_000])
    #expect(strikes(102_100) == [100_000, 102_000, 104_000, 106_000])
    rule.strikes = 50
    #expect(rule.listings(at: start, index: 5_000).allSatisfy { $0.instrument.strike > 0 && $0.isAcceptable })
    #expect(rule.listings(at: start, index: Limits.maxPrice).allSatisfy { $0.isAcceptable })
  }

  func listed(_ market: Market) -> Int {
    market.result.events.count { if case .listed = $0.kind { true } else { false } }
  }

  @Test func `LIST-1 LIST-4: what is missing is listed every hour, as the index moves`() {
    // An hour of the market in each second.
    let market = Market(rate: 3_600)
    #expect(market.act(Market.alice, .setListingRule(rule())).rejection == .notAuthorized)
    var foreign = rule()
    foreign.underlying = 2
    #expect(market.act(Market.authority, .setListingRule(foreign)).rejection == .badTerms)
    #expect(market.act(Market.authority, .setListingRule(rule())).rejection == nil)
    // Tuesday and Wednesday, two Fridays, calls and puts at four strikes; 100,000 of this Friday was there.
    let expiries = rule().expiries(after: market.house.marketTime(at: market.time))
    #expect(expiries.count == 4 && expiries.contains(Market.friday))
    #expect(listed(market) == 4 * 8 - 2)
    market.price(100_000)
    #expect(listed(market) == 0)
    market.price(102_100)
    #expect(listed(market) == 4 * 2)
    // Without a fresh index nothing is.
    market.time += 4 * second
    market.block([])
    market.time += 20 * second
    market.block([])
    #expect(listed(market) == 0)
    market.price(102_100)
    #expect(listed(market) == 8)
    #expect(market.act(Market.authority, .setListingRule(ListingRule(underlying: 0))).rejection == nil)
    #expect(market.house.listingRules.isEmpty)
    market.price(150_000, after: 30 * second)
    #expect(listed(market) == 0)
  }

  @Test func `LIST-4: settled ones leave, so that their number stays within bounds`() {
    let market = Market(rate: 3_600)
    market.checks = false
    market.act(Market.authority, .setListingRule(rule()))
    var most = 0
    for hour in 0..<24 * 21 {
      market.time += second
      let index = IndexQuote(underlying: 0, price: usd(100_000 + Int64(hour % 5) * 10))
      let observation = Observation(round: market.house.round(at: market.time), prices: [index], surfaces: [])
      market.block(
        Market.validators.map { market.input(market.transaction($0, [.observe(observation)])) })
      most = max(most, Int(market.house.sizes.instruments))
    }
    // Four or five expiries to come and two of the last day, eight instruments each, and what the genesis lists.
    #expect((40...72).contains(most))
    #expect(market.house.checkInvariants().isEmpty)
  }

  @Test func `LIST-4: bounded in a block, and by the rule's limit`() {
    let market = Market()
    var rule = rule()
    (rule.days, rule.strikes, rule.step) = (14, 20, 1_000)
    market.act(Market.authority, .setListingRule(rule))
    #expect(listed(market) == Limits.maxListedByRule)
    market.block([])
    #expect(listed(market) == Limits.maxListedByRule)
    while listed(market) > 0 { market.block([]) }
    #expect(market.house.instruments().count { $0.id.underlying == 0 } == 1_000)
    rule.limit = 1_010
    market.act(Market.authority, .setListingRule(rule))
    #expect(listed(market) == 10)
  }

  @Test func `LIST-1: rules that cannot be listed by are refused`() {
    for change in [
      { $0.days = 15 }, { $0.weeks = 13 }, { $0.hour = 24 }, { $0.strikes = 51 }, { $0.step = 0 }, { $0.step = .max },
      { $0.tick = 1 }, { $0.lot = 0 }, { $0.limit = .max }, { $0.strikes = 0 }, { $0.futureLot = 1 },
    ] as [(inout ListingRule) -> Void] {
      var rule = rule()
      change(&rule)
      #expect(!rule.isAcceptable, "\(rule)")
    }
  }
}
