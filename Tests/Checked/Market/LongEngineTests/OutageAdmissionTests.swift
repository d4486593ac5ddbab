// DSR-7: where the outage add-on applies, and where it must not.

import Clearing
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct OutageAdmissionTests: OutageAdmissionFixture {
  let bob = Market.bob
  let carol = Market.carol
  let call = Market.option(100_000)
  let highCall = Market.option(110_000)
  let put = Market.option(100_000, .put)

  // MARK: Orders

  @Test(arguments: 1...4 as ClosedRange<UInt64>)
  func `DSR-7: admission agrees with what-if queries, on random portfolios`(seed: UInt64) throws {
    var random = SeededRandom(seed: seed)
    let market = squeezed(excess: 2_000)
    market.checks = seed == 1
    let instruments = [future, call, highCall, put]
    var (refused, exempt) = (0, 0)
    for _ in 0..<80 {
      let now = try #require(market.account(alice))
      let free = min(now.cash, now.margin.excess - now.margin.outageAddOn)
      if free > 0, random.below(2) == 0 {
        #expect(market.act(alice, .transfer(to: AccountID(bob), amount: free + 1)).rejection != nil)
        #expect(market.act(alice, .transfer(to: AccountID(bob), amount: free)).rejection == nil)
      } else {
        market.act(bob, .transfer(to: AccountID(alice), amount: usd(Int64(random.below(2_000)) + 1)))
      }
      let instrument = instruments[Int(random.below(4))]
      let side: Side = random.below(2) == 0 ? .buy : .sell
      let lots: Quantity =
        instrument == future ? 1 + Quantity(random.below(200)) : 100 + 100 * Quantity(random.below(2))
      let dollars = try #require(market.house.instrument(instrument)?.markPrice) / usd(1)
      var (resting, filled) = (WhatIf(), WhatIf())
      resting.orders = [WhatIf.Order(instrument: instrument, side: side, lots: lots, price: usd(dollars))]
      filled.trades = [WhatIf.Trade(instrument: instrument, lots: side.sign * lots, price: usd(dollars))]
      let margin = try market.house.whatIf(AccountID(alice), resting).after.margin
      let fill = try market.house.whatIf(AccountID(alice), filled)
      #expect(fill.before.margin == market.account(alice)?.margin)
      guard margin.excess >= 0 else { continue }
      let reduces = -side.sign * market.position(alice, instrument) >= lots
      let (before, after) = (fill.before.margin, fill.after.margin)
      let isExempt = reduces || after.initial + after.outageAddOn <= before.initial + before.outageAddOn
      let isCovered = margin.excess >= margin.outageAddOn
      let outcome = market.order(alice, side, instrument, lots, at: dollars)
      #expect(outcome?.error == (isCovered || isExempt ? nil : .insufficientMargin))
      if !isCovered, isExempt { exempt += 1 }
      if outcome?.error != nil { refused += 1 } else { market.order(bob, side.opposite, instrument, lots, at: dollars) }
    }
    #expect(refused > 0 && exempt > 0)
  }

  // MARK: Liquidation

  @Test func `DSR-7: an outage during a crash liquidates identically with and without the add-on`() {
    func crash(mostPpm: Int64) -> [EventKind] {
      let market = squeezed(mostPpm: mostPpm) {
        $0.order(bob, .buy, future, 100, at: 91_000)
        $0.setExcess(of: carol, to: usd(12_000))
        $0.act(carol, .backstop(limit: usd(1_000_000)))
      }
      #expect(market.account(alice)?.margin.outageAddOn == (mostPpm == 0 ? 0 : usd(1_000)))
      var events: [EventKind] = []
      for step in 0..<220 as Range<Int64> {
        let index: Int64 = step < 30 ? 100_000 - 200 * step : max(84_000, 98_000 - 200 * step)
        market.price(index, after: step == 30 ? 600 * second : second)
        events += market.result.events.map(\.kind)
      }
      return events
    }
    let events = crash(mostPpm: 20_000)
    #expect(events == crash(mostPpm: 0))
    let tags = Set(events.map(\.tag))
    #expect(tags.isSuperset(of: [.marginCall, .liquidation, .trade, .positionMoved]), "\(tags)")
  }
}
