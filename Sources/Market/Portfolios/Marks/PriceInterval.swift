// The prices between the scenarios, at which the margin's floor looks for losses (MARGIN-1).
//
// Purpose. The moves of the grid are a quarter of the price range apart. Near expiry, a long option with a strike
// between two of them hides a loss from every scenario. So the margin is at least the worst loss on a finer grid.
//
// Terms. An *interval* is the stretch of forwards between two neighbouring moves, at one *level*, which is an
// assumption about volatility and time. Each interval is cut into eight equal *steps*, and the nine ends of those are
// its *nodes*. A contract's *band* in an interval is what a long and a short lot count for at each node.
// ValueCurve.swift computes it.
//
// Example. With a forward of 100,000 and a range of 18 %, the lowest interval runs from 82,000 to 86,500, and its nodes
// are 562.50 apart.

public import Primitives

public struct PriceInterval: Hashable, Sendable {
  enum Level: UInt8, Sendable {
    /// Today, with volatility lowered, unchanged or raised as in the grid.
    case down, unchanged, up
    /// One day later, at unchanged volatility.
    case tomorrow
    /// Any time from an expiry within the day until tomorrow. Short options that outlive the day may not have decayed
    /// by then, so they keep today's value.
    case fromExpiry
    /// The same with several expiries within the day. No option need have decayed, so all short ones keep today's
    /// value.
    case fromNow
  }

  /// The number of intervals of one level, which together cover the price range.
  static var count: Int { 8 }
  /// The number of steps in an interval.
  static var steps: Int { 8 }
  /// The number of intervals of all six levels.
  static var total: Int { 48 }

  let level: Level
  /// Its position within the level, from 0 at the lowest prices.
  let number: UInt8

  /// Its position among the intervals of all levels, below `total`.
  var index: Int { Int(level.rawValue) * Self.count + Int(number) }

  /// The scenarios at its ends. For the levels in which time passes, those of unchanged volatility stand in.
  public var slots: (low: Int, high: Int) {
    let volatilityOffset =
      switch level {
      case .down: 0
      case .unchanged, .tomorrow, .fromExpiry, .fromNow: 1
      case .up: 2
      }
    let low = ScenarioSlot.gridLevels * Int(number) + volatilityOffset
    return (low, low + ScenarioSlot.gridLevels)
  }

  /// The intervals that count for a portfolio whose options have so many expiries within a day. They are those of
  /// today's three levels, and then those of the one later level that suits the portfolio.
  public static func all(expiring: Int) -> [PriceInterval] { byExpiries[min(expiring, 2)] }

  private static let byExpiries: [[PriceInterval]] = [Level.tomorrow, .fromExpiry, .fromNow].map { laterLevel in
    intervals(of: [.down, .unchanged, .up, laterLevel])
  }

  /// The intervals that the stop level covers (STOP-1), as one bit for each position in `all`. They are the two next to
  /// the present price, at unchanged volatility today (bits 11 and 12) and at the later level (bits 27 and 28).
  static var nearby: UInt64 { 0x1800_1800 }

  /// The two intervals within which a forward moves by itself, from a quarter of the range down to a quarter up (Z1).
  static let ofBasis: [PriceInterval] = Array(intervals(of: [.unchanged])[3...4])

  private static func intervals(of levels: [Level]) -> [PriceInterval] {
    levels.flatMap { level in (0..<count).map { PriceInterval(level: level, number: UInt8($0)) } }
  }
}

/// What a long and a short lot of a contract count for at the nodes of an interval.
public struct ValueBand: Sendable {
  /// The nine nodes twice, because a long option has two lower bounds, and a portfolio takes the better in each
  /// interval. The first is within a quarter of a step of the option's value. The second is never negative, so that
  /// worthless options cost no margin.
  public typealias Nodes = InlineArray<18, Amount>

  /// The number of values in `Nodes`.
  static var count: Int { 18 }

  /// Straight lines between these values never lie above a lot's value.
  public var long: Nodes = Nodes(repeating: 0)
  /// Straight lines between these values never lie below a lot's value. Both halves are the same.
  public var short: Nodes = Nodes(repeating: 0)
}
