// What the first block of a protocol version does to the state (VER-3, VER-6 and VER-7 of docs/spec/protocol/versions.md).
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
