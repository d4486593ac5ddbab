// Forgets the old blocks of a stopped node's ledger. A node that runs forgets them by itself, with `history = "pruned"`, and
// uses their room for new ones; only a stopped one can give it back to the disk.

import Execution
import Glibc
import History
import Ledger
import Node
import Platform
public import Primitives
import Storage

/// What was forgotten, or would be.
public struct PruneReport: Encodable, Sendable {
  /// Blocks that go, and that stay; the state stays whole.
  public var forgotten: UInt64 = 0
  public var kept: UInt64 = 0
  /// The oldest block that stays.
  public var firstHeight: Height = 0
  /// Of the ledger's file before, and after; the latter is an estimate where nothing was written.
  public var bytesBefore: Int64 = 0
  public var bytesAfter: Int64 = 0
  public var isDone = false
}

public enum Prune {
  /// Keeps the newest `keep` blocks, or what the configuration's retention limits allow. With `isCompact` the file is written anew, as
  /// small as it can be; otherwise the room is left to new blocks.
  ///
  /// Refuses a node that runs, one that is to keep the full history, and a ledger whose state no quorum signed: that would
  /// have to be found again from the blocks.
  public static func run(
    configurationPath: String, keep: UInt64?, isCompact: Bool, isTrial: Bool, progress: (String) -> Void = { _ in }
  ) throws -> PruneReport {
    let node = try NodeSetup(configurationPath: configurationPath)
    return try FileAccess.asOwner(of: node.configuration.node.home) {
      try run(node, keep: keep, isCompact: isCompact, isTrial: isTrial, progress)
    }
  }

  private static func run(
    _ node: NodeSetup, keep: UInt64?, isCompact: Bool, isTrial: Bool, _ progress: (String) -> Void
  ) throws -> PruneReport {
    let settings = node.configuration.ledger
    guard settings.history == .pruned else {
      throw NodeError(
        "this node keeps the full history, from which others catch up: at least f + 1 validators must. If enough others do, set ledger.history = \"pruned\" in \(node.configurationPath)"
      )
    }
    let ledger = node.configuration.node.home + "/ledger"
    let database = NodeHome.databasePath(ledger: ledger)
    // Compacting only reads the present file, and is how one gets below a smaller limit.
    if !isCompact { try node.checkMapSize(ledger: ledger) }
    let store =
      try isTrial
      ? LMDBStore(atRest: database, chain: node.genesis.chain)
      : LMDBStore(path: database, chain: node.genesis.chain, opening: .existing, maximumMapSize: Int(settings.mapSize))
    defer { store.close() }
    if let fault = try LedgerCertificate.fault(in: store, genesis: node.genesis) {
      throw NodeError("\(fault): nothing was pruned. Run `novation doctor`")
    }
    guard let head = try store.head()?.height, let oldest = try store.firstHeight() else { return PruneReport() }
    // The block of the newest certificate proves the state to others.
    let certified = try store.latestCertificate()?.height ?? head
    let policy: RetentionPolicy = keep.map { RetentionPolicy(blocks: $0) } ?? RetentionPolicy(settings)
    let indexed = try? AccountHistoryFile(ledger: ledger).coverage(chain: node.genesis.chain)?.height
    let continues = node.configuration.api.accountHistory != .off && indexed ?? 0 >= oldest.subtracting(1) ?? 0
    let needed = [continues ? indexed.map { $0 + 1 } : nil, DutyBoard(ledger: ledger).servicesKeepFrom].compactMap {
      $0
    }
    let first = max(oldest, min(certified, needed.min() ?? .max, try firstKept(by: policy, in: store, progress)))
    var report = PruneReport()
    report.forgotten = first - oldest
    report.kept = head - first + 1
    report.firstHeight = first
    report.bytesBefore = FileAccess.size(of: store.path)
    report.bytesAfter = report.bytesBefore
    if isTrial {
      if isCompact { report.bytesAfter = Int64(try store.copySize(blocksFrom: first)) }
      return report
    }
    report.isDone = true
    // A ledger without room for the note must still be pruned.
    try? CommitteeProofs(in: store).keep(below: first)
    guard isCompact else {
      var done = 0
      while case let count = try store.prune(below: first, limit: 1000), count > 0 {
        done += count
        progress("pruning: \(done) of \(first - oldest) blocks")
      }
      return report
    }
    try compact(store, from: first, beside: database, progress)
    report.bytesAfter = FileAccess.size(of: store.path)
    return report
  }

  private static func firstKept(
    by policy: RetentionPolicy, in store: LMDBStore, _ progress: (String) -> Void
  ) throws -> Height {
    guard let head = try store.head(), let oldest = try store.firstHeight() else { return 0 }
    var first: Height = policy.blocks.flatMap { (head.height + 1).subtracting($0) } ?? 0
    if let age = policy.age {
      progress("looking for gaps in the blocks' times")
      var ages = BlockAges(age: age)
      let since = try ages.cutoff(in: store, steps: .max) ?? .min
      first = max(first, try store.firstHeight(since: since, in: oldest..<head.height + 1))
    }
    if let share = policy.fittingShare(of: try store.footprint()), share < 1 {
      progress("measuring \(head.height - oldest + 1) blocks")
      let all: Int = try store.oldestBlocks(upTo: .max, below: .max).bytes
      first = max(first, try store.oldestBlocks(upTo: Int(Double(all) * (1 - share)), below: .max).end)
    }
    return min(first, RetentionPolicy.protectedHeight(head: head.height))
  }

  /// Copies what stays, verifies the copy, and puts it in the place of the file.
  private static func compact(
    _ store: LMDBStore, from first: Height, beside database: String, _ progress: (String) -> Void
  ) throws {
    let copy = database + ".compact"
    Backup.removeDatabase(copy)
    defer { Backup.removeDatabase(copy) }
    try store.copy(to: copy, blocksFrom: first) { done, total in progress("copying: \(done) of \(total) blocks") }
    let written = try LMDBStore(path: copy, chain: store.chain, opening: .existing)
    do {
      defer { written.close() }
      let found = try written.verify { done, total in progress("verifying: \(done) of \(total) entries") }
      let head = try store.head()
      guard found.head == head else {
        throw NodeError("the copy in \(copy) does not match the ledger; check the disk and try again")
      }
    }
    try store.replace(byCopyIn: copy)
  }
}
