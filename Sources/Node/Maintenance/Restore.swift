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
  /// Puts a copy in the place of a stopped node's ledger, after reading it whole, with the history that it names, and
  /// finding what vouches for it (BACKUP-1). What was there is kept beside it, but for the journal: that stays the node's. Gives
  /// the manifest, that path, what could not be restored, and the voucher, which is nil if the node will start unconfirmed.
  ///
  /// `history: false` leaves out what the copy does not have itself: the node then begins with the newest blocks.
  public static func restore(
    configurationPath: String, from directory: String, history: Bool = true, vouchers: BackupVouchers,
    progress: (String) -> Void = { _ in }
  ) throws -> (manifest: BackupManifest, kept: String?, warnings: [String], voucher: String?) {
    let node = try NodeSetup(configurationPath: configurationPath)
    let home = node.configuration.node.home
    let ledger = home + "/ledger"
    try checkPlaces(backup: directory, home: home)
    // Asked again after the copy, which may take hours.
    try refuseIfRunning(ledger, node)
    let point = try vouchers.trustPoint(chain: node.genesis.chain, for: node)
    let backup = try StoredBackup(directory, of: node)
    try backup.verifyLedger(progress)
    let verdict = try vouchers.verdict(on: backup, for: node, progress)
    guard verdict != .unvouched else { throw NodeError(vouchers.lack(of: backup, for: node)) }
    // A history file may begin with blocks that its node has pruned, and they may not fit that node's disk.
    let first = node.configuration.ledger.history == .pruned ? backup.manifest.firstHeight ?? 0 : 0
    let past = history ? try backup.verifiedHistory(from: first, progress) : []
    var warnings = (backup.manifest.missing ?? []).map { "this backup is incomplete. \($0)" }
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
        try source.copy(to: NodeHome.databasePath(ledger: fresh), blocksFrom: first, after: past) { done, total in
          progress("writing blocks: \(done) of \(total)")
        }
      }
      let restored = try examine(fresh, chain: backup.chain, genesis: node.genesis, progress: progress)
      guard restored.block == backup.manifest.block, restored.stateRoot == backup.manifest.stateRoot else {
        throw NodeError("the restored ledger does not match the backup's manifest; use another backup")
      }
      do { try node.checkMapSize(ledger: fresh) } catch  where !past.isEmpty {
        throw NodeError("\(error)\n--without-history restores only the state and the newest blocks")
      }
      var isWhole = false
      if case .signed(let signer) = verdict { isWhole = backup.scopeSigned(by: signer) == .files }
      if !isWhole { try record(verdict, invitedTo: point, in: fresh, node, progress) }
      warnings += restoreAccountHistory(
        from: backup, isTrusted: isWhole || vouchers.named != nil, present: ledger, into: fresh, node, progress)
      if point == nil,
        try source.head().map({ Clock.wall > $0.timestamp.saturatingAdding(TrustPoint.lifetime) }) == true
      {
        warnings.append(
          "this backup is over a week old, so the node needs an invitation unless its seat and journal are intact: "
            + "give it one with `novation init --join`")
      }
      try vouchers.invitation?.install(besideGenesis: node.configuration.node.genesis)
    } catch {
      remove(fresh)
      throw error
    }
    var kept: String?
    if FileAccess.exists(ledger) {
      let isOfThisChain = try refuseIfRunning(ledger, node)
      let old = ledger + SetAside.suffix(".before-", for: ledger)
      try FileAccess.move(ledger, to: old)
      kept = old
      // SERVICE-1: or the node could prune a service's blocks before that reports again.
      if isOfThisChain { try? FileAccess.move(DutyBoard.path(ledger: old), to: DutyBoard.path(ledger: fresh)) }
      let journal = NodeHome.journalPath(ledger: old)
      if isOfThisChain, FileAccess.exists(journal) {
        try FileAccess.move(journal, to: NodeHome.journalPath(ledger: fresh))
      }
    }
    FileAccess.give(fresh, toOwnerOf: home)
    try FileAccess.move(fresh, to: ledger)
    return (backup.manifest, kept, warnings, verdict.voucher)
  }

  /// For a restored ledger of which only the state is vouched for: checks its headers, and replaces what it says about its own trust.
  private static func record(
    _ verdict: BackupTrust.Verdict, invitedTo point: TrustPoint?, in ledger: String, _ node: NodeSetup,
    _ progress: (String) -> Void
  ) throws {
    let store = try LMDBStore(
      path: NodeHome.databasePath(ledger: ledger), chain: node.genesis.chain, opening: .existing)
    defer { store.close() }
    try HeaderAudit.run(store, genesis: node.genesis, progress: progress)
    // No invitation has the zero block, so a node still compares the ledger with the one that it has.
    let confirming = verdict == .invited ? point?.block : nil
    let trust: TrustNote = verdict == .beforeInvitation ? .unconfirmed : .confirmed(by: confirming ?? .zero)
    try store.commit(LedgerCommit(restoredAt: try store.head()?.height ?? 0, trust: trust))
  }

  /// Puts a stopped node's ledger aside, so that the node fetches the chain from its peers when it starts. The journal stays,
  /// and with it what the node has promised. Gives the new path.
  public static func restoreFromPeers(configurationPath: String) throws -> String {
    let node = try NodeSetup(configurationPath: configurationPath)
    guard node.canFetchChain else {
      throw NodeError(
        "no peer can supply this chain from its first block: restore a backup with --from, or first give the node "
          + "an invitation with `novation init --join`")
    }
    let ledger = node.configuration.node.home + "/ledger"
    guard FileAccess.exists(NodeHome.databasePath(ledger: ledger)) else {
      throw NodeError("there is no ledger in \(ledger): start the node, and it fetches the chain from its peers")
    }
    return try FileAccess.asOwner(of: node.configuration.node.home) {
      try refuseIfRunning(ledger, node)
      let accounts = AccountHistoryFile(ledger: ledger)
      if accounts.exists, isUnconfirmed(ledger, node) { _ = try accounts.quarantine(as: "unconfirmed") }
      return try Quarantine.isolate(ledger: ledger, at: Clock.wall)
    }
  }

  /// JOIN-3: the account history beside such a ledger may be that of a false chain.
  private static func isUnconfirmed(_ ledger: String, _ node: NodeSetup) -> Bool {
    guard let store = try? NodeHome.openLedger(ledger, chain: node.genesis.chain).store else { return false }
    defer { store.close() }
    return (try? TrustNote(in: store)) == .unconfirmed
  }

  /// The node's own file is better if it is newer and goes back as far. A file that is ahead of the ledger serves only where
  /// peers supply the blocks that it covers. The ledger matters more, so failures are returned as warnings.
  private static func restoreAccountHistory(
    from backup: StoredBackup, isTrusted: Bool, present ledger: String, into fresh: String, _ node: NodeSetup,
    _ progress: (String) -> Void
  ) -> [String] {
    var warnings: [String] = []
    var saved: HistoryCoverage?
    do {
      try backup.verifyAccountHistory(progress)
      saved = try AccountHistoryFile(ledger: backup.directory).coverage(chain: node.genesis.chain)
      if saved != nil, !isTrusted, try backup.mayPredateSignatures() {
        warnings.append(
          "this backup's account history is taken as it is, because no signature covers it. It serves reports such as "
            + "`novation pnl`, and never a balance or a proof")
      } else if saved != nil, !isTrusted {
        saved = nil
        warnings.append(
          """
          the backup's account history is left out, because only its state is vouched for. If `novation pnl` then lacks earlier \
          trades and you trust the backup's files, restore it again with --block \(backup.manifest.block) \
          --state-root \(backup.manifest.stateRoot)
          """)
      }
    } catch {
      warnings.append("the backup's account history is left out: \(cause(of: error)) Another backup may have it.")
    }
    let own =
      isUnconfirmed(ledger, node) ? nil : try? AccountHistoryFile(ledger: ledger).coverage(chain: node.genesis.chain)
    let isOwnBetter = own.map { $0.height > saved?.height ?? 0 && $0.start <= saved?.start ?? .max } == true
    for case (let source, let coverage?) in [(ledger, isOwnBetter ? own : nil), (backup.directory, saved)]
    where node.genesis.isFetchable || coverage.height <= backup.manifest.height {
      do {
        if try AccountHistoryCopy(from: source, to: fresh, node, isAtRest: true).make(progress) != nil { break }
      } catch {
        warnings.append("\(error)")
      }
    }
    return warnings
  }

  /// Refuses a directory that is no readable backup, and a home that cannot take one.
  private static func checkPlaces(backup directory: String, home: String) throws {
    if !FileAccess.exists(directory + "/" + manifestName), let newest = BackupFolder.backups(in: directory).last {
      let path: String = TypedPath.withoutTrailingSlashes(directory) + "/" + newest
      throw NodeError("\(directory) is a folder of backups; name one of them, such as the newest: --from \(path)")
    }
    try requireFiles(of: directory)
    if let problem = PathProblem.find(creating: home + "/ledger.restoring") {
      throw NodeError("cannot restore into \(home): \(problem.text)")
    }
  }

  static func requireFiles(of directory: String) throws {
    for file in [directory + "/" + manifestName, NodeHome.databasePath(ledger: directory) + "/" + LMDBStore.fileName] {
      guard var problem = PathProblem.find(at: file, type: .regular, access: R_OK) else { continue }
      if problem.kind == .absent { problem.remedy = "give a complete directory created by `novation backup`" }
      if problem.kind == .foreign { problem.remedy = "run this with sudo, or as the owner of the backup" }
      throw NodeError("cannot read the backup: \(problem.text)")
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
