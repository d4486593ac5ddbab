import BlockSimulator
import Execution
import Interchain
import Ledger
import Primitives
import Shards
import Sodium
import Testing
import Wire

@Suite struct AuditTests {
  private func remove(_ name: RecordName, from network: SimulatedNetwork) {
    network.overwrite([RecordChange(table: name.table, key: name.key, value: nil)])
  }

  @Test func theAuditFindsLostRecordsOfAnAnchor() {
    let damage: [(name: (World) -> RecordName, finding: String)] = [
      ({ .checkpoint($0.id, number: 1) }, "lacks checkpoint 1"), ({ .homeMessage($0.id, number: 0) }, "messages"),
      ({ _ in .priceBulletin }, "bulletin"), ({ _ in .shardDirectory }, "directory"),
    ]
    for (name, finding) in damage {
      let world = World()
      world.post()
      expect(world.anchor.interchain.inconsistency, is: nil)
      remove(name(world), from: world.anchor)
      expect(world.anchor.interchain.inconsistency?.contains(finding), is: true)
    }
  }

  @Test func theAuditFindsALostTotalOfAShard() {
    let world = World()
    world.fund(world.alice, dollars(5))
    expect(world.shard.send(ShardAction.sendHome(dollars(2)).request, by: world.alice), is: nil)
    expect(world.home.inconsistency, is: nil)
    remove(.sentHome(by: world.alice.account), from: world.shard)
    expect(world.home.inconsistency?.contains("totals"), is: true)
  }
}
