// What a shard knows of its link to the anchor.

public import Ledger
public import Primitives
public import Wire

public struct HomeRecord: TableRecord {
  /// The number of the next message.
  public package(set) var messagesExecuted: UInt64 = 0
  /// `PriceBulletin.height` of the newest bulletin, and the anchor's time in the certificate that brought it.
  public package(set) var bulletinHeight: Height = 0
  public package(set) var anchorTime: Timestamp = 0
  /// The sums of all deposits and of all that owners have sent home. The second never exceeds the first.
  public package(set) var received: Amount = 0
  public package(set) var sentHome: Amount = 0
  /// The last of the executed messages, which take effect at the end of the block. Empty between blocks.
  package var pending: [HomeMessage] = []

  public init() {}

  public func encode(to writer: inout WireWriter) {
    writer.write(messagesExecuted)
    writer.write(bulletinHeight)
    writer.write(anchorTime)
    writer.write(received)
    writer.write(sentHome)
    writer.write(pending)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    messagesExecuted = try reader.readOrdinal()
    bulletinHeight = try reader.readOrdinal()
    anchorTime = try reader.read()
    received = try reader.read()
    sentHome = try reader.read()
    pending = try reader.readArray(limit: ShardLimits.messagesPerBlockMax)
  }
}
