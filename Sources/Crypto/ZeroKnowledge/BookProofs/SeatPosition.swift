// The values that a seat's commitments hide (ZK-2).

public import Primitives
public import Wire

/// Trading cash, and the long and short lots in each series of the term. Deposits and withdrawals are public and not part of it.
public struct SeatPosition: Hashable, Sendable {
  /// In 1e-6 USD. Premiums and the entry values of futures are included.
  public var cash: Int128
  public var long: [Quantity]
  public var short: [Quantity]

  public init(cash: Int128, long: [Quantity], short: [Quantity]) {
    self.cash = cash
    self.long = long
    self.short = short
  }

  /// From signed lots, with one side of each series empty.
  public init(cash: Int128, net: [Quantity]) {
    self.init(cash: cash, long: net.map { max($0, 0) }, short: net.map { Quantity(clamping: min($0, 0).magnitude) })
  }

  public static func flat(series: Int, cash: Int128 = 0) -> Self {
    Self(cash: cash, net: [Quantity](repeating: 0, count: series))
  }

  /// Long less short lots. Exact unless a side is negative.
  public var net: [Quantity] { zip(long, short).map { $0 &- $1 } }

  public var isFlat: Bool { (long + short).allSatisfy { $0 == 0 } }

  public var isWithinLimits: Bool {
    long.count == short.count && long.count <= BookProofLimits.series
      && cash.magnitude < BookProofLimits.cash.magnitude
      && (long + short).allSatisfy { (0..<BookProofLimits.lots).contains($0) }
  }

  /// Cash plus the net lots at these marks or payoffs. Nil if the counts differ or the sum overflows.
  public func value(at pricesPerLot: [Amount]) -> Int128? {
    guard has(series: pricesPerLot.count) else { return nil }
    var total: Int128 = cash
    for (series, price) in pricesPerLot.enumerated() {
      let lots: Int128 = Int128(long[series]) - Int128(short[series])
      guard let value = lots.multiplied(by: Int128(price)), let sum = total.adding(value) else { return nil }
      total = sum
    }
    return total
  }

  func has(series: Int) -> Bool { long.count == series && short.count == series }

  /// Cash, long lots, short lots: the order of commitments, blindings and coefficients throughout this module.
  var values: [Int128] { [cash] + (long + short).map { Int128($0) } }
}

extension SeatPosition: WireCodable {
  public func encode(to writer: inout WireWriter) {
    writer.write(cash)
    writer.write(integers: long)
    writer.write(integers: short)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    self.init(cash: try reader.read(), long: try reader.readSeriesIntegers(), short: try reader.readSeriesIntegers())
    guard isWithinLimits else { throw reader.invalid("seat position") }
  }
}
