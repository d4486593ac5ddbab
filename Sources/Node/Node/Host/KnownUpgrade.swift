// What the ledger of a node says of versions of the protocol that this program does not run (V14).

import Governance
import Ledger
import Platform
import Primitives
import Replica
import Storage
import Wire

public struct KnownUpgrade {
  /// Which version is needed from when, and which one this program runs.
  public let demand: String
  /// The same, with what to do.
  public let advice: String
  /// The next block follows it: this program cannot go on.
  public let isDue: Bool

  private init(_ upgrade: Upgrade, newest: ProtocolVersion, isDue: Bool) {
    demand = upgrade.demand(on: newest)
    advice = isDue ? upgrade.haltReason(on: newest) : NodeWarnings.outdated(upgrade, newest: newest)
    self.isDue = isDue
  }

  private init(_ upgrade: TimedUpgrade, newest: ProtocolVersion) {
    demand = upgrade.demand(on: newest)
    advice = upgrade.warning(for: newest)
    isDue = false
  }

  /// Nil where every block that is decided can be followed, and where there is no ledger.
  static func beyond(_ newest: ProtocolVersion, ledger: String, chain: Digest) -> KnownUpgrade? {
    let database = NodeHome.databasePath(ledger: ledger)
    guard FileAccess.exists(database + "/" + LMDBStore.fileName),
      let store = try? NodeHome.openLedger(ledger, chain: chain).store
    else { return nil }
    defer { store.close() }
    return try? find(beyond: newest, in: store)
  }

  private static func find(beyond newest: ProtocolVersion, in store: LMDBStore) throws -> KnownUpgrade? {
    if let bytes = try store.record(table: GovernanceTable.versions, key: SingletonKey().wireBytes) {
      let record = try WireReader.decode(VersionRecord.self, from: bytes)
      if record.version > newest {
        return KnownUpgrade(Upgrade(version: record.version, from: record.since), newest: newest, isDue: true)
      }
    }
    var found: ValidatorChange?
    try store.records(of: GovernanceTable.changes) { _, bytes in
      guard let record = try? WireReader.decode(ChangeRecord.self, from: bytes), record.approvedAt != nil,
        record.change.targetVersion ?? 0 > newest
      else { return true }
      found = record.change
      return false
    }
    let next = (try store.head()?.height ?? 0) + 1
    switch found {
    case .upgrade(let upgrade): return KnownUpgrade(upgrade, newest: newest, isDue: upgrade.from <= next)
    case .timedUpgrade(let timed):
      guard let bytes = try store.record(table: GovernanceTable.activationBlock, key: SingletonKey().wireBytes) else {
        return KnownUpgrade(timed, newest: newest)
      }
      let upgrade = try WireReader.decode(Upgrade.self, from: bytes)
      return KnownUpgrade(upgrade, newest: newest, isDue: upgrade.from <= next)
    default: return nil
    }
  }
}
