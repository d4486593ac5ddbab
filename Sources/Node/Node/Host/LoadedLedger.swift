// Reads the state of an open ledger on two threads.

import Execution
import Ledger
import Sodium
import Storage
import Synchronization

/// The state, with everything that the first block would otherwise have to wait for.
///
/// One thread builds the state tree, and then reads the newest blocks into the index of transactions. The other loads the
/// tables, and then computes Cover 2. In a large house the two take about equally long.
struct LoadedLedger {
  let state: LedgerState
  let cover: CoverGauge

  /// Creates block 0 in an empty store. That of a resumed chain cannot be derived, so the store stays empty if the node
  /// `canFetchState`.
  init(of store: LMDBStore, genesis: Genesis, canFetchState: Bool = false) throws(StoreError) {
    guard try store.head() != nil else {
      state =
        genesis.resume != nil && canFetchState
        ? try LedgerState(standingInFor: genesis, scheme: .ed25519)
        : try LedgerState(of: store, genesis: genesis, scheme: .ed25519)
      cover = CoverGauge()
      return
    }
    let isWanted = Atomic(true)
    let tree = Meanwhile { () throws(StoreError) in
      // The scan that loads the tables compares the checksums.
      let tree = try store.treeOfUncheckedRecords { isWanted.load(ordering: .relaxed) }
      // A failure shows again at the first commit.
      if isWanted.load(ordering: .relaxed) { try? store.prepareIndex() }
      return tree
    }
    var isTaken = false
    defer {
      // If the tables were refused, no thread may go on beside the quarantine or the next attempt.
      isWanted.store(false, ordering: .relaxed)
      if !isTaken { _ = try? tree.take() }
    }
    var first = CoverGauge()
    state = try LedgerState(of: store, genesis: genesis, scheme: .ed25519) { house throws(StoreError) in
      first.prepare(for: house)
      isTaken = true
      return try tree.take()
    }
    cover = first
  }
}
