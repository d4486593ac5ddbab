// Verification of a ledger.

public import Ledger
public import Primitives
import Wire

/// What `verify` found to be whole.
public struct LedgerVerification: Hashable, Sendable {
  public var head: LedgerHead?
  public var firstHeight: Height?
  public var blocks = 0
  public var transactions = 0
  public var certificates = 0
  public var records = 0
}

/// How much room a ledger takes, in bytes.
public struct LedgerUsage: Hashable, Sendable {
  /// Of the file.
  public var used: Int
  /// Of the memory map, which grows by itself.
  public var map: Int
  /// How far the map may grow.
  public var maximum: Int
}

extension LMDBStore {
  public func usage() throws(StoreError) -> LedgerUsage {
    let (used, map, maximum) = try environment.usage()
    return LedgerUsage(used: used, map: map, maximum: maximum)
  }

  /// Sees to it that the ledger can take so many bytes more, as far as its limit allows, without waiting for a read that
  /// begins after this.
  public func reserve(_ bytes: Int) throws(StoreError) { try environment.reserve(bytes) }

  /// Walks the whole file: the structure of its pages, every checksum, every block under its height and following
  /// the one before, every transaction in its block, and the state root, recomputed from the records, against the head's.
  ///
  /// Throws `damaged` with the first entry that is wrong. `progress` is called every few thousand entries with the number
  /// done and the number of all.
  public func verify(progress: (_ done: Int, _ total: Int) -> Void = { _, _ in }) throws(StoreError)
    -> LedgerVerification
  {
    try environment.checkWhole()
    return try environment.read { (transaction) throws(StoreError) in
      let total = Schema.allCases.reduce(0) { $0 + transaction.count($1) }
      var done = 0
      func step() {
        done += 1
        if done % 4096 == 0 || done == total { progress(done, total) }
      }
      var found = LedgerVerification()
      found.head = try head(in: transaction)
      found.firstHeight = try first(in: transaction)
      for table in [Schema.meta, .notes, .heights] {
        try transaction.walk(table) { (_, _) throws(StoreError) in
          step()
          return true
        }
      }
      try verifyBlocks(in: transaction, &found, step)
      try verifyPlaces(in: transaction, &found, step)
      try transaction.walk(.certificates) { (_, _) throws(StoreError) in
        found.certificates += 1
        step()
        return true
      }
      try transaction.walk(.events) { (key, _) throws(StoreError) in
        let height = Height(keyBytes: key)
        guard let first = found.firstHeight, let head = found.head, height >= first, height <= head.height else {
          throw Schema.events.damage(at: key, in: path, "belongs to no block")
        }
        step()
        return true
      }
      try verifyRecords(in: transaction, &found, step)
      return found
    }
  }

  private func verifyBlocks(
    in transaction: Transaction, _ found: inout LedgerVerification, _ step: () -> Void
  ) throws(StoreError) {
    var next = found.firstHeight
    var last: StoredBlock?
    let unindexed: Height = try TransactionIndex.unindexedHeight(in: transaction) ?? .max
    var deferred: Set<Digest> = []
    let oldest = found.firstHeight ?? 0
    func check(_ height: Height, under key: [UInt8]) throws(StoreError) {
      guard height == next, let block = try block(at: height, in: transaction), block.height == height else {
        throw Schema.blocks.damage(at: key, in: path, "holds the wrong block")
      }
      for hash in block.transactions {
        let place: TransactionPlace? = try self.place(of: hash, in: transaction)
        if place == nil, height >= unindexed {
          deferred.insert(hash)
          continue
        }
        guard isPlace(place, of: hash, in: block, first: oldest) else {
          throw Schema.transactions.damage(
            at: hash.bytes, in: path, "does not point to block \(height) or an earlier one")
        }
      }
      next = height &+ 1
      last = block
      found.blocks += 1
    }
    try transaction.walk(.blocks) { (key, _) throws(StoreError) in
      step()
      let height = Height(keyBytes: key)
      // The end of a packed block, and the later pieces of a run, were read with the first.
      guard BlockTable.isBlockKey(key) || height != last?.height else { return true }
      // A run's first blocks stand by themselves if they were replaced while the run could not be read.
      let first = RunTable.span(ofKey: key).map { min(max($0.first, next ?? oldest), height) } ?? height
      for height in first...height { try check(height, under: key) }
      return true
    }
    found.transactions += deferred.count
    guard last.map(LedgerHead.init(of:)) == found.head else {
      throw Schema.meta.damage(at: Key.head, in: path, "is not the newest block, or blocks are missing")
    }
  }

  /// A repeated transaction has no place once the block that ordered it first is forgotten, or a later one, if it was
  /// repeated again after that.
  private func isPlace(_ place: TransactionPlace?, of hash: Digest, in block: StoredBlock, first: Height) -> Bool {
    guard let place else { return first > 0 }
    guard place.height == block.height else { return place.height < block.height || first > 0 }
    return Int(place.index) < block.transactions.count && block.transactions[Int(place.index)] == hash
  }

  private func verifyPlaces(
    in transaction: Transaction, _ found: inout LedgerVerification, _ step: () -> Void
  ) throws(StoreError) {
    // Pruning a damaged block leaves its entries behind, which lookups ignore.
    let first = found.firstHeight ?? 0
    let newest: Height? = found.head?.height
    var wrongKey: [UInt8]?
    // The check of the pages has shown that the keys are in order, so a lookup would find each entry that this passes.
    try TableScan(table: .transactions, view: transaction).forEach { key, value in
      guard key.count == MemoryLayout<Digest>.size,
        let entry = try? WireReader.decode(TransactionPlace.self, from: Array(value)),
        let newest, entry.height <= newest
      else {
        wrongKey = Array(key)
        return false
      }
      if entry.height >= first { found.transactions += 1 }
      step()
      return true
    }
    guard let wrongKey else { return }
    // A value that cannot be decoded has an error of its own, which the lookup throws.
    if let hash = Digest(wrongKey) { _ = try place(of: hash, in: transaction) }
    throw Schema.transactions.damage(at: wrongKey, in: path, "points to a missing block")
  }

  private func verifyRecords(
    in transaction: Transaction, _ found: inout LedgerVerification, _ step: () -> Void
  ) throws(StoreError) {
    var builder = StateTree.Builder(count: transaction.count(.records))
    try TableScan(table: .records, view: transaction).forEach { key, value in
      builder.add(table: TableID(key.first ?? 0), key: UnsafeRawBufferPointer(rebasing: key.dropFirst()), value: value)
      found.records += 1
      step()
      return true
    }
    let tree = builder.finish()
    guard let head = found.head else { return }
    guard tree.root == head.stateRoot else {
      throw StoreError(
        .damaged,
        "The records in \(path) have the root \(tree.root.hex), but the state root after block \(head.height) is \(head.stateRoot.hex).",
        advice: Environment.restoreAdvice)
    }
  }
}
