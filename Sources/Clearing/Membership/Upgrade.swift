// Which version of the protocol the chain follows, and how validators bring in the next one (rules V10 to V13).
//
// V10  The version is part of the state: what the genesis says, until an upgrade is in force. A block is executed by the
//      version that is in force at its height.
// V11  An upgrade names the version after the present one, and the first block that follows it. It is proposed, approved and
//      withdrawn like a change of the committee (V1, V2, V4, V5), but it needs no shares and waits for no epoch, so it can be
//      withdrawn until it is in force, and a network without a group key has it too.
// V12  What is not approved while half of the blocks until then are to come lapses: whoever has to install something has at
//      least the other half of the time for it.
// V13  At most one is decided. What is approved later takes the place of what was approved before, so a quorum can put it off.

public import Ledger
public import Primitives
public import Wire

/// Another version of the protocol, from a block on.
public struct Upgrade: Hashable, Sendable, WireCodable {
  public var version: ProtocolVersion
  /// The first block that follows it.
  public var from: Height

  public init(version: ProtocolVersion, from: Height) {
    self.version = version
    self.from = from
  }

  /// V12: without a quorum's approval before this block it lapses.
  public func lapse(proposedAt height: Height) -> Height { height &+ (from &- height &+ 1) / 2 }

  public func encode(to writer: inout WireWriter) {
    writer.write(version)
    writer.write(from)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    version = try reader.read()
    from = try reader.readOrdinal()
  }
}

/// The version in force; there is no record as long as it is 1.
public struct VersionRecord: TableRecord, Hashable {
  public var version: ProtocolVersion
  public var since: Height

  init(version: ProtocolVersion, since: Height) {
    self.version = version
    self.since = since
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(version)
    writer.write(since)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    version = try reader.read()
    since = try reader.readOrdinal()
  }
}

extension ClearingHouse {
  /// V10: the version by which the last block was executed.
  public var protocolVersion: ProtocolVersion { rules.version }

  /// V13: the upgrade that is decided and not in force yet.
  public var upgrade: Upgrade? {
    for (_, record) in changes where record.approvedAt != nil {
      if let upgrade = record.change.upgrade { return upgrade }
    }
    return nil
  }

  /// The version by which the next block is executed.
  public var nextProtocolVersion: ProtocolVersion {
    guard let upgrade, upgrade.from <= totals.height &+ 1 else { return protocolVersion }
    return upgrade.version
  }

  /// V14: what a program cannot follow that runs `newest` at most, in force or to come.
  public func upgrade(beyond newest: ProtocolVersion) -> Upgrade? {
    if let record = tables.versions[SingletonKey()], record.version > newest {
      return Upgrade(version: record.version, from: record.since)
    }
    return upgrade.flatMap { $0.version > newest ? $0 : nil }
  }

  /// V11
  func judge(_ upgrade: Upgrade) throws(Rejection) {
    guard upgrade.version == protocolVersion &+ 1, upgrade.from > totals.height else { throw Rejection(.badUpgrade) }
  }

  /// First of a block. True if the block activates another version.
  mutating func stepVersion() -> Bool {
    guard tables.changes.count > 0 else { return false }
    let former = rules
    if let upgrade, upgrade.from <= totals.height {
      tables.versions.put(VersionRecord(version: upgrade.version, since: totals.height), for: SingletonKey())
      rules = ProtocolRules(version: upgrade.version)
    }
    for (id, record) in changes {
      guard let upgrade = record.change.upgrade else { continue }
      let isLate = record.approvedAt == nil && upgrade.lapse(proposedAt: record.proposedAt) <= totals.height
      if isLate || upgrade.version <= protocolVersion { tables.changes.remove(ChangeKey(id)) }
    }
    return rules != former
  }

  /// V10: of genesis.
  mutating func foundVersion(_ version: ProtocolVersion) {
    rules = ProtocolRules(version: version)
    if version > 1 { tables.versions.put(VersionRecord(version: version, since: 0), for: SingletonKey()) }
  }
}
