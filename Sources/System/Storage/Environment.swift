// The one place that calls LMDB: an environment whose map grows, short transactions, and a checksum on every value.

import CLMDB
import Glibc
import Ledger
import Platform
import Synchronization

/// An open LMDB file.
///
/// Growing the map needs a moment without transactions, so transactions hold a lock shared and growing holds it alone;
/// growing goes first, so that a stream of readers cannot delay a commit for ever. A transaction must therefore not be
/// begun inside another one of the same thread.
final class Environment: @unchecked Sendable {
  // Sendable: `handle` and `tables` are set once; `isOpen` and `mapSize` change only under the lock held alone; LMDB
  // itself serialises writers.
  let path: String
  private let handle: OpaquePointer
  private let tableNames: [String]
  private var tables: [MDB_dbi] = []
  private let lock: UnsafeMutablePointer<pthread_rwlock_t>
  private var mapSize: Int
  private let maximumMapSize: Int
  private var isOpen = true
  /// A commit failed in a way that leaves open what reached the disk: only a restart, which reads it back, may go on.
  private let hasFailed = Atomic(false)
  /// Everything was looked at, not only what a reader relies on.
  private let isCheckedWhole = Atomic(false)
  /// Commits between two looks for readers that were killed.
  private static let commitsPerLook = 256
  private let commits = Atomic(0)
  private let runs: RunCache = RunCache()
  let damage: DamageLog = DamageLog()

  /// Opens the file, or creates it with an empty table of each name. The file gets mode 0600. `isWhole`: see
  /// `checkWhole`.
  init(
    path: String, tableNames: [String], mapSize: Int, maximumMapSize: Int, isWhole: Bool
  ) throws(StoreError) {
    var created: OpaquePointer?
    let code = mdb_env_create(&created)
    guard code == 0, let created else { throw Self.failure("open", path, code) }
    handle = created
    self.path = path
    self.tableNames = tableNames
    self.maximumMapSize = maximumMapSize
    self.mapSize = min(mapSize, Self.ordinaryLimit(below: maximumMapSize))
    lock = .allocate(capacity: 1)
    var attributes = pthread_rwlockattr_t()
    pthread_rwlockattr_init(&attributes)
    pthread_rwlockattr_setkind_np(&attributes, Int32(PTHREAD_RWLOCK_PREFER_WRITER_NONRECURSIVE_NP))
    pthread_rwlock_init(lock, &attributes)
    try open(tableNames: tableNames, isWhole: isWhole)
  }

  /// Opens a file for reading alone, while another process may write it. What a reader that was killed left behind is
  /// cleared away: it would keep the writer from using space again. `isAtRest`: nobody writes the file, so LMDB's lock
  /// file is neither made nor touched.
  init(reading path: String, tableNames: [String], isAtRest: Bool, checksPages: Bool = true) throws(StoreError) {
    var created: OpaquePointer?
    let code = mdb_env_create(&created)
    guard code == 0, let created else { throw Self.failure("open", path, code) }
    handle = created
    self.path = path
    self.tableNames = tableNames
    mapSize = 0
    maximumMapSize = 0
    lock = .allocate(capacity: 1)
    pthread_rwlock_init(lock, nil)
    mdb_env_set_maxdbs(handle, UInt32(tableNames.count))
    try openChecked(
      UInt32(MDB_NOTLS | MDB_NOSUBDIR | MDB_RDONLY | (isAtRest ? MDB_NOLOCK : 0)), isWhole: false,
      checksPages: checksPages)
    tables = try followingGrowth { () throws(StoreError) in try openTables(tableNames) }
    forgetDeadReaders()
  }

  /// A process that was killed while it read keeps its view of the file, and no page that is freed after that is used
  /// again: the file would grow with every commit.
  private func forgetDeadReaders() {
    var dead: Int32 = 0
    mdb_reader_check(handle, &dead)
  }

  /// The tables of a file that this process does not write.
  private func openTables(_ names: [String]) throws(StoreError) -> [MDB_dbi] {
    var begun: OpaquePointer?
    let code = mdb_txn_begin(handle, nil, UInt32(MDB_RDONLY), &begun)
    guard code == 0, let begun else { throw Self.failure("read", path, code) }
    var found: [MDB_dbi] = []
    for name in names {
      var table: MDB_dbi = 0
      let code = mdb_dbi_open(begun, name, 0, &table)
      guard code == 0 else {
        mdb_txn_abort(begun)
        guard code == MDB_NOTFOUND else { throw Self.failure("open table \(name) of", path, code) }
        throw StoreError(
          .otherFormat, "\(path) has no table \(name).",
          advice: "Start the node once with this version to add it.")
      }
      found.append(table)
    }
    // Only a commit keeps the tables open for later transactions.
    mdb_txn_commit(begun)
    return found
  }

  deinit {
    if isOpen { mdb_env_close(handle) }
    pthread_rwlock_destroy(lock)
    lock.deallocate()
  }

  private func open(tableNames: [String], isWhole: Bool) throws(StoreError) {
    let mapped = mdb_env_set_mapsize(handle, mapSize)
    guard mapped == 0 else { throw Self.failure("map", path, mapped) }
    mdb_env_set_maxdbs(handle, UInt32(tableNames.count))
    mdb_env_set_maxreaders(handle, 256)
    try openChecked(UInt32(MDB_NOTLS | MDB_NOSUBDIR), isWhole: isWhole)
    let found: [MDB_dbi] = try writeOnce { (transaction) throws(StoreError) in
      var found: [MDB_dbi] = []
      for name in tableNames {
        var table: MDB_dbi = 0
        let code = mdb_dbi_open(transaction.handle, name, UInt32(MDB_CREATE), &table)
        guard code == 0 else { throw Self.failure("open table \(name) of", path, code) }
        found.append(table)
      }
      return found
    }
    tables = found
    forgetDeadReaders()
  }

  /// Opens the file after `PageCheck` has found LMDB able to follow its structure, for a wrong one would end the process.
  private func openChecked(_ flags: UInt32, isWhole: Bool, checksPages: Bool = true) throws(StoreError) {
    MapFaults.install()
    let file = try openToCheck()
    if let file { try PageCheck.checkMetaPages(of: file) }
    let isWriter = flags & UInt32(MDB_RDONLY) == 0
    if isWriter { FileOwner.prepare(path) }
    if flags & UInt32(MDB_NOLOCK) == 0 {
      try ReaderTable.check(beside: path, isWriter: isWriter)
      if isWriter || file != nil { FileOwner.prepare(path + "-lock") }
    }
    let code = mdb_env_open(handle, path, flags, 0o600)
    guard code == 0 else { throw Self.failure("open", path, code) }
    var info = MDB_envinfo()
    mdb_env_info(handle, &info)
    mapSize = max(mapSize, info.me_mapsize)
    if file != nil, checksPages { try checkPages(isWhole ? .heads : .present) }
    isCheckedWhole.store(isWhole, ordering: .sequentiallyConsistent)
  }

  private func openToCheck() throws(StoreError) -> PosixFile? {
    try PosixFile.open(path, readOnly: true, remedy: Self.restoreAdvice)
  }

  private func check(_ file: PosixFile, _ extent: PageCheck.Extent) throws(StoreError) {
    // Another process may commit, twice, between the beginning of a transaction and the reading of its meta page.
    for _ in 0..<1000 {
      var begun: OpaquePointer?
      let code = mdb_txn_begin(handle, nil, UInt32(MDB_RDONLY), &begun)
      guard code == 0, let begun else { throw Self.failure("read", path, code) }
      defer { mdb_txn_abort(begun) }
      if try PageCheck.check(file, transaction: mdb_txn_id(begun), tableNames: tableNames, extent: extent) { return }
    }
    throw StoreError(.damaged, "The meta pages of \(path) are inconsistent.", advice: Self.restoreAdvice)
  }

  /// Must come before blocks or events are removed: LMDB frees as many pages as the first one says. Costs a read of each
  /// such page, once.
  func checkWhole() throws(StoreError) {
    guard !isCheckedWhole.load(ordering: .sequentiallyConsistent) else { return }
    try checkPages(.heads)
    isCheckedWhole.store(true, ordering: .sequentiallyConsistent)
  }

  /// Whether the disk delivers every page of the structure. It costs as much as the check of a start.
  func isStructureReadable() throws(StoreError) -> Bool {
    do throws(StoreError) {
      try checkPages(.present)
      return true
    } catch {
      guard error.isUnreadable else { throw error }
      return false
    }
  }

  private func checkPages(_ extent: PageCheck.Extent) throws(StoreError) {
    try followingGrowth { () throws(StoreError) in
      pthread_rwlock_rdlock(lock)
      defer { pthread_rwlock_unlock(lock) }
      guard isOpen else { throw closed }
      if let file = try openToCheck() { try check(file, extent) }
    }
  }

  /// Closes the file; everything after this throws `closed`.
  func close() {
    pthread_rwlock_wrlock(lock)
    if isOpen { mdb_env_close(handle) }
    isOpen = false
    pthread_rwlock_unlock(lock)
  }

  // MARK: - Transactions

  /// One consistent view; `body` must not begin another transaction. A check of the stored bytes brings its own `runs`.
  func read<R>(runs own: RunCache? = nil, _ body: (Transaction) throws(StoreError) -> R) throws(StoreError) -> R {
    try followingGrowth { () throws(StoreError) -> R in
      pthread_rwlock_rdlock(lock)
      defer { pthread_rwlock_unlock(lock) }
      guard isOpen else { throw closed }
      var begun: OpaquePointer?
      let code = mdb_txn_begin(handle, nil, UInt32(MDB_RDONLY), &begun)
      guard code == 0, let begun else { throw Self.failure("read", path, code) }
      defer { mdb_txn_abort(begun) }
      return try body(Transaction(handle: begun, tables: tables, path: path, log: damage, runs: own ?? runs))
    }
  }

  /// Another process may have written more than this one has mapped: then no transaction begins before the map has grown.
  private func followingGrowth<R>(_ body: () throws(StoreError) -> R) throws(StoreError) -> R {
    while true {
      do throws(StoreError) {
        return try body()
      } catch {
        guard error == Self.mapFull else { throw error }
        pthread_rwlock_wrlock(lock)
        defer { pthread_rwlock_unlock(lock) }
        guard isOpen else { throw closed }
        let code = mdb_env_set_mapsize(handle, 0)
        guard code == 0 else { throw Self.failure("map", path, code) }
      }
    }
  }

  /// Runs `body` and makes all it wrote durable, or none of it. `body` runs again after the map has grown.
  /// Only a write that `isPruning` may fill the map to its maximum.
  func write<R>(isPruning: Bool = false, _ body: (Transaction) throws(StoreError) -> R) throws(StoreError) -> R {
    while true {
      do throws(StoreError) {
        return try writeOnce(body)
      } catch {
        guard error == Self.mapFull else { throw error }
        try grow(upTo: isPruning ? maximumMapSize : Self.ordinaryLimit(below: maximumMapSize))
      }
    }
  }

  private func writeOnce<R>(_ body: (Transaction) throws(StoreError) -> R) throws(StoreError) -> R {
    pthread_rwlock_rdlock(lock)
    defer { pthread_rwlock_unlock(lock) }
    guard isOpen else { throw closed }
    guard !hasFailed.load(ordering: .sequentiallyConsistent) else {
      throw StoreError(.closed, "\(path) accepts no more commits because one failed.", advice: "Start the node again.")
    }
    var begun: OpaquePointer?
    let code = mdb_txn_begin(handle, nil, 0, &begun)
    guard code == 0, let begun else { throw Self.failure("write", path, code) }
    let result: R
    do throws(StoreError) {
      result = try body(Transaction(handle: begun, tables: tables, path: path, log: damage, runs: runs))
    } catch {
      mdb_txn_abort(begun)
      throw error
    }
    let committed = mdb_txn_commit(begun)
    guard committed == 0 else {
      let error = Self.failure("commit to", path, committed)
      if error.kind != .full { hasFailed.store(true, ordering: .sequentiallyConsistent) }
      throw error
    }
    if commits.add(1, ordering: .relaxed).oldValue % Self.commitsPerLook == 0 { forgetDeadReaders() }
    return result
  }

  /// LMDB needs free pages to remove anything. So a sixteenth of the map, and at most 64 MiB, is left for pruning.
  private static func ordinaryLimit(below maximum: Int) -> Int { maximum - min(maximum / 16, 64 << 20) }

  private func grow(upTo limit: Int) throws(StoreError) {
    pthread_rwlock_wrlock(lock)
    defer { pthread_rwlock_unlock(lock) }
    guard isOpen else { throw closed }
    guard mapSize < limit else {
      throw StoreError(
        .full, "\(path) has reached its configured maximum of \(maximumMapSize >> 20) MiB.",
        advice: "Raise or remove ledger.map_size, or keep less: ledger.history = \"pruned\" with keep_age or keep_size."
      )
    }
    let size = min(limit, mapSize.saturatingDouble)
    let code = mdb_env_set_mapsize(handle, size)
    guard code == 0 else { throw Self.failure("grow", path, code) }
    mapSize = size
  }

  /// Grows the map now rather than during a long read, for whose end growing has to wait.
  func reserve(_ bytes: Int) throws(StoreError) {
    while true {
      let (used, map, maximum) = try usage()
      let limit: Int = Self.ordinaryLimit(below: maximum)
      guard map - used < bytes, map < limit else { return }
      try grow(upTo: limit)
    }
  }

  /// Bytes of the file's pages in use or once used, of the map, and how far the map may grow.
  func usage() throws(StoreError) -> (used: Int, map: Int, maximum: Int) {
    pthread_rwlock_rdlock(lock)
    defer { pthread_rwlock_unlock(lock) }
    guard isOpen else { throw closed }
    var info = MDB_envinfo()
    var statistics = MDB_stat()
    mdb_env_info(handle, &info)
    mdb_env_stat(handle, &statistics)
    return ((info.me_last_pgno + 1) * Int(statistics.ms_psize), mapSize, maximumMapSize)
  }

  /// Writes a compact copy into a new file, in one consistent view. `wrote` is told how many bytes are durable, every few
  /// megabytes; what it takes its time with is not written meanwhile.
  func copy(to target: String, wrote: (Int) throws(StoreError) -> Void) throws(StoreError) {
    try followingGrowth { () throws(StoreError) in
      // LMDB copies as many pages of a large value as the first one says, and its threads cannot guard their reads.
      try checkPages(.values)
      pthread_rwlock_rdlock(lock)
      defer { pthread_rwlock_unlock(lock) }
      guard isOpen else { throw closed }
      PosixFile.remove(target)
      let file = try PosixFile.create(target)
      let copy = try CopyStream(of: handle, path: path)
      var written = 0
      while true {
        let bytes = try copy.read(Self.copyStep)
        guard !bytes.isEmpty else { break }
        try file.write(bytes, at: written)
        try file.synchronise(metadata: false)
        file.dropFromCache()
        written += bytes.count
        try wrote(written)
      }
      let code = copy.finish()
      // A page that became unreadable since the check fails the write that it was handed to. This finds the page.
      if code == EFAULT, let file = try openToCheck() { try check(file, .values) }
      guard code == 0 else { throw Self.failure("copy \(path) to", target, code) }
    }
  }

  private static let copyStep = 8 << 20

  // MARK: - Errors

  private var closed: StoreError { StoreError(.closed, "\(path) is closed.") }

  /// The map is too small for what is written, or for what another process wrote. Never leaves the module.
  static let mapFull = StoreError(.full, "map full")

  static let restoreAdvice =
    "Stop the node, run `novation doctor` on its directory, and restore the ledger from a backup or from the peers."

  static func failure(_ verb: String, _ path: String, _ code: Int32) -> StoreError {
    switch code {
    case MDB_MAP_FULL, MDB_MAP_RESIZED: return mapFull
    case MDB_INVALID, MDB_CORRUPTED, MDB_PAGE_NOTFOUND, MDB_PANIC, MDB_BAD_TXN:
      let reason = String(cString: mdb_strerror(code))
      return StoreError(.damaged, "Cannot \(verb) \(path): \(reason).", advice: restoreAdvice)
    case MDB_VERSION_MISMATCH:
      return StoreError(
        .otherFormat, "\(path) was written by another version of LMDB.", advice: "Start the version that wrote it.")
    case MDB_READERS_FULL:
      return StoreError(.inUse, "Too many concurrent reads of \(path).", advice: "Try again.")
    default:
      guard code < 0 else { return PosixFile.failure(verb, path, code: code) }
      return StoreError(.inputOutput, "Cannot \(verb) \(path): \(String(cString: mdb_strerror(code))).")
    }
  }
}

extension Int {
  fileprivate var saturatingDouble: Int { multipliedReportingOverflow(by: 2).overflow ? .max : self * 2 }
}
