// Signs a folder's older backups that the node's own ledger vouches for (BACKUP-2).

import Execution
import Ledger
import Node
import Primitives
import Storage

extension StoredBackup {
  /// Backups of release 0.6.0 have no signature, and those from before a key rotation have that of a retired key. The ledger can
  /// vouch for them only as long as it exists, so the next backup puts that on record. It vouches only for their state, and so
  /// does the signature.
  ///
  /// Returns whether it has signed this one. Throws if it is damaged or was altered.
  func adopt(by ledger: LMDBStore, key: BackupKey, _ progress: (String) -> Void) throws -> Bool {
    guard chain == ledger.chain, scopeSigned(by: key.identity) == nil,
      let own = try ledger.vouchingBlock(at: manifest.height), own.hash.hex == manifest.block,
      own.stateRoot.hex == manifest.stateRoot
    else { return false }
    try verifyLedger(progress)
    _ = try verifiedSigner(progress)
    try sign(.state, with: key, progress)
    return true
  }
}
