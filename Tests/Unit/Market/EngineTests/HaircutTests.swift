// Z3: what long options count as collateral.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct HaircutTests {
  let call = Market.option(100_000)

  /// Alice's initial margin after something has happened.
  func initial(haircut: Int64, _ happen: (Market) -> Void) -> Int64 {
    var genesis = Market.genesis()
    genesis.risk.haircut = haircut
    let market = Market(genesis)
    happen(market)
    return market.account(Market.alice)?.margin.initial ?? 0
  }

  /// How much of it is the haircut.
  func charged(_ happen: (Market) -> Void) -> Int64 { initial(haircut: 20_000, happen) - initial(haircut: 0, happen) }

  func mark(_ market: Market) -> Int64 { market.house.instrument(call)?.markPrice ?? 0 }

  /// 2 % of a contract, rounded up for each of its 1,000 lots.
  func part(of mark: Int64) -> Int64 { (mark / 1_000 + 49) / 50 * 1_000 }

  @Test func `Z3: two per cent of a long option are no collateral, from the order on`() {
    var mark: Int64 = 0
    let buy = charged { market in
      mark = self.mark(market)
      market.order(Market.alice, .buy, call, 1_000, at: 2_000)
    }
    #expect(abs(mark - usd(2_505)) < usd(1) && buy == part(of: mark))
    let held = charged { market in
      market.order(Market.bob, .sell, call, 1_000, at: 2_000)
      market.order(Market.alice, .buy, call, 1_000, at: 2_000)
      // An order to sell may never fill.
      market.order(Market.alice, .sell, call, 400, at: 9_000)
    }
    #expect(held == buy)
    // What is short is bought back before anything is long.
    let back = charged { market in
      market.order(Market.bob, .buy, call, 1_000, at: 2_000)
      market.order(Market.alice, .sell, call, 1_000, at: 2_000)
      market.order(Market.alice, .buy, call, 1_500, at: 1_000)
    }
    #expect(back == buy / 2)
  }

  @Test func `Z3: a combo is charged for the legs that it buys`() {
    let (combo, other) = (InstrumentID(combo: 1, of: 0), Market.option(110_000))
    for (side, leg) in [(Side.buy, call), (.sell, other)] {
      var mark: Int64 = 0
      let charge = charged { market in
        mark = market.house.instrument(leg)?.markPrice ?? 0
        let legs = [ComboLeg(instrument: call, ratio: 1), ComboLeg(instrument: other, ratio: -1)]
        #expect(market.act(Market.bob, .createCombo(legs)).status == .executed)
        market.order(Market.alice, side, combo, 1_000, at: side == .buy ? 1_000 : 5_000)
      }
      #expect(abs(charge - mark / 50) <= 1_000)
    }
  }

  @Test func `Z3: in the last half hour prices in doubt are no collateral`() {
    var mark: Int64 = 0
    func held(haircut: Int64 = 20_000, minutes: Int64, inDoubt: Bool) -> Int64 {
      initial(haircut: haircut) { market in
        market.order(Market.bob, .sell, call, 1_000, at: 2_000)
        market.order(Market.alice, .buy, call, 1_000, at: 2_000)
        market.time = Market.friday - minutes * Duration64.minute
        let inputs = Market.validators.enumerated().map { place, validator in
          var observation = market.observation(102_000, 4_000)
          // Two against two.
          if inDoubt, place < 2 { observation.surfaces = [Market.surface(0, Market.friday, 102_800)] }
          return market.input(market.transaction(validator, [.observe(observation)]))
        }
        market.block(inputs)
        mark = self.mark(market)
      }
    }
    let without = held(haircut: 0, minutes: 20, inDoubt: false)
    #expect(held(minutes: 20, inDoubt: false) == without + part(of: mark) && mark >= usd(2_000))
    #expect(held(minutes: 20, inDoubt: true) == without + mark)
    let earlier = held(haircut: 0, minutes: 40, inDoubt: false)
    #expect(held(minutes: 40, inDoubt: true) == earlier + part(of: mark))
  }

  /// From version 7 on, not even the fair price trades.
  @Test(arguments: [(6, .filled), (7, .rejected)] as [(ProtocolVersion, OrderOutcomeState)])
  func `Z3, rule 24: what is no collateral in doubt is not given away to an accomplice`(
    version: ProtocolVersion, atFairPrice: OrderOutcomeState
  ) {
    let (deep, later) = (Market.option(60_000), Market.future(expiry: TermRiskTests.monday))
    var genesis = Market.genesis()
    genesis.listings.append(Listing(instrument: deep, tick: 10_000, lot: 100))
    genesis.listings.append(Listing(instrument: later, tick: 500_000, lot: 1))
    genesis.accounts[0].amount = usd(40_050)
    let market = Market(genesis, priced: false, version: version)
    market.time = Market.friday - 20 * Duration64.minute
    func round(isInDoubt: Bool) {
      market.time += Duration64.second
      let inputs = Market.validators.enumerated().map { place, validator in
        var observation = market.observation(100_000, 4_000)
        let forward: Int64 = isInDoubt && place < 2 ? 100_800 : 100_000
        observation.surfaces = [
          Market.surface(0, Market.friday, forward), Market.surface(0, TermRiskTests.monday, 100_000),
        ]
        return market.input(market.transaction(validator, [.observe(observation)]))
      }
      market.block(inputs)
    }
    round(isInDoubt: false)
    for (instrument, price) in [(deep, 40_000), (later, 100_000)] as [(InstrumentID, Int64)] {
      market.order(Market.bob, .sell, instrument, 1_000, at: price)
      #expect(market.order(Market.alice, .buy, instrument, 1_000, at: price)?.state == .filled)
    }
    for price in [15_000, 39_900] as [Int64] { market.order(Market.bob, .buy, deep, 1_000, at: price) }
    round(isInDoubt: true)
    #expect((market.account(Market.alice)?.margin).map { $0.equity < $0.initial } == true)
    // At two fifths of its value, which would leave the maintenance margin of the future.
    #expect(market.order(Market.alice, .sell, deep, 1_000, at: 15_000, .ioc)?.state == .rejected)
    #expect(market.order(Market.alice, .sell, deep, 1_000, at: 39_900, .ioc)?.state == atFairPrice)
  }
}
