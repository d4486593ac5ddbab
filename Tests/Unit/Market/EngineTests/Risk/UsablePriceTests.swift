// Nothing changes hands without a usable price, so no loss can hide behind a gain that is not there.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

struct UsablePriceTests: RiskSuite {
  private var near: FeedKey { FeedKey(0, btc.expiry) }

  /// Alice has 35,000 USD, a worthless BTC put spread and 25 ETH futures, for which her friend Bob bids 1,200 instead of 4,000.
  /// The risk manager doubts BTC, which then shows 65,000. That gives her spread an open gain of about 100,000.
  private func marketWithFalseGain(version: ProtocolVersion, isETHOld: Bool) -> RiskMarket {
    let (bought, sold) = (Market.option(85_000, .put), Market.option(80_000, .put))
    let venue = RiskMarket(funds: [35_000, 1_000_000], insurance: 100_000, listing: [bought, sold], version: version)
    venue.market.decide(.market(.role(.riskManager, Market.custodian)))
    venue.block()
    venue.trade(alice, 20_000, bought)
    venue.trade(alice, -20_000, sold)
    venue.trade(alice, 25_000, eth)
    #expect(venue.order(bob, 25_000, eth, at: 1_200) == nil)
    #expect(
      venue.act(Market.custodian, .measure(.impose(Measure(.doubtPrice, of: 0, reason: "review"), seconds: 6))) == nil)
    if isETHOld { venue.dead = [FeedKey(1), FeedKey(1, eth.expiry)] }
    venue.price(65_000, every: 5)
    return venue
  }

  private func restorePrices(_ venue: RiskMarket) {
    venue.dead = []
    venue.price(100_000, rounds: 3)
  }

  @Test(arguments: [true, false])
  func `rule 19, CHARGE-2: a gain at a doubted price pays for no loss in another underlying`(isETHOld: Bool) {
    let venue = marketWithFalseGain(version: newestProtocolVersion, isETHOld: isETHOld)
    venue.isReplayed = true
    // On a fresh price the order is admitted, and the check of its fill cancels it.
    #expect(venue.order(alice, -25_000, eth, at: 1_200) == (isETHOld ? .stalePrice : nil))
    #expect(venue.held(alice, eth) == 25_000)
    restorePrices(venue)
    #expect(venue.debt == 0 && venue.insurance == usd(100_000) && venue.equity(alice) > usd(34_000))
  }

  @Test func `version 6 lets the funds pay for a loss at an old price`() {
    let venue = marketWithFalseGain(version: 6, isETHOld: true)
    #expect(venue.order(alice, -25_000, eth, at: 1_200) == nil && venue.held(alice, eth) == 0)
    restorePrices(venue)
    #expect(venue.insurance < usd(66_000) && venue.equity(bob) == usd(1_070_000))
  }

  @Test func `CHARGE-2: an open gain in one underlying does not stop closing at the mark in another`() {
    let venue = marketWithFalseGain(version: newestProtocolVersion, isETHOld: false)
    venue.trade(alice, -25_000, eth)
  }

  enum Trouble: CaseIterable { case oldIndex, doubtedIndex, doubtedSurface, laggingSurface }

  /// Alice is long a future, and the maker bids for it, before BTC loses its usable price.
  private func market(with trouble: Trouble, version: ProtocolVersion = newestProtocolVersion) -> RiskMarket {
    let venue = RiskMarket(funds: [100_000, 1_000_000], listing: [laterBTC], version: version)
    venue.trade(alice, 1_000, btc)
    #expect(venue.order(maker, 1_000, btc, at: 99_000) == nil)
    switch trouble {
    case .oldIndex: venue.dead = [FeedKey(0), near, FeedKey(0, laterBTC.expiry)]
    case .doubtedIndex: venue.disputed = [FeedKey(0)]
    case .doubtedSurface: venue.disputed = [near]
    case .laggingSurface: venue.dead = [near]
    }
    venue.price(99_000, every: trouble == .oldIndex ? 4 : 1)
    return venue
  }

  @Test(arguments: Trouble.allCases)
  func `rule 19: no position is closed or moved until its price is usable again`(trouble: Trouble) throws {
    let venue = market(with: trouble)
    var exit = PlaceOrder(instrument: btc, side: .sell, quantity: 1_000, price: usd(99_000), timeInForce: .ioc)
    exit.reduceOnly = true
    let positions = [MovedPosition(instrument: btc, quantity: 1_000)]
    let offer = PositionTransfer(account: AccountID(alice), positions: positions, cash: 0)
    venue.act(bob, .acceptPositions(Acceptance(transfer: offer, until: venue.market.time + 30 * second)))
    let transfer = PositionTransfer(account: AccountID(bob), positions: positions, cash: 0)

    #expect(venue.act(alice, .place(exit)) == .stalePrice)
    #expect(venue.order(alice, -1_000, btc, at: 99_000) == .stalePrice)
    #expect(try venue.takeQuote(alice, -1_000, [ComboLeg(instrument: btc, ratio: 1)]) == .stalePrice)
    #expect(venue.act(alice, .transferPositions(transfer)) == .stalePrice)

    (venue.dead, venue.disputed) = ([], [])
    venue.price(99_000)
    #expect(venue.act(alice, .place(exit)) == nil && venue.held(alice, btc) == 0)
  }

  @Test(arguments: Trouble.allCases) func `version 6 closes a position without a usable price`(trouble: Trouble) {
    let venue = market(with: trouble, version: 6)
    #expect(venue.order(alice, -1_000, btc, at: 99_000) == nil && venue.held(alice, btc) == 0)
  }

  @Test func `rule 19: an instrument says that it takes only cancels as soon as that is so`() {
    for trouble in [Trouble.oldIndex, .doubtedIndex] {
      #expect(market(with: trouble).market.house.instrument(btc)?.state == .cancelOnly)
    }
  }

  @Test func `rule 19, CARRY-2: a position can be closed while only its surface is missing`() {
    let venue = market(with: .laggingSurface)
    venue.price(98_000)
    #expect(venue.order(alice, -1_000, btc, at: 99_000) == nil && venue.held(alice, btc) == 0)
  }

  @Test func `rule 19: while a mark lags, makers can move their orders, and an auction waits`() {
    let venue = market(with: .laggingSurface)
    #expect(venue.order(bob, -1_000, btc, at: 99_100) == nil)
    venue.act(Market.authority, .setState(btc, .auction))
    #expect(venue.order(alice, -1_000, btc, at: 99_000) == nil)
    venue.act(Market.authority, .setState(btc, .open))
    venue.block()
    #expect(venue.held(alice, btc) == 1_000)
    venue.reportSurface(forward: 99_000)
    venue.block()
    #expect(venue.held(alice, btc) == 0)
  }

  @Test func `rule 19: a combo does not trade while one of its legs lags`() throws {
    let venue = market(with: .laggingSurface)
    let legs = [ComboLeg(instrument: btc, ratio: 1), ComboLeg(instrument: laterBTC, ratio: -1)]
    #expect(venue.act(bob, .createCombo(legs)) == nil)
    let combo = try #require(venue.market.house.combos().first).id
    #expect(venue.order(bob, -1_000, combo, at: -500) == nil)
    #expect(venue.order(alice, 1_000, combo, at: -500) == .stalePrice)
    // The legs' books now offer Bob his price.
    #expect(venue.order(maker, -1_000, laterBTC, at: 99_400) == nil && venue.held(bob, btc) == 0)
    venue.reportSurface(forward: 99_000)
    #expect(venue.held(bob, btc) == -1_000)
  }

  /// Bob closes a winning short while the index is in doubt, and version 7 begins before that step ends.
  @Test func `CHARGE-1: what a trade of version 6 has gained stays in its step across the upgrade`() {
    let venue = RiskMarket(funds: [20_000, 30_000, 100_000], version: 6)
    venue.trade(alice, 1_000, btc, with: bob)
    venue.trade(carol, 1_000, btc)
    venue.disputed = [FeedKey(0)]
    venue.price(60_000)
    venue.trade(bob, 1_000, btc, with: carol)
    venue.market.decide(.upgrade(Upgrade(version: 7, from: venue.market.height + 6)))
    for _ in 0..<8 { venue.block() }
    #expect(venue.market.house.rules.version == 7)

    venue.isReplayed = true
    #expect(venue.withdraw(bob, 30_001) == .stalePrice && venue.withdraw(bob, 30_000) == nil)
    venue.disputed = []
    venue.price(60_000)
    #expect([bob, carol, maker].map(venue.paid) == [10_000, 0, 10_000].map(usd) && venue.equity(alice) == 0)
    #expect(venue.market.house.market.portfolios.tables.steps.isEmpty)
  }
}
