import BlockSimulator
import Clearing
import Execution
import Interchain
import Primitives
import Shards
import Sodium
import Testing

@Suite struct AnchorSuccessionTests {
  @Test func `LINK-14: a deposit arrives days after several hand-overs, and the retired key delivers nothing`() {
    let world = World()
    world.send(.deposit(shard: world.id, amount: dollars(5)), by: world.alice)
    let number = world.record.messagesSent - 1
    let underOldKey = world.anchor.certified(world.names([number]))
    let first = world.anchor.handOver(seat: 0)
    for seat in 1..<4 { world.anchor.handOver(seat: seat) }
    world.clock.now += 3 * Duration64.day
    world.anchor.makeBlock()
    expect(world.send(.follow(first)), is: nil)
    expect(world.send(.records(underOldKey)), is: .badProof)
    expect(world.send(.notice(shard: world.id, number: number, underOldKey), by: world.watcher), is: .badProof)
    world.deliver()
    expect(world.home.pin?.groupKey, is: world.anchor.groupKey)
    expect(world.shard.cash(world.alice.account), is: dollars(5))
    world.audit()
  }

  @Test func `LINK-14: a shard follows a hand-over while it waits for its bonds`() {
    let world = World(.admitted)
    let inGenesis = PeerPin(chain: world.anchor.chain, groupKey: world.anchor.groupKey)
    let succession = world.anchor.handOver()
    var round = DeliveryRound(shard: world.id, home: nil, pin: inGenesis)
    while let names = round.wanted { round.receive(world.anchor.certified(names)) }
    expect(round.outcome, is: .submit(.follow(succession)))
    expect(world.send(.follow(succession)), is: nil)
    expect(world.plan(), is: .blocked(.notBonded))
    world.send(.bond(shard: world.id), byAll: world.committee)
    world.fund(world.alice, dollars(5))
    expect(world.shard.cash(world.alice.account), is: dollars(5))
  }

  @Test func `LINK-11: a shard of version 6 follows the hand-overs of an anchor that has upgraded`() {
    let world = World(version: 6)
    expect(world.anchor.upgrade(), is: true)
    let first = world.anchor.handOver(seat: 0)
    world.anchor.handOver(seat: 1)
    expect(world.send(.follow(first)), is: .malformed)
    world.fund(world.alice, dollars(5))
    expect(world.shard.cash(world.alice.account), is: dollars(5))
  }
}
