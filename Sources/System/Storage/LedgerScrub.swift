// SCRUB-2: one pass over a ledger that is in use. It notes damage in the store's log, and rebuilds the index of transactions.

public import Ledger
import Primitives
import Wire

/// First the checksum of every entry, then every block with its index entries. Each step is a short transaction of its own.
public struct LedgerScrub {
  private typealias Entry = (table: Schema, key: [UInt8], value: [UInt8])

  private let store: LMDBStore
  /// Later blocks are left to the next pass, or a busy node would never finish one.
  private var last: Height
  private var tables: ArraySlice<Schema> = Schema.allCases[...]
  private var key: [UInt8] = []
  private var height: Height = 0
  private let runs: RunCache = RunCache()
  /// The index entries that were known to be damaged before the first block was read.
  private var suspects: [(table: Schema, key: [UInt8])] = []

  public init(_ store: LMDBStore) throws(StoreError) {
    self.store = store
    last = try store.head()?.height ?? 0
  }

  /// Returns false when the pass is over.
  public mutating func step() throws(StoreError) -> Bool {
    if let table = tables.first {
      try checkEntries(of: table)
      return true
    }
    height = max(height, try store.firstHeight() ?? .max)
    guard height <= last else {
      // No block has claimed what is still damaged, so its key is wrong or its block is gone.
      for (table, key) in suspects { try LedgerRepair(store).removeIfDamaged(table, key) }
      return false
    }
    let missing = try store.environment.read(runs: runs, missingEntries(in:))
    height += 1
    guard !missing.isEmpty else { return true }
    try store.environment.write { (transaction) throws(StoreError) in
      for entry in missing.reversed() { try transaction.put(entry.table, entry.key, entry.value) }
    }
    return true
  }

  private mutating func checkEntries(of table: Schema) throws(StoreError) {
    var pruned: [[UInt8]] = []
    let next = try store.environment.read { [store, key] (view) throws(StoreError) -> [UInt8]? in
      let first = Schema.byHash.contains(table) ? try store.first(in: view) ?? 0 : 0
      return try view.check(table, from: key) { key, value in
        guard first > 0 else { return }
        var reader = WireReader(Array(value))
        if let place = try? StoredHeight(from: &reader), place.height < first { pruned.append(Array(key)) }
      }
    }
    if !pruned.isEmpty {
      try store.environment.write { (transaction) throws(StoreError) in
        for key in pruned { try transaction.remove(table, key) }
      }
    }
    if let next, !Schema.byHeight.contains(table) || Height(keyBytes: next) <= last {
      key = next
      return
    }
    (tables, key) = (tables.dropFirst(), [])
    suspects = store.damage.sites.keys.filter(\.isIndex).compactMap(\.entry)
    last = try store.head()?.height ?? 0
  }

  /// What the index lacks of the block at `height`, in the block's order.
  private func missingEntries(in view: Transaction) throws(StoreError) -> [Entry] {
    guard let block = try LedgerRepair(store).inspect(height, in: view).block else { return [] }
    var missing: [Entry] = []
    // An entry may be absent because it waits in memory, or because the transaction repeats one of a pruned block.
    let unindexed = try TransactionIndex.unindexedHeight(in: view) ?? .max
    let mustExist = try store.first(in: view) == 0 && height < unindexed
    for (index, hash) in block.transactions.enumerated() where mustExist || isSuspect(hash.bytes) {
      guard try unlessDamaged({ () throws(StoreError) in try view.get(.transactions, hash.bytes) }) == nil else {
        continue
      }
      let place = TransactionPlace(height: height, index: UInt32(truncatingIfNeeded: index))
      missing.append((.transactions, hash.bytes, place.wireBytes))
    }
    return missing
  }

  /// A damaged key still has one end of its hash.
  private func isSuspect(_ hash: [UInt8]) -> Bool {
    suspects.contains { $0.key.prefix(8) == hash.prefix(8) || $0.key.suffix(8) == hash.suffix(8) }
  }
}
