// The record that commits the state to the last block's receipts and events.

public import ClearingModel
public import Ledger
public import Primitives
import Sodium
public import Wire

/// The one record of its table.
public struct SystemKey: TableKey {
  public init() {}
  public var tableHash: Int { 0 }
  public func encode(to writer: inout WireWriter) { writer.write(UInt8(0)) }
  public init(from reader: inout WireReader) throws(WireError) {
    guard try reader.read(UInt8.self) == 0 else { throw reader.invalid("system key") }
  }
}

extension BlockEvents {
  /// Of canonical bytes: what the next block's events and the state name.
  public static func hash(of bytes: [UInt8]) -> Digest { Blake2b.hash(domain: "novation/events/v1", bytes) }
}

/// What the last block did: proves its receipts and events to whoever has a certificate of its height.
public struct BlockRecord: TableRecord {
  public static let table: TableID = TableID(64)

  public var height: Height
  public var receipts: UInt32
  /// `ReceiptTree.root` over the outcomes in the order of execution.
  public var receiptsRoot: Digest
  /// `BlockEvents.hash` of its events, and through it of those of all blocks before.
  public var events: Digest
  /// What the numbers of underlyings in all records and receipts stand for. The list only grows (GOV-4).
  public var underlyings: [UnderlyingTerms]

  public init(
    height: Height, receipts: UInt32, receiptsRoot: Digest, events: Digest, underlyings: [UnderlyingTerms]
  ) {
    self.height = height
    self.receipts = receipts
    self.receiptsRoot = receiptsRoot
    self.events = events
    self.underlyings = underlyings
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(height)
    writer.write(receipts)
    writer.write(receiptsRoot)
    writer.write(events)
    writer.write(underlyings)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    height = try reader.readOrdinal()
    receipts = try reader.read()
    receiptsRoot = try reader.readBytes32()
    events = try reader.readBytes32()
    underlyings = try reader.readArray(limit: 256)
  }
}
