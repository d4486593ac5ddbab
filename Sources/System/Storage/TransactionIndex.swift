// STORE-4: the index from a transaction's hash to its place, whose newest entries wait in memory.
//
// Hashes are random, so writing each entry with its block would rewrite one page of the table for every transaction. Instead the
// entries gather in 256 buckets by the first byte of their hash, and commits write the buckets in turn. The entries of one
// bucket are neighbours in the table and share pages. The ledger records the height from which entries may be missing, and
// those are read again from the blocks when it is opened.

import Ledger
import Primitives
import Synchronization
import Wire

final class TransactionIndex: Sendable {
  private typealias Bucket = [Digest: TransactionPlace]

  /// Whose turn it is, and what has been written.
  private struct Sweep {
    /// The bucket that is written next, which is the one that has waited longest.
    var next: Int = 0
    /// For each bucket, the first block whose entries it may hold. Empty while the table has every entry.
    var firstHeights: [Height] = []
    /// Weight of the blocks for which no bucket has been written yet.
    var owed: Int = 0
  }

  private static let bucketCount: Int = 256
  /// One bucket is written for so much weight. A whole sweep thus takes at most 8,192 blocks, 131,072 transactions or 64 MiB,
  /// which bounds both the memory and what a start has to read.
  private static let bucketWeight: Int = 256 << 10
  /// After a start, a commit writes so many buckets beyond its share until the sweep has caught up.
  private static let extraBuckets: Int = 8

  private let environment: Environment
  /// Held for the whole of a write to the ledger. Nil until the blocks have been read.
  private let sweep: Mutex<Sweep?> = Mutex(nil)
  /// Held briefly, since the event loop looks up every submitted transaction. Empty until the blocks have been read.
  private let buckets: Mutex<[Bucket]> = Mutex([])

  init(_ environment: Environment) { self.environment = environment }

  // MARK: Reading

  /// The first block whose transactions the table may lack; nil if it has all.
  static func unindexedHeight(in view: Transaction) throws(StoreError) -> Height? {
    try view.get(StoredHeight.self, .meta, LMDBStore.Key.unindexed)?.height
  }

  /// Where a transaction was first ordered, for the process that writes the ledger.
  func place(of hash: Digest) throws(StoreError) -> TransactionPlace? {
    // Memory first: an entry leaves it only after it is in the table.
    let found: TransactionPlace?? = buckets.withLock { $0.isEmpty ? .none : .some($0[Self.bucket(of: hash)][hash]) }
    guard let waiting = found else {
      try prepare()
      return try place(of: hash)
    }
    return try environment.read { (view) throws(StoreError) in
      if let place = try view.get(TransactionPlace.self, .transactions, hash.bytes) { return place }
      // An entry is in memory a moment before its block is in the ledger.
      guard let waiting, let head = try view.get(LedgerHead.self, .meta, LMDBStore.Key.head) else { return nil }
      return waiting.height <= head.height ? waiting : nil
    }
  }

  /// The same for a process that only reads, and so has to search the newest blocks.
  static func search(for hash: Digest, in view: Transaction) throws(StoreError) -> TransactionPlace? {
    var found: TransactionPlace? = try view.get(TransactionPlace.self, .transactions, hash.bytes)
    guard found == nil else { return found }
    try forEachUnindexedBlock(in: view) { block in
      guard found == nil, let index = block.transactions.firstIndex(of: hash) else { return }
      found = TransactionPlace(height: block.height, index: UInt32(truncatingIfNeeded: index))
    }
    return found
  }

  /// Reads the entries that the table lacks, unless that is done.
  func prepare() throws(StoreError) { try withSweep { (_) throws(StoreError) in } }

  // MARK: Writing

  /// Runs `body` in one write transaction, which also indexes `blocks`.
  func commit(_ blocks: [StoredBlock], with body: (Transaction) throws(StoreError) -> Void) throws(StoreError) {
    guard let first = blocks.first?.height, let last = blocks.last?.height else { return try environment.write(body) }
    try withSweep { (sweep) throws(StoreError) in
      var after: Sweep = sweep
      if after.firstHeights.isEmpty { after.firstHeights = Array(repeating: first, count: Self.bucketCount) }
      let due: [Int] = Self.advance(&after, by: blocks.reduce(0) { $0 + Self.weight(of: $1) }, through: last)
      var added: [Digest] = []
      added.reserveCapacity(blocks.reduce(0) { $0 + $1.transactions.count })
      do throws(StoreError) {
        try environment.write { (transaction) throws(StoreError) in
          try body(transaction)
          for block in blocks where !block.transactions.isEmpty {
            buckets.withLock { buckets in Self.insert(block, into: &buckets) { added.append($0) } }
          }
          for number in due {
            let bucket: Bucket = buckets.withLock { $0[number] }
            try Self.write(bucket.sorted { $0.key.words.0 < $1.key.words.0 }, in: transaction)
          }
          try transaction.put(.meta, LMDBStore.Key.unindexed, StoredHeight(after.firstHeights[after.next]).wireBytes)
        }
      } catch {
        buckets.withLock { buckets in for hash in added { buckets[Self.bucket(of: hash)][hash] = nil } }
        throw error
      }
      buckets.withLock { buckets in
        // The next sweep probably brings as many entries again.
        for number in due { buckets[number] = Bucket(minimumCapacity: buckets[number].count) }
      }
      sweep = after
    }
  }

  /// Runs `body` in one write transaction, which also removes the entries of the blocks that `body` passes to `forget`.
  func prune<R>(
    with body: (Transaction, _ forget: (StoredBlock) throws(StoreError) -> Void) throws(StoreError) -> R
  ) throws(StoreError) -> R {
    try withSweep { (_) throws(StoreError) -> R in
      var forgotten: [Digest] = []
      let result: R = try environment.write(isPruning: true) { (transaction) throws(StoreError) -> R in
        try body(transaction) { (block) throws(StoreError) in
          for hash in block.transactions {
            let stored = try unlessDamaged { () throws(StoreError) in
              try transaction.get(TransactionPlace.self, .transactions, hash.bytes)
            }
            let place: TransactionPlace? = stored ?? buckets.withLock { $0[Self.bucket(of: hash)][hash] }
            guard place?.height == block.height else { continue }
            if stored != nil { try transaction.remove(.transactions, hash.bytes) }
            forgotten.append(hash)
          }
        }
      }
      buckets.withLock { buckets in for hash in forgotten { buckets[Self.bucket(of: hash)][hash] = nil } }
      return result
    }
  }

  // MARK: Parts

  private func withSweep<R>(_ body: (inout Sweep) throws(StoreError) -> R) throws(StoreError) -> R {
    var result: Result<R, StoreError> = .failure(StoreError(.closed, "\(environment.path) is closed."))
    sweep.withLock { stored in
      do throws(StoreError) {
        var sweep: Sweep = if let stored { stored } else { try load() }
        defer { stored = sweep }
        result = .success(try body(&sweep))
      } catch {
        result = .failure(error)
      }
    }
    return try result.get()
  }

  private func load() throws(StoreError) -> Sweep {
    var sweep: Sweep = Sweep()
    var loaded: [Bucket] = Array(repeating: [:], count: Self.bucketCount)
    try environment.read { (view) throws(StoreError) in
      guard let first = try Self.unindexedHeight(in: view) else { return }
      sweep.firstHeights = Array(repeating: first, count: Self.bucketCount)
      try Self.forEachUnindexedBlock(in: view) { block in
        Self.insert(block, into: &loaded) { _ in }
        sweep.owed += Self.weight(of: block)
      }
    }
    buckets.withLock { [loaded] in $0 = loaded }
    return sweep
  }

  /// A damaged block is left out: it must not keep the node from starting, and `verify` reports it.
  private static func forEachUnindexedBlock(in view: Transaction, _ body: (StoredBlock) -> Void) throws(StoreError) {
    guard let unindexed = try unindexedHeight(in: view),
      let head = try view.get(LedgerHead.self, .meta, LMDBStore.Key.head),
      let first = try view.get(StoredHeight.self, .meta, LMDBStore.Key.first)
    else { return }
    for height in stride(from: max(unindexed, first.height), through: head.height, by: 1) {
      do throws(StoreError) {
        if let block = try BlockTable(transaction: view).block(at: height) { body(block) }
      } catch {
        guard error.isDamage else { throw error }
        // If the block reads again, `LedgerRepair` adds its entries.
        if error.isUnreadable { view.log.note(error, at: .block(height)) }
      }
    }
  }

  /// Tells `added` the hashes that are new. A repeated transaction keeps its first place.
  private static func insert(_ block: StoredBlock, into buckets: inout [Bucket], added: (Digest) -> Void) {
    for (index, hash) in block.transactions.enumerated() {
      let place: TransactionPlace = TransactionPlace(height: block.height, index: UInt32(truncatingIfNeeded: index))
      // Repetitions are rare, so one search and a correction cost less than two searches.
      if let earlier = buckets[bucket(of: hash)].updateValue(place, forKey: hash) {
        buckets[bucket(of: hash)][hash] = earlier
      } else {
        added(hash)
      }
    }
  }

  /// Moves the sweep on for a commit of this weight that ends at `last`, and returns the buckets that the commit writes.
  private static func advance(_ sweep: inout Sweep, by weight: Int, through last: Height) -> [Int] {
    sweep.owed = min(sweep.owed + weight, bucketCount * bucketWeight)
    let count: Int = min(sweep.owed / bucketWeight, weight / bucketWeight + extraBuckets)
    let due: [Int] = (0..<count).map { (sweep.next + $0) % bucketCount }
    for number in due { sweep.firstHeights[number] = last + 1 }
    sweep.owed -= count * bucketWeight
    sweep.next = (sweep.next + count) % bucketCount
    return due
  }

  private static func write(
    _ entries: [(key: Digest, value: TransactionPlace)], in transaction: Transaction
  ) throws(StoreError) {
    try transaction.put(.transactions, entries.map { ($0.key.bytes, $0.value.wireBytes) }, .unlessPresent)
  }

  private static func weight(of block: StoredBlock) -> Int {
    max(8 << 10, 512 * block.transactions.count, block.expectedBytes)
  }

  private static func bucket(of hash: Digest) -> Int { Int(hash.words.0 >> 56) }
}
