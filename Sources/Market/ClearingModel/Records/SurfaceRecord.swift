// An expiry's SVI slice under version 1 (Y1 to Y3), and the faults of a surface.

public import Ledger
public import Pricing
public import Wire

/// The check that the volatilities of a round failed.
public enum SurfaceFault: UInt8, Sendable, WireByte {
  case none = 0
  /// Version 1: no SVI slice comes near them.
  case shape = 1
  /// Wings that rise too steeply, or no variance.
  case wings = 2
  /// A butterfly would have a negative price.
  case butterfly = 3
  /// Less variance than the expiry before.
  case calendar = 4
  /// Too far from the last slice, and no second round has confirmed it yet.
  case jump = 5
}

/// The surface of one expiry under version 1.
public struct SurfaceRecord: TableRecord, Hashable {
  /// The newest that was accepted; its variances are those of the time that was left then.
  public package(set) var slice = SVISlice(flatTotalVolatility: 0)
  /// That time, in nanoseconds of market time; 0 before the first slice.
  public package(set) var reference: Int64 = 0
  public package(set) var round: Round = 0
  /// What was wrong with the latest round: the expiry is degraded (Y4).
  public package(set) var fault = SurfaceFault.none
  /// The middle volatility that waits for a second round, in 1e-6; 0 for none.
  public package(set) var jump: Int64 = 0

  package init() {}

  public func encode(to writer: inout WireWriter) {
    for value in [slice.a, slice.b, slice.rho, slice.m, slice.sigma, reference] { writer.write(value) }
    writer.write(round)
    writer.write(fault)
    writer.write(jump)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    slice = SVISlice(
      a: try reader.read(), b: try reader.read(), rho: try reader.read(), m: try reader.read(),
      sigma: try reader.read())
    reference = try reader.read()
    round = try reader.readOrdinal()
    fault = try SurfaceFault(from: &reader)
    jump = try reader.read()
  }

  public var isKnown: Bool { reference > 0 }

  /// The volatility a year in 1e-9 at ln(K/F) in Q56, with `left` nanoseconds to the expiry; at most 10,000 %.
  package func volatility(_ logMoneyness: Int64, left: Int64) -> Int64 {
    let total = slice.totalVolatility(logMoneyness: logMoneyness, nanoseconds: left, reference: reference)
    return min(Black76.volatility(totalVolatility: total, nanoseconds: left) ?? 0, 100 * Black76.volatilityUnit)
  }
}
