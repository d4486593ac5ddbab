import Clearing
import Execution
import Ledger
import Primitives
import ReplicaCluster
import Sodium
import Testing

@Suite struct LedgerMemoryTests {
  /// Another ledger that names the root of a known state, and lacks one of its records, is refused all the same.
  @Test func aKnownStateStandsForItsOwnRecordsAlone() throws {
    let genesis = Cluster().genesis
    let (store, memory) = (InMemoryStore(), LedgerMemory())
    let founded = try LedgerState(of: store, genesis: genesis, scheme: .standIn)
    for _ in 0..<2 {
      let state = try LedgerState(of: store, genesis: genesis, scheme: .standIn, memory: memory)
      #expect(state.tree.root == founded.tree.root && state.clearing.validators == founded.clearing.validators)
    }
    var lost: RecordChange?
    try store.records { table, key, _ in
      lost = RecordChange(table: table, key: key, value: nil)
      return false
    }
    let block = StoredBlock(
      height: 1, hash: .zero, timestamp: genesis.market.time, stateRoot: founded.tree.root, proposal: [], batches: [],
      certificates: [], transactions: [], receipts: [])
    try store.commit(LedgerCommit(blocks: [block], changes: [#require(lost)]))
    #expect(throws: StoreError.self) {
      try LedgerState(of: store, genesis: genesis, scheme: .standIn, memory: memory)
    }
  }

  /// Table 1 is followed by sound records, and 255 does not exist.
  @Test(arguments: [1, 255] as [UInt8]) func aRecordThatNoTableTakesIsRefused(table: UInt8) throws {
    let (genesis, store) = (Cluster().genesis, InMemoryStore())
    var tree = try LedgerState(of: store, genesis: genesis, scheme: .standIn).tree
    let changes = [RecordChange(table: TableID(table), key: [7], value: [7])]
    tree.update(changes)
    let block = StoredBlock(
      height: 1, hash: .zero, timestamp: genesis.market.time, stateRoot: tree.root, proposal: [], batches: [],
      certificates: [], transactions: [], receipts: [])
    try store.commit(LedgerCommit(blocks: [block], changes: changes))
    for memory in [nil, LedgerMemory()] {
      let error = #expect(throws: StoreError.self) {
        try LedgerState(of: store, genesis: genesis, scheme: .standIn, memory: memory)
      }
      #expect(error?.message.contains("does not decode") == true)
    }
  }
}
