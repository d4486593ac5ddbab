// The check of `novation doctor` on this validator's share of the sealing key.

import CommitteeKey
import Execution
import Ledger
import Node
import Primitives
import Sodium
import Storage
import Threshold
import Wire

enum SealingAudit {
  /// The sealing key after the ledger's newest block; nil if there is none.
  static func key(in store: LMDBStore) throws -> ThresholdKey? {
    try store.record(table: SystemTables().committeeKeys.schedules.id, key: KeyPurpose.sealing.wireBytes).flatMap {
      try WireReader.decode(CommitteeKeyRecord.self, from: $0).active
    }
  }

  /// Checks the `shares` file against `key`. Nil for a node that is not one of its members.
  static func share(in file: SecretsFile, of identity: PublicKey, key: ThresholdKey) -> Finding? {
    guard key.participant(of: identity) != nil else { return nil }
    if let keeper = try? file.load(), CommitteeKeyHolder.share(of: key, heldBy: identity, in: keeper) != nil {
      return Finding(check: "sealing", state: .fine, detail: "the share matches sealing key \(key.generation)")
    }
    return Finding(
      check: "sealing", state: .warning, detail: "\(file.path) has no share of sealing key \(key.generation)",
      advice: "Run the node. If the key is still in use, the node reports the loss and the validators renew the key "
        + "within an hour.")
  }
}
