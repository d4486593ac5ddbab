// A ledger that begins with the state of another chain (RESUME-3, RESUME-4).

import Clearing
public import Ledger
import Primitives
public import Sodium

extension LedgerState {
  /// Writes the block that stands for `genesis` into an empty store: the exported state with the new committee in it.
  /// Throws `otherChain` where it is not the state that the genesis names, and `inconsistent` where it does not decode.
  public static func resume(
    _ exported: ExportedState, into store: any LedgerStore, genesis: Genesis, scheme: SignatureScheme
  ) throws(StoreError) {
    guard let point = genesis.resume else {
      throw StoreError(.otherChain, "The genesis does not resume another chain.")
    }
    guard exported.resumePoint == point else {
      throw StoreError(
        .otherChain,
        """
        The exported state is from chain \(exported.chain.hex) at block \(exported.height) with root \
        \(exported.root().hex), but the genesis resumes chain \(point.chain.hex) at block \(point.height) with \
        root \(point.stateRoot.hex).
        """)
    }
    guard try store.head() == nil else { throw StoreError(.invalidCommit, "The ledger is not empty.") }
    var state = ClearingHouse(restoring: genesis.market, chain: genesis.chain)
    var kept: [RecordChange] = []
    // Swaps, links, shards and private books hold money, so their records go on too.
    var interchain: InterchainSystem = InterchainSystem()
    let dropped: Set<TableID> = Set(SystemTables().ids).subtracting(interchain.ids)
    for record in exported.records where !dropped.contains(record.table) {
      var loader = LoadRecord(table: record.table, key: record.key, value: record.value ?? [])
      state.visitTables(&loader)
      if !loader.isTaken { interchain.visit(&loader) }
      guard loader.isTaken, loader.error == nil else {
        throw StoreError(
          .inconsistent, "A record of table \(record.table.rawValue) in the exported state does not decode.")
      }
      kept.append(record)
    }
    guard state.resumeAmendments() else {
      throw StoreError(
        .otherChain, "The genesis contradicts the underlyings or parameters that the validators had set.",
        advice: "Keep the former genesis's values, and change them by a proposal once the network runs.")
    }
    state.rebuildIndices()
    state.resume(with: genesis.members, at: genesis.base, attempt: genesis.resumeAttempt, into: &kept)
    var fresh = SystemState(genesis: genesis, chain: genesis.chain, scheme: scheme)
    fresh.sealGenesis(into: &kept)
    var tree = StateTree()
    tree.update(kept)
    try store.commit(blockZero(genesis, kept, root: tree.root))
  }
}
