// An upgrade that is scheduled by the clock (UPGRADE-1 of docs/spec/protocol/validators.md).

public import Primitives
public import Wire

/// The next version of the protocol, from a time on. `UpgradeGate` turns it into an `Upgrade`, which names a block.
public struct TimedUpgrade: Hashable, Sendable, WireCodable {
  public let version: ProtocolVersion
  /// No block before this time follows the version.
  public let time: Timestamp

  public init(version: ProtocolVersion, time: Timestamp) {
    self.version = version
    self.time = time
  }

  /// V12: the time at which half of its notice has passed. Without a quorum's approval by then it lapses.
  public func lapse(proposedAt start: Timestamp) -> Timestamp { start / 2 + time / 2 }

  public func encode(to writer: inout WireWriter) {
    writer.write(version)
    writer.write(time)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    try reader.require(version: 7)
    version = try reader.read()
    time = try reader.read()
  }
}
