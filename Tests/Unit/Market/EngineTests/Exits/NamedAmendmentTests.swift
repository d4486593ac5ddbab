// An amendment changes only what it names, also on a trigger (AMEND-2).

import Clearing
import Primitives
import Testing
import Wire

@testable import EngineFixtures

@Suite struct NamedAmendmentTests {
  private typealias Setup = TriggerMarket
  private let setup: TriggerMarket = TriggerMarket()

  @discardableResult private func amend(_ id: OrderID, lots: Quantity = 0, price: Int64? = nil, level: Int64? = nil)
    -> TransactionOutcome
  {
    let amendment = AmendOrder(order: .order(id), quantity: lots, price: price.map(usd), level: level.map(usd))
    return setup.market.act(Market.alice, .amend(amendment))
  }

  @Test(arguments: [200, 900 as Quantity])
  func `AMEND-2: a volatility order goes on following when its size changes in the block that reprices it`(
    lots: Quantity
  ) throws {
    let market = setup.market
    let order = PlaceOrder(instrument: Market.option(100_000), side: .buy, quantity: 500, price: 0)
    market.act(Market.alice, .placeInVolatility(VolatilityOrder(order: order, volatility: 550_000)))
    let before = try #require(setup.orders.first)
    market.time += second
    let prices = Market.validators.map { market.transaction($0, [.observe(market.observation(99_000, 4_000))]) }
    let amendment = market.transaction(
      Market.alice, [.amend(AmendOrder(order: .order(before.id), quantity: lots, price: nil))])
    market.block((prices + [amendment]).map(market.input))
    let amended = try #require(setup.orders.first)
    #expect(amended.remaining == lots && amended.price < before.price && amended.volatility == 550_000)
    market.price(98_000)
    #expect(try #require(setup.orders.first).price < amended.price)
  }

  @Test func `AMEND-2: a stop keeps its number and every term that is not named`() throws {
    let id = setup.place(Setup.stopLoss(10_000, level: 95_000, limit: 94_000))
    var expected = try #require(setup.market.house.trigger(id))
    #expect(amend(id, level: 97_000).orders.map(\.state) == [.waiting] && setup.changed == [id])
    expected.level = usd(97_000)
    #expect(setup.triggers() == [expected])
    amend(id, lots: 4_000)
    expected.order.quantity = 4_000
    #expect(setup.triggers() == [expected])
    amend(id, price: 96_000)
    expected.order.price = usd(96_000)
    #expect(setup.triggers() == [expected])
    setup.bid(10_000, at: 96_900)
    setup.market.price(97_000)
    #expect(setup.held == 6_000)
  }

  @Test func `AMEND-2: a stop that has moved does not fire at its former level`() {
    amend(setup.place(Setup.stopLoss(10_000, level: 95_000)), level: 90_000)
    setup.market.price(94_000)
    #expect(setup.fired == [])
  }

  @Test func `AMEND-2: a price gives a market stop a limit, and a level makes a fired stop wait again`() {
    let id = setup.place(Setup.stopLoss(10_000, level: 95_000))
    setup.market.price(93_000)
    amend(id, price: 94_000)
    setup.bid(10_000, at: 92_900)
    setup.market.price(93_000)
    #expect(setup.held == 10_000 && setup.triggers().map(\.isMarket) == [false])
    amend(id, price: 89_000, level: 90_000)
    setup.market.price(93_000)
    #expect(setup.held == 10_000 && setup.triggers().map(\.fired) == [nil])
  }

  @Test func `AMEND-2: a trigger's total counts its fills`() {
    let id = setup.place(Setup.stopLoss(10_000, level: 95_000))
    setup.bid(3_000, at: 94_900)
    setup.market.price(95_000)
    setup.market.act(Market.alice, .amend(AmendOrder(order: .order(id), total: 8_000, price: nil)))
    #expect(setup.guarded == [5_000])
    setup.market.act(Market.alice, .amend(AmendOrder(order: .order(id), total: 3_000, price: nil)))
    #expect(setup.guarded == [])
  }

  @Test func `AMEND-2: a refused amendment changes nothing`() {
    let id = setup.place(Setup.stopLoss(10_000, level: 95_000))
    let bracket = setup.link(
      .oneTriggersOther, setup.limit(.buy, 1_000, at: 99_000), Setup.stopLoss(1_000, level: 90_000))
    let before = setup.triggers()
    #expect(amend(id, lots: 5_000, level: 100_000).rejection == .wouldTrigger)
    #expect(amend(id, level: -1).rejection == .badTrigger)
    #expect(amend(id, price: -1, level: 96_000).rejection == .badPrice)
    for lots in [-1, Quantity.min, .max] { #expect(amend(id, lots: lots).rejection == .badQuantity) }
    #expect(amend(bracket[0], level: 96_000).rejection == .badTrigger)
    #expect(amend(bracket[1], lots: 500).rejection == .linkedOrder)
    let foreign = AmendOrder(order: .order(id), quantity: 1, price: nil)
    #expect(setup.market.act(Market.bob, .amend(foreign)).rejection == .unknownOrder)
    #expect(setup.triggers() == before)
  }

  @Test func `AMEND-2, K3: a delegated key cannot amend a stop beyond its limit`() {
    let id = setup.place(Setup.stopLoss(1_000, level: 95_000))
    let terms = Delegation(key: Setup.bot, scope: .trade, until: 1_000, orderNotional: usd(150_000))
    setup.market.act(Market.alice, .delegate(terms))
    for (lots, code) in [(2_000, RejectionCode.tooLarge), (1_500, nil)] as [(Quantity, RejectionCode?)] {
      let amendment = AmendOrder(order: .order(id), quantity: lots, price: nil)
      #expect(setup.act(as: Setup.bot, .amend(amendment)).rejection == code)
    }
  }

  @Test func `AMEND-2: the new amendments and cancels decode only under version 7`() throws {
    let actions: [Action] = [
      .amend(AmendOrder(order: .order(1), quantity: 5, price: nil)),
      .amend(AmendOrder(order: .client(2), total: 5, price: nil)),
      .amend(AmendOrder(order: .order(1), quantity: 0, price: 7, level: 8)),
      .cancel(.resting(.instrument(setup.future))), .cancel(.resting(.underlying(1))),
      .cancel(.resting(.expiry(1, start))), .cancel(.resting(.side(.sell))),
    ]
    for action in actions {
      #expect(try WireReader.decode(Action.self, from: action.wireBytes) == action)
      var earlier = WireReader(action.wireBytes, rules: ProtocolRules(version: 6))
      #expect((try? Action(from: &earlier)) == nil)
    }
  }
}
