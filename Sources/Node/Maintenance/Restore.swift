// Another ledger in the place of a stopped node's: a backup, or what its peers have.

import Execution
import Glibc
import History
import Ledger
import Node
import Platform
import Primitives
import Storage

extension Backup {
  /// Puts a copy in the place of a stopped node's ledger, after reading it whole, with the history that it names, and holding
  /// its certificate against the genesis. What was there is kept beside it, but for the journal: that stays the node's. Gives the
  /// manifest and that path.
  ///
  /// `history: false` leaves out what the copy does not have itself: the node then begins with the newest blocks.
  public static func restore(
    configurationPath: String, from directory: String, history: Bool = true, progress: (String) -> Void = { _ in }
  ) throws -> (manifest: BackupManifest, kept: String?) {
    let node = try NodeSetup(configurationPath: configurationPath)
    let home = node.configuration.node.home
    let ledger = home + "/ledger"
    try checkPlaces(backup: directory, home: home)
    // Asked again after the copy, which may take hours.
    try refuseIfRunning(ledger, node)
    let written = try manifest(in: directory)
    var found = try examine(directory, node: node, progress: progress)
    found.history = written.history
    guard found == written else {
      throw NodeError(
        "\(directory)/\(manifestName) says height \(written.height) with state root \(written.stateRoot), but the backup has height \(found.height) with \(found.stateRoot); use another backup"
      )
    }
    let past = history ? try verifiedHistory(of: written, in: directory, progress) : []
    let fresh = home + "/ledger.restoring"
    guard !FileAccess.exists(fresh) else {
      throw NodeError("\(fresh) is left over from an unfinished restore; remove it")
    }
    progress("copying \(directory)")
    try FileAccess.makeDirectory(home, mode: 0o700)
    try FileAccess.makeDirectory(fresh, mode: 0o700)
    do {
      let source = try LMDBStore(atRest: NodeHome.databasePath(ledger: directory), chain: node.genesis.chain)
      defer { source.close() }
      if past.isEmpty {
        try source.copy(to: NodeHome.databasePath(ledger: fresh)) {
          progress("copying: \(DiskSpace.text($0)) written")
        }
      } else {
        try join(past, source, into: fresh, progress)
        try examineJoined(fresh, found, node, progress)
      }
      try node.checkMapSize(ledger: fresh)
      restoreAccountHistory(from: directory, at: found.height, present: ledger, into: fresh, node, progress)
    } catch {
      remove(fresh)
      throw error
    }
    var kept: String?
    if FileAccess.exists(ledger) {
      let isOfThisChain = try refuseIfRunning(ledger, node)
      let old = home + "/ledger.before-" + String(Clock.wall / Duration64.second)
      try FileAccess.move(ledger, to: old)
      kept = old
      let journal = NodeHome.journalPath(ledger: old)
      if isOfThisChain, FileAccess.exists(journal) {
        try FileAccess.move(journal, to: NodeHome.journalPath(ledger: fresh))
      }
    }
    FileAccess.give(fresh, toOwnerOf: home)
    try FileAccess.move(fresh, to: ledger)
    return (found, kept)
  }

  /// Puts a stopped node's ledger aside, so that the node fetches the chain from its peers when it starts. The journal stays,
  /// and with it what the node has promised. Gives the new path.
  public static func restoreFromPeers(configurationPath: String) throws -> String {
    let node = try NodeSetup(configurationPath: configurationPath)
    guard node.genesis.isFetchable else {
      throw NodeError("no peer can supply this chain from its first block: restore a backup with --from")
    }
    let ledger = node.configuration.node.home + "/ledger"
    guard FileAccess.exists(NodeHome.databasePath(ledger: ledger)) else {
      throw NodeError("there is no ledger in \(ledger): start the node, and it fetches the chain from its peers")
    }
    return try FileAccess.asOwner(of: node.configuration.node.home) {
      try refuseIfRunning(ledger, node)
      return try Quarantine.isolate(ledger: ledger, at: Clock.wall)
    }
  }

  /// The node's own file is better if it is newer and goes back as far. A file that is ahead of the ledger serves only where
  /// peers supply the blocks that it covers.
  private static func restoreAccountHistory(
    from backup: String, at height: Height, present ledger: String, into fresh: String, _ node: NodeSetup,
    _ progress: (String) -> Void
  ) {
    let saved = try? AccountHistoryFile(ledger: backup).coverage(chain: node.genesis.chain)
    let own = try? AccountHistoryFile(ledger: ledger).coverage(chain: node.genesis.chain)
    let isOwnBetter = own.map { $0.height > saved?.height ?? 0 && $0.start <= saved?.start ?? .max } == true
    for (source, last) in (isOwnBetter ? [(ledger, own?.height)] : []) + [(backup, saved?.height)]
    where node.genesis.isFetchable || last ?? 0 <= height {
      if AccountHistoryCopy(from: source, to: fresh, node, isAtRest: true).make(progress) != nil { return }
    }
  }

  /// Refuses a directory that is no readable backup, and a home that cannot take one.
  private static func checkPlaces(backup directory: String, home: String) throws {
    if !FileAccess.exists(directory + "/" + manifestName), let newest = BackupFolder.backups(in: directory).last {
      let path: String = TypedPath.withoutTrailingSlashes(directory) + "/" + newest
      throw NodeError("\(directory) is a folder of backups; name one of them, such as the newest: --from \(path)")
    }
    for file in [directory + "/" + manifestName, NodeHome.databasePath(ledger: directory) + "/" + LMDBStore.fileName] {
      guard var problem = PathProblem.find(at: file, type: .regular, access: R_OK) else { continue }
      if problem.kind == .absent { problem.remedy = "give --from a complete directory created by `novation backup`" }
      if problem.kind == .foreign { problem.remedy = "run this with sudo, or as the owner of the backup" }
      throw NodeError("cannot read the backup: \(problem.text)")
    }
    if let problem = PathProblem.find(creating: home + "/ledger.restoring") {
      throw NodeError("cannot restore into \(home): \(problem.text)")
    }
  }

  /// The files of the blocks before those in the copy, each read whole.
  private static func verifiedHistory(
    of manifest: BackupManifest, in directory: String, _ progress: (String) -> Void
  ) throws -> [(path: String, part: HistoryPart)] {
    let parts = manifest.history ?? []
    let named: String = FilePaths.resolve("../\(BackupFolder.historyName)", in: FilePaths.absolute(directory))
    // A link such as `latest` has the history beside its target.
    let real: String = directory + "/../" + BackupFolder.historyName
    let folder: String = parts.allSatisfy { FileAccess.exists(real + "/" + $0.file) } ? real : named
    return try parts.enumerated().map { index, entry in
      let (path, part) = (folder + "/" + entry.file, try entry.content())
      try HistoryFile.verify(part, at: path) { _ in
        progress("verifying the history: file \(index + 1) of \(parts.count)")
      }
      return (path, part)
    }
  }

  /// Writes one ledger with the blocks of the files, then those of `newest`, and its records.
  private static func join(
    _ past: [(path: String, part: HistoryPart)], _ newest: LMDBStore, into fresh: String, _ progress: (String) -> Void
  ) throws {
    let store = try LMDBStore(path: NodeHome.databasePath(ledger: fresh), chain: newest.chain, opening: .new)
    defer { store.close() }
    guard let head = try newest.head()?.height, let first = try newest.firstHeight() else { return }
    for (path, part) in past {
      try HistoryFile.read(part, at: path) { (commit) throws(StoreError) in
        try store.commit(commit)
        progress("writing blocks: \(commit.blocks.last?.height ?? 0) of \(head)")
      }
    }
    for height in first..<head { try store.commit(try newest.past(at: height)) }
    var last = try newest.past(at: head)
    try newest.records { table, key, value in
      last.changes.append(RecordChange(table: table, key: key, value: value))
      return true
    }
    for name in [LedgerMeta.history, LedgerMeta.earlierHistory, LedgerMeta.ballot] {
      last.meta[name] = try newest.meta(name)
    }
    try store.commit(last)
  }

  private static func examineJoined(
    _ fresh: String, _ copied: BackupManifest, _ node: NodeSetup, _ progress: (String) -> Void
  ) throws {
    let joined = try examine(fresh, node: node, progress: progress)
    guard joined.stateRoot == copied.stateRoot, joined.height == copied.height else {
      throw NodeError("the restored ledger does not match the backup's manifest; use another backup")
    }
    let store = try LMDBStore(atRest: NodeHome.databasePath(ledger: fresh), chain: node.genesis.chain)
    defer { store.close() }
    if case .broken(let fault) = try EventAudit.run(store, genesis: node.genesis, progress: progress) {
      throw NodeError("the backup's history does not match its state: \(fault); use another backup")
    }
  }

  /// False for a ledger of another chain.
  @discardableResult private static func refuseIfRunning(_ ledger: String, _ node: NodeSetup) throws -> Bool {
    guard FileAccess.exists(NodeHome.databasePath(ledger: ledger)) else { return true }
    do {
      try FileAccess.asOwner(of: ledger) { () throws(StoreError) in
        try LMDBStore(atRest: NodeHome.databasePath(ledger: ledger), chain: node.genesis.chain).close()
      }
    } catch let error where error.kind == .inUse {
      throw error
    } catch let error where error.kind == .otherChain {
      return false
    } catch {
      // Damaged: that is why it is replaced, and it is kept.
    }
    return true
  }
}
