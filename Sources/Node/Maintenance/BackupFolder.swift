// Backups of one ledger over time. Each has the state and the newest blocks in a directory of its own, and names the files
// that hold the blocks before; those are written once and shared by all later backups:
//
//     FOLDER/novation-20260301T030000Z/     backup.json, signature, state/ledger.mdb, state/accounts.mdb
//     FOLDER/history/novation-20260301T030000Z
//
// So a backup costs the state and what is new, and an old one can go without breaking another.

import Execution
import Glibc
import Ledger
import Node
public import Platform
import Primitives
import Storage

public struct BackupFolder {
  /// What became of a new backup.
  public struct Added: Encodable, Sendable {
    public var backup: BackupManifest
    public var path: String
    /// It shares no history with earlier ones.
    public var isFull: Bool
    /// Why it is full though that was not asked for; null otherwise.
    public var reason: String?
    /// What was written for it.
    public var newBytes: Int64
    /// The identity that has signed it; null if no key was at hand.
    public var signer: String?
    /// Older backups that have now been signed.
    public var signed: [String] = []
    /// Backups that went, the oldest first.
    public var removed: [String] = []
    /// Backups that stay beyond `keep`, with what only they have.
    public var spared: [String: String] = [:]
  }

  private let path: String
  private let node: NodeSetup
  private let key: BackupKey?
  private let progress: (String) -> Void
  private var history: String { path + "/" + Self.historyName }

  static let historyName = "history"
  /// One more would be a full backup, so that a manifest stays small.
  private static let partsMax = 1000

  /// Copies the ledger of a node, which may run meanwhile, and removes the oldest backups beyond `keep`; never a file that
  /// a remaining one needs, or that this did not make.
  public static func add(
    configurationPath: String, to folder: String, isFull: Bool = false, keep: Int,
    progress: @escaping (String) -> Void = { _ in }
  ) throws -> Added {
    let node = try NodeSetup(configurationPath: configurationPath)
    let age = BackupAge(home: node.configuration.node.home)
    age.noteAttempt(at: Clock.wall)
    let pace = Pace()
    let folder = BackupFolder(path: TypedPath.withoutTrailingSlashes(folder), node: node, key: BackupKey(of: node)) {
      text in
      progress(text)
      pace.rest()
    }
    try FileAccess.makeDirectory(folder.history, mode: 0o700)
    let descriptor = open(folder.history, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    guard descriptor >= 0 else { throw FileError.lastFailure(to: "open", folder.history) }
    defer { close(descriptor) }
    guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
      throw NodeError("another backup into \(folder.path) is in progress; wait for it to finish")
    }
    folder.removeUnfinished()
    defer { folder.removeUnfinished() }
    var added = try folder.add(isFull: isFull)
    let rotation = BackupRotation(
      after: try StoredBackup(added.path, of: node), in: folder.path, keep: keep, node: node, progress: folder.progress)
    (added.removed, added.spared) = (rotation.expired, rotation.spared)
    for name in added.removed { Backup.remove("\(folder.path)/\(name)") }
    folder.removeUnnamedHistory()
    if added.backup.missing == nil { age.noteCompletion(at: Clock.wall) }
    return added
  }

  private func add(isFull: Bool) throws -> Added {
    let name = unusedName()
    let directory = path + "/" + name
    defer { if !FileAccess.exists(directory) { unlink(history + "/" + name) } }
    let source = try Backup.openLedger(of: node)
    defer { source.close() }
    let partial = directory + Backup.unfinished
    let kept = try source.firstHeight() ?? 0
    var manifest = try Backup.copy(source, to: partial, history: false, node: node, progress: progress)
    let first = try Backup.firstHeight(of: partial, chain: source.chain)
    let signed = signOlderBackups(by: source)
    let room = BackupRoom(in: history, beside: node)
    var (parts, reason) = isFull ? (parts: [], reason: nil) : past(of: source, before: first)
    // Reading the history again may have taken hours, in which a pruned node has forgotten more.
    var next = try parts.last.map { $0.lastHeight + 1 } ?? source.firstHeight() ?? first
    var lead: Height = 0
    var written: HistoryPart?
    while next < first, written == nil {
      do throws(StoreError) {
        written = try HistoryFile.write(next...first - 1, of: source, to: history + "/" + name) {
          height throws(StoreError) in
          try room.check()
          progress("copying blocks: \(height - next + 1) of \(first - next)")
        }
      } catch {
        unlink(history + "/" + name)
        if error.kind == .missing, let oldest = try source.firstHeight(), oldest > next {
          // The node pruned a block before it was copied: begin again, further ahead of the pruning each time.
          if !parts.isEmpty { reason = "the node has pruned the blocks after \(next - 1)" }
          lead = 2 * lead + 16
          next = oldest + lead
        } else if error.isDamage,
          let (end, note) = Backup.damagedBlocks(in: next..<first, of: source, progress)
        {
          manifest.missing = (manifest.missing ?? []).filter { $0 != note } + [note]
          next = end
        } else {
          throw error
        }
        parts = []
      }
    }
    manifest.history = parts + (written.map { [BackupManifest.Part($0, file: name)] } ?? [])
    manifest.firstHeight = max(kept, manifest.history?.first?.firstHeight ?? first)
    try Backup.finish(partial, manifest, as: directory, key: key, progress)
    let state =
      FileAccess.size(of: NodeHome.databasePath(ledger: directory) + "/" + LMDBStore.fileName)
      + max(0, FileAccess.size(of: AccountHistoryFile(ledger: directory).path))
    return Added(
      backup: manifest, path: directory, isFull: parts.isEmpty, reason: reason,
      newBytes: state + Int64(written?.bytes ?? 0), signer: key?.identity.hex, signed: signed)
  }

  /// Returns their names. One that is damaged or was altered stays as it is, and `backup verify` says why.
  private func signOlderBackups(by source: LMDBStore) -> [String] {
    guard let key else { return [] }
    return backups.filter { (try? StoredBackup(path + "/" + $0).adopt(by: source, key: key, progress)) == true }
  }

  /// Backups are named after their second.
  private static var presentName: String {
    "novation-" + ISO8601.format(Clock.wall / Duration64.second * Duration64.second).filter { $0 != ":" && $0 != "-" }
  }

  private func unusedName() -> String {
    while true {
      let name = Self.presentName
      if !FileAccess.exists(path + "/" + name), !FileAccess.exists(history + "/" + name) { return name }
      usleep(100_000)
    }
  }

  /// The history of the newest backup that goes back as far as the ledger, read again, if the ledger and a copy of it from
  /// `first` on follow it; else none, and why.
  private func past(of source: LMDBStore, before first: Height) -> (parts: [BackupManifest.Part], reason: String?) {
    do {
      let oldest = try source.firstHeight() ?? first
      for name in backups.reversed() {
        let backup = try StoredBackup(path + "/" + name, of: node)
        guard backup.manifest.chain == node.genesis.chain.hex else { return ([], "\(name) belongs to another chain") }
        guard let all = backup.manifest.history else { return ([], "\(name) is a self-contained backup") }
        guard let last = all.last?.lastHeight, all[0].firstHeight <= oldest else { continue }
        // BACKUP-4: a file goes once the node has pruned all its blocks, or the folder would grow for ever.
        let start = node.configuration.ledger.history == .pruned ? oldest : 0
        let parts = all.filter { $0.lastHeight >= start }
        guard parts.count < Self.partsMax else {
          return ([], "the history has \(parts.count) files; the limit is \(Self.partsMax)")
        }
        guard last < first else { return ([], "\(name) is ahead of this ledger") }
        // The block at which a state sync began has no events.
        guard try source.events(at: last + 1) != nil else {
          return ([], "the node has pruned the blocks after \(last)")
        }
        let files = try backup.verifiedHistory(from: start, progress)
        // A sole validator that was restored has made other blocks at the same heights.
        guard try backup.hashOfBlock(at: last + 1) == source.block(at: last + 1)?.hash else {
          return ([], "\(name) has other blocks than this ledger")
        }
        // The new signature will cover these files too, and somebody else may have written them.
        for file in files where key.flatMap({ backup.scopeSigned(by: $0.identity) }) != .files {
          try HistoryFile.compare(file.part, at: file.path, with: source) {
            progress("comparing the history with the ledger")
          }
        }
        return (parts, nil)
      }
      return ([], nil)
    } catch {
      return ([], "\(error)")
    }
  }

  // MARK: - Removal

  /// Names of the finished ones, the oldest first.
  private var backups: [String] { Self.backups(in: path) }

  /// Those that a wrong clock dated in the future count as the oldest.
  static func backups(in path: String) -> [String] {
    let names = FileAccess.names(in: path).filter {
      isName($0) && FileAccess.exists("\(path)/\($0)/\(Backup.manifestName)")
    }
    let now = presentName
    return names.filter { $0 > now } + names.filter { $0 <= now }
  }

  /// Backups and history that another user made, which the folder's owner can neither build on nor remove.
  public static func foreignFiles(in path: String) -> [PathProblem] {
    let names = FileAccess.names(in: path).filter { $0 == historyName || $0.hasPrefix("novation-") }
    return PathProblem.foreignFiles(named: names, in: TypedPath.withoutTrailingSlashes(path))
  }

  static func isName(_ name: String) -> Bool { name.wholeMatch(of: /novation-[0-9]{8}T[0-9]{6}Z/) != nil }

  /// What a failed or interrupted backup has left.
  private func removeUnfinished() {
    for name in FileAccess.names(in: path) where name.hasSuffix(Backup.unfinished) {
      let finished = String(name.dropLast(Backup.unfinished.count))
      guard Self.isName(finished) else { continue }
      // In a copy of the folder, that backup may have been finished since.
      if !backups.contains(where: { $0 >= finished }) { unlink(history + "/" + finished) }
      Backup.remove("\(path)/\(name)")
    }
  }

  private func removeUnnamedHistory() {
    let files = FileAccess.names(in: history).filter(Self.isName)
    var needed: Set<String> = []
    for name in backups {
      let named = (try? Backup.manifest(in: path + "/" + name)).map { Set(($0.history ?? []).map(\.file)) }
      needed.formUnion(named ?? [])
      // A damaged manifest may need any file that existed in its time.
      if named?.isSubset(of: files) != true { needed.formUnion(files.filter { $0 <= name }) }
    }
    for file in files where !needed.contains(file) {
      unlink(history + "/" + file)
    }
  }
}
