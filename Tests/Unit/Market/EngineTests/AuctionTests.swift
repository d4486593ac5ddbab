import Audits
import Clearing
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct AuctionTests {
  let call = Market.option(100_000)

  static func rules(_ change: (inout TradingRules) -> Void) -> TradingRules {
    var rules = TradingRules()
    change(&rules)
    return rules
  }

  func set(_ market: Market, _ state: InstrumentState, _ id: InstrumentID? = nil) -> TransactionOutcome {
    market.act(Market.authority, .setState(id ?? call, state))
  }

  func state(_ market: Market) -> InstrumentState? { market.house.instrument(call)?.state }

  func trades(_ market: Market) -> [TradeEvent] {
    market.result.events.compactMap { if case .trade(let trade) = $0.kind { trade } else { nil } }
  }

  // MARK: PHASE-1

  @Test func `PHASE-1: each state takes what the table says`() {
    let order = PlaceOrder(instrument: call, side: .buy, quantity: 100, price: usd(1_000))
    func place(_ state: InstrumentState, _ change: (inout PlaceOrder) -> Void) -> RejectionCode? {
      let market = Market()
      market.order(Market.alice, .buy, call, 100, at: 2_000)
      market.order(Market.carol, .sell, call, 100, at: 2_000)
      if state != .open { #expect(set(market, state).status == .executed) }
      var order = order
      change(&order)
      return market.act(Market.alice, .place(order)).rejection
    }
    let kinds: [(inout PlaceOrder) -> Void] = [
      { _ in }, { $0.postOnly = true }, { $0.timeInForce = .ioc }, { $0.timeInForce = .auctionOnly },
      {
        $0.side = .sell
        $0.price = usd(2_500)
      },
    ]
    let no = RejectionCode.instrumentNotOpen
    let expected: [(InstrumentState, [RejectionCode?])] = [
      (.open, [nil, nil, nil, no, nil]), (.postOnly, [no, nil, no, no, no]),
      (.reduceOnly, [.notReducing, .notReducing, .notReducing, no, nil]), (.auction, [nil, nil, no, nil, nil]),
      (.pending, [no, no, no, no, no]), (.cancelOnly, [no, no, no, no, no]), (.halted, [no, no, no, no, no]),
    ]
    for (state, codes) in expected {
      #expect(kinds.map { place(state, $0) } == codes, "\(state)")
    }
  }

  @Test func `PHASE-1: cancels go in every state, and amends where orders are taken`() {
    for state in [InstrumentState.auction, .pending, .postOnly, .reduceOnly, .cancelOnly, .halted] {
      let market = Market()
      let id = market.order(Market.alice, .buy, call, 200, at: 1_000)?.id ?? 0
      _ = set(market, state)
      let amend = market.act(Market.alice, .amend(AmendOrder(order: .order(id), quantity: 100, price: usd(1_000))))
      let takes = state == .auction || state == .postOnly || state == .reduceOnly
      #expect(amend.rejection == (takes ? nil : .instrumentNotOpen), "\(state)")
      #expect(market.act(Market.alice, .cancel(.all)).orders.map(\.state) == [.cancelled])
    }
  }

  // MARK: PHASE-2

  /// The documents' example.
  @Test func `PHASE-2: everybody trades at the price that trades most`() {
    let market = Market()
    _ = set(market, .auction)
    market.order(Market.alice, .buy, call, 500, at: 2_100)
    market.order(Market.alice, .buy, call, 300, at: 2_000)
    market.order(Market.bob, .sell, call, 400, at: 1_900)
    market.order(Market.carol, .sell, call, 300, at: 2_000)
    #expect(market.result.events.allSatisfy { if case .trade = $0.kind { false } else { true } })
    let view = market.house.instrument(call)?.auction
    #expect(view?.price == usd(2_000) && view?.quantity == 700)
    let before = market.account(Market.carol)?.cash ?? 0
    _ = set(market, .open)
    market.price()
    #expect(trades(market).map(\.price) == [usd(2_000), usd(2_000), usd(2_000)])
    #expect(trades(market).map(\.quantity) == [400, 100, 200])
    #expect(market.position(Market.alice, call) == 700 && market.position(Market.carol, call) == -300)
    // Both sides pay the maker's fee: 0.01 % of the index.
    #expect(trades(market).allSatisfy { $0.takerFee == $0.makerFee && $0.makerFee == 10_000_000 * $0.quantity / 1_000 })
    #expect(market.account(Market.carol)?.cash == before + usd(600) - usd(3))
    #expect(state(market) == .open)
    #expect(market.house.book(call, depth: 9)?.bids.map(\.quantity) == [100])
    #expect(market.house.book(call, depth: 9)?.asks.isEmpty == true)
  }

  // MARK: PHASE-3

  @Test func `PHASE-3: an auction waits for fresh prices, and only then ends`() {
    let market = Market()
    market.order(Market.alice, .buy, call, 100, at: 2_000)
    _ = set(market, .auction)
    market.order(Market.bob, .sell, call, 100, at: 1_000)
    _ = set(market, .open)
    market.time += 5 * second
    market.block([])
    #expect(state(market) == .auction)
    market.price()
    market.block([])
    #expect(state(market) == .open && market.position(Market.alice, call) == 100)
  }

  @Test func `PHASE-3: who lacks margin or has nothing to reduce falls out, and the rest finds its price`() {
    let market = Market(funds: 30_000)
    market.order(Market.alice, .buy, call, 100, at: 2_000)
    market.order(Market.bob, .sell, call, 100, at: 2_000)
    _ = set(market, .auction)
    market.act(
      Market.alice,
      .place(PlaceOrder(instrument: call, side: .sell, quantity: 100, price: usd(100), reduceOnly: true)))
    // What alice holds she has sold by the time of the reduce-only order's turn.
    market.order(Market.alice, .sell, call, 100, at: 90)
    market.order(Market.carol, .buy, call, 500, at: 3_000)
    market.order(Market.bob, .sell, call, 200, at: 2_500)
    _ = set(market, .open)
    market.price()
    #expect(market.position(Market.alice, call) == 0)
    #expect(market.position(Market.carol, call) == 300)
    #expect(market.account(Market.alice)?.orders.isEmpty == true)
  }

  @Test func `PHASE-3: own orders do not trade with each other`() {
    let cases: [(SelfTradePrevention, [Quantity])] = [
      (.cancelMaker, [300]), (.cancelTaker, [200]), (.cancelBoth, []), (.decrement, [100]),
    ]
    for (rule, left) in cases {
      let market = Market()
      _ = set(market, .auction)
      market.order(Market.alice, .buy, call, 200, at: 2_000)
      market.act(
        Market.alice,
        .place(PlaceOrder(instrument: call, side: .sell, quantity: 300, price: usd(1_900), selfTrade: rule)))
      _ = set(market, .open)
      market.price()
      #expect(market.account(Market.alice)?.orders.map(\.remaining) == left, "\(rule)")
      #expect(trades(market).isEmpty && state(market) == .open)
    }
  }

  @Test func `PHASE-3: an auction-only order leaves with the auction, quotes count for their protection`() {
    let market = Market()
    market.act(Market.bob, .protect(Protection(underlying: 0, window: 60 * second, quantity: 200)))
    _ = set(market, .auction)
    market.order(Market.alice, .buy, call, 500, at: 2_100, .auctionOnly)
    #expect(market.account(Market.alice)?.orders.map(\.timeInForce) == [.auctionOnly])
    let quote = Quote(
      instrument: call, bidPrice: usd(1_000), bidQuantity: 100, askPrice: usd(2_000), askQuantity: 500)
    market.act(Market.bob, .quote([quote]))
    _ = set(market, .open)
    market.price()
    #expect(market.position(Market.alice, call) == 200)
    #expect(market.account(Market.alice)?.orders.isEmpty == true)
    #expect(market.account(Market.bob)?.orders.isEmpty == true)
  }

  // MARK: PHASE-4, PHASE-5

  @Test func `PHASE-4: a new instrument opens with an auction after its first fresh mark`() {
    let market = Market(priced: false, trading: Self.rules { $0.openingAuction = 2 * second })
    #expect(market.house.trading.tables.instruments[call]?.state == .pending)
    market.block([])
    #expect(market.order(Market.alice, .buy, call, 100, at: 2_000)?.error == .instrumentNotOpen)
    market.price()
    #expect(state(market) == .auction)
    market.order(Market.alice, .buy, call, 100, at: 2_000)
    market.order(Market.bob, .sell, call, 100, at: 1_800)
    market.price()
    #expect(state(market) == .auction)
    market.price()
    #expect(state(market) == .open && market.position(Market.alice, call) == 100)
  }

  @Test func `PHASE-4: after 60 s without prices trading begins with an auction`() {
    let market = Market(trading: Self.rules { $0.outageAuction = 2 * second })
    market.price(after: 60 * second)
    #expect(state(market) == .open)
    market.price(after: 61 * second)
    #expect(state(market) == .auction)
    market.price()
    market.price()
    #expect(state(market) == .open)
  }

  @Test func `PHASE-5: a book that is crossed opens through an auction only`() {
    let market = Market()
    _ = set(market, .auction)
    market.order(Market.alice, .buy, call, 100, at: 2_000)
    market.order(Market.bob, .sell, call, 100, at: 1_800)
    _ = set(market, .halted)
    market.price()
    #expect(trades(market).isEmpty)
    for state in [InstrumentState.postOnly, .reduceOnly] {
      #expect(set(market, state).rejection == .instrumentNotOpen)
    }
    _ = set(market, .open)
    #expect(state(market) == .auction)
    market.price()
    #expect(state(market) == .open && market.position(Market.alice, call) == 100)
    for state in [InstrumentState.settling, .settled] {
      #expect(set(market, state).rejection == .instrumentNotOpen)
    }
  }

  @Test func `PHASE-5: an auction-only order does not outlive an auction that the authority breaks off`() {
    for states in [[InstrumentState.postOnly], [.reduceOnly], [.halted, .open], [.cancelOnly, .postOnly]] {
      let market = Market()
      _ = set(market, .auction)
      market.order(Market.alice, .buy, call, 100, at: 2_000, .auctionOnly)
      market.order(Market.alice, .buy, call, 200, at: 1_900)
      for state in states { #expect(set(market, state).status == .executed) }
      #expect(market.account(Market.alice)?.orders.map(\.remaining) == [200], "\(states)")
    }
  }

  @Test func `A restarted node ends the same auctions with the same trades`() {
    let market = Market(trading: Self.rules { $0.outageAuction = 3 * second })
    _ = set(market, .auction)
    for (trader, side, price) in [
      (Market.alice, Side.buy, 2_000), (Market.bob, .sell, 1_800), (Market.carol, .buy, 1_900),
      (Market.bob, .sell, 1_700),
    ] as [(PublicKey, Side, Int64)] { market.order(trader, side, call, 100, at: price) }
    _ = set(market, .open)
    var restarted = market.house
    restarted.rebuildIndices()
    market.time += second
    market.block([], release: false)
    #expect(trades(market).count == 2)
    var result = BlockResult()
    restarted.apply(BlockInput(height: market.height, timestamp: market.time, transactions: []), into: &result)
    #expect(result.events == market.result.events && result.changes == market.result.changes)
  }

  // MARK: B1, B2

  @Test func `B1: an order far beyond the mark is refused`() {
    let market = Market(trading: Self.rules { $0.limitOfIndex = 10_000 })
    let mark = market.house.instrument(call)?.markPrice ?? 0
    let edge = (mark / 1_000_000) + 1_000
    #expect(market.order(Market.alice, .buy, call, 100, at: edge + 1)?.error == .outsideBand)
    #expect(market.order(Market.alice, .buy, call, 100, at: edge)?.state == .open)
    #expect(market.order(Market.bob, .sell, call, 100, at: edge + 5_000)?.state == .open)
    #expect(market.order(Market.bob, .sell, call, 100, at: edge - 2_001)?.error == .outsideBand)
  }

  /// The documents' example.
  @Test func `B2: a trade beyond the band becomes an auction`() {
    let rules = Self.rules {
      $0.bandOfIndex = 5_000
      $0.volatilityAuction = 2 * second
    }
    let market = Market(trading: rules)
    let mark = (market.house.instrument(call)?.markPrice ?? 0) / 1_000_000
    market.order(Market.bob, .sell, call, 100, at: mark + 400)
    market.order(Market.bob, .sell, call, 100, at: mark + 600)
    // What cannot stay stops at the band.
    let sweep = market.order(Market.alice, .buy, call, 300, at: mark + 900, .ioc)
    #expect(sweep?.filled == 100 && sweep?.state == .cancelled && state(market) == .open)
    #expect(market.order(Market.alice, .buy, call, 100, at: mark + 900, .fok)?.error == .cannotFill)
    #expect(state(market) == .open)
    let resting = market.order(Market.alice, .buy, call, 300, at: mark + 900)
    #expect(resting?.filled == 0 && resting?.state == .open && state(market) == .auction)
    // Others have time to offer better.
    market.order(Market.carol, .sell, call, 300, at: mark + 100)
    market.price()
    market.price()
    #expect(state(market) == .open && market.position(Market.carol, call) == -300)
    #expect(market.position(Market.alice, call) == 400 && market.position(Market.bob, call) == -100)
  }

  @Test(arguments: [1_000_000, 400_000] as [Int64])
  func `B2: an own order beyond the band gives way, and calls no auction`(firstShare: Int64) {
    let rules = Self.rules {
      $0.bandOfIndex = 5_000
      $0.volatilityAuction = 2 * second
      $0.firstShare = firstShare
    }
    let market = Market(trading: rules)
    let mark = (market.house.instrument(call)?.markPrice ?? 0) / 1_000_000
    market.order(Market.alice, .sell, call, 100, at: mark + 600)
    #expect(market.order(Market.alice, .buy, call, 100, at: mark + 900)?.state == .open)
    #expect(state(market) == .open && market.account(Market.alice)?.orders.map(\.side) == [.buy])
    // It is a trade where it meets somebody else behind them.
    market.order(Market.alice, .sell, call, 100, at: mark + 950)
    market.order(Market.bob, .sell, call, 100, at: mark + 960)
    #expect(market.order(Market.alice, .buy, call, 100, at: mark + 970)?.state == .open)
    #expect(state(market) == .auction && market.position(Market.alice, call) == 0)
  }

  /// Else one order beyond the band would open the instrument for everybody.
  @Test func `B2: no trader ends the state reduceOnly`() {
    let rules = Self.rules {
      $0.bandOfIndex = 5_000
      $0.volatilityAuction = 2 * second
    }
    let market = Market(trading: rules)
    let mark = (market.house.instrument(call)?.markPrice ?? 0) / 1_000_000
    market.order(Market.alice, .buy, call, 200, at: mark)
    market.order(Market.bob, .sell, call, 200, at: mark)
    market.order(Market.carol, .sell, call, 100, at: mark + 100)
    market.order(Market.carol, .sell, call, 100, at: mark + 600)
    _ = set(market, .reduceOnly)
    let order = market.order(Market.bob, .buy, call, 200, at: mark + 900)
    #expect(order?.filled == 100 && order?.state == .cancelled && order?.error == .outsideBand)
    #expect(state(market) == .reduceOnly)
  }

  @Test func `B2: without an auction everything stops at the band`() {
    let market = Market(trading: Self.rules { $0.bandOfMark = 100_000 })
    market.order(Market.bob, .sell, call, 100, at: 10_000)
    let order = market.order(Market.alice, .buy, call, 100, at: 10_000)
    #expect(order?.state == .cancelled && order?.filled == 0 && state(market) == .open)
  }

  @Test func `B3: for options both widths may be in volatility`() {
    let market = Market(
      trading: Self.rules {
        ($0.limitOfVolatility, $0.bandOfVolatility) = (200_000, 50_000)
        $0.volatilityAuction = 0
      })
    let mark = (market.house.instrument(call)?.markPrice ?? 0) / 1_000_000
    // A point is 41.8 USD: the limit is 836 away, the band 209.
    #expect(market.order(Market.alice, .buy, call, 100, at: mark + 840)?.error == .outsideBand)
    market.order(Market.bob, .sell, call, 100, at: mark + 200)
    market.order(Market.bob, .sell, call, 100, at: mark + 212)
    #expect(market.order(Market.alice, .buy, call, 200, at: mark + 830)?.filled == 100)
    // Futures have no volatility, and here no band.
    market.order(Market.bob, .sell, Market.future(), 100, at: 150_000)
    #expect(market.order(Market.alice, .buy, Market.future(), 100, at: 150_000)?.filled == 100)
  }

  // MARK: Broken on purpose

  @Test func `INV-19 an auction that never ends, and an order that outlives it`() {
    let market = Market()
    _ = set(market, .auction)
    market.order(Market.alice, .buy, call, 100, at: 2_000, .auctionOnly)
    #expect(market.house.checkInvariants().isEmpty)
    var lost = market.house
    var drop = Tamper { (table: inout Table<InstrumentID, AuctionRecord>) in table.remove(self.call) }
    lost.visitTables(&drop)
    #expect(lost.checkInvariants().map(\.invariant) == [19])
    var open = Tamper { (table: inout Table<InstrumentID, InstrumentRecord>) in
      table.update(self.call) { $0.state = .open }
    }
    lost.visitTables(&open)
    #expect(lost.checkInvariants().map(\.invariant) == [6])
  }

  @Test func `Rules out of range are no genesis`() {
    for rules in [
      Self.rules { $0.limitOfMark = -1 }, Self.rules { $0.bandOfIndex = 20_000_000 },
      Self.rules { $0.openingAuction = 2 * Duration64.hour }, Self.rules { $0.outageAuction = -1 },
    ] { #expect(Market.genesis(trading: rules).fault() != nil) }
  }
}
