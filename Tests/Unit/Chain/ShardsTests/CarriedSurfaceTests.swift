// A shard under an anchor whose validators report no surfaces (CARRY-6).

import BlockSimulator
import Clearing
import Governance
import Primitives
import Sodium
import Testing

@Suite struct CarriedSurfaceTests {
  private func marks(on network: SimulatedNetwork) -> [Price?] {
    network.market.instruments.map { network.house.instrument($0)?.markPrice }
  }

  private func origin(on network: SimulatedNetwork) -> SurfaceOrigin? {
    network.house.oracle().feeds.first { $0.expiry == network.market.call.expiry }?.origin
  }

  private func fundedWorld(version: ProtocolVersion = newestProtocolVersion, surfaceMove: Int64 = 0) -> World {
    let world = World(version: version, surfaceMove: surfaceMove)
    for trader in [world.alice, world.bob] { world.fund(trader, dollars(100_000)) }
    return world
  }

  /// The anchor's index falls by 1 % and stays there for two rounds, and the shard gets the last of them.
  private func fall(in world: World) {
    world.anchor.indexPrices[0] -= dollars(1_000)
    world.anchor.advance(by: seconds(2))
    world.deliver()
  }

  private func trade(_ instrument: InstrumentID, on network: SimulatedNetwork, in world: World) -> RejectionCode? {
    network.trade(instrument, lots: 100, buyer: world.alice, seller: world.bob)
  }

  @Test(arguments: [0, 100_000] as [Int64])
  func `CARRY-6 A shard has the anchor's marks before, during and after a carry`(surfaceMove: Int64) {
    let world = fundedWorld(surfaceMove: surfaceMove)
    for seats in [0, 1, 2, 4, 4, 4, 0] {
      world.anchor.seatsWithoutSurfaces = seats
      fall(in: world)
      expect(marks(on: world.shard), is: marks(on: world.anchor))
      expect(origin(on: world.shard), is: seats > 1 ? .carried : .observed)
      expect(trade(world.shard.market.future, on: world.shard, in: world), is: nil)
    }
    world.audit()
  }

  @Test func `CARRY-6 A shard applies its own limit to the age of a surface`() {
    let world = fundedWorld()
    world.shard.approve(.parameter(ParameterValue(.surfaceCarrySeconds, 3)))
    for _ in 0..<2 { world.shard.makeBlock() }
    world.anchor.seatsWithoutSurfaces = 4
    for _ in 0..<3 { fall(in: world) }
    expect([world.anchor, world.shard].map(origin), is: [.carried, .overdue])
    expect(trade(world.anchor.market.call, on: world.anchor, in: world), is: nil)
    expect(trade(world.shard.market.call, on: world.shard, in: world), is: .degradedSurface)
    expect(trade(world.shard.market.future, on: world.shard, in: world), is: nil)
    world.audit()
  }

  @Test func `CARRY-6 On a shard at version 4 the expiry becomes stale, until the shard upgrades`() {
    let world = fundedWorld(version: 4)
    #expect(world.anchor.upgrade())
    fall(in: world)
    world.anchor.seatsWithoutSurfaces = 4
    for _ in 0..<4 { fall(in: world) }
    expect(trade(world.shard.market.future, on: world.shard, in: world), is: .stalePrice)
    #expect(world.shard.upgrade())
    fall(in: world)
    expect(marks(on: world.shard), is: marks(on: world.anchor))
    expect(trade(world.shard.market.future, on: world.shard, in: world), is: nil)
  }
}
