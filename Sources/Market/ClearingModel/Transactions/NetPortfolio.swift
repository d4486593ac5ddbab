// LINK-6: positions and cash that move as one portfolio, whose value does not depend on either house's marks.

public import Primitives
public import Wire

public struct NetPortfolio: Hashable, Sendable, WireCodable {
  /// Signed lots, ascending by instrument.
  public var positions: [MovedPosition]
  /// Cash less the entry values of the futures.
  public var netCash: Amount

  public init(positions: [MovedPosition], netCash: Amount) {
    self.positions = positions
    self.netCash = netCash
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(positions)
    writer.write(netCash)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    positions = try reader.readArray(limit: Limits.maxMovedPositions)
    netCash = try reader.read()
  }
}
