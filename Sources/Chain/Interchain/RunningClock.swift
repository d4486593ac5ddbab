// Running time: block time that advances by at most two seconds a block.

public import Ledger
public import Primitives
public import Wire

/// The one record of its table. It exists from the first swap, link or shard action on.
public struct RunningClock: TableRecord {
  public static let table: TableID = TableID(80)
  public static let stepMax: Timestamp = 2 * Duration64.second

  /// The chain that last wrote the record. It differs from the network's after a resumption.
  public var chain: Digest
  /// Block time that has not counted.
  public private(set) var paused: Timestamp

  public init(chain: Digest) {
    self.chain = chain
    paused = 0
  }

  public func runningTime(at blockTime: Timestamp) -> Timestamp { blockTime &- paused }

  /// Counts the time between two consecutive blocks.
  public mutating func advance(by elapsed: Timestamp) {
    paused = paused.saturatingAdding(max(0, elapsed - Self.stepMax))
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(chain)
    writer.write(paused)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    chain = try reader.readBytes32()
    paused = try reader.read()
  }
}
