// Backups of one ledger over time. Each has the state and the newest blocks in a directory of its own, and names the files
// that hold the blocks before; those are written once and shared by all later backups:
//
//     FOLDER/novation-20260301T030000Z/     backup.json, state/ledger.mdb, state/accounts.mdb
//     FOLDER/history/novation-20260301T030000Z
//
// So a backup costs the state and what is new, and an old one can go without breaking another.

import Execution
import Glibc
import Ledger
import Node
import Platform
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
    /// Backups that went, the oldest first.
    public var removed: [String]
  }

  private let path: String
  private let node: NodeSetup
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
    let pace = Pace()
    let folder = BackupFolder(path: TypedPath.withoutTrailingSlashes(folder), node: node) { text in
      progress(text)
      pace.rest()
    }
    try FileAccess.makeDirectory(folder.history, mode: 0o700)
    let descriptor = open(folder.history, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
    defer { close(descriptor) }
    guard flock(descriptor, LOCK_EX | LOCK_NB) == 0 else {
      throw NodeError("another backup into \(folder.path) is in progress; wait for it to finish")
    }
    folder.removeUnfinished()
    var added = try folder.add(isFull: isFull)
    // The new one stays whatever its name: the clock may have been ahead when earlier ones were made.
    let name = FilePaths.name(of: added.path)
    added.removed = Array(folder.backups.filter { $0 != name }.dropLast(max(1, keep) - 1))
    for name in added.removed { Backup.remove("\(folder.path)/\(name)") }
    folder.removeUnnamedHistory()
    return added
  }

  private func add(isFull: Bool) throws -> Added {
    let time = ISO8601.format(Clock.wall / Duration64.second * Duration64.second).filter { $0 != ":" && $0 != "-" }
    let name = "novation-" + time
    let directory = path + "/" + name
    guard !FileAccess.exists(directory) else { throw NodeError("\(directory) exists; try again in a second") }
    let source = try Backup.openLedger(of: node)
    defer { source.close() }
    let partial = directory + Backup.unfinished
    var manifest = try Backup.copy(source, to: partial, history: false, node: node, progress: progress)
    let first = try Backup.firstHeight(of: partial, node: node)
    let oldest = try source.firstHeight() ?? first
    let known = isFull ? (parts: [], reason: nil) : past(from: oldest, to: first)
    var parts = known.parts
    // Reading the history again may have taken hours, in which a pruned node has forgotten more.
    var next = try parts.last.map { $0.lastHeight + 1 } ?? source.firstHeight() ?? first
    var reason: String? = known.reason
    var lead: Height = 0
    while next < first {
      do throws(StoreError) {
        let part = try HistoryFile.write(next...first - 1, of: source, to: history + "/" + name) { height in
          progress("copying blocks: \(height - next + 1) of \(first - next)")
        }
        parts.append(.init(part, file: name))
        break
      } catch {
        guard error.kind == .missing, let oldest = try source.firstHeight(), oldest > next else { throw error }
        // The node pruned a block before it was copied: begin again, further ahead of the pruning each time.
        if !parts.isEmpty { reason = "the node has pruned the blocks after \(next - 1)" }
        unlink(history + "/" + name)
        lead = 2 * lead + 16
        (parts, next) = ([], oldest + lead)
      }
    }
    manifest.history = parts
    try Backup.finish(partial, manifest, as: directory)
    let state =
      FileAccess.size(of: NodeHome.databasePath(ledger: directory) + "/" + LMDBStore.fileName)
      + max(0, FileAccess.size(of: AccountHistoryFile(ledger: directory).path))
    return Added(
      backup: manifest, path: directory, isFull: known.parts.isEmpty || lead > 0, reason: reason,
      newBytes: state + (next < first ? Int64(parts.last?.bytes ?? 0) : 0), removed: [])
  }

  /// The history of the newest backup, read again, if the blocks of a ledger from `oldest` on and of a copy from `first` on
  /// follow it; else none, and why.
  private func past(from oldest: Height, to first: Height) -> (parts: [BackupManifest.Part], reason: String?) {
    guard let name = backups.last else { return ([], nil) }
    do {
      let newest = try Backup.manifest(in: path + "/" + name)
      guard newest.chain == node.genesis.chain.hex else { return ([], "\(name) belongs to another chain") }
      guard let parts = newest.history else { return ([], "\(name) is a self-contained backup") }
      guard parts.count < Self.partsMax else {
        return ([], "the history has \(parts.count) files; the limit is \(Self.partsMax)")
      }
      if let last = parts.last?.lastHeight {
        guard last < first else { return ([], "\(name) is ahead of this ledger") }
        guard last + 1 >= oldest else { return ([], "the node has pruned the blocks after \(last)") }
      }
      for (index, part) in parts.enumerated() {
        try HistoryFile.verify(part.content(), at: history + "/" + part.file) { _ in
          progress("verifying the history: file \(index + 1) of \(parts.count)")
        }
      }
      return (parts, nil)
    } catch {
      return ([], "\(error)")
    }
  }

  // MARK: - Removal

  /// Names of the finished ones, the oldest first.
  private var backups: [String] { Self.backups(in: path) }

  static func backups(in path: String) -> [String] {
    FileAccess.names(in: path).filter {
      Self.isName($0) && FileAccess.exists("\(path)/\($0)/\(Backup.manifestName)")
    }
  }

  private static func isName(_ name: String) -> Bool { name.wholeMatch(of: /novation-[0-9]{8}T[0-9]{6}Z/) != nil }

  /// What was left when a backup was interrupted.
  private func removeUnfinished() {
    for name in FileAccess.names(in: path) where name.hasSuffix(Backup.unfinished) {
      if Self.isName(String(name.dropLast(Backup.unfinished.count))) { Backup.remove("\(path)/\(name)") }
    }
  }

  private func removeUnnamedHistory() {
    // While one backup cannot be read, it is not known what it needs.
    guard let manifests = try? backups.map({ try Backup.manifest(in: path + "/" + $0) }) else { return }
    let named = Set(manifests.flatMap { $0.history ?? [] }.map(\.file))
    for file in FileAccess.names(in: history) where Self.isName(file) && !named.contains(file) {
      unlink(history + "/" + file)
    }
  }
}

extension BackupManifest.Part {
  init(_ part: HistoryPart, file: String) {
    self.init(
      file: file, firstHeight: part.first, lastHeight: part.last, bytes: part.bytes, digest: part.digest.hex)
  }

  /// Throws if the manifest was not written by a backup.
  func content() throws -> HistoryPart {
    guard let digest = Digest(hex: digest), firstHeight <= lastHeight, lastHeight < .max, bytes >= 0,
      !file.contains("/")
    else { throw NodeError("the manifest's entry \"\(file)\" is not a valid history file; use another backup") }
    return HistoryPart(first: firstHeight, last: lastHeight, bytes: bytes, digest: digest)
  }
}
