// What the ledger of a node says of versions of the protocol that this program does not run (V14).

public import Governance
import Ledger
import Platform
import Primitives
import Storage
import Wire

public struct KnownUpgrade {
  public let upgrade: Upgrade
  /// The next block follows it: this program cannot go on.
  public let isDue: Bool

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
        return KnownUpgrade(upgrade: Upgrade(version: record.version, from: record.since), isDue: true)
      }
    }
    var found: Upgrade?
    try store.records(of: GovernanceTable.changes) { _, bytes in
      guard let record = try? WireReader.decode(ChangeRecord.self, from: bytes), record.approvedAt != nil,
        case .upgrade(let upgrade) = record.change, upgrade.version > newest
      else { return true }
      found = upgrade
      return false
    }
    let next = (try store.head()?.height ?? 0) + 1
    return found.map { KnownUpgrade(upgrade: $0, isDue: $0.from <= next) }
  }
}
