public import Ledger
public import Primitives
import Wire

/// The durable ledger: one LMDB file in a directory of its own, with a checksum on every value.
///
/// The directory holds `ledger.mdb`, LMDB's lock file beside it, and `lock`, which keeps a second process out. A
/// `records` or `verify` that runs long delays a commit that has to grow the map; nothing else waits for readers.
public final class LMDBStore: LedgerStore {
  /// Whether the file must exist.
  public enum Opening: Sendable { case existing, new, either }

  /// The version of the tables and encodings that this program writes. Each format only adds to the one before it, so a file
  /// of an earlier one is read as it is, and gets this number when it is opened for writing.
  private static let format: Height = 4
  /// STORE-2: only a block that follows a pause is packed. At this pace or faster it enters a run within seconds anyway.
  private static let packingPause: Timestamp = 250 * Duration64.millisecond
  public static let fileName = "ledger.mdb"

  /// The data file.
  public let path: String
  public let chain: Digest
  let environment: Environment
  private let index: TransactionIndex
  let isWriter: Bool
  /// Nil for one that reads beside a writer.
  private let lock: PosixFile?

  /// Opens the ledger of `chain` in `directory`.
  ///
  /// - Parameters:
  ///   - mapSize: the size of the memory map at first, in bytes; address space, not memory or disk.
  ///   - maximumMapSize: how far it may grow: the limit of the file's size.
  ///   - isToBePruned: whether to check at once what `prune` relies on, which it otherwise does when it first has
  ///     something to forget: it takes a read of one page for each block.
  public init(
    path directory: String, chain: Digest, opening: Opening = .either, mapSize: Int = 1 << 30,
    maximumMapSize: Int = 16 << 40, isToBePruned: Bool = false
  ) throws(StoreError) {
    path = directory + "/" + Self.fileName
    self.chain = chain
    let exists = PosixFile.exists(path)
    if !exists, opening == .existing {
      throw StoreError(
        .missing, "There is no ledger at \(path).",
        advice: "Check the directory, or create a node with `novation init`.")
    }
    if exists, opening == .new {
      throw StoreError(.invalidCommit, "A ledger already exists at \(path).", advice: "Choose another directory.")
    }
    try PosixFile.makeDirectory(directory)
    lock = try Self.lock(directory)
    // LMDB would take an empty file for a new one, and the loss of a ledger would pass for a new node.
    if exists, let file = try PosixFile.open(path), try file.size() == 0 {
      throw StoreError(.damaged, "\(path) is empty.", advice: Environment.restoreAdvice)
    }
    environment = try Environment(
      path: path, tableNames: Schema.allCases.map(\.name), mapSize: mapSize, maximumMapSize: maximumMapSize,
      isWhole: isToBePruned)
    index = TransactionIndex(environment)
    isWriter = true
    try claim()
    if !exists { try PosixFile.synchroniseDirectory(of: path) }
  }

  /// Opens the ledger of a node that may run, for reading alone: neither waits for the other. What a read sees keeps its
  /// pages as long as the read lasts, so that meanwhile the file may grow.
  public convenience init(reading directory: String, chain: Digest) throws(StoreError) {
    try self.init(directory, chain: chain, access: try .besideWriter(in: directory))
  }

  /// The same in a time that does not grow with the file, if a node has it open: that node has checked its structure.
  public convenience init(glancingAt directory: String, chain: Digest) throws(StoreError) {
    let isAtRest = (try? ReadAccess.atRest(in: directory)) != nil
    try self.init(directory, chain: chain, access: try .besideWriter(in: directory), checksPages: isAtRest)
  }

  /// Opens a backup, or the ledger of a stopped node, without writing or creating anything: it may be on read-only media.
  /// Throws `inUse` if a node has it open.
  public convenience init(atRest directory: String, chain: Digest) throws(StoreError) {
    try self.init(directory, chain: chain, access: try .atRest(in: directory))
  }

  private init(_ directory: String, chain: Digest, access: ReadAccess, checksPages: Bool = true) throws(StoreError) {
    path = directory + "/" + Self.fileName
    self.chain = chain
    lock = access.lock
    guard let file = try PosixFile.open(path, readOnly: true) else {
      throw StoreError(.missing, "There is no ledger at \(path).", advice: "Check the directory and the configuration.")
    }
    if access.isAtRest, try file.size() == 0 {
      throw StoreError(.damaged, "\(path) is empty.", advice: Environment.restoreAdvice)
    }
    environment = try Environment(
      reading: path, tableNames: Schema.allCases.map(\.name), isAtRest: access.isAtRest, checksPages: checksPages)
    index = TransactionIndex(environment)
    isWriter = false
    guard try environment.read(isClaimed(in:)) else {
      throw StoreError(.missing, "The ledger at \(path) is still being created.", advice: "Try again in a moment.")
    }
  }

  private static func lock(_ directory: String) throws(StoreError) -> PosixFile {
    let path = directory + "/lock"
    let file = if let file = try PosixFile.open(path) { file } else { try PosixFile.create(path) }
    guard file.tryLock() else {
      throw StoreError(
        .inUse, "The ledger in \(directory) is open in another process.",
        advice: "Stop the node that runs on this directory first.")
    }
    return file
  }

  /// SCRUB-1
  public var damage: DamageLog { environment.damage }

  /// Closes the file; everything after this throws `closed`. The directory stays locked until the store is released.
  public func close() { environment.close() }

  /// Marks a new file as this chain's, or checks that it is, and gives it this program's format.
  private func claim() throws(StoreError) {
    try environment.write { (transaction) throws(StoreError) in
      if try !isClaimed(in: transaction) { try transaction.put(.meta, Key.chain, chain.wireBytes) }
      let format: [UInt8] = StoredHeight(Self.format).wireBytes
      if try transaction.get(.meta, Key.format) != format { try transaction.put(.meta, Key.format, format) }
    }
  }

  /// Whether the file is this chain's; false for a new one. Throws if it is another's.
  private func isClaimed(in transaction: Transaction) throws(StoreError) -> Bool {
    // Every commit relies on these few entries, and one with a damaged key would pass for absent.
    try transaction.walk(.meta) { (_, _) throws(StoreError) in true }
    guard let format = try transaction.get(.meta, Key.format) else {
      guard transaction.count(.blocks) == 0, transaction.count(.meta) == 0 else {
        throw StoreError(.damaged, "\(path) has no format marker.", advice: Environment.restoreAdvice)
      }
      return false
    }
    guard (1...Self.format).contains(where: { StoredHeight($0).wireBytes == format }) else {
      throw StoreError(
        .otherFormat, "\(path) has a format that this program does not know.",
        advice: "Start the version that wrote it, or upgrade as its release notes say.")
    }
    guard let written = try transaction.get(.meta, Key.chain) else {
      throw StoreError(.damaged, "\(path) has no chain ID.", advice: Environment.restoreAdvice)
    }
    guard written == chain.wireBytes else {
      throw StoreError(
        .otherChain, "\(path) is the ledger of another chain.",
        advice: "Check the genesis file, or give each chain its own directory.")
    }
    return true
  }

  enum Key {
    static let format = Array("format".utf8)
    static let chain = Array("chain".utf8)
    static let head = Array("head".utf8)
    static let first = Array("first".utf8)
    static let unindexed: [UInt8] = Array("unindexed".utf8)
  }
}

// MARK: - Writing

extension LMDBStore {
  public func commit(_ commit: LedgerCommit) throws(StoreError) { try self.commit(commit, cutOffs: []) }

  public func commit(_ commit: LedgerCommit, cutOffs: [StoredCutOff]) throws(StoreError) {
    let changes: ChangeOrder = ChangeOrder(commit.changeLists)
    try index.commit(commit.blocks) { (transaction) throws(StoreError) in
      let head = try self.head(in: transaction)
      try commit.check(after: head)
      try Self.writeBlocks(of: commit, after: head, chain: chain, in: transaction)
      if let last = commit.blocks.last {
        try transaction.put(.meta, Key.head, LedgerHead(of: last).wireBytes)
        if head == nil { try transaction.put(.meta, Key.first, StoredHeight(commit.blocks[0].height).wireBytes) }
      }
      // Records without a block come in their order, when a ledger is made from a state.
      let mode: TableWriter.Mode = commit.blocks.isEmpty ? .append : .replace
      try Self.write(changes, mode, in: transaction)
      try transaction.put(.certificates, commit.certificates.map { ($0.height.keyBytes, $0.bytes) }, .append)
      for (name, value) in commit.meta { try transaction.put(.notes, Array(name.utf8), value) }
      for cutOff in cutOffs {
        try CutOffNotes(transaction: transaction).add(cutOff, canReplay: self.first(in: transaction) == 0)
      }
    }
  }

  /// Reads now what the first commit or lookup of a transaction would otherwise have to read.
  public func prepareIndex() throws(StoreError) { try index.prepare() }

  /// With their events.
  static func writeBlocks(
    of commit: LedgerCommit, after head: LedgerHead?, chain: Digest, in transaction: Transaction
  ) throws(StoreError) {
    var events = Dictionary(commit.events.map { ($0.height, $0.bytes) }) { _, last in last }
    let new = commit.blocks.map { BlockRun.Member(block: $0, events: events.removeValue(forKey: $0.height)) }
    let single = try RunTable(transaction: transaction).add(new, chain: chain)
    // Blocks that follow a run in one commit show that the node is busy.
    var before: Timestamp = single.count == new.count ? head?.timestamp ?? .max : .max
    var blocks: [(block: StoredBlock, mayPack: Bool)] = []
    for member in single {
      let followsPause = member.block.timestamp.subtracting(before) ?? 0 >= packingPause
      blocks.append((member.block, followsPause))
      before = member.block.timestamp
      events[member.block.height] = member.events
    }
    try BlockTable(transaction: transaction).put(blocks)
    try transaction.put(.events, events.sorted { $0.key < $1.key }.map { ($0.key.keyBytes, $0.value) }, .append)
  }

  private static func write(
    _ changes: borrowing ChangeOrder, _ mode: TableWriter.Mode, in transaction: Transaction
  ) throws(StoreError) {
    var batch: ChecksumBatch = ChecksumBatch(of: .records, capacity: changes.count)
    try changes.forEach { (key, value) throws(StoreError) in if let value { batch.add(key, value) } }
    let checksums: [UInt64] = batch.finish()
    var written: Int = 0
    try transaction.withWriter(of: .records) { (writer) throws(StoreError) in
      try changes.forEach { (key, value) throws(StoreError) in
        guard let value else { return try writer.remove(key) }
        try writer.put(key, value, checksum: checksums[written], mode)
        written += 1
      }
    }
  }

  @discardableResult public func prune(below height: Height, limit: Int) throws(StoreError) -> Int {
    guard let oldest = try firstHeight(), oldest < height else { return 0 }
    try environment.checkWhole()
    return try index.prune { (transaction, unindex) throws(StoreError) -> Int in
      guard let head = try self.head(in: transaction), let first = try self.first(in: transaction) else { return 0 }
      let end = min(height, head.height, first.saturatingAdding(Height(max(0, limit))))
      guard first < end else { return 0 }
      for height in first..<end {
        if let block = try self.remove(height, in: transaction) { try unindex(block) }
      }
      try CutOffNotes(transaction: transaction).prune(below: end)
      try HistoryMarkNotes(transaction: transaction).prune(below: end)
      try transaction.put(.meta, Key.first, StoredHeight(end).wireBytes)
      return Int(end - first)
    }
  }

  /// Returns the block, whose transactions are still indexed. The index entries of a damaged one are left to `LedgerScrub`.
  private func remove(_ height: Height, in transaction: Transaction) throws(StoreError) -> StoredBlock? {
    try transaction.remove(.certificates, height.keyBytes)
    try transaction.remove(.events, height.keyBytes)
    guard let block = try unlessDamaged({ () throws(StoreError) in try keptBlock(at: height, in: transaction) }) else {
      for key in try transaction.keys(.blocks, at: height) { try transaction.remove(.blocks, key) }
      return nil
    }
    try BlockTable(transaction: transaction).remove(at: height)
    // Only a block that was stored before format 4 has such an entry.
    try transaction.remove(.heights, block.hash.bytes)
    return block
  }
}

// MARK: - Reading

extension LMDBStore {
  public func head() throws(StoreError) -> LedgerHead? { try environment.read(head(in:)) }
  public func firstHeight() throws(StoreError) -> Height? { try environment.read(first(in:)) }

  public func block(at height: Height) throws(StoreError) -> StoredBlock? {
    try environment.read { (transaction) throws(StoreError) in try keptBlock(at: height, in: transaction) }
  }

  public func place(of transaction: Digest) throws(StoreError) -> TransactionPlace? {
    let place =
      try isWriter
      ? index.place(of: transaction)
      : environment.read { (view) throws(StoreError) in try TransactionIndex.search(for: transaction, in: view) }
    guard let place, try place.height >= firstHeight() ?? 0 else { return nil }
    return place
  }

  /// Throws if damage may be why `place` does not find the transaction. It is separate because every new order is such a miss.
  public func confirmAbsence(of transaction: Digest) throws(StoreError) {
    try environment.read { (view) throws(StoreError) in
      try view.checkNeighbours(.transactions, of: transaction.bytes)
      let unindexed = try TransactionIndex.unindexedHeight(in: view) ?? .max
      for height in damage.sites.keys.compactMap(\.height) where height >= unindexed {
        // A block that reads again is indexed only when its damage is cleared.
        guard try keptBlock(at: height, in: view)?.transactions.contains(transaction) == true else { continue }
        throw StoreError(.damaged, "Block \(height) in \(path) is not indexed yet.", advice: "Try again in a moment.")
      }
    }
  }

  public func events(at height: Height) throws(StoreError) -> [UInt8]? {
    try environment.read { (transaction) throws(StoreError) in try events(at: height, in: transaction) }
  }

  public func certificate(at height: Height) throws(StoreError) -> StoredCertificate? {
    try environment.read { (transaction) throws(StoreError) in
      try transaction.get(.certificates, height.keyBytes).map { StoredCertificate(height: height, bytes: $0) }
    }
  }

  public func latestCertificate() throws(StoreError) -> StoredCertificate? {
    try environment.read { (transaction) throws(StoreError) in
      try transaction.last(.certificates).map { StoredCertificate(height: Height(keyBytes: $0.key), bytes: $0.value) }
    }
  }

  public func certificate(covering height: Height) throws(StoreError) -> StoredCertificate? {
    try environment.read { (transaction) throws(StoreError) in
      var found: StoredCertificate?
      try transaction.walk(.certificates, from: height.keyBytes) { (key, value) throws(StoreError) in
        found = StoredCertificate(height: Height(keyBytes: key), bytes: value)
        return false
      }
      return found
    }
  }

  public func record(table: TableID, key: [UInt8]) throws(StoreError) -> [UInt8]? {
    guard key.count <= maximumKeyBytes else { return nil }
    return try environment.read { (transaction) throws(StoreError) in
      try transaction.get(.records, [table.rawValue] + key)
    }
  }

  /// `body` must not call the store.
  public func records(_ body: (TableID, [UInt8], [UInt8]) -> Bool) throws(StoreError) {
    try scan { table, key, value in body(table, Array(key), Array(value)) }
  }

  /// `body` must not call the store.
  public func scan(
    _ body: (TableID, UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Bool
  ) throws(StoreError) {
    try scan(comparingChecksums: true, body)
  }

  /// The tree over all records, without comparing their checksums. It is for a caller that runs `scan` at the same time, and
  /// uses the tree only if that succeeds. Once `isWanted` returns false, the work ends with an empty tree.
  public func treeOfUncheckedRecords(while isWanted: () -> Bool = { true }) throws(StoreError) -> StateTree {
    var builder = StateTree.Builder(count: try recordCount())
    try scan(comparingChecksums: false) { table, key, value in
      builder.add(table: table, key: key, value: value)
      return isWanted()
    }
    return isWanted() ? builder.finish() : StateTree()
  }

  private func scan(
    comparingChecksums: Bool, _ body: (TableID, UnsafeRawBufferPointer, UnsafeRawBufferPointer) -> Bool
  ) throws(StoreError) {
    try environment.read { (view) throws(StoreError) in
      try TableScan(table: .records, view: view, comparesChecksums: comparingChecksums).forEach { key, value in
        guard let table = key.first else { return true }
        return body(TableID(table), UnsafeRawBufferPointer(rebasing: key.dropFirst()), value)
      }
    }
  }

  /// Of one table, ascending by key. `body` must not call the store.
  public func records(of table: TableID, _ body: (_ key: [UInt8], _ value: [UInt8]) -> Bool) throws(StoreError) {
    try environment.read { (transaction) throws(StoreError) in
      try transaction.walk(.records, from: [table.rawValue]) { (key, value) throws(StoreError) in
        key.first == table.rawValue && body(Array(key.dropFirst()), value)
      }
    }
  }

  public func recordCount() throws(StoreError) -> Int {
    try environment.read { (transaction) throws(StoreError) in transaction.count(.records) }
  }

  public func meta(_ name: String) throws(StoreError) -> [UInt8]? {
    guard !name.utf8.isEmpty, name.utf8.count <= maximumKeyBytes else { return nil }
    return try environment.read { (transaction) throws(StoreError) -> [UInt8]? in
      if let note = try transaction.get(.notes, Array(name.utf8)) { return note }
      try transaction.checkNeighbours(.notes, of: Array(name.utf8))
      return nil
    }
  }

  // MARK: Inside a transaction

  func head(in transaction: Transaction) throws(StoreError) -> LedgerHead? {
    try transaction.get(LedgerHead.self, .meta, Key.head)
  }

  func first(in transaction: Transaction) throws(StoreError) -> Height? {
    try transaction.get(StoredHeight.self, .meta, Key.first)?.height
  }

  func block(at height: Height, in transaction: Transaction) throws(StoreError) -> StoredBlock? {
    try BlockTable(transaction: transaction).block(at: height)
  }

  func keeps(_ height: Height, in transaction: Transaction) throws(StoreError) -> Bool {
    guard let first = try first(in: transaction), let head = try head(in: transaction) else { return false }
    return first <= height && height <= head.height
  }

  /// Nil only for a height that the ledger does not keep: a block whose key is damaged must not pass for a pruned one.
  func keptBlock(at height: Height, in transaction: Transaction) throws(StoreError) -> StoredBlock? {
    guard try keeps(height, in: transaction) else { return nil }
    do throws(StoreError) {
      if let block = try block(at: height, in: transaction), block.height == height { return block }
    } catch {
      throw error.isDamage ? damage.note(error, at: .block(height)) : error
    }
    throw transaction.damage(.blocks, height.keyBytes, "is missing")
  }

  func events(at height: Height, in transaction: Transaction) throws(StoreError) -> [UInt8]? {
    if let events = try transaction.get(.events, height.keyBytes) { return events }
    let runs = RunTable(transaction: transaction)
    if let events = try unlessDamaged({ () throws(StoreError) in try runs.events(at: height) }) { return events }
    // Events that were lost with their run must not pass for none.
    _ = try keptBlock(at: height, in: transaction)
    return nil
  }

  /// As far as the table has it.
  func place(of hash: Digest, in transaction: Transaction) throws(StoreError) -> TransactionPlace? {
    try transaction.get(TransactionPlace.self, .transactions, hash.bytes)
  }
}

/// A height as a stored value.
struct StoredHeight: WireCodable {
  var height: Height

  func encode(to writer: inout WireWriter) { writer.write(height) }
  init(_ height: Height) { self.height = height }
  init(from reader: inout WireReader) throws(WireError) { height = try reader.readOrdinal() }
}

extension Height {
  /// Big-endian, so that LMDB's order of keys is the order of heights.
  var keyBytes: [UInt8] { withUnsafeBytes(of: bigEndian) { Array($0) } }

  init(keyBytes: [UInt8]) { self = keyBytes.prefix(8).reduce(0) { $0 << 8 | UInt64($1) } }
}
