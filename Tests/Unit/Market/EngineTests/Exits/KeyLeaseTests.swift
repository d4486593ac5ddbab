// A dead man's switch belongs to the key that set it (Q3).

import Clearing
import Primitives
import Testing

@testable import EngineFixtures

@Suite struct KeyLeaseTests {
  private typealias Setup = TriggerMarket
  private let setup: TriggerMarket = TriggerMarket()
  private let quoter: PublicKey = Setup.bot
  private let hedger: PublicKey = Setup.otherBot

  init() {
    for key in [quoter, hedger] { setup.delegate(key) }
  }

  private var quote: Action {
    .quote([
      Quote(instrument: setup.future, bidPrice: usd(99_000), bidQuantity: 10, askPrice: usd(101_000), askQuantity: 10)
    ])
  }

  private func bid(_ lots: Quantity) -> Action { .place(setup.limit(.buy, lots, at: 90_000)) }
  private var leases: [KeyLease] { setup.market.account(Market.alice)?.leases ?? [] }

  @Test func `Q3: a hedger does not keep a dead quoter's quotes alive, and keeps its own orders`() {
    setup.act(as: quoter, .lease(span: 5 * second), quote)
    for _ in 0..<4 {
      setup.market.price()
      setup.act(as: hedger, bid(1))
      setup.act(as: Market.alice, bid(2))
    }
    #expect(setup.resting.count == 10 && leases.map(\.key) == [quoter])
    setup.market.price()
    #expect(setup.resting == [1, 2, 1, 2, 1, 2, 1, 2] && leases.isEmpty)
  }

  @Test func `Q3: each key renews and removes only its own lease, and the account shows the one that ends first`() {
    setup.act(as: Market.alice, .lease(span: 9 * second), bid(1))
    setup.act(as: quoter, .lease(span: 3 * second), quote)
    setup.act(as: hedger, .lease(span: 0))
    #expect(Set(leases.map(\.key)) == [Market.alice, quoter])
    #expect(setup.market.account(Market.alice)?.lease?.span == 3 * second)
    for _ in 0..<9 {
      setup.market.price()
      setup.act(as: quoter, .cancel(.label(9)))
    }
    #expect(setup.resting == [10, 10] && leases.map(\.until) == [setup.market.time + 3 * second])
  }

  @Test func `Q3: an order belongs to the key that amended it last`() throws {
    let id = try #require(setup.act(as: quoter, .lease(span: 2 * second), bid(5), bid(6)).orders.first?.id)
    setup.act(as: hedger, .amend(AmendOrder(order: .order(id), quantity: 4, price: usd(90_000))))
    setup.prices(2)
    #expect(setup.resting == [4])
  }

  @Test func `Q3: the lease of a revoked key still ends its quotes, also after a restart`() {
    setup.act(as: quoter, .lease(span: 2 * second), quote)
    #expect(setup.act(as: Market.alice, .revoke(quoter)).rejection == nil)
    setup.market.house = restarted(&setup.market.house)
    setup.prices(2)
    #expect(setup.resting == [])
  }

  @Test func `Q3: a key that may only cancel has no lease`() {
    setup.delegate(key(52), .cancel)
    #expect(setup.act(as: key(52), .lease(span: second)).rejection == .notAuthorized)
  }

  @Test func `Q3: a lease ends its key's entries, and leaves what would close a position as reduce-only`() throws {
    var stop = Setup.stopLoss(15_000, level: 95_000)
    stop.order.reduceOnly = false
    let entry = Action.trigger(Setup.stop(.buy, 1_000, at: 111_000, level: 110_000))
    let own = setup.act(as: quoter, .lease(span: 2 * second), .trigger(stop), entry).orders.map(\.id)
    let other = try #require(setup.act(as: hedger, entry).orders.first?.id)
    setup.prices(2)
    #expect(setup.changed == [own[0]] && setup.cancelled == [.lease])
    #expect(setup.triggers().map(\.id) == [own[0], other])
    setup.bid(20_000, at: 94_900)
    setup.market.price(95_000)
    #expect(setup.held == 0)
  }
}
