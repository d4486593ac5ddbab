// The sum of all outages (PERIOD-2), for records that hold their deadlines in running time.

public import Ledger
public import Primitives
public import Wire

/// The one record of its table. It exists from the first swap, link or shard action on.
public struct RunningClock: TableRecord {
  public static let table: TableID = TableID(80)

  /// The chain that last wrote the record. It differs from the network's after a resumption.
  public var chain: Digest
  /// Block time that has not counted.
  public private(set) var paused: Timestamp

  public init(chain: Digest) {
    self.chain = chain
    paused = 0
  }

  public func runningTime(at blockTime: Timestamp) -> Timestamp { blockTime &- paused }

  public mutating func pause(for outage: Timestamp) { paused = paused.saturatingAdding(outage) }

  public func encode(to writer: inout WireWriter) {
    writer.write(chain)
    writer.write(paused)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    chain = try reader.readBytes32()
    paused = try reader.read()
  }
}
