// The keys that vote for validators in place of the keys on their servers (OPERATOR-1 to OPERATOR-5).

public import Ledger
public import Primitives
public import Wire

/// Stored under a validator's identity key.
public struct OperatorKeyRecord: TableRecord, Hashable {
  public let key: PublicKey

  init(key: PublicKey) { self.key = key }
  public func encode(to writer: inout WireWriter) { writer.write(key) }
  public init(from reader: inout WireReader) throws(WireError) { key = try reader.readBytes32() }
}

/// Holds at most one key for each validator and standby. `ValidatorGovernance` decides who may set it.
public struct OperatorKeys: StateTables {
  private var records: Table<HealthKey, OperatorKeyRecord> = Table(id: GovernanceTable.operatorKeys, since: 4)

  public mutating func list(_ visitor: inout some TableVisitor) {
    let listed = visitor.list(&records)
    _ = { Self.requireEveryTable(of: Self.init, in: listed) }
  }

  public subscript(identity: PublicKey) -> PublicKey? { records[HealthKey(identity)]?.key }

  func contains(_ key: PublicKey) -> Bool { records.sortedKeys().contains { records[$0]?.key == key } }

  /// OPERATOR-1
  func voters(of committee: Members) -> Members {
    guard records.count > 0, !Mutant.has(.identityKeyKeepsVote) else { return committee }
    return committee.replacingKeys(committee.validators.map { self[$0.key] ?? $0.key })
  }

  mutating func set(_ key: PublicKey, for identity: PublicKey) {
    invariant(!contains(key), "one operator key would vote for two validators")
    records.put(OperatorKeyRecord(key: key), for: HealthKey(identity))
  }

  /// OPERATOR-5: after the changes were adopted.
  mutating func followRotations(in changes: [ChangeQueue.Entry], to committee: Members) {
    for (former, next) in changes.compactMap(\.record.change.rotation)
    where committee.place(of: former) == nil && committee.place(of: next) != nil {
      if let record = records.remove(HealthKey(former)) { records.put(record, for: HealthKey(next)) }
    }
  }

  /// OPERATOR-5
  mutating func keep(only identities: [PublicKey]) {
    for owner in records.sortedKeys() where !identities.contains(owner.key) { records.remove(owner) }
  }
}
