import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct OracleTests {
  let call = Market.option(100_000)

  func observe(_ market: Market, _ prices: [Int64]) {
    market.time += second
    var inputs: [TransactionInput] = []
    for (validator, price) in zip(Market.validators, prices) {
      inputs.append(market.input(market.transaction(validator, [.observe(market.observation(price, 4_000))])))
    }
    market.block(inputs)
  }

  @Test func `Rule 17: the index is the median of a quorum; fewer change nothing`() {
    let market = Market()
    observe(market, [101_000, 102_000])
    #expect(market.house.instrument(call)?.index == usd(100_000))
    // The fourth validator's 100,000 of two rounds ago still counts; of four the lower middle one is taken.
    observe(market, [102_000, 103_000, 900_000])
    #expect(market.house.instrument(call)?.index == usd(102_000))
    observe(market, [101_000, 103_000, 900_000, 1])
    #expect(market.house.instrument(call)?.index == usd(101_000))
    // After three rounds what the fourth said counts no more.
    for _ in 0..<3 { observe(market, [101_000, 102_000, 103_000]) }
    #expect(market.house.instrument(call)?.index == usd(102_000))
  }

  @Test func `Rule 17: a validator speaks once of a round, near its time, and nobody else does`() {
    let market = Market()
    let now = market.observation(100_000, 4_000)
    #expect(market.act(Market.validators[0], .observe(now)).rejection == .badRound)
    var far = now
    far.round += 2
    #expect(market.act(Market.validators[0], .observe(far)).rejection == .badRound)
    far.round = .max
    #expect(market.act(Market.validators[0], .observe(far)).rejection == .badRound)
    far.round = now.round + 1
    #expect(market.act(Market.alice, .observe(far)).rejection == .notAuthorized)
    far.prices[0].price = 0
    #expect(market.act(Market.validators[0], .observe(far)).rejection == .badObservation)
    far.prices[0].price = usd(100_000)
    far.surfaces[0].volatilities[3] = .max
    #expect(market.act(Market.validators[0], .observe(far)).rejection == .badObservation)
  }

  @Test func `Rule 19: the staleness ladder: three seconds, and sixty`() {
    let market = Market()
    market.order(Market.alice, .sell, call, 500, at: 2_000)
    market.order(Market.bob, .buy, call, 500, at: 2_000)
    market.time += 3 * second
    #expect(market.order(Market.alice, .sell, call, 100, at: 2_000)?.state == .open)
    market.time += second
    #expect(market.order(Market.alice, .sell, call, 100, at: 2_000)?.error == .stalePrice)
    #expect(market.house.instrument(call)?.state == .cancelOnly)
    #expect(market.order(Market.bob, .sell, call, 100, at: 2_500)?.error == .stalePrice)
    #expect(market.act(Market.bob, .cancel(.all)).status == .executed)
    market.time += 57 * second
    #expect(market.house.instrument(call)?.state == .cancelOnly)
    market.submit()
    #expect(market.house.instrument(call)?.state == .halted)
    market.price()
    #expect(market.house.instrument(call)?.state == .open)
  }

  @Test func `Rule 24: orders reduce a position together, not each by itself`() {
    let market = Market()
    market.order(Market.alice, .sell, call, 500, at: 2_000)
    market.order(Market.bob, .buy, call, 500, at: 2_000)
    market.act(Market.authority, .setState(call, .reduceOnly))
    for (trader, side, price) in [(Market.alice, Side.buy, 1_000), (Market.bob, .sell, 3_000)]
      as [(PublicKey, Side, Int64)]
    {
      #expect(market.order(trader, side, call, 300, at: price)?.state == .open)
      #expect(market.order(trader, side, call, 300, at: price)?.error == .notReducing)
      #expect(market.order(trader, side, call, 200, at: price)?.state == .open)
    }
  }

  @Test func `Y5: what few or divided validators say is good for no order`() {
    let market = Market()
    let order = { market.order(Market.alice, .buy, call, 100, at: 2_000) }
    let confidence = { market.house.oracle().feeds.first?.confidence }
    observe(market, [100_000, 100_010, 99_950])
    // The fourth one's 100,000 of the round before counts.
    #expect(confidence() == 1_000_000 && order()?.state == .open)
    // One that is wrong changes nothing; two do.
    observe(market, [100_000, 100_000, 100_000, 900_000])
    #expect(confidence() == 1_000_000 && order()?.state == .open)
    observe(market, [100_000, 100_000, 100_800, 100_800])
    #expect(confidence() == 200_000 && order()?.error == .stalePrice)
    observe(market, [100_000, 100_000, 100_000, 100_000])
    #expect(order()?.state == .open)
  }

  /// Of what three said, 60, 62 and 65 %, a fourth with 1 % left no confidence: the expiry took no more orders.
  @Test(arguments: [0, 1, 2, 3, 4]) func `Y5: one that is wrong alone stops no expiry`(_ liar: Int) {
    let market = Market()
    let lies: [Int64] = [10_000, 610_000, 640_000, 700_000, 9_000_000]
    market.time += second
    let inputs = zip(Market.validators, [600_000, 620_000, 650_000, lies[liar]] as [Int64]).map {
      validator, volatility in
      var said = market.observation(100_000, 4_000)
      said.surfaces = [Market.surface(0, Market.friday, 100_000, volatility)]
      return market.input(market.transaction(validator, [.observe(said)]))
    }
    market.block(inputs)
    let confidence = market.house.oracle().feeds.first { $0.underlying == "BTC" && $0.expiry != 0 }?.confidence ?? 0
    #expect(confidence >= 700_000)
    #expect(market.order(Market.alice, .buy, call, 100, at: 2_000)?.state == .open)
  }

  /// A tenth of a contract in an expiry without good prices once kept the house from all that its owner held.
  @Test(arguments: [true, false])
  func `LIQ-2: an expiry in doubt protects its holder only as far as it matters`(_ isLittle: Bool) {
    let monday = Market.friday + 3 * Duration64.day
    // Legs in doubt are credited with what they may have gained (STOP-2), so they have to be far out of the money to matter little.
    let strike: Int64 = 160_000
    let other = Market.option(strike, expiry: monday)
    var genesis = Market.genesis(funds: 35_000, liquidation: LiquidationParameters())
    let next = Market.option(strike + 1_000, expiry: monday)
    for option in [other, next] { genesis.listings.append(Listing(instrument: option, tick: 10_000, lot: 100)) }
    let market = Market(genesis)
    func observe(_ price: Int64, _ doubt: Int64) {
      market.time += second
      let inputs = Market.validators.enumerated().map { place, validator in
        let volatility = 600_000 + (place < 2 ? 0 : doubt)
        var said = market.observation(price, 4_000)
        said.surfaces = [
          Market.surface(0, Market.friday, price, isLittle ? 600_000 : volatility),
          Market.surface(0, monday, price, isLittle ? volatility : 600_000),
        ]
        return market.input(market.transaction(validator, [.observe(said)]))
      }
      market.block(inputs)
    }
    observe(100_000, 0)
    market.order(Market.bob, .sell, other, 100, at: 10)
    #expect(market.order(Market.alice, .buy, other, 100, at: 10)?.state == .filled)
    // Large, and hedged: it loses as much as a thousand dollars, not what each of its legs might.
    market.order(Market.bob, .sell, other, 1_000, at: 10)
    market.order(Market.bob, .buy, next, 1_000, at: 10)
    #expect(market.order(Market.alice, .buy, other, 1_000, at: 10)?.state == .filled)
    #expect(market.order(Market.alice, .sell, next, 1_000, at: 10)?.state == .filled)
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    market.order(Market.carol, .buy, call, 1_000, at: 2_000)
    for _ in 0..<4 { observe(130_000, 300_000) }
    #expect(market.house.statistics.liquidations == (isLittle ? 1 : 0))
  }

  @Test func `Y5: nobody is liquidated on a price in doubt`() {
    let market = Market(funds: 30_000, liquidation: LiquidationParameters())
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    market.order(Market.bob, .buy, call, 1_000, at: 2_000)
    for _ in 0..<4 { observe(market, [130_000, 130_000, 131_000, 131_000]) }
    #expect(market.house.statistics.marginCalls == 1 && market.house.statistics.liquidations == 0)
    for _ in 0..<2 { observe(market, [130_000, 130_000, 130_000, 130_000]) }
    #expect(market.house.statistics.liquidations == 1)
  }

  @Test func `Rule 18: marks come from the surface and keep put-call parity`() throws {
    let market = Market()
    market.price(101_234)
    let parity = try #require(market.house.instrument(call)?.markPrice)
    let put = try #require(market.house.instrument(Market.option(100_000, .put))?.markPrice)
    #expect(abs(parity - put - usd(1_234)) <= 1_000)
    // At the money 0.4 x 60 % x sqrt(4/365) of the forward is 2,512; the strike is in the money by 1,234.
    #expect(parity > usd(3_000) && parity < usd(3_400))
  }

  @Test func `Without a price there is no mark and no order`() {
    let market = Market(priced: false)
    #expect(market.order(Market.alice, .sell, call, 100, at: 2_000)?.error == .noMark)
  }

  @Test func `Rule 10: listing is the authority's, all or none of an action`() {
    let market = Market()
    let good = Listing(instrument: Market.option(95_000), tick: 10_000, lot: 1)
    let bad = Listing(instrument: Market.option(96_000), tick: 10_001, lot: 1)
    #expect(market.act(Market.alice, .list([good])).rejection == .notAuthorized)
    #expect(market.act(Market.authority, .list([good, bad])).rejection == .badTerms)
    #expect(market.house.instrument(good.instrument) == nil)
    #expect(market.act(Market.authority, .list([good])).status == .executed)
    #expect(market.act(Market.authority, .list([good])).rejection == .alreadyListed)
    #expect(market.house.instrument(good.instrument)?.markPrice != nil)
    #expect(market.act(Market.authority, .setState(good.instrument, .halted)).status == .executed)
    #expect(market.order(Market.bob, .buy, good.instrument, 1, at: 100)?.error == .instrumentNotOpen)
  }
}
