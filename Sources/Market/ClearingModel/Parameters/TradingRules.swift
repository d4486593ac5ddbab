// The venue's rules of matching, price bands and call auctions.

public import Primitives
public import Wire

/// Widths are in parts per million: a band around the mark is the larger of a share of the mark and a share of the
/// index; a width of 0 and 0 is no band. An auction of length 0 does not take place.
public struct TradingRules: Hashable, Sendable {
  /// How far beyond the mark an order may be priced, in ppm of the mark. No limit if this and the next are 0 (B1).
  public var limitOfMark: Int64 = 0
  /// The same, in ppm of the index; the larger width applies.
  public var limitOfIndex: Int64 = 0
  /// How far from the mark the book may trade, in ppm of the mark. No band if this and the next are 0 (B2).
  public var bandOfMark: Int64 = 0
  /// The same, in ppm of the index; the larger width applies.
  public var bandOfIndex: Int64 = 0
  /// Order price limit for options, in ppm of annual volatility; 0 uses the general limit (B3, BAND-1).
  public var limitOfVolatility: Int64 = 0
  /// Trading band for options, in ppm of annual volatility; 0 uses the general band (B3, BAND-1).
  public var bandOfVolatility: Int64 = 0
  /// Length of an opening auction, at most an hour of real time; 0 disables it (PHASE-4).
  public var openingAuction: Timestamp = 0
  /// Length of a volatility auction, at most an hour of real time; 0 disables it.
  public var volatilityAuction: Timestamp = 0
  /// Length of the auction after a price outage, at most an hour of real time; 0 disables it.
  public var outageAuction: Timestamp = 0
  /// Fraction of an incoming order that goes to the oldest order at a price; 1000000 is pure time priority (M1).
  public var firstShare: Int64 = 1_000_000
  /// Smaller pro-rata allocations go by time (M3).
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
