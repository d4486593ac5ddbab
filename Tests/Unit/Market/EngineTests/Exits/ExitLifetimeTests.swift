// When an exit loses its partner (REDUCE-5), when it ends (REDUCE-6), and what it outlasts.

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct ExitLifetimeTests {
  private typealias Setup = TriggerMarket
  private let setup: TriggerMarket = TriggerMarket()
  private let stop: TriggerOrder = Setup.stopLoss(10_000, level: 95_000)
  private let target: TriggerOrder = Setup.target(10_000, level: 105_000)

  /// A buy of 5,000 lots with exits that are not marked reduce-only.
  @discardableResult private func bracket(at price: Int64 = 100_000) -> [OrderID] {
    var exits = [Setup.stopLoss(5_000, level: 95_000), Setup.target(5_000, level: 105_000)]
    for place in exits.indices { exits[place].order.reduceOnly = false }
    return setup.link(.oneTriggersOther, setup.limit(.buy, 5_000, at: price), exits[0], exits[1])
  }

  private func fillEntry(_ lots: Quantity, at price: Int64 = 100_000) {
    #expect(setup.market.order(Market.bob, .sell, setup.future, lots, at: price, .ioc)?.filled == lots)
  }

  // MARK: Partners

  @Test func `REDUCE-5: a stop loses only what its take-profit has traded`() {
    setup.link(.oneCancelsOther, nil, stop, target)
    setup.market.price(105_000)
    #expect(setup.guarded == [10_000, 10_000])
    setup.bid(1, at: 105_000)
    setup.market.price(105_000)
    #expect(setup.guarded == [9_999, 9_999])
    setup.market.price(100_000)
    setup.bid(20_000, at: 94_900)
    setup.market.price(95_000)
    #expect(setup.held == 0 && setup.guarded == [])
  }

  @Test func `REDUCE-5: a pair for a part of a position trades that part once`() {
    setup.link(.oneCancelsOther, nil, Setup.stopLoss(4_000, level: 95_000), Setup.target(4_000, level: 105_000))
    setup.bid(1_000, at: 105_000)
    setup.market.price(105_000)
    setup.bid(20_000, at: 94_900)
    setup.market.price(95_000)
    #expect(setup.held == 6_000 && setup.guarded == [] && setup.cancelled == [.linked])
  }

  @Test(arguments: [10_000, 6_000 as Quantity])
  func `REDUCE-5: a resting partner shrinks once by what its stop has traded`(lots: Quantity) {
    let offer = setup.limit(.sell, lots, at: 110_000, reduceOnly: true)
    setup.link(.oneCancelsOther, offer, Setup.stopLoss(lots, level: 95_000))
    setup.market.price(95_000)
    #expect(setup.resting == [lots])
    setup.bid(4_000, at: 94_900)
    setup.market.price(95_000)
    #expect(setup.resting == [lots - 4_000] && setup.guarded == [lots - 4_000])
    setup.bid(20_000, at: 94_900)
    setup.market.price(95_000)
    #expect(setup.held == 10_000 - lots && setup.resting == [] && setup.guarded == [])
  }

  @Test func `REDUCE-5: an order that shrinks without a trade leaves its stop whole`() {
    let ids = setup.link(.oneCancelsOther, setup.limit(.sell, 10_000, at: 110_000, reduceOnly: true), stop)
    setup.market.act(Market.alice, .amend(AmendOrder(order: .order(ids[0]), quantity: 3_000, price: usd(110_000))))
    #expect(setup.resting == [3_000] && setup.guarded == [10_000])
    setup.bid(3_000, at: 110_000)
    #expect(setup.held == 7_000 && setup.guarded == [7_000])
  }

  @Test func `REDUCE-5: a bracket stops buying when its stop fires, even if nobody bids`() {
    setup.trade(-10_000)
    bracket()
    fillEntry(2_000)
    setup.market.price(95_000)
    #expect(setup.resting == [] && setup.guarded == [2_000, 2_000])
  }

  @Test func `REDUCE-5: a take-profit that fires before the position exists leaves the stop`() {
    setup.trade(-10_000)
    let ids = setup.link(.oneCancelsOther, nil, stop, target)
    setup.market.price(105_000)
    #expect(setup.rejected == [.notReducing] && setup.triggers().map(\.id) == [ids[0]])
  }

  @Test func `TRIG-6: an entry that fires leaves a reduce-only partner`() {
    let offer = Setup.stop(.sell, 10_000, at: 104_000, level: 105_000, .atOrAbove, force: .fok)
    let ids = setup.link(.oneCancelsOther, nil, stop, offer)
    setup.market.price(105_000)
    #expect(setup.rejected == [.cannotFill] && setup.triggers().map(\.id) == [ids[0]])
  }

  // MARK: The end

  @Test func `REDUCE-6: a bracket does not sell the next position`() {
    setup.trade(-10_000)
    bracket()
    fillEntry(5_000)
    setup.trade(-5_000)
    #expect(setup.cancelled == [.reduceOnly, .reduceOnly])
    setup.trade(5_000)
    setup.bid(5_000, at: 93_900)
    setup.prices(2, at: 94_000)
    #expect(setup.held == 5_000)
  }

  enum Ending: CaseIterable {
    case taker, maker, reversal, transfer, auction, otherExit, closedAndOpenedInOneTransaction
  }

  @Test(arguments: Ending.allCases) func `REDUCE-6: exits end with their position, however it ends`(ending: Ending) {
    let market = setup.market
    setup.link(.oneCancelsOther, nil, stop, target)
    setup.link(.oneCancelsOther, setup.limit(.sell, 4_000, at: 110_000), Setup.stopLoss(4_000, level: 90_000))
    market.act(Market.alice, .place(setup.limit(.sell, 1_000, at: 120_000, reduceOnly: true)))
    switch ending {
    case .taker:
      setup.trade(-10_000)
    case .maker:
      market.order(Market.alice, .sell, setup.future, 10_000, at: 100_000)
      setup.bid(10_000, at: 100_000)
    case .reversal:
      setup.trade(-12_000)
    case .transfer:
      let other = AccountID(subAccount: 1, of: AccountID(Market.alice))
      market.act(Market.alice, .openSubAccount(1), .transfer(to: other, amount: usd(400_000)))
      let moved = [MovedPosition(instrument: setup.future, quantity: 10_000)]
      market.act(Market.alice, .transferPositions(PositionTransfer(account: other, positions: moved, cash: 0)))
    case .auction:
      market.act(Market.authority, .setState(setup.future, .auction))
      market.order(Market.alice, .sell, setup.future, 10_000, at: 100_000)
      setup.bid(10_000, at: 100_000)
      market.act(Market.authority, .setState(setup.future, .open))
      market.price()
    case .otherExit:
      setup.place(Setup.stopLoss(10_000, level: 99_000))
      setup.bid(10_000, at: 98_900)
      market.price(99_000)
    case .closedAndOpenedInOneTransaction:
      setup.bid(10_000, at: 99_900)
      market.order(Market.bob, .sell, setup.future, 10_000, at: 100_100)
      market.act(
        Market.alice, .place(setup.limit(.sell, 10_000, at: 99_900)), .place(setup.limit(.buy, 10_000, at: 100_100)))
    }
    #expect(setup.held == [.reversal: -2_000, .closedAndOpenedInOneTransaction: 10_000][ending, default: 0])
    #expect(setup.guarded == [] && setup.resting == [])
  }

  @Test func `REDUCE-6: a close that is rolled back, or leaves one lot, ends nothing`() {
    setup.place(stop)
    setup.bid(10_000, at: 99_900)
    let close = Action.place(setup.limit(.sell, 10_000, at: 99_900))
    let outcome = setup.market.act(Market.alice, close, .place(setup.limit(.buy, 0, at: 1)), mode: .allOrNothing)
    #expect(outcome.rejection == .badQuantity && setup.held == 10_000 && setup.triggers().count == 1)
    setup.market.order(Market.alice, .sell, setup.future, 9_999, at: 99_900)
    #expect(setup.held == 1 && setup.triggers().count == 1)
  }

  @Test func `REDUCE-6: a bracket whose entry still rests starts again from nothing`() {
    setup.trade(-10_000)
    bracket(at: 99_000)
    fillEntry(2_000, at: 99_000)
    setup.trade(-2_000)
    #expect(setup.guarded == [0, 0] && setup.resting == [3_000])
    fillEntry(3_000, at: 99_000)
    #expect(setup.guarded == [3_000, 3_000])
  }

  @Test(arguments: [true, false])
  func `REDUCE-6: a bracket that reverses a position guards the new one`(rests: Bool) {
    setup.trade(-12_000)
    if !rests { setup.market.order(Market.bob, .sell, setup.future, 5_000, at: 100_000) }
    bracket()
    if rests { fillEntry(5_000) }
    setup.bid(20_000, at: 94_900)
    setup.market.price(95_000)
    #expect(setup.held == 0 && setup.guarded == [])
  }

  @Test(arguments: [true, false])
  func `REDUCE-6: a bracket that only closes a position leaves nothing for the next one`(rests: Bool) {
    setup.trade(-15_000)
    if !rests { setup.market.order(Market.bob, .sell, setup.future, 5_000, at: 100_000) }
    bracket()
    if rests { fillEntry(5_000) }
    #expect(setup.held == 0 && setup.guarded == [])
  }

  @Test func `REDUCE-6: a stop that is placed before its position waits for that position`() {
    setup.trade(-11_000)
    setup.place(stop)
    setup.trade(1_000)
    setup.trade(10_000)
    #expect(setup.guarded == [10_000])
    setup.trade(-10_000)
    #expect(setup.guarded == [])
  }

  @Test func `TRIG-5: a stop whose level a gap reaches before its entry has filled still guards that entry`() {
    setup.trade(-10_000)
    setup.market.order(Market.alice, .buy, setup.future, 10_000, at: 99_000)
    setup.place(stop)
    setup.prices(2, at: 94_000)
    fillEntry(10_000, at: 99_000)
    setup.bid(10_000, at: 93_900)
    setup.market.price(94_000)
    #expect(setup.held == 0)
  }

  @Test func `REDUCE-6: a linked order that closes the position as it arrives leaves no exit`() {
    setup.bid(10_000, at: 100_000)
    setup.link(.oneCancelsOther, setup.limit(.sell, 15_000, at: 100_000), Setup.stopLoss(15_000, level: 95_000))
    #expect(setup.held == 0 && setup.guarded == [] && setup.resting == [])
  }

  // MARK: What an exit outlasts

  @Test func `TRIG-3: a liquidation leaves what would close a position, as reduce-only`() {
    let setup = TriggerMarket(funds: 200_000, liquidation: LiquidationParameters())
    let closing = setup.place(Setup.stop(.sell, 20_000, at: 70_000, level: 75_000))
    setup.place(Setup.stop(.buy, 1_000, at: 111_000, level: 110_000))
    setup.prices(4, at: 88_000)
    #expect(setup.market.house.liquidations().map(\.account).contains(AccountID(Market.alice)))
    #expect(setup.triggers().map(\.id) == [closing] && setup.triggers().map(\.order.reduceOnly) == [true])
  }

  @Test func `Cancels: a cancel of resting orders leaves the triggers`() {
    let scopes: [(RestingScope, Bool)] = [
      (.instrument(setup.future), true), (.underlying(0), true), (.expiry(0, Market.friday), true),
      (.side(.sell), true), (.side(.buy), false), (.underlying(1), false), (.expiry(0, start), false),
      (.instrument(Market.option(100_000)), false),
    ]
    for (scope, fits) in scopes {
      setup.link(.oneCancelsOther, setup.limit(.sell, 10_000, at: 110_000), stop)
      #expect(setup.market.act(Market.alice, .cancel(.resting(scope))).rejection == nil)
      #expect(setup.resting.isEmpty == fits && setup.guarded == [10_000], "\(scope)")
      setup.market.act(Market.alice, .cancel(.all))
    }
  }
}
