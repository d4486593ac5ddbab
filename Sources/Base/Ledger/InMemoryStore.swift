public import Primitives
import Synchronization

/// The in-memory twin of the durable store, for simulation and tests: same results, same refusals, nothing on disk.
public final class InMemoryStore: LedgerStore {
  /// A record that is known by its table and key. Its bytes stay where its block's changes have them.
  private struct Record: Hashable {
    let change: RecordChange

    static func == (a: Self, b: Self) -> Bool {
      a.change.table == b.change.table
        && a.change.withBytes { a, _ in b.change.withBytes { b, _ in compareBytes(a, b) == 0 } }
    }

    func hash(into hasher: inout Hasher) {
      change.withBytes { key, _ in hasher.combine(bytes: key) }
      hasher.combine(change.table.rawValue)
    }
  }

  private struct Content {
    var head: LedgerHead?
    var first: Height?
    var blocks: [Height: StoredBlock] = [:]
    var places: [Digest: TransactionPlace] = [:]
    var certificates: [Height: StoredCertificate] = [:]
    var events: [Height: [UInt8]] = [:]
    var records: Set<Record> = []
    var meta: [String: [UInt8]] = [:]
  }

  private let content: Mutex<Content>

  public init() { content = Mutex(Content()) }

  private init(_ content: Content) { self.content = Mutex(content) }

  /// A store with the same content, as a backup would hold it.
  public func copy() -> InMemoryStore { InMemoryStore(content.withLock { $0 }) }

  public func commit(_ commit: LedgerCommit) throws(StoreError) {
    try content.withLock { (content) throws(StoreError) in
      try commit.check(after: content.head)
      for block in commit.blocks { Self.add(block, to: &content) }
      for change in commit.changes {
        if change.valuePlace == nil {
          content.records.remove(Record(change: change))
        } else {
          content.records.update(with: Record(change: change))
        }
      }
      for certificate in commit.certificates { content.certificates[certificate.height] = certificate }
      for events in commit.events { content.events[events.height] = events.bytes }
      content.meta.merge(commit.meta) { _, new in new }
    }
  }

  private static func add(_ block: StoredBlock, to content: inout Content) {
    content.blocks[block.height] = block
    for (index, hash) in block.transactions.enumerated() where content.places[hash] == nil {
      content.places[hash] = TransactionPlace(height: block.height, index: UInt32(truncatingIfNeeded: index))
    }
    content.first = content.first ?? block.height
    content.head = LedgerHead(of: block)
  }

  public func head() throws(StoreError) -> LedgerHead? { content.withLock { $0.head } }
  public func firstHeight() throws(StoreError) -> Height? { content.withLock { $0.first } }
  public func block(at height: Height) throws(StoreError) -> StoredBlock? { content.withLock { $0.blocks[height] } }

  public func place(of transaction: Digest) throws(StoreError) -> TransactionPlace? {
    content.withLock { $0.places[transaction] }
  }

  public func certificate(at height: Height) throws(StoreError) -> StoredCertificate? {
    content.withLock { $0.certificates[height] }
  }

  public func latestCertificate() throws(StoreError) -> StoredCertificate? {
    content.withLock { content in content.certificates.keys.max().flatMap { content.certificates[$0] } }
  }

  public func certificate(covering height: Height) throws(StoreError) -> StoredCertificate? {
    content.withLock { content in
      content.certificates.keys.filter { $0 >= height }.min().flatMap { content.certificates[$0] }
    }
  }

  public func events(at height: Height) throws(StoreError) -> [UInt8]? { content.withLock { $0.events[height] } }

  public func record(table: TableID, key: [UInt8]) throws(StoreError) -> [UInt8]? {
    let name = Record(change: RecordChange(table: table, key: key, value: nil))
    return content.withLock { content in
      content.records.firstIndex(of: name).flatMap { content.records[$0].change.value }
    }
  }

  public func records(_ body: (TableID, [UInt8], [UInt8]) -> Bool) throws(StoreError) {
    for record in allRecords() where !body(record.table, record.key, record.value ?? []) { return }
  }

  public func allRecords() -> [RecordChange] {
    let records = content.withLock { $0.records.map(\.change) }
    let prefixes = records.map { record in
      record.withBytes { key, _ in
        (0..<7).reduce(UInt64(record.table.rawValue)) { $0 << 8 | ($1 < key.count ? UInt64(key[$1]) : 0) }
      }
    }
    return WordSort.places(prefixes) { records[$0].precedes(records[$1]) }.map { records[$0] }
  }

  public func recordCount() throws(StoreError) -> Int { content.withLock { $0.records.count } }

  public func meta(_ name: String) throws(StoreError) -> [UInt8]? { content.withLock { $0.meta[name] } }

  @discardableResult public func prune(below height: Height, limit: Int) throws(StoreError) -> Int {
    content.withLock { content in
      guard let first = content.first, let head = content.head else { return 0 }
      let end = min(height, head.height, first.saturatingAdding(Height(max(0, limit))))
      guard first < end else { return 0 }
      for height in first..<end {
        guard let block = content.blocks.removeValue(forKey: height) else { continue }
        for hash in block.transactions where content.places[hash]?.height == height { content.places[hash] = nil }
        content.certificates[height] = nil
        content.events[height] = nil
      }
      content.first = end
      return Int(end - first)
    }
  }
}
