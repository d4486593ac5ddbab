import BlockSimulator
import Clearing
import Interchain
import Primitives
import Shards
import Sodium
import Testing

@Suite struct MissedCommitteeTests {
  @Test(arguments: [6, newestProtocolVersion])
  func `LINK-12: a deposit arrives after the shard has missed committees and keys`(version: ProtocolVersion) throws {
    let world = World(version: version)
    for seat in 0..<2 {
      world.anchor.replaceValidator(at: seat)
      world.anchor.replaceValidator(at: seat + 2)
      world.anchor.replaceGroupKey()
    }
    world.send(.deposit(shard: world.id, amount: dollars(5)), by: world.alice)
    var refusal: RejectionCode?
    while refusal == nil, case .submit(let delivery) = world.plan() { refusal = world.send(delivery) }
    expect(refusal, is: nil)
    expect(world.shard.cash(world.alice.account), is: dollars(5))
    world.audit()
  }

  @Test func `LINK-12: a shard follows a key that was replaced before its first delivery`() throws {
    let world = World(.admitted)
    let first = PeerPin(chain: world.anchor.chain, groupKey: world.anchor.groupKey)
    world.send(.bond(shard: world.id), byAll: world.committee)
    world.anchor.replaceGroupKey()
    var round = DeliveryRound(shard: world.id, home: nil, pin: first)
    while let names = round.wanted { round.receive(world.anchor.certified(names)) }
    round.receive(try #require(round.wantedProof.flatMap(world.anchor.committeeProof)))
    if case .submit(let delivery) = round.outcome { world.send(delivery) }
    world.fund(world.alice, dollars(5))
    expect(world.shard.cash(world.alice.account), is: dollars(5))
  }
}
