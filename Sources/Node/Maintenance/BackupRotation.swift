// Which of a folder's backups a new, verified one replaces.

import Node
import Platform
import Primitives

struct BackupRotation {
  /// Names, the oldest first.
  private(set) var expired: [String] = []
  /// The backups that stay beyond `keep`, with what only they have.
  private(set) var spared: [String: String] = [:]

  private let new: StoredBackup
  private var older: [StoredBackup] = []
  /// The backups of which the disk failed a read. They may be intact, and better than the new one.
  private var unreadable: Set<String> = []

  /// Only complete backups count towards `keep`, and only a complete one replaces them. Any backup replaces an incomplete one.
  init(after new: StoredBackup, in folder: String, keep: Int, node: NodeSetup, progress: (String) -> Void) {
    // The new one stays whatever its name: the clock may have been ahead when earlier ones were made.
    let names = BackupFolder.backups(in: folder).filter { $0 != new.name }
    self.new = new
    let readable = names.compactMap { name in read(name) { try StoredBackup(folder + "/" + name, of: node) } }
    older = readable.filter { $0.manifest.chain == new.manifest.chain }
    let incomplete = Set(readable.filter { $0.manifest.missing != nil }.map(\.name))
    let complete = names.filter { !incomplete.contains($0) }
    let kept = Set(new.manifest.missing == nil ? Array(complete.suffix(max(1, keep) - 1)) : complete)
    expired = names.filter { !kept.contains($0) }

    // After a resumption, no later backup has the former chain's blocks.
    let former = readable.filter { $0.manifest.chain != new.manifest.chain }
    keepBeyondLimit((former.last { $0.manifest.missing == nil } ?? former.last)?.name, for: "another chain")
    // A node that has lost data makes complete backups of what is left.
    spare("newer blocks", loss: { Height.max - $0.manifest.height }, verify: { try $0.verifyLedger(progress) })
    if node.configuration.api.accountHistory != .off {
      spare(
        "older account history", loss: { try $0.accountHistoryStart() },
        verify: { try $0.verifyAccountHistory(progress) })
    }
    if node.configuration.ledger.history == .full {
      spare("older blocks", loss: { try $0.oldestBlock() }, verify: { _ = try $0.verifiedHistory(progress) })
    }
    for name in unreadable { keepBeyondLimit(name, for: "files that the disk cannot read") }
  }

  /// Keeps the newest of the intact backups that have lost least, unless the new one is as good.
  private mutating func spare(
    _ what: String, loss: (StoredBackup) throws -> Height?, verify: (StoredBackup) throws -> Void
  ) {
    func lost(by backup: StoredBackup) -> Height { read(backup.name) { try loss(backup) } ?? .max }
    let leaving = older.filter { expired.contains($0.name) }
    // Finding a loss may check every page of a store.
    guard !leaving.isEmpty else { return }
    let limit = (try? loss(new)) ?? .max
    guard leaving.contains(where: { lost(by: $0) < limit }) else { return }
    let better = older.reversed().map { (backup: $0, loss: lost(by: $0)) }.filter { $0.loss < limit }
    let best = better.sorted { $0.loss < $1.loss }.map(\.backup).first { backup in
      read(backup.name) { try verify(backup) } != nil
    }
    keepBeyondLimit(best?.name, for: what)
  }

  /// Nil if `body` fails to read the backup of this name.
  private mutating func read<Value>(_ name: String, _ body: () throws -> Value?) -> Value? {
    do {
      return try body()
    } catch {
      if error.isDiskFault { unreadable.insert(name) }
      return nil
    }
  }

  private mutating func keepBeyondLimit(_ name: String?, for what: String) {
    guard let name, let index = expired.firstIndex(of: name) else { return }
    expired.remove(at: index)
    spared[name] = what
  }
}

extension StoredBackup {
  var name: String { FilePaths.name(of: directory) }
}
