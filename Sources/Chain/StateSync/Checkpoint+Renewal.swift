// A checkpoint of a ledger that ends at any block, outside the schedule of CKPT-2 (SYNC-2 and SYNC-3 of
// docs/spec/protocol/blocks.md).

import Execution
public import Ledger
import Wire

extension Checkpoint {
  /// The range over the blocks before the ledger's newest one; nil if the ledger does not have it.
  static func earlierHistory(in store: any LedgerStore) throws(StoreError) -> HistoryTree? {
    guard let bytes = try store.meta(LedgerMeta.history),
      let range = try? WireReader.decode(HistoryTree.self, from: bytes)
    else { return nil }
    if let earlier = range.withoutLast { return earlier }
    // A program that does not write it may have gone on with the ledger.
    guard let kept = try store.meta(LedgerMeta.earlierHistory),
      let earlier = try? WireReader.decode(HistoryTree.self, from: kept), earlier.count + 1 == range.count
    else { return nil }
    return earlier
  }

  /// As the initialiser that takes a manifest. Without one it first hashes the store's records to make it, and the store must
  /// not go on meanwhile.
  public init(
    of store: any LedgerStore, manifest: StateManifest?, into archive: any StateArchive, begun: () -> Void
  ) throws(StoreError) {
    let known: StateManifest
    do throws(StoreError) {
      var found: StateManifest? = manifest
      if found == nil { found = StateManifest(of: try StateTree(of: store)) }
      guard let found else { throw StoreError(.inconsistent, "The ledger's records have no manifest.") }
      known = found
    } catch {
      begun()
      throw error
    }
    try self.init(of: store, manifest: known, into: archive, begun: begun)
  }
}
