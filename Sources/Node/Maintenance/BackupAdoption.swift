// Signs a folder's older backups that the node's own ledger vouches for (BACKUP-2).

import Execution
import Ledger
import Node
import Primitives
import Sodium
import Storage

/// Backups of release 0.6.0 have no signature, and those from before a key rotation have that of a retired key. The ledger can
/// vouch for them only as long as it exists, so the next backup puts that on record.
struct BackupAdoption {
  private let ledger: LMDBStore
  private let key: BackupKey
  private let progress: (String) -> Void
  /// The history files that agree with the ledger. Several backups share them.
  private var compared: Set<HistoryPart> = []

  init(by ledger: LMDBStore, key: BackupKey, progress: @escaping (String) -> Void) {
    self.ledger = ledger
    self.key = key
    self.progress = progress
  }

  /// Returns whether it has signed the backup. Throws for one that is damaged or was altered.
  mutating func adopt(_ backup: StoredBackup) throws -> Bool {
    let manifest = backup.manifest
    guard backup.chain == ledger.chain, !backup.isManifestSigned(by: key.identity),
      let own = try ledger.block(at: manifest.height), own.hash.hex == manifest.block,
      own.stateRoot.hex == manifest.stateRoot
    else { return false }
    try backup.verifyLedger(progress)
    try backup.verifyAccountHistory(progress)
    _ = try backup.verifiedSigner(progress)
    let store = try backup.openLedger()
    defer { store.close() }
    for height in stride(from: try store.firstHeight() ?? 0, through: manifest.height, by: 1) {
      guard let block = try store.block(at: height), try !ledger.contradicts(block, events: store.events(at: height))
      else {
        return false
      }
    }
    for (path, part) in try backup.historyFiles() where !compared.contains(part) {
      try HistoryFile.verify(part, at: path) { _ in progress("verifying the history of \(backup.name)") }
      try HistoryFile.compare(part, at: path, with: ledger) { progress("comparing \(backup.name) with the ledger") }
      compared.insert(part)
    }
    try backup.sign(with: key, progress)
    return true
  }
}
