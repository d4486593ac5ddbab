// The checks of `novation doctor` on this validator's shares of the sealing key and the coin key.

import CommitteeKey
import Execution
import Ledger
import Node
import Primitives
import Storage
import Wire

enum CommitteeKeyAudit {
  /// Checks the `shares` file against each key that is active after the ledger's newest block and has `identity` as a member.
  static func shares(in file: SecretsFile, of identity: PublicKey, store: LMDBStore) throws -> [Finding] {
    try KeyPurpose.allCases.compactMap { purpose in
      guard let key = try Self.key(for: purpose, in: store), key.participant(of: identity) != nil else { return nil }
      let name: String = Self.name(of: purpose)
      if let keeper = try? file.load(),
        CommitteeKeyHolder.share(of: key, purpose: purpose, heldBy: identity, in: keeper) != nil
      {
        return Finding(check: name, state: .fine, detail: "the share matches \(name) key \(key.generation)")
      }
      return Finding(
        check: name, state: .warning, detail: "\(file.path) has no share of \(name) key \(key.generation)",
        advice: "Run the node. If the key is still in use, the node reports the loss and the validators renew the key "
          + "within an hour" + (purpose == .coin ? ", if all other holders are up." : "."))
    }
  }

  private static func key(for purpose: KeyPurpose, in store: LMDBStore) throws -> ThresholdKey? {
    try store.record(table: SystemTables().committeeKeys.schedules.id, key: purpose.wireBytes).flatMap {
      try WireReader.decode(CommitteeKeyRecord.self, from: $0).active
    }
  }

  private static func name(of purpose: KeyPurpose) -> String {
    switch purpose {
    case .sealing: "sealing"
    case .coin: "coin"
    }
  }
}
