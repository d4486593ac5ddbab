// Whole states beside a node's ledger: checkpoints that it serves to others, and one that it fetches (CKPT-2, CKPT-4,
// CKPT-5). Files:
//
//   checkpoint-HEIGHT   served, and deleted when no peer uses it any more (`CheckpointLease`)
//   fetched             chunks of a state that this node fetches
//   arriving/           the ledger that is being made of them
//   arrived/            the same when it is whole: it takes the ledger's place at the next start

import Dispatch
public import Execution
import Glibc
import Ledger
import Logging
import NIOCore
import NIOPosix
import Platform
import Primitives
import StateSync
import Storage
import Wire

/// Confined to the loop of its host.
public final class StateKeeper: @unchecked Sendable {
  /// By this much the ledger may grow while a state is cut, without having to wait for the end of that.
  private static let growth = 4 << 30

  let duties: DutyBoard
  let scrubber: Scrubber
  let ledger: String
  private let store: LMDBStore
  private let loop: any EventLoop
  private let log: Logger
  private let mapSizeMax: Int
  /// For what takes seconds, and for what takes less than a millisecond.
  private let slow = NIOThreadPool(numberOfThreads: 1)
  private let quick = NIOThreadPool(numberOfThreads: 1)
  private var shelf = CheckpointShelf()
  private var lease: CheckpointLease = CheckpointLease()
  private var leaseCheck: Scheduled<Void>?
  private var cutting: ArchiveFile?
  private var fetched: ArchiveFile?
  /// The slow thread makes a ledger of what was fetched, which takes minutes.
  private var isAdopting = false

  init(ledger: String, store: LMDBStore, mapSizeMax: Int, loop: any EventLoop, log: Logger) {
    self.ledger = ledger
    duties = DutyBoard(ledger: ledger)
    scrubber = Scrubber(store: store, ledger: ledger)
    self.store = store
    self.mapSizeMax = mapSizeMax
    self.loop = loop
    self.log = log
    for pool in [slow, quick] { pool.start() }
    for (name, height) in Self.checkpoints(in: ledger) {
      if let archive = try? ArchiveFile.open("\(ledger)/\(name)"), let checkpoint = Self.checkpoint(in: archive),
        checkpoint.height == height, (try? ArchiveFile.verify(at: "\(ledger)/\(name)")) != nil
      {
        shelf.add(checkpoint, in: archive)
      } else {
        noteDiscarded("\(ledger)/\(name) cannot be read.")
      }
    }
    if duties.wasDamaged {
      unlink(duties.path)
      noteDiscarded("\(duties.path) cannot be read.")
    }
    clearAway()
    // Left by a node that was killed while it cut a state.
    unlink(ledger + "/checkpoint.new")
    loop.execute { [self] in beginLease() }
    fetched = try? ArchiveFile.open(ledger + "/fetched")
  }

  private static func checkpoints(in ledger: String) -> [(name: String, height: Height)] {
    FileAccess.names(in: ledger).compactMap { name in
      name.hasPrefix("checkpoint-") ? Height(name.dropFirst("checkpoint-".count)).map { (name, $0) } : nil
    }.sorted { $0.height < $1.height }
  }

  private static func checkpoint(in archive: ArchiveFile) -> Checkpoint? {
    guard let bytes = try? archive.read(Checkpoint.place) else { return nil }
    return try? WireReader.decode(Checkpoint.self, from: bytes)
  }

  /// SCRUB-1, for a file that is made again when it is needed.
  private func noteDiscarded(_ damage: String) {
    log.error("found damage", metadata: ["damage": "\(damage) The file is deleted, and made again when needed."])
    scrubber.noteRepair()
  }

  private func clearAway() {
    for (name, height) in Self.checkpoints(in: ledger) where !shelf.heights.contains(height) {
      unlink("\(ledger)/\(name)")
    }
  }

  /// CKPT-5: what the node had fetched when it stopped, if that is of use yet.
  func begun(above height: Height) -> (Checkpoint, any StateArchive)? {
    if let fetched, let checkpoint = Self.checkpoint(in: fetched), checkpoint.height > height {
      return (checkpoint, fetched)
    }
    unlink(ledger + "/fetched")
    Self.remove(directory: ledger + "/arriving")
    fetched = nil
    return nil
  }

  /// For a ledger that ends at `last`, keeps `kept` blocks, and by age alone would begin at `ageStart`.
  func holds(last: Height, kept: UInt64?, ageStart: Height) -> LedgerWriter.Holds {
    lease.noteRetention(startingAt: max(ageStart, kept.flatMap { last.subtracting($0) } ?? 0))
    let needed = duties.keepFrom ?? .max
    let leased = min(shelf.historyEnd(last: last, kept: 0) ?? .max, needed)
    return LedgerWriter.Holds(
      countEnd: kept.flatMap { shelf.historyEnd(last: last, kept: $0) }.map { min($0, needed) },
      leased: leased < last ? leased : nil)
  }

  var oldestCheckpoint: Height? { shelf.heights.first }

  // MARK: Expiry (SYNC-4)

  func noteBlockRequest(from height: Height) {
    guard let oldest = shelf.heights.first else { return }
    lease.noteBlockRequest(from: height, checkpoint: oldest, at: Clock.monotonic)
  }

  private func beginLease() {
    guard let newest = shelf.heights.last else { return }
    lease.begin(checkpointBytes: FileAccess.size(of: "\(ledger)/checkpoint-\(newest)"), at: Clock.monotonic)
    checkLease()
  }

  /// Deletes the checkpoints if the lease has expired, and otherwise looks again when it is due to.
  private func checkLease() {
    leaseCheck?.cancel()
    let left: Instant = lease.expiry - Clock.monotonic
    guard left <= 0, cutting == nil, !DiskWatch.isBackedUp else {
      leaseCheck = loop.scheduleTask(in: .nanoseconds(max(left, Duration64.second))) { [self] in checkLease() }
      return
    }
    shelf = CheckpointShelf()
    clearAway()
    log.info("deleted unused checkpoints")
  }

  // MARK: Serving

  /// CKPT-2: of the state after the block at `height`, with which the ledger ends. `writer`: where commits run, one
  /// after the other; the next one waits until this has its view of the ledger.
  func cut(_ manifest: StateManifest?, at height: Height, before writer: NIOThreadPool) {
    let path = ledger + "/checkpoint.new"
    // The loop, which makes the file, would wait for the disk. The peer asks again.
    guard !DiskWatch.isBackedUp else { return }
    // The writer would wait for the slow thread.
    guard cutting == nil, !isAdopting, let state = try? store.footprint().state else { return }
    // A checkpoint holds the state alone, however long the history is.
    if let disk = DiskBudget(at: ledger), disk.free < disk.neededToStart + 2 * Int64(state) { return }
    guard let archive = try? ArchiveFile.create(path) else { return }
    cutting = archive
    shelf.begin(height)
    let (store, began, view) = (store, Clock.monotonic, DispatchSemaphore(value: 0))
    writer.submit { _ in view.wait() }
    let task = DiskWaits.Task("a write of a checkpoint", in: ledger)
    slow.runIfActive(eventLoop: loop) {
      try store.reserve(Self.growth)
      return try DiskWatch.during(task) {
        try Checkpoint(of: store, manifest: manifest, into: archive) { view.signal() }
      }
    }.whenComplete { [self] result in
      cutting = nil
      switch result {
      case .success(let checkpoint):
        rename(path, "\(ledger)/checkpoint-\(checkpoint.height)")
        shelf.add(checkpoint, in: archive)
        clearAway()
        beginLease()
        log.info(
          "created a checkpoint for state sync",
          metadata: [
            "height": "\(checkpoint.height)", "chunks": "\(checkpoint.manifest.subtrees.count)",
            "milliseconds": "\((Clock.monotonic - began) / Duration64.millisecond)",
          ])
      case .failure(let error):
        // Where it had not come to it.
        view.signal()
        shelf.giveUp()
        unlink(path)
        log.warning("could not create a checkpoint", metadata: ["reason": "\(error)"])
      }
    }
  }

  func answer(_ query: StateQuery) -> EventLoopFuture<[UInt8]?> {
    let (shelf, store) = (shelf, store)
    guard BlockPoll.height(of: query) == nil else {
      return quick.runIfActive(eventLoop: loop) { BlockPoll.answer(query, from: store) }
    }
    let answer: EventLoopFuture<[UInt8]?> = quick.runIfActive(eventLoop: loop) { shelf.answer(query, store: store) }
    answer.whenSuccess { [self] bytes in
      if bytes != nil { lease.renew(at: Clock.monotonic) } else { discardDamaged() }
    }
    return answer
  }

  private func discardDamaged() {
    let before = shelf.heights
    shelf.removeAll { archive in
      guard let damage = (archive as? ArchiveFile)?.damage.sites.values.first else { return false }
      noteDiscarded(damage)
      return true
    }
    if shelf.heights != before { clearAway() }
  }

  // MARK: Fetching

  /// CKPT-4
  func keep(_ part: StateQuery, _ bytes: [UInt8]) -> EventLoopFuture<Void> {
    do {
      if part.chunk == Checkpoint.place {
        fetched = try DiskWatch.during(stateSync) {
          Self.remove(directory: ledger + "/arriving")
          return try ArchiveFile.create(ledger + "/fetched")
        }
      }
    } catch {
      return loop.makeFailedFuture(error)
    }
    guard let archive = fetched else { return loop.makeSucceededVoidFuture() }
    return quick.runIfActive(eventLoop: loop) { [stateSync] in
      try DiskWatch.during(stateSync) { try archive.append(bytes, to: part.chunk) }
    }
  }

  private var stateSync: DiskWaits.Task { DiskWaits.Task("a write of the state sync", in: ledger) }

  var hasFetched: Bool { fetched != nil }

  /// Deletes the chunks of a state that is no longer needed, because executing the blocks was faster.
  func discardFetched() {
    guard fetched != nil, !isAdopting else { return }
    fetched = nil
    unlink(ledger + "/fetched")
    Self.remove(directory: ledger + "/arriving")
  }

  /// CKPT-5: makes the ledger that the next start finds.
  func adopt(_ checkpoint: Checkpoint, note: TrustNote?) -> EventLoopFuture<Void> {
    let (ledger, chain, archive, mapSizeMax) = (ledger, store.chain, fetched, mapSizeMax)
    isAdopting = true
    let adopt: @Sendable () throws -> Void = {
      guard let archive else { throw StoreError(.damaged, "The state downloaded by state sync is missing.") }
      let path = ledger + "/arriving"
      do {
        // What an interrupted start had made of the same state is gone on with.
        let fresh = try LMDBStore(path: path, chain: chain, maximumMapSize: mapSizeMax)
        defer { fresh.close() }
        try Self.fill(fresh, with: try StateLoading(of: checkpoint, in: archive, for: fresh, chain: chain))
        if let note { try fresh.commit(note.commit) }
      } catch let error as StoreError where error.isRot {
        // Chunks are fetched again rather than found damaged for ever.
        unlink(ledger + "/fetched")
        Self.remove(directory: path)
        throw error
      }
      try FileAccess.move(path, to: ledger + "/arrived")
      unlink(ledger + "/fetched")
    }
    let adopted = slow.runIfActive(eventLoop: loop) { [stateSync] in try DiskWatch.during(stateSync, adopt) }
    adopted.whenComplete { [self] _ in isAdopting = false }
    return adopted
  }

  /// One thread reads and sorts, another one writes.
  private static func fill(_ store: LMDBStore, with loading: StateLoading) throws(StoreError) {
    func next(of loading: StateLoading) -> Meanwhile<(LedgerCommit?, StateLoading)> {
      Meanwhile { () throws(StoreError) in
        var loading = loading
        return (try loading.next(), loading)
      }
    }
    var made = next(of: loading)
    while case (let commit?, let rest) = try made.take() {
      made = next(of: rest)
      try store.commit(commit)
    }
  }

  /// CKPT-5: puts a ledger that has arrived in the place of the former one, before that is opened. Gives the path of
  /// the former where it is kept. Neither ledger is given up for a fault of the disk, unless that `isDiskFaultLasting`.
  public static func install(ledger: String, genesis: Genesis, keepsFormer: Bool, isDiskFaultLasting: Bool = false)
    throws -> String?
  {
    let (arrived, database) = (ledger + "/arrived", NodeHome.databasePath(ledger: ledger))
    guard FileAccess.exists(arrived) else { return nil }
    var former: (head: Height?, ballot: [UInt8]?) = (nil, nil)
    do throws(StoreError) {
      let store = try LMDBStore(path: database, chain: genesis.chain, opening: .existing)
      defer { store.close() }
      former = (try store.head()?.height, try store.meta(LedgerMeta.ballot))
    } catch {
      guard error.kind == .missing || error.isRot else { throw error }
      guard isDiskFaultLasting || !error.isUnreadable else { throw error }
    }
    let last = former.head ?? genesis.base
    // A node that had nothing takes what came: to open a large ledger takes a while.
    let isFirst = last == genesis.base && former.ballot == nil
    let isUsable: Bool
    do {
      isUsable = try isFirst || prepare(arrived, chain: genesis.chain, after: last, ballot: former.ballot)
    } catch  where isDiskFaultLasting && error.isDiskFault {
      // The state is fetched again.
      isUsable = false
    }
    guard isUsable else {
      remove(directory: arrived)
      return nil
    }
    try AccountHistoryFile(ledger: ledger).park()
    var kept: String?
    if keepsFormer, let head = former.head, head > genesis.base {
      let path = ledger + SetAside.suffix("/before-", for: ledger)
      try FileAccess.move(database, to: path)
      kept = path
    }
    remove(directory: database)
    try FileAccess.move(arrived, to: database)
    return kept
  }

  /// CKPT-6: how far this node's votes went, by the former ledger, its journal is held against. False where the former
  /// one is newer, for somebody put it there since.
  private static func prepare(
    _ path: String, chain: Digest, after height: Height, ballot: [UInt8]?
  ) throws -> Bool {
    let store = try LMDBStore(path: path, chain: chain, opening: .existing)
    defer { store.close() }
    guard let head = try store.head(), head.height > height else { return false }
    if let ballot { try store.commit(LedgerCommit(meta: [LedgerMeta.ballot: ballot])) }
    return true
  }

  private static func remove(directory: String) {
    for name in FileAccess.names(in: directory) { unlink("\(directory)/\(name)") }
    rmdir(directory)
  }

  /// Gives up what takes long, and keeps what was fetched.
  public func stop() async {
    let open = try? await loop.submit { [self] in [cutting, fetched] }.get()
    for archive in open ?? [] { archive?.close() }
    for pool in [slow, quick] { try? await pool.shutdownGracefully() }
  }
}
