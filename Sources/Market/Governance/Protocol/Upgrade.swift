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
//
// Validators name the block only up to version 6. From then on they vote on a `TimedUpgrade`, and `UpgradeGate` names the block.

public import Ledger
public import Primitives
public import Wire

/// Another version of the protocol, from a block on.
public struct Upgrade: TableRecord, Hashable {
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
