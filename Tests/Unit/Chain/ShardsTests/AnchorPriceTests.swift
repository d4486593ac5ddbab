// The anchor's prices on a shard, and in the shard's forced actions (DOUBT-3, DOUBT-7 and SHARD-12).

import BlockSimulator
import Clearing
import Execution
import Interchain
import Ledger
import Outage
import Primitives
import Shards
import Sodium
import Testing

@Suite struct AnchorPriceTests {
  /// Alice is long one contract of Bob's on the shard, and each has 100,000 USD there.
  private func trade(_ instrument: InstrumentID, in world: World) {
    for trader in [world.alice, world.bob] { world.fund(trader, dollars(100_000)) }
    expect(world.shard.trade(instrument, lots: 1_000, buyer: world.alice, seller: world.bob), is: nil)
  }

  private func forceHome(in world: World) {
    expect(world.send(.force(shard: world.id, subAccount: 0, .sendHome(dollars(1_000))), by: world.alice), is: nil)
  }

  private func mark(_ instrument: InstrumentID, on network: SimulatedNetwork) -> Price? {
    network.house.instrument(instrument)?.markPrice
  }

  // MARK: Doubt and grace

  @Test func `DOUBT-3 A late forced action takes no cash on a price in doubt`() {
    let world = World()
    trade(world.anchor.market.future, in: world)
    forceHome(in: world)
    for _ in 0..<2 { world.anchor.makeDividedRound([dollars(90_000)]) }
    world.deliver()
    expect(world.shard.messageFailures, is: [.stalePrice])
    world.audit()
  }

  @Test func `DOUBT-3 A forced action waits out the anchor's grace`() {
    let world = World()
    trade(world.anchor.market.future, in: world)
    world.clock.now += seconds(11)
    forceHome(in: world)
    let records = world.anchor.certified(world.names([world.record.messagesSent - 1]))
    world.clock.now += seconds(70)
    expect(world.send(.records(records)), is: nil)
    expect(world.shard.messageFailures, is: [.stalePrice])
  }

  @Test func `DOUBT-3 A committee cannot defeat a forced action by withholding prices`() {
    let world = World()
    trade(world.anchor.market.future, in: world)
    world.anchor.advance(by: seconds(15))
    forceHome(in: world)
    world.deliver()
    expect(world.shard.messageFailures, is: [nil])
    expect(world.shard.send(ShardAction.sendHome(1).request, by: world.alice), is: .stalePrice)
  }

  @Test func `CHARGE-2, STOP-10 A forced action can take a gain whose step has ended in the grace`() throws {
    let world = World()
    trade(world.anchor.market.future, in: world)
    world.anchor.indexPrices[0] = dollars(102_000)
    world.anchor.advance(by: seconds(15))
    world.deliver()
    let own = try #require(world.shard.account(world.alice.account)).margin.excess - dollars(2_000)
    for amount in [own + dollars(1), own - dollars(1)] {
      expect(world.send(.force(shard: world.id, subAccount: 0, .sendHome(amount)), by: world.alice), is: nil)
    }
    world.deliver()
    // The first request takes the gain, so the second finds too little cash.
    expect(world.shard.messageFailures, is: [nil, .badAmount])
    world.audit()
  }

  @Test func `DOUBT-7 A closed shard is not valued at marks in doubt`() {
    let world = World()
    expect(world.send(.force(shard: world.id, subAccount: 0, .cancelOrders), by: world.alice), is: nil)
    expect(world.send(world.notice(), by: world.watcher), is: nil)
    for _ in 0..<35 { world.anchor.makeDividedRound([dollars(90_000)]) }
    expect(world.record.status, is: .closed)
    world.wait(for: .valuing)
    let mark = world.registry.closingMarks(world.id)?.marks.first { $0.instrument == world.anchor.market.future }
    expect(mark?.price, is: dollars(100_000))
  }

  // MARK: History

  /// The relayer pauses inside the settlement window, while the index falls 5 %.
  private func pauseInWindow(_ world: World) {
    world.clock.now = world.anchor.market.nearFuture.expiry - seconds(100)
    world.anchor.makeBlock()
    world.deliver()
    world.anchor.indexPrices[0] = dollars(95_000)
    world.anchor.advance(by: seconds(50))
    world.deliver()
  }

  @Test func `SHARD-12 After a pause in the settlement window a shard has the anchor's marks`() {
    let world = World()
    let market = world.anchor.market
    pauseInWindow(world)
    world.audit()
    for instrument in [market.nearFuture, market.nearCall] {
      expect(mark(instrument, on: world.shard), is: mark(instrument, on: world.anchor))
    }
  }

  @Test func `SHARD-12 A what-if query on a shard continues the anchor's mean`() throws {
    let world = World()
    let future = world.anchor.market.nearFuture
    trade(future, in: world)
    expect(world.anchor.trade(future, lots: 1_000, buyer: world.alice, seller: world.bob), is: nil)
    pauseInWindow(world)
    var question = WhatIf()
    question.moves = [WhatIf.Move(underlying: 0, spot: -100_000, time: seconds(10))]
    let losses = try [world.anchor, world.shard].map { network -> Amount in
      let answer = try network.house.whatIf(world.alice.account, question)
      return answer.before.margin.equity - answer.after.margin.equity
    }
    #expect(losses[0] > 0 && losses[0] == losses[1])
  }

  @Test func `SHARD-12 A shard that saw no crash or outage has the anchor's range and add-on`() {
    let world = World()
    let steps: [(Timestamp, Int64)] = [
      (24, 100_000), (24, 100_000), (24, 100_000), (1, 70_000), (1, 100_000), (1, 100_000),
    ]
    for (hours, index) in steps {
      world.clock.now += hours * Duration64.hour
      world.anchor.indexPrices[0] = dollars(index)
      world.anchor.advance(by: seconds(3))
    }
    world.deliver()
    // PERIOD-3: after these halts, both are only announced.
    let houses = [world.anchor.house, world.shard.house]
    let ranges = houses.map { $0.market.oracle.tables.ranges[FeedKey(0)]?.next ?? 0 }
    let schedules = houses.map { $0.outageReport(of: 0)?.schedule }
    let addOns = schedules.map { $0?.nextAddOnPpm ?? 0 }
    #expect(ranges[0] > 180_000 && addOns[0] > 0)
    #expect(ranges[0] == ranges[1] && addOns[0] == addOns[1])
    world.audit()
  }

  @Test func `SHARD-12 A shard knows whether the anchor has confirmed a jump`() {
    let world = World(surfaceMove: 100_000)
    let (anchor, call) = (world.anchor, world.anchor.market.call)
    anchor.publishesPrices = false
    func report(volatility: Int64) {
      world.clock.now += seconds(1)
      let surface = SurfaceQuote(
        underlying: 0, expiry: call.expiry, forward: dollars(100_000),
        volatilities: SurfaceQuote.pillars.map { _ in volatility })
      let observation = Observation(
        round: anchor.house.round(at: world.clock.now), prices: [IndexQuote(underlying: 0, price: dollars(100_000))],
        surfaces: [surface])
      for validator in anchor.validators { anchor.submit(.observe(observation), by: validator) }
      anchor.makeBlock()
    }
    for rounds in [[900_000, 900_000], [1_400_000]] as [[Int64]] {
      rounds.forEach(report)
      world.deliver()
      expect(mark(call, on: world.shard), is: mark(call, on: anchor))
    }
    expect(world.shard.house.market.oracle.tables.smiles[FeedKey(0, call.expiry)]?.fault, is: .jump)
  }

  @Test func `SHARD-12 Only a shard at version 3 needs the history, and the networks upgrade in turn`() {
    let world = World(version: 2)
    let future = world.anchor.market.nearFuture
    func deliverBareBulletin() -> RejectionCode? {
      world.anchor.advance(by: seconds(1))
      return world.send(.records(world.anchor.certified([.totals, .priceBulletin])))
    }
    #expect(world.anchor.upgrade())
    expect(deliverBareBulletin(), is: nil)
    pauseInWindow(world)
    #expect(mark(future, on: world.shard) != mark(future, on: world.anchor))
    #expect(world.shard.upgrade())
    expect(deliverBareBulletin(), is: .malformed)
    world.deliver()
    expect(mark(future, on: world.shard), is: mark(future, on: world.anchor))
    world.audit()
  }
}
