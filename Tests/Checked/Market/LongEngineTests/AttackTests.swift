// Attempts to get more out of the engine than the rules give: each of these once succeeded, or would take the node down.

import Audits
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

  /// Hundreds of trades were made and taken back for each of a thousand orders in a transaction, and cost nothing.
  @Test func `Rule 5: orders that want all or nothing do not keep everybody busy`() {
    let market = Market()
    market.checks = false
    func order(_ side: Side, _ quantity: Quantity, _ force: TimeInForce = .gtc) -> Action {
      .place(
        PlaceOrder(
          instrument: Market.future(), side: side, quantity: quantity, price: usd(101_000), timeInForce: force))
    }
    for _ in 0..<2 { market.submit(market.transaction(Market.alice, Array(repeating: order(.sell, 1), count: 1_000))) }
    #expect(market.house.sizes.openOrders == 2_000)
    // It would cancel all her own offers; Bob's would fill five hundred of them.
    let kill = order(.buy, 3_000, .fok)
    let inputs = [
      market.transaction(Market.alice, [kill, kill]), market.transaction(Market.bob, [kill, kill]),
      market.transaction(Market.alice, [order(.buy, 1)], mode: .allOrNothing),
    ].map { market.input($0) }
    // One that has restarted, and knows less of whose margin is covered, counts alike.
    var twin = market.house
    twin.rebuildIndices()
    market.block(inputs)
    #expect(
      market.result.outcomes.map { $0.errors.map(\.code) } == [
        [.cannotFill, .limitReached], [.cannotFill, .cannotFill], [.limitReached],
      ])
    var result = BlockResult()
    twin.apply(BlockInput(height: market.height, timestamp: market.time, transactions: inputs), into: &result)
    #expect(result.outcomes == market.result.outcomes && result.changes == market.result.changes)
    market.submit(market.transaction(Market.alice, [kill]))
    #expect(market.result.outcomes.first?.rejection == .cannotFill && market.house.sizes.openOrders == 2_000)
  }

  /// Many that go at once leave the lists in one go: nobody can tell.
  @Test(arguments: [.all, .instrument(Market.option(100_000)), .side(.buy), .label(3), .quotes] as [CancelSelector])
  func `A cancel of many orders does what so many cancels do`(_ selector: CancelSelector) {
    let market = Market(funds: 100_000_000)
    var random = SeededRandom(seed: 4)
    let options = [90_000, 100_000, 110_000].map { Market.option($0) }
    func order(_ place: Int) -> Action {
      let side: Side = random.below(2) == 0 ? .buy : .sell
      return .place(
        PlaceOrder(
          instrument: options[Int(random.below(3))], side: side, quantity: 100 * (1 + Int64(random.below(3))),
          price: (side == .buy ? usd(100) : usd(20_000)) + Int64(random.below(40)) * 10_000,
          label: UInt32(random.below(4))))
    }
    let quotes = options.map {
      Quote(instrument: $0, bidPrice: usd(50), bidQuantity: 100, askPrice: usd(30_000), askQuantity: 100)
    }
    for _ in 0..<4 {
      market.submit(
        market.transaction(Market.alice, (0..<200).map(order) + [.quote(quotes)]),
        market.transaction(Market.bob, (0..<100).map(order)))
    }
    var twin = market.house
    let all = market.input(market.transaction(Market.alice, [.cancel(selector)]))
    let undone = market.input(market.transaction(Market.alice, [.cancel(.all), .lease(span: -1)], mode: .allOrNothing))
    market.block([all])
    let cancelled = market.result.outcomes[0].orders
    #expect(cancelled.count > (selector == .quotes ? 5 : 100))
    var single = all
    single.transaction?.actions = cancelled.map { .cancel(.order($0.id)) }
    var result = BlockResult()
    twin.apply(BlockInput(height: market.height, timestamp: market.time, transactions: [single]), into: &result)
    #expect(result.events == market.result.events)
    #expect(twin.checkInvariants().isEmpty)
    // What is left trades alike, after a cancel that was taken back too.
    let sweep = market.input(
      market.transaction(
        Market.carol,
        options.flatMap { option in
          [(Side.buy, usd(40_000)), (.sell, 10_000)].map {
            .place(PlaceOrder(instrument: option, side: $0.0, quantity: 30_000, price: $0.1, timeInForce: .ioc))
          }
        }))
    market.block([undone, sweep])
    twin.apply(BlockInput(height: market.height, timestamp: market.time, transactions: [undone, sweep]), into: &result)
    #expect(result.events == market.result.events && result.outcomes[1].fills.count > 100)
  }

  @Test func `The largest receipt can be read back`() throws {
    let market = Market(funds: 1_000_000_000)
    market.checks = false
    let strikes = [90_000, 100_000, 110_000] as [Int64]
    var placed = 0
    while placed < Limits.maxOpenOrders {
      let count = min(Limits.maxActions, Limits.maxOpenOrders - placed)
      let actions = (0..<count).map { number in
        let option = Market.option(strikes[(placed + number) % 3])
        return Action.place(PlaceOrder(instrument: option, side: .buy, quantity: 100, price: usd(1)))
      }
      placed += count
      market.submit(market.transaction(Market.alice, actions))
    }
    #expect(market.house.sizes.openOrders == UInt64(Limits.maxOpenOrders))
    var actions: [Action] = [.cancel(.all)]
    while actions.count < Limits.maxActions - 1 { actions.append(place(.buy, 100, at: 1)) }
    actions.append(.cancel(.all))
    market.submit(market.transaction(Market.alice, actions))
    let outcome = try #require(market.result.outcomes.first)
    #expect(outcome.orders.count == Limits.maxOpenOrders + 2 * (Limits.maxActions - 2))
    #expect(try WireReader.decode(TransactionOutcome.self, from: outcome.wireBytes) == outcome)
  }

  @Test(arguments: [10_000, 180_000, 900_000] as [Int64])
  func `No price within the limits takes a node down`(range: Int64) {
    let far = (start / Duration64.hour + 24 * 365 * 150) * Duration64.hour
    let prices: [Int64] = [1_000, 1_000_000, usd(100), usd(100_000), Limits.maxPrice]
    var listings: [Listing] = []
    for expiry in [Market.friday, far] {
      for strike in prices {
        for kind in [InstrumentKind.call, .put] {
          guard let id = InstrumentID(underlying: 0, kind: kind, expiry: expiry, strike: strike) else { continue }
          listings.append(Listing(instrument: id, tick: 1_000, lot: 1))
        }
      }
      listings.append(Listing(instrument: Market.future(expiry: expiry), tick: 1_000, lot: 1))
    }
    var genesis = Market.genesis()
    genesis.listings = listings
    genesis.risk.priceRange = range
    let traders = [Market.alice, Market.bob]
    genesis.accounts = traders.map { FundedAccount(account: AccountID($0), amount: Limits.maxDeposits / 2) }
    let market = Market(funds: 1)
    market.house = ClearingHouse(genesis: genesis, chain: Market.chain, version: newestProtocolVersion)
    market.house.sealGenesis(into: &market.genesisChanges)
    var random = SeededRandom(seed: UInt64(range))
    var fills = 0
    for round in 0..<120 {
      market.time += second
      let price = prices[Int(random.below(5))]
      let forward = prices[Int(random.below(5))]
      let level = [10_000, 600_000, 20_000_000][Int(random.below(3))] as Int64
      let surfaces = [Market.friday, far].map {
        SurfaceQuote(underlying: 0, expiry: $0, forward: forward, volatilities: Array(repeating: level, count: 9))
      }
      let observation = Observation(
        round: market.house.round(at: market.time), prices: [IndexQuote(underlying: 0, price: price)],
        surfaces: surfaces)
      market.block(
        Market.validators.map { market.input(market.transaction($0, [.observe(observation)])) })
      for trader in traders {
        let actions = (0..<30).map { _ in
          let id = listings[Int(random.below(UInt64(listings.count)))].instrument
          let quantity = [1, 1_000, Limits.maxOrderQuantity][Int(random.below(3))]
          return Action.place(
            PlaceOrder(
              instrument: id, side: random.below(2) == 0 ? .buy : .sell, quantity: quantity,
              price: prices[Int(random.below(5))]))
        }
        market.submit(market.transaction(trader, actions))
        fills += market.result.outcomes.reduce(0) { $0 + $1.fills.count }
        if round % 3 == 0 { market.act(trader, .cancel(.all)) }
      }
    }
    market.time = Market.friday + 70 * second
    market.block([])
    #expect(fills > 10)
  }
}
