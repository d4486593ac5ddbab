// How one network, or a process beside it, names a record of another's state.

import ClearingModel
import Governance
public import Ledger
public import Primitives
public import Wire

public struct RecordName: Hashable, Sendable, WireCodable {
  public var table: TableID
  public var key: [UInt8]

  public init(table: TableID, key: [UInt8]) {
    self.table = table
    self.key = key
  }

  public init(_ table: TableID, _ key: some TableKey) { self.init(table: table, key: key.wireBytes) }

  /// The clearing house's totals. The record begins with the block's height and time.
  public static var totals: RecordName { RecordName(ClearingTable.totals, SingletonKey()) }

  /// The identity keys of the committee that a certificate names as its `epoch`.
  public static func committee(_ number: Epoch) -> RecordName {
    RecordName(GovernanceTable.committees, CommitteeKey(number))
  }

  /// The `ActivatedSuccession` that introduced a group key. The first replacement is generation 1.
  public static func succession(_ generation: UInt32) -> RecordName {
    var writer: WireWriter = WireWriter(capacity: 4)
    writer.write(generation)
    return RecordName(table: TableID(68), key: writer.bytes)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(table.rawValue)
    writer.write(bytes: key)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    table = TableID(try reader.read(UInt8.self))
    key = try reader.readBytes(limit: maximumKeyBytes)
  }
}
