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
  private let older: [StoredBackup]

  /// Only complete backups count towards `keep`, and only a complete one replaces them. Any backup replaces an incomplete one.
  init(after new: StoredBackup, in folder: String, keep: Int, node: NodeSetup, progress: (String) -> Void) {
    // The new one stays whatever its name: the clock may have been ahead when earlier ones were made.
    let names = BackupFolder.backups(in: folder).filter { $0 != new.name }
    let readable = names.compactMap { try? StoredBackup(folder + "/" + $0, of: node) }
    self.new = new
    older = readable.filter { $0.manifest.chain == new.manifest.chain }
    let incomplete = Set(readable.filter { $0.manifest.missing != nil }.map(\.name))
    let complete = names.filter { !incomplete.contains($0) }
    let kept = Set(new.manifest.missing == nil ? Array(complete.suffix(max(1, keep) - 1)) : complete)
    expired = names.filter { !kept.contains($0) }

    // After a resumption, no later backup has the former chain's blocks.
    let former = readable.filter { $0.manifest.chain != new.manifest.chain }
    spare(former.last { $0.manifest.missing == nil } ?? former.last, for: "another chain")
    // A node that has lost data makes complete backups of what is left.
    spare("newer blocks", loss: { Height.max - $0.manifest.height }, verify: { try $0.verifyLedger(progress) })
    if node.configuration.api.accountHistory != .off {
      spare("older account history", loss: \.accountHistoryStart, verify: { try $0.verifyAccountHistory() })
    }
    if node.configuration.ledger.history == .full {
      spare("older blocks", loss: \.oldestBlock, verify: { _ = try $0.verifiedHistory(progress) })
    }
  }

  /// Keeps the newest of the intact backups that have lost least, unless the new one is as good.
  private mutating func spare(_ what: String, loss: (StoredBackup) -> Height?, verify: (StoredBackup) throws -> Void) {
    let limit = loss(new) ?? .max
    guard older.contains(where: { expired.contains($0.name) && loss($0) ?? .max < limit }) else { return }
    let better = older.reversed().map { (backup: $0, loss: loss($0) ?? .max) }.filter { $0.loss < limit }
    let best = better.sorted { $0.loss < $1.loss }.first { (try? verify($0.backup)) != nil }
    spare(best?.backup, for: what)
  }

  private mutating func spare(_ backup: StoredBackup?, for what: String) {
    guard let name = backup?.name, let index = expired.firstIndex(of: name) else { return }
    expired.remove(at: index)
    spared[name] = what
  }
}

extension StoredBackup {
  var name: String { FilePaths.name(of: directory) }
}
