// Amendments that give an order's new total (AMEND-1). Alice offers one future, and Bob buys from her.

import Clearing
import Ledger
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct AmendedTotalTests: RiskSuite {
  private let byClient: OrderReference = .client(7)

  private func offer(display: Quantity = 0) -> PlaceOrder {
    PlaceOrder(instrument: btc, side: .sell, quantity: 1_000, price: usd(100_000), clientID: 7, display: display)
  }

  /// Half of the order that `action` places is filled.
  private func halfFilled(_ action: Action? = nil, version: ProtocolVersion = newestProtocolVersion) -> RiskMarket {
    let risk = RiskMarket(funds: [1_000_000, 1_000_000, 1_000_000], version: version)
    #expect(risk.act(alice, action ?? .place(offer())) == nil && risk.order(bob, 500, btc) == nil)
    return risk
  }

  private func total(_ lots: Quantity, at dollars: Int64 = 100_000) -> Action {
    .amend(AmendOrder(order: byClient, total: lots, price: usd(dollars)))
  }

  private func remainder(_ lots: Quantity, at dollars: Int64 = 100_000) -> Action {
    .amend(AmendOrder(order: byClient, quantity: lots, price: usd(dollars)))
  }

  /// What Alice has sold once Bob has taken all that she offers.
  private func soldInAll(_ risk: RiskMarket) -> Quantity {
    risk.order(bob, 5_000, btc, at: 100_500)
    return -risk.held(alice, btc)
  }

  @Test func `Rule 14: a new remainder comes on top of what has filled`() {
    let risk = halfFilled()
    #expect(risk.act(alice, remainder(900)) == nil && soldInAll(risk) == 1_400)
  }

  @Test(arguments: [100_000, 100_100], [0, 200])
  func `AMEND-1: lowering an order from 1 to 0.9 while 0.5 fills leaves 0.4 open`(price: Int64, display: Quantity) {
    let risk = halfFilled(.place(offer(display: display)))
    #expect(risk.act(alice, total(900, at: price)) == nil)
    #expect(risk.market.result.outcomes[0].orders.map(\.remaining) == [400] && soldInAll(risk) == 900)
  }

  @Test func `AMEND-1: a lower total keeps the order's place, and sending it again changes nothing`() {
    let risk = halfFilled()
    risk.order(carol, -1_000, btc)
    for _ in 0..<3 { #expect(risk.act(alice, total(900)) == nil) }
    risk.order(bob, 500, btc)
    #expect(risk.held(alice, btc) == -900 && risk.held(carol, btc) == -100)
  }

  @Test(arguments: [500, 499, 0]) func `AMEND-1: a total that is filled already cancels the order`(lots: Quantity)
    throws
  {
    let risk = halfFilled()
    #expect(risk.act(alice, total(lots, at: 90_000)) == nil)
    let outcome = try #require(risk.market.result.outcomes[0].orders.first)
    #expect(outcome.state == .cancelled && outcome.filled == 500 && outcome.error == nil && soldInAll(risk) == 500)
  }

  @Test(arguments: [-1, .min, .max] as [Quantity]) func `AMEND-1: an impossible total is refused`(lots: Quantity) {
    let risk = halfFilled()
    #expect(risk.act(alice, total(lots)) == .badQuantity && soldInAll(risk) == 1_000)
  }

  @Test func `AMEND-1: a total counts the fills before each replacement, and those that a replacement takes`() {
    let risk = halfFilled()
    risk.isReplayed = true
    risk.act(alice, remainder(0, at: 100_100))
    risk.order(bob, 100, btc, at: 100_100)
    risk.order(bob, 50, btc, at: 99_900)
    risk.act(alice, total(2_000, at: 99_900))
    #expect(risk.market.account(alice)?.orders.map(\.filled) == [650])
    #expect(risk.act(alice, total(900, at: 100_200)) == nil && soldInAll(risk) == 900)
  }

  @Test func `AMEND-1: a total counts the fills of a volatility order at its earlier prices`() throws {
    let call = Market.option(100_000)
    let risk = RiskMarket(funds: [1_000_000, 1_000_000], listing: [call])
    let order = PlaceOrder(instrument: call, side: .sell, quantity: 1_000, price: 0, clientID: 7)
    risk.act(alice, .placeInVolatility(VolatilityOrder(order: order, volatility: 400_000)))
    let first = try #require(risk.market.account(alice)?.orders.first?.price)
    risk.act(bob, .place(PlaceOrder(instrument: call, side: .buy, quantity: 500, price: first)))
    risk.price(101_000)
    let moved = try #require(risk.market.account(alice)?.orders.first?.price)
    risk.act(alice, .amend(AmendOrder(order: byClient, total: 900, price: moved)))
    #expect(moved > first && risk.market.account(alice)?.orders.map(\.remaining) == [400])
  }

  /// Version 5 began a new count with each replacement, so the order shows less than it has filled.
  @Test(arguments: [false, true])
  func `AMEND-1: after an upgrade, a total counts what the order shows as filled`(wasReplaced: Bool) {
    let risk = halfFilled(version: 5)
    if wasReplaced { risk.act(alice, remainder(0, at: 100_100)) }
    risk.upgrade()
    #expect(risk.market.account(alice)?.orders.map(\.filled) == [wasReplaced ? 0 : 500])
    #expect(risk.act(alice, total(900, at: 100_100)) == nil && soldInAll(risk) == (wasReplaced ? 1_400 : 900))
  }

  @Test func `AMEND-1, TRIG-6: a linked stop follows the total, and outlasts its order as after a cancel`() {
    let sale = PlaceOrder(instrument: btc, side: .sell, quantity: 1_000, price: usd(94_000), timeInForce: .ioc)
    let stop = TriggerOrder(order: sale, source: .index, condition: .atOrBelow, level: usd(95_000))
    let risk = halfFilled(.linked(LinkedOrders(kind: .oneCancelsOther, order: offer(), triggers: [stop])))
    #expect(risk.act(alice, total(1_100)) == .linkedOrder && risk.act(alice, total(900)) == nil)
    #expect(risk.market.account(alice)?.triggers.map(\.order.quantity) == [400])
    #expect(risk.act(alice, total(500)) == nil && risk.market.account(alice)?.triggers.map(\.parent) == [nil])
  }

  @Test func `AMEND-1, K3: a delegated key's limit applies to what the total leaves open`() {
    let risk = halfFilled()
    let (trader, canceller) = (key(50), key(51))
    risk.act(alice, .delegate(Delegation(key: trader, scope: .trade, until: 1_000, orderNotional: usd(60_000))))
    risk.act(alice, .delegate(Delegation(key: canceller, scope: .cancel, until: 1_000)))
    func send(_ action: Action, by signer: PublicKey) -> RejectionCode? {
      var transaction = risk.market.transaction(signer, [action])
      transaction.account = AccountID(alice)
      risk.block([transaction])
      return risk.market.result.outcomes[0].rejection
    }
    #expect(send(total(900), by: canceller) == .notAuthorized)
    #expect(send(total(1_200), by: trader) != nil && send(total(1_100), by: trader) == nil)
  }

  @Test func `AMEND-1, VER-2: a total is an action of its own, which can be sealed from version 6`() throws {
    #expect(remainder(900).wireBytes[0] == 2 && total(900).wireBytes == [231] + remainder(900).wireBytes.dropFirst())
    let body = SealedBody.encode([total(900)])
    #expect(try SealedBody.decode(body) == [total(900)] && total(900).orderClass == .rest)
    #expect(throws: WireError.self) { try SealedBody.decode(body, rules: ProtocolRules(version: 5)) }
  }
}
