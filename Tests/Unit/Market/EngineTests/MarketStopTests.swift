// What the scripts of `ExitScenario` cannot show: receipts, limits, crowds, restarts and bytes.

import Clearing
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct MarketStopTests {
  private let future = TriggerMarket.future

  private func marketStop(_ side: Side = .sell, _ lots: Quantity, level: Int64 = 98_000) -> TriggerOrder {
    var stop = TriggerMarket.stop(side, lots, at: level, level: level, .atOrBelow, reduceOnly: true)
    stop.isMarket = true
    return stop
  }

  private func close(_ lots: Quantity) -> Action {
    .place(
      PlaceOrder(
        instrument: future, side: .sell, quantity: lots, price: usd(99_000), timeInForce: .ioc, reduceOnly: true))
  }

  @Test func `REDUCE-1: the receipt has the lots that traded, and the orders that gave way`() {
    let setup = TriggerMarket()
    let offer = setup.market.order(Market.alice, .sell, future, 10_000, at: 110_000)
    setup.market.order(Market.carol, .buy, future, 15_000, at: 99_900)
    let orders = setup.market.act(Market.alice, close(12_000)).orders
    #expect(orders.map(\.state) == [.filled, .cancelled] && orders.map(\.filled) == [10_000, 0])
    #expect(orders.last?.id == offer?.id && orders.last?.error == .notReducing)
  }

  @Test func `REDUCE-1: an exit cuts as many orders as it must, in an instrument that only reduces`() {
    let setup = TriggerMarket()
    let offer = Action.place(PlaceOrder(instrument: future, side: .sell, quantity: 50, price: usd(110_000)))
    for _ in 0..<4 { setup.market.submit(setup.market.transaction(Market.alice, Array(repeating: offer, count: 50))) }
    setup.market.order(Market.carol, .buy, future, 15_000, at: 99_900)
    setup.market.act(Market.authority, .setState(future, .reduceOnly))
    setup.market.act(Market.alice, close(7_025))
    #expect(setup.position(Market.alice) == 2_975)
    #expect(setup.market.account(Market.alice)?.orders.map(\.remaining).reduce(0, +) == 2_975)
  }

  @Test func `REDUCE-2: a stop that is trying survives a restart, and writes nothing until it can trade`() {
    let setup = TriggerMarket()
    let id = setup.place(marketStop(.sell, 10_000))
    setup.market.price(97_000)
    #expect(setup.fired == [id] && setup.triggers().map(\.fired) == [setup.market.time])
    setup.market.house = restarted(&setup.market.house)
    setup.market.price(97_000)
    #expect(!setup.market.result.changes.contains { $0.table == ClearingTable.triggers })
    setup.market.order(Market.carol, .buy, future, 10_000, at: 96_900)
    setup.market.price(97_000)
    #expect(setup.fired.isEmpty && setup.triggers().isEmpty && setup.position(Market.alice) == 0)
  }

  /// Under version 6 the crowd takes turns, although the band bars it.
  @Test(arguments: [6, newestProtocolVersion])
  func `REDUCE-2: a crowd of exits that cannot trade holds up neither a new stop nor a later retry`(
    version: ProtocolVersion
  ) {
    var genesis = Market.genesis()
    let crowd = (0..<5).map { key(200 + $0) }
    genesis.accounts += crowd.map { FundedAccount(account: AccountID($0), amount: usd(1_000_000)) }
    genesis.trading.bandOfMark = 5_000
    let market = Market(genesis, version: version)
    market.checks = false
    for (trader, side) in crowd.map({ ($0, Side.sell) }) + [(Market.alice, .buy)] {
      market.order(Market.bob, side.opposite, future, 1_000, at: 100_000)
      market.order(trader, side, future, 1_000, at: 100_000)
    }
    let stops = Array(repeating: Action.trigger(marketStop(.buy, 1)), count: 50)
    for trader in crowd { market.block((0..<5).map { _ in market.input(market.transaction(trader, stops)) }) }
    market.act(Market.alice, .trigger(marketStop(.sell, 500)), .trigger(marketStop(.sell, 500, level: 96_950)))
    // The crowd would buy at this offer, but it is outside the band.
    market.order(Market.bob, .sell, future, 1_000, at: 97_800)
    for _ in 0..<2 { market.price(97_000) }
    #expect(market.house.trading.tables.triggers.count > Limits.maxStopRetries)

    for round: Int64 in 1...10 {
      market.order(Market.carol, .buy, future, 50, at: 96_900)
      market.price(97_000)
      #expect(market.position(Market.alice, future) == 1_000 - 50 * round, "her stop has a turn in every round")
    }
    market.order(Market.carol, .buy, future, 500, at: 96_900)
    market.price(96_950)
    #expect(market.position(Market.alice, future) == 0)
  }

  @Test func `REDUCE-1: a bid that a gap has left above the band blocks no exit`() {
    var rules = TradingRules()
    rules.bandOfMark = 25_000
    let setup = TriggerMarket(trading: rules)
    setup.place(marketStop(.sell, 4_000))
    setup.market.order(Market.bob, .buy, future, 1, at: 99_900)
    setup.market.order(Market.carol, .buy, future, 15_000, at: 96_900)
    setup.market.price(97_000)
    #expect(setup.position(Market.alice) == 6_000)

    setup.market.order(Market.bob, .buy, future, 1, at: 99_900)
    var sale = PlaceOrder(instrument: future, side: .sell, quantity: 6_000, price: usd(96_000), timeInForce: .ioc)
    #expect(setup.market.act(Market.alice, .place(sale)).orders.map(\.error) == [.outsideBand])
    sale.reduceOnly = true
    #expect(setup.market.act(Market.alice, .place(sale)).fills.map(\.price) == [usd(96_900)])
    #expect(setup.position(Market.alice) == 0)
  }

  @Test func `REDUCE-1: an exit that only rests does not shrink the stop of a bracket`() {
    let setup = TriggerMarket()
    var sale = PlaceOrder(instrument: future, side: .sell, quantity: 10_000, price: usd(110_000), reduceOnly: true)
    let bracket = LinkedOrders(kind: .oneCancelsOther, order: sale, triggers: [marketStop(.sell, 10_000)])
    setup.market.act(Market.alice, .linked(bracket))
    setup.market.order(Market.carol, .buy, future, 1, at: 99_900)
    (sale.quantity, sale.price) = (9_999, usd(99_900))
    setup.market.act(Market.alice, .place(sale))
    setup.market.order(Market.carol, .buy, future, 15_000, at: 96_900)
    setup.market.price(97_000)
    #expect(setup.position(Market.alice) == 0 && setup.market.account(Market.alice)?.orders.isEmpty == true)
  }

  @Test func `REDUCE-1: an exit that is amended a hundred times claims its lots once`() {
    let setup = TriggerMarket()
    let offer = setup.market.order(Market.alice, .sell, future, 12_000, at: 110_000)
    setup.market.act(Market.authority, .setState(future, .auction))
    setup.market.order(Market.carol, .buy, future, 15_000, at: 99_900)
    let sale = PlaceOrder(instrument: future, side: .sell, quantity: 100, price: usd(99_900), reduceOnly: true)
    let id = setup.market.act(Market.alice, .place(sale)).orders.first?.id ?? 0
    for step: Int64 in 1...100 {
      setup.market.act(Market.alice, .amend(AmendOrder(order: .order(id), total: 100, price: usd(99_900 - step))))
    }
    #expect(setup.market.account(Market.alice)?.orders.first { $0.id == offer?.id }?.remaining == 11_900)
  }

  @Test func `REDUCE-2: a hundred bids of one lot do not hold up the stop of an account without its margin`() {
    let setup = TriggerMarket(funds: 200_000)
    setup.place(marketStop(.sell, 10_000))
    for step: Int64 in 0..<100 { setup.market.order(Market.carol, .buy, future, 1, at: 96_900 - step) }
    setup.market.order(Market.bob, .buy, future, 10_000, at: 96_500)
    setup.market.price(97_000)
    #expect(setup.position(Market.alice) == 0 && setup.triggers().isEmpty)
  }

  @Test func `REDUCE-2: a market stop decodes only under version 6, and other triggers keep their bytes`() throws {
    var stop = marketStop(.sell, 1)
    let bytes = Action.trigger(stop).wireBytes
    #expect(try WireReader.decode(Action.self, from: bytes) == .trigger(stop))
    var earlier = WireReader(bytes, rules: ProtocolRules(version: 5))
    #expect((try? Action(from: &earlier)) == nil)
    stop.isMarket = false
    #expect(zip(Action.trigger(stop).wireBytes, bytes).filter { $0 != $1 }.map { [$0, $1] } == [[0, 2]])
  }
}
