// How a group key names its successor (REKEY-5 of docs/spec/cryptography/threshold.md).

public import Ledger
public import Primitives
public import Threshold
public import Wire

/// The state's promise that another key follows a group key. Its record key is the old group key. It is never changed or removed.
public struct NextKeyRecord: TableRecord, Hashable {
  public static let table: TableID = TableID(165)

  public var newKey: PublicKey
  /// Of `newKey`. A chain's first key is generation 0.
  public var generation: UInt32

  public init(newKey: PublicKey, generation: UInt32) {
    self.newKey = newKey
    self.generation = generation
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(newKey)
    writer.write(generation)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    newKey = try reader.readBytes32()
    generation = try reader.read()
  }
}

/// A block that the old key has certified, and the path of the `NextKeyRecord` in the state after it.
///
/// It needs nothing but the old key, so a verifier can follow it however long ago it pinned that key.
public struct CertifiedSuccession: TableRecord, Hashable {
  /// The state keeps each one under its generation, so a pruned node serves them all.
  public static let table: TableID = TableID(166)

  public var oldKey: PublicKey
  public var next: NextKeyRecord
  public var certificate: GroupCertificate
  public var path: StateProof

  public init(oldKey: PublicKey, next: NextKeyRecord, certificate: GroupCertificate, path: StateProof) {
    self.oldKey = oldKey
    self.next = next
    self.certificate = certificate
    self.path = path
  }

  /// Whether `oldKey` has signed it. The caller must know that key from elsewhere. Costs one signature check.
  public func isSigned(chain: Digest) -> Bool {
    path.verify(root: certificate.stateRoot, table: NextKeyRecord.table, key: oldKey.bytes, value: next.wireBytes)
      && certificate.verify(chain: chain, groupKey: oldKey)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(oldKey)
    writer.write(next)
    writer.write(certificate)
    writer.write(path)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    oldKey = try reader.readBytes32()
    next = try NextKeyRecord(from: &reader)
    certificate = try GroupCertificate(from: &reader)
    path = try StateProof(from: &reader)
  }
}

extension KeyPin {
  /// REKEY-6: retires the pinned key for the one that it has named. The pinned committee goes with it, because its members may
  /// have left. A refusal changes nothing.
  public mutating func follow(_ succession: CertifiedSuccession) throws(SuccessionRefusal) {
    guard succession.oldKey == groupKey, succession.next.newKey != groupKey else { throw .notNext }
    guard succession.isSigned(chain: chain) else { throw .unsigned }
    guard confirm(succession.next.newKey) else { throw .notNext }
  }
}

extension RecordName {
  /// The `CertifiedSuccession` that introduced a group key. A key that replaced a lost one has none.
  public static func certifiedSuccession(_ generation: UInt32) -> RecordName {
    RecordName(table: CertifiedSuccession.table, key: succession(generation).key)
  }
}
