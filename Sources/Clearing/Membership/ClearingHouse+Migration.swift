// What the first block of a protocol version does to the state (VER-3, VER-6 and VER-7 of docs/spec/versions.md).
//
// A migration is part of executing that block. It writes through the tables like any rule, so it is deterministic, is undone with
// the block, and reaches the disk in the block's transaction.

public import Ledger
public import Primitives
public import Wire

public struct VersionKey: TableKey {
  public var version: ProtocolVersion

  public init(_ version: ProtocolVersion) { self.version = version }
  public func encode(to writer: inout WireWriter) { writer.write(version) }
  public init(from reader: inout WireReader) throws(WireError) { version = try reader.read() }
}

/// When a version began. Kept for ever, so that what any committee signed can be checked by its own rules.
public struct ActivationRecord: TableRecord, Hashable {
  /// The block that migrated the state.
  public var height: Height
  /// The first committee that runs the version.
  public var committee: Epoch

  init(height: Height, committee: Epoch) {
    self.height = height
    self.committee = committee
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(height)
    writer.write(committee)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    height = try reader.readOrdinal()
    committee = try reader.readOrdinal()
  }
}

extension ClearingHouse {
  /// The versions after 1 that this chain has run, oldest first.
  public var activations: [(version: ProtocolVersion, record: ActivationRecord)] {
    var found: [(version: ProtocolVersion, record: ActivationRecord)] = []
    tables.activations.forEach { key, _, record in found.append((key.version, record)) }
    return found.sorted { $0.version < $1.version }
  }

  /// VER-6: the version under which a present or past committee signed.
  public func version(ofCommittee number: Epoch) -> ProtocolVersion {
    activations.last { $0.record.committee <= number }?.version ?? 1
  }

  /// Runs in every block, and acts in the first one of a version: the activation block, or the first block of a chain that was
  /// founded at that version. `former` is the number of the committee that ordered the block.
  mutating func migrate(isActivation: Bool, orderedBy former: Epoch) {
    guard rules.includes(tables.activations.since), !tables.activations.contains(VersionKey(rules.version)) else {
      return
    }
    // VER-3. A validator change in the same block has ended the committee already.
    if isActivation, committee.number == former { beginCommittee() }
    tables.activations.put(
      ActivationRecord(height: totals.height, committee: committee.number), for: VersionKey(rules.version))
    seedParameters()
  }

  private mutating func seedParameters() {
    for new in Parameter.allCases where rules.includes(new.terms.since) && !tables.parameters.contains(new) {
      let record = ParameterRecord(value: parameter(new), since: totals.height)
      tables.parameters.put(record, for: new)
    }
  }
}
