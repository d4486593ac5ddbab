// Somebody else's default does not ruin a hedged account. Alice is long futures of Bob's, and nobody bids for them.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct RepairTests: RiskSuite {
  private let dave = key(13)
  private let call = Market.option(100_000), put = Market.option(100_000, .put)
  private let highCall = Market.option(110_000), highPut = Market.option(110_000, .put)

  private func long(
    configure: (inout MarketGenesis) -> Void = { _ in }
  )
    -> RiskMarket
  {
    let venue = RiskMarket(
      funds: [200_000, 1_000_000, 1_000_000, 1_000_000], insurance: 100_000,
      listing: [call, put, highCall, highPut, laterBTC]
    ) {
      $0.risk.surfaceMove = 150_000
      configure(&$0)
    }
    venue.trade(alice, 10_000, btc, with: bob)
    return venue
  }

  /// Bob has a conversion on 200,000, and a fall to 84,000 takes most of his futures.
  private func tornConversion(before: (RiskMarket) -> Void)
    -> RiskMarket
  {
    let venue = long()
    venue.tradeSynthetic(bob, 10_000)
    venue.setEquity(of: bob, to: 200_000)
    before(venue)
    venue.isReplayed = true
    venue.price(84_000)
    #expect(venue.held(bob, btc) > -3_000)
    return venue
  }

  /// Whether a further fall and a rise cost none of these traders more than 1 % of its equity.
  private func areHedged(_ traders: [PublicKey], in venue: RiskMarket) -> Bool {
    let before = traders.map(venue.equity)
    return [81_000, 72_000, 92_000].allSatisfy { (index: Int64) in
      venue.price(index)
      return zip(traders.map(venue.equity), before).allSatisfy { $0 >= $1 - $1 / 100 }
    }
  }

  // MARK: The former risk

  /// Selling most of her futures would end her loss in every scenario of the margin, but leave a straddle.
  @Test func `STOP-16: a repair leaves no loss at a strike between two scenarios`() {
    let (call, put) = (Market.option(100_000, expiry: soon), Market.option(100_000, .put, expiry: soon))
    let future = Market.future(expiry: soon)
    let venue = RiskMarket(listing: [future, call, put])
    venue.price(103_000)
    venue.trade(carol, 10_000, future)
    venue.trade(carol, 10_000, put)
    venue.act(maker, .transfer(to: AccountID(alice), amount: usd(1_000_000)))
    venue.trade(alice, 10_000, call, with: carol)
    venue.trade(alice, 10_000, eth)
    venue.setEquity(of: carol, to: 31_500)
    venue.setEquity(of: alice, to: 45_000)
    venue.isReplayed = true
    venue.price(103_000, eth: 100)
    #expect(venue.held(carol, call) > -5_000)

    venue.price(100_000, eth: 100)
    #expect(venue.equity(carol) >= usd(31_500 - 315), "\(venue.equity(carol))")
  }

  @Test func `STOP-16: a maker with conversions and dust keeps nine tenths through twelve cures`() {
    let longs = (0..<12).map { key(12 + $0) }
    let venue = RiskMarket.protected(
      funds: [1, 3_000_000] + longs.map { _ in 100_000 }, listing: [call, put, highCall])
    for (place, trader) in longs.enumerated() {
      venue.trade(trader, 1_000, btc, with: bob)
      venue.setEquity(of: trader, to: 19_500 + 500 * Int64(place))
    }
    venue.trade(bob, -88_000, btc)
    venue.tradeSynthetic(bob, 100_000)
    venue.trade(bob, 10, highCall)
    venue.setEquity(of: bob, to: 300_000)
    for index in stride(from: 97_000 as Int64, through: 72_000, by: -1_000) { venue.price(index) }
    #expect(venue.held(bob, btc) > -93_000)
    #expect(venue.held(bob, put) < -85_000 && venue.debt == 0)
    #expect(venue.equity(bob) > usd(297_000))
  }

  /// Bob is short 5 futures in all, and the tear-up would leave him long as many.
  @Test func `STOP-16: a short is not turned into a long of the same margin`() {
    let venue = long()
    venue.trade(bob, 5_000, laterBTC)
    venue.price(79_000)
    #expect(venue.positions(bob).isEmpty)
  }

  @Test func `STOP-16: a tear-up of dust closes nothing else, until many have added up`() {
    let longs = (0..<8).map { key(12 + $0) }
    let venue = RiskMarket(funds: [1, 1_000_000] + longs.map { _ in 10_000 }, listing: [laterBTC])
    for (place, trader) in longs.enumerated() {
      venue.trade(trader, 200, btc, with: bob)
      venue.setEquity(of: trader, to: 4_000 + 200 * Int64(place))
    }
    // Bob is long in all, so he loses much more than the tolerance in a fall.
    venue.trade(bob, 11_600, laterBTC)
    venue.isReplayed = true
    venue.price(84_000)
    #expect(venue.held(bob, btc) > -1_600 && venue.held(bob, laterBTC) == 11_600)
    for index in stride(from: 83_000 as Int64, through: 74_000, by: -1_000) {
      venue.price(index)
      #expect((9_950...10_600).contains(venue.held(bob, btc) + venue.held(bob, laterBTC)))
    }
    #expect(venue.held(bob, btc) > -500)
  }

  @Test func `STOP-16: a tolerated excess is forgotten after a day`() {
    let venue = long()
    venue.trade(bob, 10_000, laterBTC)
    venue.setEquity(of: bob, to: 20_000_000)
    venue.price(79_000)
    venue.price(79_000, every: 86_399)
    #expect(venue.positions(bob)[laterBTC] == 10_000 && venue.market.house.defaults.bystanderRecords == 1)
    venue.price(79_000)
    #expect(venue.market.house.defaults.bystanderRecords == 0)
  }

  /// A future of the later expiry would end the excess in every margin scenario, and leave a calendar spread.
  @Test func `STOP-16: a repair does not hedge one expiry with another`() {
    let (laterCall, laterPut) = (
      Market.option(100_000, expiry: laterBTC.expiry), Market.option(100_000, .put, expiry: laterBTC.expiry)
    )
    let venue = RiskMarket(funds: [200_000, 1_000_000], listing: [call, put, laterBTC, laterCall, laterPut])
    venue.trade(alice, 10_000, btc, with: bob)
    venue.tradeSynthetic(bob, 10_000)
    for (lots, id) in [(10_000, laterBTC), (-10_000, laterCall), (10_000, laterPut)] as [(Quantity, InstrumentID)] {
      venue.trade(bob, lots, id)
    }
    venue.setEquity(of: bob, to: 200_000)
    venue.price(84_000)
    venue.bases[FeedKey(0, laterBTC.expiry)] = 2_000
    venue.price(84_000, rounds: 3)
    #expect(venue.held(bob, btc) > -3_000 && venue.equity(bob) > usd(198_000))
  }

  /// Bob has a conversion, Carol a box, and Dave is the one who is really short.
  @Test func `STOP-16: a chain of hedged holders ends at somebody who held the opposite risk`() {
    let venue = long()
    venue.tradeSynthetic(bob, 10_000, with: carol)
    venue.tradeSynthetic(carol, 10_000, strike: 110_000, with: dave)
    venue.isReplayed = true
    venue.price(84_000)
    #expect(venue.held(bob, btc) > -3_000 && venue.held(dave, highPut) < 3_500 && areHedged([bob, carol], in: venue))
  }

  /// Carol's reversal and Dave's conversion are larger than any other position, so they stand first in every queue.
  @Test(arguments: [1, 1_000] as [Quantity])
  func `STOP-16: a circle of hedged holders ends within the block, whatever the lot size`(optionLot: Quantity) {
    let venue = long { genesis in
      genesis.listings = genesis.listings.map {
        Listing(instrument: $0.instrument, tick: $0.tick, lot: $0.instrument.kind == .future ? 1 : optionLot)
      }
    }
    venue.trade(carol, 20_000, btc, with: dave)
    venue.tradeSynthetic(dave, 20_000, with: carol)
    venue.tradeSynthetic(bob, 10_000)
    venue.isReplayed = true
    venue.price(84_000)
    #expect(venue.held(alice, btc) < 3_000 && venue.market.house.liquidations().isEmpty && venue.turns.count < 8)
    #expect(venue.held(carol, btc) >= 19_000 && areHedged([bob, carol, dave], in: venue))
  }

  /// The fall leaves Alice and Bob in debt, and her tear-up takes his hedge before his own turn.
  @Test func `STOP-16: a debtor that loses a hedge is closed at a debtor's limit`() {
    let venue = long()
    venue.trade(bob, 14_000, laterBTC, with: carol)
    venue.setEquity(of: bob, to: 110_000)
    venue.order(dave, 14_000, laterBTC, at: 71_990)
    venue.price(72_000)
    #expect(venue.positions(bob).isEmpty && venue.held(dave, laterBTC) == 14_000)
  }

  // MARK: The price limit

  /// At 79,000 a put risks about 14,000, so a put may cost about 140.
  @Test func `STOP-16: a repair meets the book within its limit, and cancels no order`() {
    let venue = long()
    venue.tradeSynthetic(bob, 10_000)
    venue.order(bob, -1, eth, at: 5_000)
    venue.order(carol, -4_000, put, at: 21_100)
    venue.order(dave, -4_000, put, at: 21_200)
    venue.isReplayed = true
    venue.price(79_000)
    #expect(venue.held(bob, put) > -100 && venue.held(carol, put) == -4_000 && venue.held(dave, put) == 0)
    #expect(wholeDollars(venue.equity(bob)) == 999_600 && venue.market.account(bob)?.orders.count == 1)
    #expect(venue.turns.filter { $0.account == AccountID(bob) }.map(\.stage) == [.tearUp] && venue.stage(bob) == nil)
  }

  /// Bob has no more than his initial margin. Each cure takes one future, and Alice offers puts at the worst price that a repair accepts.
  @Test func `STOP-16: a hundred repairs against a hostile order leave nine tenths`() throws {
    let longs = (0..<100).map { key(12 + $0) }
    let venue = RiskMarket(
      funds: [10_000_000, 5_000_000] + (0..<100).map { 20_000 + 100 * $0 }, insurance: 1_000_000, listing: [call, put])
    venue.order(bob, -100_000, btc)
    venue.block(longs.map { venue.market.transaction($0, [venue.place(1_000, btc)]) })
    venue.tradeSynthetic(bob, 100_000)
    let equity = try venue.margin(bob).initial / usd(1) + 1
    venue.setEquity(of: bob, to: equity)
    for index in stride(from: 84_100 as Int64, through: 72_000, by: -120) {
      // The put is worth about its payoff, and a lot risks 18 % of the index.
      let limit = index * 17 / 10_000
      var offer = PlaceOrder(
        instrument: put, side: .sell, quantity: 5_000, price: usd(100_000 - index + limit), postOnly: true)
      (offer.timeInForce, offer.goodTill) = (.gtt, venue.market.time + 2 * second)
      venue.price(index, with: [venue.market.transaction(alice, [.place(offer)])])
    }
    #expect(venue.held(alice, put) < 0 && venue.equity(bob) > usd(equity) / 10 * 9)
  }

  // MARK: Doubted prices

  @Test func `STOP-12, STOP-16: no option changes hands while a jump of its smile is pending`() {
    let venue = tornConversion() { $0.volatility = 700_000 }
    #expect(venue.held(maker, put) == 10_000)
    venue.price(84_000)
    #expect(venue.held(bob, put) > -3_000 && areHedged([bob], in: venue))
  }

  @Test func `CARRY-5, STOP-16: beside carried options the futures are put back, as soon as the book offers them`() {
    let venue = tornConversion { $0.carry(until: .carried) }
    venue.order(carol, 10_000, btc, at: 83_800)
    venue.price(84_000, rounds: 2)
    #expect(venue.held(carol, btc) == 0)
    venue.order(dave, 10_000, btc, at: 83_980)
    venue.price(84_000)
    #expect(venue.held(bob, btc) < -9_900 && venue.held(bob, put) == -10_000 && areHedged([bob], in: venue))
  }

  @Test func `STOP-6, STOP-16: a holder whose repair would have to wait is asked last`() {
    let venue = long()
    venue.tradeSynthetic(bob, 10_000)
    venue.trade(carol, -9_000, btc)
    venue.trade(carol, 9_000, laterBTC)
    venue.volatility = 700_000
    venue.price(84_000)
    #expect(venue.held(bob, btc) == -10_000 && venue.held(carol, btc) > -3_000 && areHedged([bob, carol], in: venue))
  }

  @Test func `STOP-16: a leg without a usable price is closed when its price returns`() {
    let venue = long()
    venue.trade(bob, 10_000, laterBTC)
    venue.spoilPrices(of: laterBTC)
    venue.price(84_000, rounds: 2)
    #expect(venue.held(bob, btc) > -3_000 && venue.held(bob, laterBTC) == 10_000)
    venue.disputed = []
    venue.price(84_000, rounds: 2)
    #expect(venue.held(bob, laterBTC) < 3_000)
  }

  @Test func `STOP-16: a waiting repair leaves alone what the owner has chosen instead`() {
    let venue = tornConversion { $0.carry(until: .carried) }
    venue.setEquity(of: bob, to: 1_000_000)
    venue.trade(bob, 5_000, laterBTC)
    venue.tradeSynthetic(bob, -10_000)
    venue.dead = []
    venue.price(84_000, rounds: 3)
    #expect(venue.held(bob, laterBTC) == 5_000)
  }

  @Test func `STOP-16: a waiting repair ends with the contracts that were taken`() {
    let venue = tornConversion { $0.carry(until: .carried) }
    #expect(venue.market.house.defaults.bystanderRecords == 1)
    venue.price(84_000, every: (Market.friday - venue.market.time) / second + 1)
    #expect(venue.market.house.defaults.bystanderRecords == 0)
  }

  // MARK: Harmless acts

  /// Bob hedges Alice's futures with options of a later expiry, and buys one more lot while his repair waits for their smile.
  @Test(arguments: [false, true])
  func `STOP-16: a small purchase does not cost a waiting holder its repair`(buys: Bool) {
    let (call, put) = (
      Market.option(100_000, expiry: laterBTC.expiry), Market.option(100_000, .put, expiry: laterBTC.expiry)
    )
    let venue = RiskMarket(funds: [200_000, 500_000], listing: [call, put]) {
      $0.risk.surfaceMove = 150_000
    }
    venue.trade(alice, 10_000, btc, with: bob)
    venue.trade(bob, 10_000, call)
    venue.trade(bob, -10_000, put)
    venue.volatility = 700_000
    venue.price(84_000)
    if buys { venue.trade(bob, 1, eth) }
    venue.price(84_000)
    #expect(venue.held(bob, put) != -10_000)
  }

  /// Bob's calendar spread has lost in the usable expiry what it has gained in the disputed one. Version 6 lets him close both legs.
  /// That leaves him a well covered future of ETH, and a realised gain that the house must still count after the upgrade.
  @Test(arguments: [false, true])
  func `STOP-2: a hedge without a usable price causes no liquidation, even if version 6 has closed it`(closes: Bool) {
    let venue = RiskMarket(funds: [1_000_000, 1_000_000], listing: [laterBTC], version: 6)
    venue.trade(bob, -1_000, btc)
    venue.trade(bob, 1_000, laterBTC)
    venue.trade(bob, 10_000, eth)
    venue.trade(alice, -1_000, laterBTC)
    venue.setEquity(of: bob, to: 40_000)
    venue.spoilPrices(of: laterBTC)
    venue.price(110_000)
    if closes {
      venue.trade(bob, -1_000, laterBTC, with: alice)
      venue.trade(bob, 1_000, btc)
    }
    venue.market.decide(.upgrade(Upgrade(version: 7, from: venue.market.height + 6)))
    for _ in 0..<8 { venue.block() }
    #expect(venue.market.house.rules.version == 7)
    // ETH loses so much that his equity without the open gain is below its stop level.
    venue.price(110_000, eth: 1_040, rounds: 2)
    #expect(venue.equity(bob) == usd(10_400) && venue.held(bob, eth) == 10_000)
  }

  // MARK: The upgrade

  @Test func `STOP-13: a repair that waits when version 6 begins is still made`() {
    let (call, put) = (
      Market.option(100_000, expiry: laterBTC.expiry), Market.option(100_000, .put, expiry: laterBTC.expiry)
    )
    let venue = RiskMarket(funds: [200_000, 500_000], listing: [call, put], version: 5) {
      $0.risk.surfaceMove = 150_000
    }
    venue.trade(alice, 10_000, btc, with: bob)
    venue.trade(bob, 10_000, call)
    venue.trade(bob, -10_000, put)
    venue.volatility = 700_000
    venue.price(84_000)
    venue.upgrade()
    #expect(venue.held(bob, put) == -10_000 && venue.market.house.market.era.restoresFormerRisk)
    venue.price(84_000)
    #expect(venue.held(bob, put) > -3_000)
  }
}
