// The keys that attest deposits and payments for validators, and can do nothing else (ATTEST-1 to ATTEST-3 of
// docs/spec/operations/keys.md).

public import Ledger
public import Primitives
import Wire

/// Holds at most one key for each voting key. A key therefore ends when the voting key that named it loses its vote.
public struct AttestationKeys: StateTables {
  private struct Record: TableRecord {
    /// Nil after a revocation.
    var key: PublicKey?
    /// How many keys were named in the day that began at `countedSince`.
    var namings: UInt32 = 0
    var countedSince: Timestamp

    init(countedSince: Timestamp) { self.countedSince = countedSince }

    func encode(to writer: inout WireWriter) {
      writer.write(key)
      writer.write(namings)
      writer.write(countedSince)
    }

    init(from reader: inout WireReader) throws(WireError) {
      key = try reader.readOptional()
      namings = try reader.read()
      countedSince = try reader.read()
    }
  }

  private var records: Table<HealthKey, Record> = Table(id: GovernanceTable.attestationKeys, since: 5)

  public mutating func list(_ visitor: inout some TableVisitor) { _ = visitor.list(&records) }

  public subscript(votingKey: PublicKey) -> PublicKey? { records[HealthKey(votingKey)]?.key }

  func contains(_ key: PublicKey) -> Bool { records.sortedKeys().contains { records[$0]?.key == key } }

  /// ATTEST-1. Each key gets an account, so one validator may name only a few a day.
  mutating func name(_ key: PublicKey, for votingKey: PublicKey, at time: Timestamp) throws(GovernanceError) {
    invariant(!contains(key), "one attestation key would attest for two validators")
    var record = records[HealthKey(votingKey)] ?? Record(countedSince: time)
    if time >= record.countedSince.saturatingAdding(Duration64.day) { record = Record(countedSince: time) }
    guard record.namings < GovernanceLimits.maxAttestationKeysPerDay else { throw .limitReached }
    record.namings += 1
    record.key = key
    records.put(record, for: HealthKey(votingKey))
  }

  /// ATTEST-3
  mutating func revoke(for votingKey: PublicKey) { records.update(HealthKey(votingKey)) { $0.key = nil } }

  /// ATTEST-3
  mutating func keep(only votingKeys: [PublicKey]) {
    for owner in records.sortedKeys() where !votingKeys.contains(owner.key) { records.remove(owner) }
  }
}

/// Says for which validator of the present committee a key attests.
public struct Attesters: Sendable {
  private let voters: Members
  /// In committee order.
  private let attestationKeys: [PublicKey?]

  init(voters: Members, keys: AttestationKeys) {
    self.voters = voters
    attestationKeys = voters.validators.map { keys[$0.key] }
  }

  /// The place of the validator whose voting key or attestation key this is. A key that is both counts as a voting key.
  public func place(of key: PublicKey) -> Int? { voters.place(of: key) ?? attestationKeys.firstIndex(of: key) }
}
