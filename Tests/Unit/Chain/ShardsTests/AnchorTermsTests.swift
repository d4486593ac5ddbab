// What a quorum's changes of the market do to shards and to resumed chains.

import BlockSimulator
import Clearing
import Execution
import Governance
import Ledger
import Primitives
import Shards
import Sodium
import Testing

private func setting(_ name: String, _ value: Int64) -> MarketChange {
  .settings([MarketParameter(name: name)].compactMap { $0.map { MarketSetting($0, .number(value)) } })
}

extension SimulatedNetwork {
  /// Ends with the block that enacts it, which also holds `actions` of the listing authority.
  fileprivate func decide(_ change: MarketChange, and actions: Action...) {
    approve(.market(change))
    makeBlock()
    for action in actions { submit(action, by: authority) }
    makeBlock()
  }
}

@Suite struct AnchorTermsTests {
  @Test func `HALT-9: a shard stops and resumes with its anchor, and never by itself`() {
    let world = World()
    let (anchor, future) = (world.anchor, world.anchor.market.future)
    func state(after action: Action) -> InstrumentState? {
      #expect(anchor.send(action, by: anchor.authority) == nil)
      world.deliver()
      return world.shard.house.instrument(future)?.state
    }
    #expect(state(after: .setState(future, .halted)) == .halted)
    #expect(state(after: .setState(future, .open)) == .open)
    #expect(state(after: .measure(.impose(Measure(.halt, of: 0, reason: "a fork"), seconds: 1))) == .halted)
    world.shard.advance(by: seconds(2))
    #expect(world.shard.send(.measure(.lift(underlying: 0, kind: nil)), by: world.committee[0]) == .notOnShard)
    #expect(world.shard.house.terms.controls.halts(0))
    anchor.advance(by: seconds(2))
    world.deliver()
    #expect(world.shard.house.terms.controls.measures.isEmpty && world.shard.violations() == [])
  }

  @Test func `HALT-12: a shard doubts a price with its anchor`() {
    let world = World()
    world.anchor.decide(.measure(.impose(Measure(.doubtPrice, of: 0, reason: "a fork"), seconds: 60)))
    world.anchor.advance(by: seconds(2))
    world.deliver()
    #expect(world.shard.house.priceStanding(of: world.anchor.market.future)?.isInDoubt == true)
    #expect(world.shard.house.terms.controls.halts(0) && world.shard.violations() == [])
  }

  @Test func `GOV-8: a shard that hears late of a higher margin still gives the whole notice`() {
    let world = World()
    world.fund(world.alice, dollars(1_000))
    world.anchor.decide(setting("governance.noticeSeconds", 4))
    world.anchor.decide(setting("risk.priceRangePpm", 300_000))
    world.anchor.advance(by: seconds(6))
    #expect(world.anchor.house.terms.risk.priceRange == 300_000)
    world.deliver()
    let end = world.shard.house.marginNoticeEnd ?? 0
    #expect(world.shard.house.terms.risk.priceRange == 180_000 && end >= world.shard.house.timestamp + seconds(3))
    world.shard.restart()
    world.shard.advance(by: seconds(5))
    #expect(world.shard.house.terms.risk == world.anchor.house.terms.risk && world.shard.violations() == [])
  }

  @Test func `GOV-8: a shard without money takes the terms at once, and never sets its own`() {
    let world = World()
    world.anchor.decide(setting("fees.takerPpm", 900))
    world.anchor.advance(by: seconds(61))
    world.deliver()
    #expect(world.shard.house.terms.fees.taker == 900)
    let own = Action.proposeChange(.market(setting("risk.maintenancePpm", 0)))
    #expect(world.shard.send(own, by: world.committee[0]) == .notOnShard)
  }

  @Test func `GOV-8: a shard takes a value that fits only beside one that is still announced`() {
    let world = World()
    for (name, value) in [("fees.takerPpm", 1_000), ("fees.makerPpm", 800)] as [(String, Int64)] {
      world.anchor.decide(setting(name, value))
    }
    world.anchor.advance(by: seconds(61))
    world.anchor.decide(setting("fees.takerPpm", 1_200))
    world.deliver()
    world.shard.advance(by: seconds(61))
    #expect(world.shard.house.terms.fees.taker == 1_200 && world.shard.house.terms.fees.maker == 800)
  }

  @Test func `GAP-2: a shard takes its anchor's allowance once it has upgraded`() {
    let world = World(version: 3)
    #expect(world.anchor.upgrade())
    world.anchor.decide(.settings([MarketSetting(code: 128, value: .number(5))]))
    world.anchor.advance(by: seconds(1))
    world.deliver()
    #expect(world.shard.house.terms.gapAllowance(of: 0) == dollars(10_000_000))
    #expect(world.shard.upgrade())
    world.anchor.advance(by: seconds(1))
    world.deliver()
    #expect(world.shard.house.terms.gapAllowance(of: 0) == 5)
  }

  @Test func `RAISE-4: a shard takes an underlying's price range once it has upgraded`() {
    let world = World(version: 3)
    #expect(world.anchor.upgrade())
    world.anchor.decide(setting("governance.noticeSeconds", 1))
    world.anchor.decide(.settings([MarketSetting(code: 144, value: .number(300_000))]))
    world.anchor.advance(by: seconds(3))
    world.deliver()
    #expect(world.shard.house.terms.leastPriceRange(of: 0) == 180_000)
    #expect(world.shard.upgrade())
    world.anchor.advance(by: seconds(1))
    world.deliver()
    #expect(world.shard.house.terms.leastPriceRange(of: 0) == 300_000)
  }

  @Test func `SAFE-1: a shard follows an unsafe value that its anchor accepted under version 3`() {
    let world = World(version: 3)
    world.anchor.decide(setting("risk.maintenancePpm", 80))
    #expect(world.anchor.upgrade() && world.shard.upgrade())
    world.anchor.advance(by: seconds(61))
    world.deliver()
    #expect(world.shard.house.terms.risk.maintenance == 80 && world.shard.house.unsafeValues.count == 1)
  }

  @Test func `GOV-4, GOV-8: a listing in the block that adds its underlying reaches the shard`() throws {
    let world = World()
    let id = try #require(
      InstrumentID(underlying: 1, kind: .future, expiry: world.anchor.market.future.expiry, strike: 0))
    world.anchor.decide(.underlying("SOL"), and: .list([Listing(instrument: id, tick: SimulatedMarket.tick, lot: 1)]))
    world.deliver()
    #expect(world.shard.house.instrument(id)?.name.hasPrefix("SOL-") == true)
    let record = world.shard.executor.system.tables.blocks[SystemKey()]
    #expect(record?.underlyings.map(\.symbol) == ["BTC", "SOL"])
  }

  @Test func `GOV-9: a resumed chain keeps what is in force, drops notices, and takes a new genesis's custodian`() {
    let network = SimulatedNetwork("a", clock: VirtualClock())
    let (second, third) = (SimulatedNetwork.signer("second custodian"), SimulatedNetwork.signer("third custodian"))
    for change in [
      .underlying("SOL"), setting("fees.takerPpm", 200), .role(.custodian, second.publicKey),
      setting("risk.deltaPpm", 1),
    ] {
      network.decide(change)
    }
    let terms = network.house.terms
    network.resume()
    #expect(network.house.terms == terms && network.house.amendments.announced.isEmpty)
    network.resume { $0.market.custodian = third.publicKey }
    let deposit = Action.deposit(Deposit(account: network.traders[0].account, amount: 1, reference: network.root))
    #expect([second, third].map { network.send(deposit, by: $0) } == [.notAuthorized, nil])
  }
}
