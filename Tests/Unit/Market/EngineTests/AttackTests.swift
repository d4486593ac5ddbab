// Attempts to get more out of the engine than the rules give: each of these once succeeded, or would take the node down.

import Clearing
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct AttackTests {
  let call = Market.option(100_000)

  private func place(_ side: Side, _ quantity: Quantity, at dollars: Int64, postOnly: Bool = false) -> Action {
    .place(PlaceOrder(instrument: call, side: side, quantity: quantity, price: usd(dollars), postOnly: postOnly))
  }

  @Test func `INV-9: an account short of margin cannot give its equity away by closing at an absurd price`() throws {
    let market = Market(funds: 30_000)
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    market.order(Market.bob, .buy, call, 1_000, at: 2_000)
    market.price(120_000)
    let before = try #require(market.account(Market.alice)?.margin)
    #expect(before.excess < 0 && before.equity > 0)
    // The accomplice asks far above the mark; the margin that closing frees would pay for it, and the house for the rest.
    let absurd = 22_000 + before.equity / 1_000_000
    market.order(Market.carol, .sell, call, 1_000, at: absurd)
    #expect(market.order(Market.alice, .buy, call, 1_000, at: absurd)?.error == .insufficientMargin)
    let half = market.order(Market.alice, .buy, call, 500, at: absurd)
    #expect(half?.error == .insufficientMargin)
    #expect(try #require(market.account(Market.alice)?.margin.equity) >= 0)
    // A little above the mark is what closing costs.
    market.order(Market.bob, .sell, call, 500, at: 20_600)
    #expect(market.order(Market.alice, .buy, call, 500, at: 20_600)?.state == .filled)
  }

  @Test func `INV-9: nor as the maker of an order from better days`() throws {
    let market = Market(funds: 60_000)
    let ether = Market.option(4_000, underlying: 1)
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    market.order(Market.bob, .buy, call, 1_000, at: 2_000)
    market.order(Market.alice, .sell, ether, 20_000, at: 100)
    market.order(Market.bob, .buy, ether, 20_000, at: 100)
    #expect(market.order(Market.alice, .buy, call, 500, at: 29_000)?.state == .open)
    market.price(100_000, 6_000)
    let margin = try #require(market.account(Market.alice)?.margin)
    #expect(margin.equity > 0 && margin.excess < 0)
    #expect(market.order(Market.carol, .sell, call, 500, at: 29_000, .ioc)?.filled == 0)
    #expect(market.position(Market.alice, call) == -1_000)
  }

  /// Dave's order has lost its margin. Money that comes and goes in one transaction does not bring it back: a node that
  /// restarted in between would not know of it.
  @Test func `INV-9, INV-21: money that an undone transaction takes back covers nobody`() throws {
    let market = Market()
    let (dave, wing, combo) = (key(79), Market.option(110_000), InstrumentID(combo: 1, of: 0))
    market.act(Market.custodian, .deposit(Deposit(account: AccountID(dave), amount: usd(10_000), reference: .zero)))
    #expect(market.order(dave, .sell, call, 100, at: 3_000)?.state == .open)
    let spare = try #require(market.account(dave)?.margin.excess)
    #expect(market.act(dave, .transfer(to: AccountID(Market.bob), amount: spare)).status == .executed)
    market.price(101_000)
    #expect(try #require(market.account(dave)?.margin.excess) < 0)
    let legs = [ComboLeg(instrument: call, ratio: 1), ComboLeg(instrument: wing, ratio: -1)]
    #expect(market.act(Market.carol, .createCombo(legs)).status == .executed)
    market.order(Market.alice, .buy, wing, 100, at: 100)
    // It looks at Dave's margin for the first leg, and meets Alice's own bid for the second.
    let spread = PlaceOrder(
      instrument: combo, side: .buy, quantity: 100, price: usd(10_000), timeInForce: .ioc, selfTrade: .cancelTaker)
    let undone = market.act(
      Market.alice, .transfer(to: AccountID(dave), amount: usd(50_000)), .place(spread), .cancel(.order(999)),
      mode: .allOrNothing)
    #expect(undone.rejection == .unknownOrder)
    var twin = market.house
    twin.rebuildIndices()
    let take = market.input(market.transaction(Market.carol, [place(.buy, 100, at: 3_000)]))
    market.block([take])
    var result = BlockResult()
    twin.apply(BlockInput(height: market.height, timestamp: market.time, transactions: [take]), into: &result)
    #expect(market.result.events == result.events && market.result.changes == result.changes)
    #expect(market.position(dave, call) == 0 && market.account(dave)?.orders.isEmpty == true)
  }

  /// What is undone gives its numbers back, and its entry in the queue of ends stays.
  @Test(arguments: [TimeInForce.gtt, .gth])
  func `Rule 11: orders end in one order, whatever had their numbers before`(force: TimeInForce) {
    let market = Market()
    func place(_ force: TimeInForce, _ later: Int64) -> Action {
      let end = force == .gtt ? market.time + second + later : Int64(market.height) + 2
      return .place(
        PlaceOrder(
          instrument: call, side: .sell, quantity: 100, price: usd(3_000), timeInForce: force, goodTill: end))
    }
    let undone = market.act(Market.alice, place(.gtt, 0), .cancel(.order(999)), mode: .allOrNothing)
    #expect(undone.rejection == .unknownOrder)
    market.act(Market.alice, place(force, 2), place(.gtt, 1))
    market.time += 2 * second
    while market.height < 10 {
      var twin = market.house
      twin.rebuildIndices()
      market.block([])
      var result = BlockResult()
      twin.apply(BlockInput(height: market.height, timestamp: market.time, transactions: []), into: &result)
      #expect(market.result.events == result.events && market.result.changes == result.changes)
    }
    #expect(market.account(Market.alice)?.orders.isEmpty == true)
  }

  @Test func `Rule 14: an amended post-only order still takes nothing`() {
    let market = Market()
    market.order(Market.bob, .sell, call, 1_000, at: 2_000)
    let order = market.act(Market.alice, place(.buy, 1_000, at: 1_900, postOnly: true)).orders.first
    let outcome = market.act(
      Market.alice, .amend(AmendOrder(order: .order(order?.id ?? 0), quantity: 1_000, price: usd(2_000))))
    #expect(outcome.rejection == .wouldCross)
    #expect(market.position(Market.alice, call) == 0)
    #expect(market.house.book(call, depth: 5)?.bids.first?.price == usd(1_900))
  }

  @Test func `INV-21: a refused listing leaves nothing behind that a restarted node would not know`() {
    let market = Market(funds: 30_000)
    market.order(Market.alice, .sell, call, 1_000, at: 2_000)
    market.order(Market.bob, .buy, call, 1_000, at: 2_000)
    market.price(120_000)
    #expect(market.account(Market.alice)?.margin.mode == .marginCall)
    let deposit = Deposit(
      account: AccountID(Market.alice), amount: usd(100_000), reference: Digest(words: (9, 9, 9, 9)))
    market.act(Market.custodian, .deposit(deposit))
    let listings = [
      Listing(instrument: Market.option(105_000), tick: 10_000, lot: 100),
      Listing(instrument: call, tick: 10_000, lot: 100),
    ]
    // The withdrawal makes it a transaction of the last class, after the marks of the block.
    let refused = market.act(Market.authority, .withdraw(amount: 0, destination: []), .list(listings))
    #expect(refused.errors.count == 2)
    var restarted = market.house
    restarted.rebuildIndices()
    market.block([])
    var result = BlockResult()
    restarted.apply(BlockInput(height: market.height, timestamp: market.time, transactions: []), into: &result)
    #expect(stateBytes(&restarted) == market.state())
    #expect(result.events == market.result.events)
  }

  /// Each has three bytes; with 20,000 orders a thousand of them took seconds.
  @Test func `Cancels that find nothing do not look through all that an account has without end`() {
    var genesis = Market.genesis()
    let strikes = (50..<90).map { Market.option(1_000 * Int64($0)) }
    genesis.listings += strikes.map { Listing(instrument: $0, tick: 10_000, lot: 100) }
    let market = Market(genesis)
    let orders = strikes.map { Action.place(PlaceOrder(instrument: $0, side: .buy, quantity: 100, price: usd(1))) }
    market.submit(market.transaction(Market.alice, orders))
    #expect(market.house.sizes.openOrders == 40)
    let vain = [Action.cancel(.side(.sell)), .cancel(.quotes)]
    market.submit(market.transaction(Market.alice, (0..<Limits.maxActions).map { vain[$0 % 2] }))
    // 41 for each: 800 of them.
    #expect(market.result.outcomes.first?.errors.count == Limits.maxActions - 800)
    #expect(market.act(Market.alice, .cancel(.side(.buy))).orders.count == 40)
    #expect(market.house.sizes.openOrders == 0)
  }

  @Test func `Cancels by side and label look through no other orders without end`() throws {
    let market = Market()
    market.checks = false
    let bid = PlaceOrder(instrument: call, side: .buy, quantity: 100, price: usd(1))
    market.submit(market.transaction(Market.alice, Array(repeating: .place(bid), count: Limits.maxActions)))
    let sale = PlaceOrder(instrument: call, side: .sell, quantity: 100, price: usd(9_000), label: 7)
    func cancelled(_ selector: CancelSelector) throws -> Int {
      let pairs = (0..<Limits.maxActions / 2).flatMap { _ in [Action.place(sale), .cancel(selector)] }
      market.submit(market.transaction(Market.alice, pairs))
      let outcome = try #require(market.result.outcomes.first)
      #expect(outcome.errors.allSatisfy { $0.code == .limitReached })
      return outcome.orders.count { $0.state == .cancelled }
    }
    #expect(try cancelled(.label(7)) == Limits.maxActions / 2)
    #expect((20...40).contains(try cancelled(.side(.sell))))
  }

  /// All that an account had, and of one transaction three orders an action and both sides of each quote, placed and cancelled.
  @Test func `A receipt that names each order as often as the rules allow can be read back`() throws {
    let order = OrderOutcome(
      action: 0, id: 1, clientID: nil, instrument: call, filled: 0, remaining: 100, state: .cancelled, error: nil)
    let placed = 3 * Limits.maxActions + 2 * Limits.maxQuotes
    var outcome = TransactionOutcome(hash: .zero, input: 0)
    outcome.orders = Array(
      repeating: order, count: Limits.maxOpenOrders + Limits.maxTriggersOfAccount + 2 * placed)
    #expect(try WireReader.decode(TransactionOutcome.self, from: outcome.wireBytes) == outcome)
  }
}
