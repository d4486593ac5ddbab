// Positions in a perpetual whose funding total is not zero: their equity, their trades, their margin and their defaults.

import Clearing
import Governance
import Ledger
import Primitives
import Testing

@testable import EngineFixtures

/// Funding as other venues book it: every period pays each account in cash, and every position is held at plain prices.
private struct PlainBooks {
  private var cash: [AccountID: Amount] = [:]
  private(set) var lots: [AccountID: Quantity] = [:]
  /// What each account has paid in funding.
  private(set) var paid: [AccountID: Amount] = [:]

  mutating func follow(_ events: [Event]) {
    for event in events {
      switch event.kind {
      case .trade(let trade): book(trade)
      case .negotiatedTrade(let negotiated): for trade in negotiated.trades { book(trade) }
      case .funding(let funding): for (account, held) in lots { paid[account, default: 0] += held * funding.change }
      default: break
      }
    }
  }

  /// What the account has gained at this index.
  func gain(of account: AccountID, at index: Price) -> Amount {
    cash[account, default: 0] - paid[account, default: 0] + lots[account, default: 0] * (index / 1_000)
  }

  private mutating func book(_ trade: TradeEvent) {
    let bought = trade.takerSide.sign * trade.quantity
    for (account, change, fee) in [(trade.taker, bought, trade.takerFee), (trade.maker, -bought, trade.makerFee)] {
      lots[account, default: 0] += change
      cash[account, default: 0] -= change * (trade.price / 1_000) + fee
    }
  }
}

struct FundingBookingTests: RiskSuite {
  private func entry(_ trader: PublicKey, in venue: RiskMarket) -> Amount? {
    venue.market.house.market.portfolios.tables.positions[PositionKey(AccountID(trader), perpetual)]?.entry
  }

  @Test func `PERP-3: the rulebook's example`() throws {
    let venue = perpetualMarket()
    venue.charge(300)
    venue.trade(alice, 2_000, perpetual, with: bob)
    #expect(entry(alice, in: venue) == 2 * usd(99_700) && venue.equity(alice) == usd(1_000_000))

    venue.charge(30)
    venue.price(101_000)
    #expect(venue.fundingTotal == usd(330) && [alice, bob].map(venue.equity) == [1_001_940, 998_060].map(usd))
    let valuation = try #require(AccountValuation(of: AccountID(alice), in: &venue.market.house))
    let position = try #require(valuation.view.positions.first)
    #expect(position.averagePrice == usd(100_030) && position.markPrice == usd(101_000))
    #expect(valuation.unrealised(position) == usd(1_940) && venue.cash(alice) == usd(1_000_000))

    // Closing pays the funding with the gain.
    venue.trade(alice, -2_000, perpetual, with: bob)
    #expect([alice, bob].map(venue.cash) == [1_001_940, 998_060].map(usd))
  }

  @Test(arguments: [(1, 1), (2, -1)] as [(UInt64, Int64)])
  func `PERP-3: every equity is that of paying each account in each period, also with a total beyond the index`(
    seed: UInt64, sign: Int64
  ) throws {
    let venue = perpetualMarket(funds: Array(repeating: 100_000_000, count: 3)) { $0.fees = FeeSchedule() }
    venue.enact(.settings([MarketSetting(.premiumLimit, .number(10_000))]))
    venue.price(100_000, rounds: 60)
    // This order is always beyond the limit, so a period moves the total by 5 % of the index.
    let standingPrice = 100_000 + sign * 10_000
    venue.order(maker, sign * 50_000, perpetual, at: standingPrice)

    var random = SeededRandom(seed: seed)
    var plain = PlainBooks()
    var index: Int64 = 100_000
    let traders = [alice, bob, carol]
    func follow() throws {
      plain.follow(venue.market.result.events)
      for trader in traders + [maker] {
        let expected = usd(100_000_000) + plain.gain(of: AccountID(trader), at: usd(index))
        try #require(venue.equity(trader) == expected)
      }
    }
    for _ in 0..<140 {
      let taker = Int(random.below(3))
      if random.below(5) == 0 {
        #expect(venue.order(traders[taker], -sign * Int64(1 + random.below(200)), perpetual, at: standingPrice) == nil)
      } else {
        let lots = Int64(1 + random.below(1_999)) * (random.below(2) == 0 ? 1 : -1)
        let price = usd(index - 500) + Int64(random.below(1_000_000)) * 1_000
        #expect(venue.negotiate(traders[taker], lots, with: traders[(taker + 1) % 3], at: price) == nil)
      }
      try follow()
      index = min(105_000, max(95_000, index + Int64(random.below(601)) - 300))
      venue.price(index)
      try follow()
    }
    #expect(try sign * #require(venue.fundingTotal) > usd(index))
    #expect(plain.paid.values.reduce(0, +) == 0 && plain.paid.values.contains { $0 != 0 })

    // Once all positions are closed, the equities are cash, and the house holds nothing of them.
    for trader in traders where venue.held(trader, perpetual) != 0 {
      #expect(venue.negotiate(trader, -venue.held(trader, perpetual), with: maker, at: usd(index)) == nil)
      try follow()
    }
    #expect(
      traders.map(venue.cash) == traders.map(venue.equity) && venue.market.house.market.portfolios.cash(.variation) == 0
    )
  }

  @Test func `PERP-3: a position pays the same in dust as in one piece`() {
    let venue = perpetualMarket(forwards: [future(inDays: 400): 0, future(inDays: 473): 7])
    venue.trade(alice, 9, perpetual)
    for _ in 0..<9 { venue.trade(bob, 1, perpetual) }
    venue.endPeriods(2)
    // A period pays 0.1598 USD for a contract, which is less than 160 units for a lot.
    #expect(venue.funding?.total.perLot == 319)
    venue.trade(alice, -9, perpetual)
    for _ in 0..<9 { venue.trade(bob, -1, perpetual) }
    #expect([alice, bob].map(venue.cash) == Array(repeating: usd(1_000_000) - 9 * 319, count: 2))
  }

  @Test func `PERP-3: a stop fires at the plain mark, and the limits of orders lie around it`() {
    let venue = perpetualMarket { $0.trading.limitOfIndex = 2_000 }
    venue.charge(500)
    venue.trade(alice, 1_000, perpetual)
    #expect(
      venue.order(bob, 1, perpetual, at: 100_201) == .outsideBand
        && venue.order(bob, -1, perpetual, at: 99_799) == .outsideBand)

    let sale = PlaceOrder(
      instrument: perpetual, side: .sell, quantity: 1_000, price: usd(98_900), timeInForce: .ioc, reduceOnly: true)
    let stop = TriggerOrder(order: sale, source: .mark, condition: .atOrBelow, level: usd(99_000))
    #expect(venue.act(alice, .trigger(stop)) == nil && venue.order(maker, 1_000, perpetual, at: 98_900) == nil)
    venue.price(99_400)
    #expect(venue.held(alice, perpetual) == 1_000)
    venue.price(99_000)
    #expect(venue.held(alice, perpetual) == 0 && venue.cash(alice) == usd(998_900))
  }

  @Test func `PERP-8: a combo books its perpetual leg less the total`() throws {
    let dated = future(inDays: 400)
    let venue = perpetualMarket(forwards: [dated: 0])
    venue.charge(500)
    venue.act(bob, .createCombo([ComboLeg(instrument: dated, ratio: 1), ComboLeg(instrument: perpetual, ratio: -1)]))
    let roll = try #require(venue.market.house.combos().first)
    #expect(roll.markPrice == 0)
    #expect(venue.order(bob, -1_000, roll.id, at: 10) == nil && venue.order(alice, 1_000, roll.id, at: 10) == nil)
    #expect(entry(alice, in: venue) == -usd(99_500) && venue.equity(alice) == usd(999_990))
    venue.charge(100)
    #expect([alice, bob].map(venue.equity) == [1_000_090, 999_910].map(usd))
  }

  @Test func `PERP-8: a transfer pays the giver's funding, and keeps the entry within one owner's accounts`() {
    let venue = perpetualMarket()
    venue.charge(200)
    venue.trade(alice, 2_000, perpetual)
    venue.charge(500)
    #expect(venue.transfer(1_000, from: alice, to: bob) == nil)
    #expect(venue.cash(alice) == usd(999_500) && [alice, bob].map(venue.equity) == [999_000, 1_000_000].map(usd))

    let own = AccountID(subAccount: 1, of: AccountID(alice))
    let positions = [MovedPosition(instrument: perpetual, quantity: 1_000)]
    let transfer = PositionTransfer(account: own, positions: positions, cash: usd(100_000))
    #expect(venue.act(alice, .openSubAccount(1), .transferPositions(transfer)) == nil)
    let view = venue.market.house.account(own)
    #expect(view?.positions.map(\.averagePrice) == [usd(100_500)] && view?.margin.equity == usd(100_000))
    #expect(venue.equity(alice) == usd(899_000))
  }

  @Test func `PERP-3: what-ifs, snapshots, past valuations and Greeks agree with the engine`() throws {
    let venue = perpetualMarket()
    venue.trade(alice, 1_000, perpetual, with: bob)
    venue.charge(500)
    let house = venue.market.house

    var question = WhatIf()
    question.trades = [WhatIf.Trade(instrument: perpetual, lots: 1_000)]
    question.moves = [WhatIf.Move(underlying: 0, spot: 10_000)]
    let answer = try house.whatIf(AccountID(alice), question, withVerdict: true)
    #expect([answer.before, answer.after].map(\.margin.equity) == [999_500, 1_001_500].map(usd))
    #expect(HouseSnapshot(house).equities(after: question.moves) == [1_000_500, 999_500].map(usd))
    #expect(house.greeks(of: AccountID(alice))?.totals.map(\.deltaValue) == [usd(100_000)])
    #expect(house.greeks(perpetual)?.remaining == 0 && house.greeks(perpetual)?.forward == usd(100_000))

    var dump = Dump()
    venue.market.house.visitTables(&dump)
    let records = dump.pairs.filter { Valuer.tables.contains($0.table) }
    let valuer = try #require(Valuer(genesis: house.genesis, records: records, instruments: [(perpetual, nil)]))
    var position = Valuer.Position(perpetual)
    position.lots = 1_000
    position.entry = usd(100_000)
    #expect(
      valuer.requirements(of: [(AccountID(alice), usd(1_000_000), false, [position])]).map(\.equity) == [usd(999_500)])
    #expect(valuer.fundingTotal(of: perpetual).perContract == usd(500))
  }

  @Test(arguments: [false, true])
  func `PERP-4: rollbacks, restarts and rebuilt caches change no period`(rebuilds: Bool) {
    let venue = perpetualMarket(forwards: [future(inDays: 400): 0, future(inDays: 473): 1_000])
    venue.isReplayed = true
    venue.market.house.rebuildsBeforeTransactions = rebuilds
    venue.trade(alice, 1_000, perpetual, with: bob)
    venue.order(maker, 100, perpetual, at: 100_100)
    venue.endPeriods()
    venue.order(carol, -40, perpetual, at: 100_100)
    venue.endPeriods()
    // Two periods of carry, and one in which 60 of the depth's 100 lots were bid throughout.
    #expect(venue.fundingTotal == 45_662_000 + usd(300))
  }

  // MARK: Margin and default

  @Test func `PERP-7: it needs a future's margin, is an expiry without time left, and is the last one in a gap`() throws
  {
    let venue = perpetualMarket(funds: [20_000], forwards: [btc: 0]) { $0.clockRate = 1 }
    venue.trade(alice, 1_000, perpetual)
    #expect(try venue.margin(alice).initial == usd(19_050) && venue.margin(alice).maintenance == usd(14_925))

    // Each leg can lose 4,500 by itself. That counts with a half, and for four days more with 0.5219.
    venue.trade(alice, -1_000, btc)
    #expect((usd(4_598)..<usd(4_600)).contains(try venue.margin(alice).initial))
    let gap = try #require(venue.market.house.gapExposures().first)
    #expect(gap.fall / usd(1) == 13_333 && gap.rise == 0)
  }

  @Test func `PERP-7: funding alone brings a margin call in the block of the breach`() throws {
    let venue = perpetualMarket(funds: [20_000]) { $0.liquidation = .off }
    venue.trade(alice, 1_000, perpetual)
    venue.order(maker, 1_000, perpetual, at: 100_100)
    venue.endPeriods(11)
    #expect(try venue.margin(alice).mode == .standard && venue.equity(alice) == usd(15_000))
    venue.endPeriods()
    #expect(try venue.margin(alice).mode == .marginCall && venue.equity(alice) == usd(14_500))
  }

  @Test func `PERP-4, WATCH-1: a new total makes no holder due whose headroom it leaves`() throws {
    let venue = perpetualMarket()
    venue.trade(alice, 1_000, perpetual, with: bob)
    venue.order(maker, 1_000, perpetual, at: 100_100)
    venue.price(100_000, rounds: 9)
    var portfolios = venue.market.house.market.portfolios
    venue.price(100_000)
    #expect(venue.fundingTotal == usd(500))

    // The copy has the watch from before that block, and gets the marks from after it.
    portfolios.marks = venue.market.house.market.marks
    let due = portfolios.mayBeInBreach(held: portfolios.marks.perpetuals, watched: [], withDebtors: true)
    for holder in [alice, bob] { #expect(!due.contains(try #require(portfolios.find(AccountID(holder))))) }
  }

  @Test(arguments: [84_000, 79_000, 60_000] as [Int64], ["tear-up", "book", "backstop"])
  func `PERP-7: with a total, a default ends as it does for a dated future`(index: Int64, buyer: String) {
    let dated = future(inDays: 400)
    let venues = [perpetual, dated].map { id in
      let venue = perpetualMarket(funds: [20_000, 1_000_000, 1_000_000], forwards: [dated: 0]) {
        $0.liquidation.insurance = usd(5_000)
      }
      venue.charge(500)
      venue.trade(alice, 1_000, id, with: bob)
      if buyer == "book" { venue.order(carol, 1_000, id, at: index - 100) }
      if buyer == "backstop" { venue.act(carol, .backstop(limit: usd(30_000))) }
      venue.isReplayed = true
      venue.price(index, rounds: 2)
      return venue
    }
    let traders = [alice, bob, carol]
    #expect(traders.map(venues[0].equity) == traders.map(venues[1].equity))
    #expect(traders.map(venues[0].cash) == traders.map(venues[1].cash))
    #expect(traders.map { venues[0].held($0, perpetual) } == traders.map { venues[1].held($0, dated) })
    #expect(venues[0].layers == venues[1].layers && venues[0].insurance == venues[1].insurance)
    #expect(venues[0].held(alice, perpetual) < 1_000 && (index > 80_000 || venues[0].layers[4] != nil))
  }

  @Test func `PERP-3, CHARGE-4: the funding of a step counts in its debts and in the winners' charges`() {
    let venue = perpetualMarket(funds: [20_000, 1_000_000, 1_000_000])
    venue.trade(alice, 1_000, perpetual, with: bob)
    venue.trade(carol, 1_000, perpetual)
    // The offer is below both prices, so the shorts pay 0.5 % of the index that ends the period.
    venue.order(maker, -1_000, perpetual, at: 50_000)
    venue.price(100_000, rounds: 9)
    venue.price(60_000)
    #expect(venue.fundingTotal == -usd(300) && venue.equity(alice) == 0)
    #expect(venue.layers == [7: usd(19_700)] && venue.paid(by: bob) == usd(9_850))
  }
}
