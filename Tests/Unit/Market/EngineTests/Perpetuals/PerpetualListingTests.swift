// What a perpetual is, who can hold one, and how it ends.

import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

struct PerpetualListingTests: RiskSuite {
  private var listing: Listing { Listing(instrument: perpetual, tick: 1_000, lot: 1) }
  private var oneContract: [MovedPosition] { [MovedPosition(instrument: perpetual, quantity: 1_000)] }

  @Test func `PERP-1: a perpetual is the future of hour 2,097,152, and is written with PERP`() {
    let underlyings = ["BTC", "ETH"].map(UnderlyingTerms.init(symbol:))
    let id = InstrumentID(raw: 1 << 56 | 2_097_152 << 32)
    #expect(id.isPerpetual && id.isCanonical && id.kind == .future && id == InstrumentID(perpetualOf: 1))
    #expect(InstrumentName.format(id, underlyings: underlyings) == "ETH-PERP")
    #expect(InstrumentName.parse("ETH-PERP", underlyings: underlyings) == id)
    for name in ["SOL-PERP", "ETH-perp", "ETH-PERP-4000-C", "ETH-PERP-", "PERP"] {
      #expect(InstrumentName.parse(name, underlyings: underlyings) == nil, "\(name)")
    }
    // An option of that hour, and a future of the next, are nothing.
    for raw in [id.raw | 1 << 54 | 4_000_000, id.raw + (1 << 32), id.raw + 1] {
      #expect(!InstrumentID(raw: raw).isPerpetual && !InstrumentID(raw: raw).isCanonical)
    }
  }

  @Test func `PERP-1: version 6 refuses a perpetual and its parameters, and can list one once it is upgraded`() {
    let venue = RiskMarket(version: 6)
    #expect(venue.act(Market.authority, .list([listing])) == .badTerms)
    for parameter in [MarketParameter.premiumLimit, .perpetualSwitch(of: 0)] {
      let change = MarketChange.settings([MarketSetting(parameter, .number(0))])
      #expect(venue.act(Market.validators[0], .proposeChange(.market(change))) == .badTerms)
      #expect(venue.market.house.refusal(of: change)?.reason == "there is no parameter \(parameter.code)")
    }

    venue.market.upgradeNow()
    #expect(venue.act(Market.authority, .list([listing])) == nil)
    venue.trade(bob, 1_000, perpetual)
    #expect(venue.fundingTotal == 0 && venue.funding?.periodEnd == nil)
    venue.price(101_000)
    #expect(venue.equity(bob) == usd(1_001_000) && venue.funding?.periodEnd == venue.market.time + 5 * second)
  }

  @Test func `PERP-1: a listing that is rolled back leaves no funding record`() {
    let venue = RiskMarket()
    #expect(venue.act(Market.authority, .list([listing, listing])) == .alreadyListed)
    let outcome = venue.market.act(Market.authority, .list([listing]), .list([listing]), mode: .allOrNothing)
    #expect(outcome.rejection == .alreadyListed)
    #expect(venue.market.house.fundings() == [] && venue.market.house.market.marks.perpetuals == [])
    #expect(venue.act(Market.authority, .list([listing])) == nil)
  }

  @Test func `PERP-2: the mark is the index with its doubt, whatever the book and the validators say`() {
    let venue = perpetualMarket()
    venue.order(bob, -1_000, perpetual, at: 103_000)
    venue.order(alice, 1_000, perpetual, at: 103_000)
    venue.bases[FeedKey(0, perpetual.expiry)] = 5_000
    venue.price(101_000)
    #expect(venue.market.house.instrument(perpetual)?.markPrice == usd(101_000) && venue.equity(alice) == usd(998_000))
    #expect(
      venue.market.house.oracle().feeds.map(\.expiry) == [0] && venue.market.house.openExpiries(at: start).isEmpty)

    venue.disputed = [FeedKey(0)]
    venue.price(101_000)
    #expect(venue.order(carol, 1_000, perpetual) == .stalePrice)
  }

  // MARK: Exclusions

  @Test func `PERP-8: a fully collateralised account gets no perpetual by an order, a stop, a quote or a transfer`() {
    let venue = perpetualMarket()
    venue.trade(alice, 1_000, perpetual)
    #expect(venue.act(carol, .setMarginMode(collateralised: true)) == nil)
    let order = PlaceOrder(instrument: perpetual, side: .buy, quantity: 1_000, price: usd(102_000))
    let stop = TriggerOrder(order: order, source: .mark, condition: .atOrAbove, level: usd(101_000))
    #expect(venue.act(carol, .place(order)) == .noPerpetuals && venue.act(carol, .trigger(stop)) == .noPerpetuals)
    #expect(venue.negotiate(carol, 1_000, with: bob, at: usd(100_000)) == .noPerpetuals)
    #expect(venue.negotiate(bob, -1_000, with: carol, at: usd(100_000)) == .noPerpetuals)
    #expect(venue.transfer(1_000, from: alice, to: carol) == .noPerpetuals)

    var question = WhatIf()
    question.trades = [WhatIf.Trade(instrument: perpetual, lots: 1_000)]
    #expect(throws: WhatIfFault.perpetualNeedsMargin(perpetual)) {
      try venue.market.house.whatIf(AccountID(carol), question)
    }
  }

  @Test func `PERP-8: a fully collateralised backstop provider is passed over`() {
    let venue = perpetualMarket(funds: [20_000, 1_000_000, 1_000_000])
    venue.trade(alice, 1_000, perpetual)
    venue.act(bob, .setMarginMode(collateralised: true))
    for provider in [bob, carol] { #expect(venue.act(provider, .backstop(limit: usd(30_000))) == nil) }
    venue.price(84_000)
    #expect(venue.held(bob, perpetual) == 0 && venue.held(carol, perpetual) > 0)
  }

  @Test func `PERP-8: links and private books refuse a perpetual`() {
    let venue = perpetualMarket()
    venue.trade(alice, 1_000, perpetual)
    let (owner, positions, series) = (AccountID(alice), oneContract, [perpetual])
    let sending = venue.market.request { port throws(Rejection) in
      _ = try port.portfolio(positions, cash: 0, heldBy: owner)
    }
    let pricing = venue.market.request { port throws(Rejection) in _ = try port.prices(of: series) }
    let pooling = venue.market.request { port throws(Rejection) in
      try port.openPool(Market.pool)
      try port.transfer(positions, cash: usd(100_000), from: owner, toPool: Market.pool)
    }
    #expect([sending, pricing, pooling] == [.noPerpetuals, .noPerpetuals, .noPerpetuals])
  }

  @Test func `PERP-8: shards hear nothing of a perpetual's listing, state, mark, parameters or ending`() {
    let venue = RiskMarket()
    let market = venue.market
    var updates: [MarketUpdate] = []
    var named: Set<InstrumentID> = []
    var shared: MarketAmendments?
    func observe(_ transactions: [Transaction] = []) {
      market.portBlock(transactions.map(market.input)) { step, port in
        guard case .end = step else { return }
        updates += port.marketUpdates
        named.formUnion((port.listings + port.restrictions).map(\.instrument) + port.marks.map(\.instrument))
        shared = port.sharedAmendments
      }
    }
    observe([market.transaction(Market.authority, [.list([listing]), .setState(perpetual, .postOnly)])])
    venue.enact(.settings([MarketSetting(.premiumLimit, .number(0))]))
    venue.allowPerpetual(false)
    observe()
    #expect(shared?.announced.isEmpty == true && shared?.terms(over: market.house.genesis)?.premiumLimitPpm == 1_000)

    venue.price(100_000, rounds: 59)
    market.time += second
    observe()
    #expect(market.house.instrument(perpetual)?.state == .settled)
    #expect(updates == [] && named == [btc, eth])
  }

  // MARK: Ending

  @Test func `PERP-9: after the notice a perpetual settles at its mark, with its funding`() {
    let venue = perpetualMarket()
    venue.trade(alice, 2_000, perpetual, with: bob)
    venue.charge(300)
    venue.allowPerpetual(false)
    #expect(venue.funding?.endsAt == venue.market.time + Duration64.minute)
    venue.price(101_000, rounds: 59)
    #expect(venue.order(carol, 1_000, perpetual, at: 90_000) == nil)

    // The mark that the block finds is usable, so the block's own price comes too late.
    venue.isReplayed = true
    venue.price(102_000)
    #expect(venue.market.house.instrument(perpetual)?.settlementPrice == usd(101_000))
    #expect([alice, bob].map(venue.cash) == [1_001_400, 998_600].map(usd) && venue.held(alice, perpetual) == 0)
    #expect(venue.market.account(carol)?.orders.isEmpty == true && venue.funding?.periodEnd == nil)
    #expect(venue.order(carol, 1_000, perpetual, at: 90_000) == .instrumentNotOpen)
  }

  @Test func `PERP-9: without a usable mark it settles a minute later, at the last index that was not in doubt`() {
    let venue = perpetualMarket()
    venue.trade(alice, 2_000, perpetual, with: bob)
    venue.charge(300)
    venue.allowPerpetual(false)
    venue.price(101_000, rounds: 58)
    venue.disputed = [FeedKey(0)]
    venue.price(105_000, rounds: 61)
    #expect(venue.market.house.instrument(perpetual)?.state == .settling)
    venue.price(105_000)
    #expect([alice, bob].map(venue.cash) == [1_001_400, 998_600].map(usd))
  }

  @Test func `PERP-9: an ended perpetual is delisted, and only a quorum lets it begin again, at a total of zero`() {
    let venue = perpetualMarket()
    venue.charge(300)
    venue.allowPerpetual(false)
    venue.price(100_000, rounds: 62)
    #expect(venue.fundingTotal == usd(300))
    venue.isReplayed = true
    venue.price(100_000)
    #expect(venue.funding == nil && venue.market.house.instrument(perpetual) == nil)
    #expect(venue.act(Market.authority, .list([listing])) == .badTerms)

    venue.isReplayed = false
    venue.allowPerpetual(true)
    venue.price(100_000, rounds: 60)
    #expect(venue.act(Market.authority, .list([listing])) == nil && venue.fundingTotal == 0)
  }

  @Test func `PERP-9: a quorum can call an ending off during its notice`() {
    let venue = perpetualMarket()
    venue.allowPerpetual(false)
    venue.allowPerpetual(true)
    #expect(venue.funding?.endsAt == nil)
    venue.price(100_000, rounds: 61)
    #expect(venue.market.house.instrument(perpetual)?.state == .open)
  }
}
