// Keeps a ledger that nothing has vouched for from passing its state on.

import Execution
import Platform
public import Storage

extension LMDBStore {
  /// BACKUP-3: a backup, an export or a report of an unconfirmed ledger would pass for this host's own knowledge.
  public func requireConfirmed() throws {
    guard try TrustNote(in: self) == .unconfirmed else { return }
    throw NodeError(
      "the ledger \(path) is unconfirmed, so it may hold a false chain: run the node until it has reached its invitation's block"
    )
  }
}
