// ZK-4: positions and cash that move between a member and its pool.

public import ClearingModel
public import Primitives
public import Wire

public struct PoolTransfer: Hashable, Sendable, WireCodable {
  public static let none: PoolTransfer = PoolTransfer(positions: [], cash: 0)

  /// Signed lots that the pool buys from the member at the marks, ascending by instrument.
  public var positions: [MovedPosition]
  /// From the member to the pool. Only a batch may make it negative, which is the member's withdrawal.
  public var cash: Amount

  public init(positions: [MovedPosition], cash: Amount) {
    self.positions = positions
    self.cash = cash
  }

  public var isWellFormed: Bool {
    cash.magnitude <= Limits.maxTransfer.magnitude
      && positions.allSatisfy { $0.quantity != 0 && $0.quantity.magnitude <= Limits.maxAccountLots.magnitude }
      && zip(positions, positions.dropFirst()).allSatisfy { $0.instrument < $1.instrument }
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(positions)
    writer.write(cash)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(positions: try reader.readArray(limit: BookLimits.series), cash: try reader.read())
  }
}
