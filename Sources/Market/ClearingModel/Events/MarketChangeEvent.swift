// What became of a quorum's decision about the market (GOV-2).

public import Governance
public import Primitives
public import Wire

public struct MarketChangeEvent: Hashable, Sendable, WireCodable {
  public enum State: UInt8, Sendable, WireByte {
    /// Its notice has begun.
    case announced = 0
    case inForce = 1
    /// It no longer fitted when its turn came, and nothing has changed.
    case refused = 2
  }

  /// Zero on a shard that follows its anchor.
  public let id: ChangeID
  public let state: State
  /// Real time: the end of the notice, or else the block's.
  public let from: Timestamp
  public let change: MarketChange

  public init(_ id: ChangeID, _ state: State, from: Timestamp, change: MarketChange) {
    (self.id, self.state, self.from, self.change) = (id, state, from, change)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(id)
    writer.write(state)
    writer.write(from)
    writer.write(change)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(
      try reader.read(), try State(from: &reader), from: try reader.read(), change: try MarketChange(from: &reader))
  }
}
