// Random makers keep their equity through other people's cures. Each run has a twin in which the longs are rich, and are not cured.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct HedgedMakerTests: RiskSuite {
  private static let options: [InstrumentID] = [Market.friday, Market.friday + Duration64.day].flatMap { expiry in
    [90_000, 100_000, 110_000].flatMap { [Market.option($0, expiry: expiry), Market.option($0, .put, expiry: expiry)] }
  }
  private let longs: [PublicKey] = (0..<6).map { key(13 + $0) }

  /// Bob and Carol have sold the longs 18 futures, and hedge them with synthetic futures and random options, which they partly
  /// trade with each other. Returns the market after a slide by 28 %, and their equities before it.
  private func slide(seed: UInt64, isDusty: Bool, cures: Bool) throws -> (venue: RiskMarket, equities: [Amount]) {
    var random = SeededRandom(seed: seed)
    let venue = RiskMarket(
      funds: [1, 10_000_000, 10_000_000] + longs.map { _ in 200_000 }, listing: Self.options + [laterBTC])
    let holders = [bob, carol]
    for (place, trader) in longs.enumerated() {
      venue.trade(trader, 3_000, btc, with: holders[place % 2])
      if cures { venue.setEquity(of: trader, to: 58_000 + 4_000 * Int64(place)) }
    }
    for _ in 0..<6 {
      let lots = Quantity(1 + random.below(isDusty ? 10 : 3_000)) * (random.below(2) == 0 ? 1 : -1)
      let option = Self.options[Int(random.below(12))]
      venue.trade(holders[Int(random.below(2))], lots, option)
      if random.below(2) == 0 { venue.trade(bob, lots, option, with: carol) }
    }
    for holder in holders {
      let marks = venue.market.house.market.marks
      let delta = venue.positions(holder).reduce(0) { sum, held in
        sum + held.value * (marks.numbers[held.key].map { marks[$0].delta } ?? 0)
      }
      venue.tradeSynthetic(holder, -delta / 1_000_000)
    }
    for holder in holders { venue.setEquity(of: holder, to: try venue.margin(holder).initial / usd(1) * 10 + 1) }
    let equities = holders.map(venue.equity)
    for index in stride(from: 86_000 as Int64, through: 72_000, by: -1_000) { venue.price(index) }
    return (venue, equities)
  }

  @Test(arguments: 1...3 as ClosedRange<UInt64>, [true, false])
  func `STOP-16: cures in many blocks cost a hedged maker at most a fiftieth of its equity`(seed: UInt64, isDusty: Bool)
    throws
  {
    let (venue, equities) = try slide(seed: seed, isDusty: isDusty, cures: true)
    let twin = try slide(seed: seed, isDusty: isDusty, cures: false).venue
    #expect(twin.turns.isEmpty && longs.reduce(0) { $0 + venue.held($1, btc) } < 6_000)
    for (holder, before) in zip([bob, carol], equities) {
      #expect(venue.equity(holder) >= min(before, twin.equity(holder)) - before / 50)
    }
  }
}
