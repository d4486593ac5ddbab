// The venue's rules of matching, price bands and call auctions.

public import Primitives
public import Wire

/// Widths are in parts per million: a band around the mark is the larger of a share of the mark and a share of the
/// index; a width of 0 and 0 is no band. An auction of length 0 does not take place.
public struct TradingRules: Hashable, Sendable {
  /// B1: how far beyond the mark an order may be priced against its owner.
  public var limitOfMark: Int64 = 0
  public var limitOfIndex: Int64 = 0
  /// B2: how far from the mark a trade of the book may happen.
  public var bandOfMark: Int64 = 0
  public var bandOfIndex: Int64 = 0
  /// B3: the same two widths for options, in volatility a year; 0: as for everything else.
  public var limitOfVolatility: Int64 = 0
  public var bandOfVolatility: Int64 = 0
  /// Real time that call auctions last: of a new instrument, after a trade beyond the band, after an outage of prices.
  public var openingAuction: Timestamp = 0
  public var volatilityAuction: Timestamp = 0
  public var outageAuction: Timestamp = 0
  /// M1: of an arriving order, the part in 1e-6 that the first order at a price gets, the others the rest in proportion;
  /// all of it: orders trade by time alone.
  public var firstShare: Int64 = 1_000_000
  /// M3: lots; smaller parts go by time.
  public var leastAllocation: Quantity = 0

  public init() {}

  private var widths: [Int64] {
    [limitOfMark, limitOfIndex, bandOfMark, bandOfIndex, limitOfVolatility, bandOfVolatility]
  }
  private var spans: [Timestamp] { [openingAuction, volatilityAuction, outageAuction] }

  /// What is wrong with them, as a sentence; nil if nothing is.
  package func fault() -> String? {
    if !widths.allSatisfy({ (0...10_000_000).contains($0) }) {
      return "trading: a price band must be 0 to 10000000 ppm"
    }
    if !spans.allSatisfy({ (0...Limits.maxAuction).contains($0) }) {
      return "trading: an auction must last 0 to 1 hour"
    }
    if !(0...1_000_000).contains(firstShare) {
      return "trading: the first order's share must be 0 to 1000000 ppm, not \(firstShare)"
    }
    if !(0...Limits.maxOrderQuantity).contains(leastAllocation) {
      return "trading: the minimum allocation must be 0 to \(Limits.maxOrderQuantity) lots, not \(leastAllocation)"
    }
    return nil
  }
}

extension TradingRules: WireCodable {
  public func encode(to writer: inout WireWriter) {
    for value in widths + spans + [firstShare, leastAllocation] { writer.write(value) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    limitOfMark = try reader.read()
    limitOfIndex = try reader.read()
    bandOfMark = try reader.read()
    bandOfIndex = try reader.read()
    limitOfVolatility = try reader.read()
    bandOfVolatility = try reader.read()
    openingAuction = try reader.read()
    volatilityAuction = try reader.read()
    outageAuction = try reader.read()
    firstShare = try reader.read()
    leastAllocation = try reader.read()
  }
}
