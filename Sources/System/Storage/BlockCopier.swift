// Writes consecutive blocks into a new ledger, compressed, and leaves almost no free pages.

import Ledger
import Primitives
import Wire

struct BlockCopier {
  /// Bytes of one durable transaction: little enough for the writes of a node on the same disk to pass between.
  static let stepBytes: Int = 8 << 20

  private let target: Environment
  private let chain: Digest
  private var places: SortedIndex
  private var waiting: LedgerCommit = LedgerCommit()
  private var waitingBytes: Int = 0
  private var head: LedgerHead?

  init(into target: Environment, chain: Digest) throws(StoreError) {
    self.target = target
    self.chain = chain
    places = try SortedIndex(in: target)
  }

  /// Of several places of one transaction, the first counts.
  mutating func index(_ transaction: Digest, at place: TransactionPlace) throws(StoreError) {
    try places.add(transaction, place.wireBytes)
  }

  /// Returns whether that completed a step.
  mutating func add(_ past: PastBlock) throws(StoreError) -> Bool {
    let height = past.block.height
    waiting.blocks.append(past.block)
    if let events = past.events { waiting.events.append(StoredEvents(height: height, bytes: events)) }
    if let bytes = past.certificate { waiting.certificates.append(StoredCertificate(height: height, bytes: bytes)) }
    waitingBytes += past.member.plainBytes
    guard waitingBytes >= Self.stepBytes else { return false }
    try flush()
    return true
  }

  mutating func finish(step: () throws(StoreError) -> Void) throws(StoreError) {
    try flush()
    try places.finish(step: step)
  }

  private mutating func flush() throws(StoreError) {
    guard let first = waiting.blocks.first, let last = waiting.blocks.last.map(LedgerHead.init(of:)) else { return }
    try waiting.check(after: head)
    try target.write { (transaction) throws(StoreError) in
      try LMDBStore.writeBlocks(of: waiting, after: head, chain: chain, in: transaction)
      try transaction.put(.certificates, waiting.certificates.map { ($0.height.keyBytes, $0.bytes) }, .append)
      try transaction.put(.meta, LMDBStore.Key.head, last.wireBytes)
      if head == nil { try transaction.put(.meta, LMDBStore.Key.first, StoredHeight(first.height).wireBytes) }
    }
    (waiting, waitingBytes, head) = (LedgerCommit(), 0, last)
  }
}

/// Fills the index of transactions, whose keys are hashes. In the order of the blocks, each transaction would rewrite most of the table and leave
/// as many pages free. So the entries wait in a scratch file, by the first byte of their key, and are written in order.
private struct SortedIndex {
  /// Entries are first written this much longer, so that pages keep a sixth free. Full pages would all split at once.
  private static let padding: [UInt8] = Array(repeating: 0, count: 12)

  private let target: Environment
  private let scratch: ArchiveFile
  private var buckets: [[UInt8]] = Array(repeating: [], count: 256)
  private var entryBytes: Int = 1

  init(in target: Environment) throws(StoreError) {
    self.target = target
    scratch = try ArchiveFile.create(target.path + ".sorting")
    PosixFile.remove(target.path + ".sorting")
  }

  /// All values have the same length.
  mutating func add(_ hash: Digest, _ value: [UInt8]) throws(StoreError) {
    let entry = hash.bytes + value
    let number = Int(entry[0])
    entryBytes = entry.count
    buckets[number] += entry
    guard buckets[number].count >= BlockCopier.stepBytes / buckets.count else { return }
    try scratch.append(buckets[number], to: UInt32(number))
    buckets[number].removeAll(keepingCapacity: true)
  }

  func finish(step: () throws(StoreError) -> Void) throws(StoreError) {
    var entries: [(key: [UInt8], value: [UInt8])] = []
    func write() throws(StoreError) {
      try target.write { (transaction) throws(StoreError) in
        try transaction.put(.transactions, entries.map { ($0.key, $0.value + Self.padding) }, .append)
        try transaction.put(.transactions, entries, .replace)
      }
      entries = []
      try step()
    }
    for (number, rest) in buckets.enumerated() {
      let bytes = (try scratch.read(UInt32(number)) ?? []) + rest
      func key(_ start: Int) -> ArraySlice<UInt8> { bytes[start..<start + 32] }
      // The sort is stable, so the first entry of a key stays first.
      let starts = stride(from: 0, to: bytes.count, by: entryBytes).sorted {
        key($0).lexicographicallyPrecedes(key($1))
      }
      for (rank, start) in starts.enumerated() where rank == 0 || key(start) != key(starts[rank - 1]) {
        entries.append((Array(key(start)), Array(bytes[start + 32..<start + entryBytes])))
        if entries.count * entryBytes >= BlockCopier.stepBytes { try write() }
      }
    }
    try write()
  }
}
