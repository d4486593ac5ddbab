// A ledger as it would be a few blocks later or earlier. Nothing is copied or written.

import Clearing
import Consensus
public import Ledger
public import Primitives

/// A ledger ends with the last state that a quorum has voted for. When a network halts, that is seldom what a reader needs: later
/// blocks are final and acknowledged, while the last state with a group certificate is an earlier one. A view lets the code that
/// reads ledgers read either.
///
/// The ledger's notes, such as its history range, are passed through unchanged. A view does not stop the ledger from growing, so
/// whoever reads all records must compare their root.
public final class LedgerView: LedgerStore {
  private let base: any LedgerStore
  private let added: [UnstoredBlock]
  private let addedCertificates: [StoredCertificate]
  /// Laid over the records of `base`. Of several changes of one record, the last counts.
  private let changeLists: [[RecordChange]]
  /// Blocks of `base` above this are hidden.
  private let ceiling: Height

  /// `blocks` are consecutive, and the first one follows a block of `base`.
  public init(_ base: any LedgerStore, adding blocks: [UnstoredBlock], certificates: [StoredCertificate] = []) {
    self.base = base
    added = blocks
    addedCertificates = certificates
    changeLists = blocks.map { $0.executed.result.changes }
    ceiling = .max
  }

  /// The ledger as it was after the block at `height`; nil if its `StateUndo` does not reach down to there.
  public init?(_ base: any LedgerStore, rewoundTo height: Height) throws(StoreError) {
    guard let changes = try StateUndo(in: base).changes(downTo: height) else { return nil }
    self.base = base
    added = []
    addedCertificates = []
    changeLists = [changes]
    ceiling = height
  }

  // MARK: Blocks

  public func head() throws(StoreError) -> LedgerHead? {
    guard let stored = try base.head() else { return nil }
    if stored.height > ceiling { return try base.block(at: ceiling).map(LedgerHead.init) }
    guard let last = added.last, last.height > stored.height else { return stored }
    return LedgerHead(
      height: last.height, hash: last.hash, timestamp: last.proposal.header.timestamp,
      stateRoot: last.executed.stateRoot)
  }

  public func firstHeight() throws(StoreError) -> Height? { try base.firstHeight() }

  public func block(at height: Height) throws(StoreError) -> StoredBlock? {
    guard height <= ceiling else { return nil }
    if let stored = try base.block(at: height) { return stored }
    return added.first { $0.height == height }?.stored
  }

  public func events(at height: Height) throws(StoreError) -> [UInt8]? {
    guard height <= ceiling else { return nil }
    if let stored = try base.events(at: height) { return stored }
    return added.first { $0.height == height }?.executed.events
  }

  public func place(of transaction: Digest) throws(StoreError) -> TransactionPlace? {
    if let stored = try base.place(of: transaction) { return stored.height <= ceiling ? stored : nil }
    for block in added {
      guard let index = block.executed.result.outcomes.firstIndex(where: { $0.hash == transaction }) else { continue }
      return TransactionPlace(height: block.height, index: UInt32(truncatingIfNeeded: index))
    }
    return nil
  }

  // MARK: Certificates

  public func certificate(at height: Height) throws(StoreError) -> StoredCertificate? {
    try certificate(covering: height).flatMap { $0.height == height ? $0 : nil }
  }

  /// A ledger is rewound only to its last certificate, so that one is never hidden.
  public func latestCertificate() throws(StoreError) -> StoredCertificate? {
    ([try base.latestCertificate()].compactMap { $0 } + addedCertificates).max { $0.height < $1.height }
  }

  public func certificate(covering height: Height) throws(StoreError) -> StoredCertificate? {
    let known = [try base.certificate(covering: height)].compactMap { $0 } + addedCertificates
    return known.filter { $0.height >= height }.min { $0.height < $1.height }
  }

  // MARK: Records

  public func record(table: TableID, key: [UInt8]) throws(StoreError) -> [UInt8]? {
    for list in changeLists.reversed() {
      if let change = list.last(where: { $0.table == table && $0.key == key }) { return change.value }
    }
    return try base.record(table: table, key: key)
  }

  public func records(_ body: (TableID, [UInt8], [UInt8]) -> Bool) throws(StoreError) {
    try scan { table, key, value in body(table, Array(key), Array(value)) }
  }

  /// Merges the changes into the ledger's records, both of which ascend.
  public func scan(_ body: (TableID, UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Bool) throws(StoreError) {
    var waiting = netChanges[...]
    var goesOn = true
    func giveNextChange() {
      let change = waiting.removeFirst()
      goesOn = change.withBytes { key, value in value.map { body(change.table, key, $0) } ?? true }
    }
    try base.scan { table, key, value in
      while goesOn, let next = waiting.first {
        let order = next.order(comparedTo: table, key)
        if order > 0 { break }
        giveNextChange()
        if order == 0 { return goesOn }
      }
      goesOn = goesOn && body(table, key, value)
      return goesOn
    }
    while goesOn, !waiting.isEmpty { giveNextChange() }
  }

  /// The last change of each record, ascending by table and key.
  private var netChanges: [RecordChange] {
    var last: [RecordName: RecordChange] = [:]
    for change in changeLists.joined() { last[RecordName(table: change.table, key: change.key)] = change }
    return last.values.sorted { one, other in other.withBytes { key, _ in one.order(comparedTo: other.table, key) < 0 }
    }
  }

  /// Reads all records.
  public func recordCount() throws(StoreError) -> Int {
    var count = 0
    try scan { _, _, _ in
      count += 1
      return true
    }
    return count
  }

  public func meta(_ name: String) throws(StoreError) -> [UInt8]? { try base.meta(name) }

  // MARK: Writing

  private static let readOnly: StoreError = StoreError(.invalidCommit, "A view of a ledger cannot be written.")

  public func commit(_ commit: LedgerCommit) throws(StoreError) { throw Self.readOnly }
  public func prune(below height: Height, limit: Int) throws(StoreError) -> Int { throw Self.readOnly }
}

extension RecordChange {
  /// Negative if a ledger gives this record before the other one, and zero if it is that record.
  fileprivate func order(comparedTo table: TableID, _ key: UnsafeRawBufferPointer) -> Int {
    guard self.table == table else { return self.table.rawValue < table.rawValue ? -1 : 1 }
    return withBytes { own, _ in compareBytes(own, key) }
  }
}
