// Copies of a ledger. A copy holds no key and no journal: a node that starts from one has forgotten its votes and says so
// (amnesia), so an old copy can never make it vote twice.

import Execution
import FoundationEssentials
import Glibc
import Ledger
import Node
import Platform
import Primitives
import Storage

public enum Backup {
  static let manifestName = "backup.json"
  static let signatureName = "signature"
  private static let manifestLimit = 1 << 20

  /// Copies the ledger of a node, which may run meanwhile, into a new directory, then reads the copy back whole. The copy
  /// appears under its name only when it is verified. `history: false` makes a snapshot: the state and the newest blocks.
  /// Returns the manifest and the identity that has signed it, which is nil if no key was at hand.
  public static func make(
    configurationPath: String, to directory: String, history: Bool = true, progress: (String) -> Void = { _ in }
  ) throws -> (manifest: BackupManifest, signer: String?) {
    let node = try NodeSetup(configurationPath: configurationPath)
    let directory: String = TypedPath.withoutTrailingSlashes(directory)
    guard !FileAccess.exists(directory) else {
      throw NodeError("\(directory) already exists; choose a new directory")
    }
    let partial = directory + unfinished
    guard !FileAccess.exists(partial) else {
      throw NodeError("\(partial) is left over from an unfinished backup; remove it")
    }
    let source = try openLedger(of: node)
    defer { source.close() }
    let pace = Pace()
    defer { remove(partial) }
    let manifest = try copy(source, to: partial, history: history, node: node) { text in
      progress(text)
      pace.rest()
    }
    let key = BackupKey(of: node)
    try finish(partial, manifest, as: directory, key: key, progress)
    return (manifest, key?.identity.hex)
  }

  static let unfinished = ".partial"

  /// The ledger of a node that may run.
  static func openLedger(of node: NodeSetup) throws -> LMDBStore {
    // The node comes first; a service manager may have seen to that already.
    setpriority(Int32(PRIO_PROCESS.rawValue), 0, 10)
    let ledger = node.configuration.node.home + "/ledger"
    let store = try FileAccess.asOwner(of: ledger) { () throws(StoreError) in
      do throws(StoreError) {
        return try LMDBStore(reading: NodeHome.databasePath(ledger: ledger), chain: node.genesis.chain)
      } catch {
        throw node.namingGenesis(in: error)
      }
    }
    try store.requireConfirmed()
    return store
  }

  /// Blocks that a copy without history keeps below its newest certificate.
  private static let snapshotBlocks: Height = 100

  /// Writes a copy into a new directory and reads it back. The ledger is copied even if the account history cannot be.
  static func copy(
    _ source: LMDBStore, to directory: String, history: Bool, node: NodeSetup, progress: (String) -> Void
  ) throws -> BackupManifest {
    progress("copying \(source.path)")
    try FileAccess.makeDirectory(directory, mode: 0o700)
    let room = BackupRoom(in: directory, beside: node)
    try room.check()
    let database = NodeHome.databasePath(ledger: directory)
    let accounts = AccountHistoryCopy(from: node.configuration.node.home + "/ledger", to: directory, node)
    var (indexed, missing): (Height?, [String]) = (nil, [])
    func copyAccounts() {
      do { indexed = try accounts.make(within: room, progress) } catch { missing.append("\(error)") }
    }
    // First, so that the copy of the ledger has every block after it.
    if node.configuration.api.accountHistory != .off { copyAccounts() }
    if let indexed { accounts.waitForBlock(indexed, in: source) }
    do {
      if history {
        try source.copy(to: database) { bytes throws(StoreError) in
          try room.check()
          progress("copying: \(DiskSpace.text(bytes)) written")
        }
      } else {
        let certified = try source.latestCertificate()?.height ?? 0
        var first = min(certified.subtracting(snapshotBlocks) ?? 0, indexed ?? .max)
        if let (end, note) = damagedBlocks(in: first..<certified, of: source, progress) {
          missing.append(note)
          first = end
        }
        try source.copy(to: database, blocksFrom: first) { done, total throws(StoreError) in
          try room.check()
          progress("copying: \(done) of \(total) blocks")
        }
      }
      // If the node pruned faster, a later copy continues from blocks that a restored node fetches.
      if let last = indexed, node.genesis.isFetchable, try firstHeight(of: directory, chain: source.chain) > last + 1 {
        copyAccounts()
      }
      var manifest = try examine(directory, chain: source.chain, genesis: node.genesis, progress: progress)
      (manifest.accountHistoryHeight, manifest.missing) = (indexed, missing.isEmpty ? nil : missing)
      return manifest
    } catch let error as StoreError where error.isDamage {
      throw NodeError(
        "no backup was made of \(source.path): \(error.message) Run `novation doctor --config \(node.configurationPath)`."
          + (history ? " If only old blocks are damaged, `novation backup --into` copies the rest." : ""))
    }
  }

  /// Where a copy must begin to avoid the damaged ones of these blocks, and what its manifest then says.
  static func damagedBlocks(
    in heights: Range<Height>, of source: LMDBStore, _ progress: (String) -> Void
  ) -> (end: Height, note: String)? {
    source.lastDamaged(in: heights) { progress("checking blocks") }.map { last, error in
      (last + 1, "The blocks up to \(last) are left out: \(error.message)")
    }
  }

  /// Without a store's advice, which is meant for a node's own ledger.
  static func cause(of error: any Error) -> String { (error as? StoreError)?.message ?? "\(error)" }

  static func firstHeight(of copy: String, chain: Digest) throws -> Height {
    let store = try LMDBStore(atRest: NodeHome.databasePath(ledger: copy), chain: chain)
    defer { store.close() }
    return try store.firstHeight() ?? 0
  }

  /// Gives a verified copy its manifest, its signature and its name.
  static func finish(
    _ partial: String, _ manifest: BackupManifest, as directory: String, key: BackupKey?, _ progress: (String) -> Void
  ) throws {
    let encoder = JSONEncoder()
    encoder.outputFormatting = [.sortedKeys, .prettyPrinted]
    let text = try encoder.encode(manifest)
    try FileAccess.write([UInt8](text) + [0x0a], to: partial + "/" + manifestName, mode: 0o600)
    if let key { try StoredBackup(partial).sign(.files, with: key, progress) }
    try FileAccess.move(partial, to: directory)
  }

  /// Removes the files that a copy consists of, and nothing else that may lie there.
  static func remove(_ copy: String) {
    unlink(copy + "/" + manifestName)
    unlink(copy + "/" + signatureName)
    removeDatabase(NodeHome.databasePath(ledger: copy))
    rmdir(copy)
  }

  static func removeDatabase(_ database: String) {
    for name in FileAccess.names(in: database) {
      let isOwn = name == "lock" || [LMDBStore.fileName, AccountHistoryFile.name].contains(where: name.hasPrefix)
      if isOwn { unlink(database + "/" + name) }
    }
    rmdir(database)
  }

  static func manifest(in directory: String) throws -> BackupManifest {
    let path = directory + "/" + manifestName
    let bytes = try FileAccess.read(path, limit: manifestLimit)
    do {
      return try JSONText.read(BackupManifest.self, bytes)
    } catch {
      throw NodeError("\(path) is not a backup manifest: \(error)")
    }
  }

  /// Reads a copy whole. Refuses one that is damaged, or whose votes and certificates do not match its state. That does not
  /// show the state to be true (BACKUP-1).
  static func examine(
    _ directory: String, chain: Digest, genesis: Genesis?, progress: (String) -> Void
  ) throws -> BackupManifest {
    let store = try LMDBStore(atRest: NodeHome.databasePath(ledger: directory), chain: chain)
    defer { store.close() }
    let found = try store.verify { done, total in progress("verifying: \(done) of \(total) entries") }
    guard let head = found.head else {
      throw NodeError("the ledger in \(directory) is empty; run the node until it has stored a block")
    }
    let certificate = try store.latestCertificate()
    if let fault = try LedgerCertificate.fault(in: store, genesis: genesis) {
      throw NodeError("\(store.path): \(fault)")
    }
    if case .broken(let fault) = try EventAudit.run(store, genesis: genesis, progress: progress) {
      throw StoreError(.damaged, "In \(store.path), \(fault).")
    }
    return BackupManifest(
      chain: chain.hex, height: head.height, block: head.hash.hex, stateRoot: head.stateRoot.hex,
      time: ISO8601.format(head.timestamp), certifiedHeight: certificate?.height ?? 0, records: found.records)
  }
}
