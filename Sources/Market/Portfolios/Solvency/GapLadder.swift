// What positions lose in a gap, now or once their earlier expiries are gone (GAP-1).
//
// A put that expires in an hour costs almost nothing, and would hide the risk of any future for that hour. So the losses
// are kept by expiry, as the rungs of a ladder, and the worst result of dropping the earliest rungs counts.
//
// Every forward moves by the same amount. If each moved by a share of itself, a roll to a higher forward would add to
// the gap loss, and a full allowance would refuse it (GAP-6).

import Primitives

/// The losses at the moves of a gap, which are 5, 6, 7 and 8 twenty-fourths of the price. A gain is a negative loss.
struct GapLosses: Sendable {
  /// A ratio spread could hide its risk from a single move, so each direction has several.
  @inline(__always) private static var movesPerDirection: Int { 4 }

  /// The losses at the falls, and then at the rises.
  var points: InlineArray<8, Amount> = InlineArray(repeating: 0)

  /// The largest change of value at any of the moves, whether it is a gain or a loss.
  var swing: Amount { points.indices.reduce(0) { max($0, abs(points[$1])) } }

  /// The greatest loss in each direction, or zero.
  @inline(__always) fileprivate var worst: GapAmounts {
    var worst = GapAmounts()
    for point in 0..<Self.movesPerDirection {
      worst.fall = max(worst.fall, points[point])
      worst.rise = max(worst.rise, points[point + Self.movesPerDirection])
    }
    return worst
  }

  /// The greatest sum of the losses at a fall and at the rise of the same size, or zero.
  @inline(__always) fileprivate var twoWay: Amount {
    var worst: Amount = 0
    for point in 0..<Self.movesPerDirection {
      worst = max(worst, points[point].saturatingAdding(points[point + Self.movesPerDirection]))
    }
    return worst
  }

  @inline(__always) fileprivate mutating func add(_ other: GapLosses, times lots: Quantity) {
    for point in 0..<2 * Self.movesPerDirection { points[point] &+= lots &* other.points[point] }
  }
}

/// The gap losses of one account in one underlying, by expiry.
struct GapLadder: Sendable {
  /// One rung for each expiry, the latest first.
  private var rungs: [(expiry: Timestamp, losses: GapLosses)] = []

  /// Adds signed lots of a contract, given the losses of one long lot.
  mutating func add(_ losses: GapLosses, times lots: Quantity, expiry: Timestamp) {
    let index = rungs.partitionPoint { $0.expiry > expiry }
    if index == rungs.count || rungs[index].expiry != expiry { rungs.insert((expiry, GapLosses()), at: index) }
    rungs[index].losses.add(losses, times: lots)
  }

  /// The worst losses of the last expiry alone, of the last two together, and so on up to all of them.
  var worst: GapAmounts {
    var sum = GapLosses()
    var worst = GapAmounts()
    for rung in rungs {
      sum.add(rung.losses, times: 1)
      let remaining = sum.worst
      worst.fall = max(worst.fall, remaining.fall)
      worst.rise = max(worst.rise, remaining.rise)
    }
    return worst
  }

  /// The worst two-way loss of the same sets of expiries. It is zero for futures, which gain one way what they lose the
  /// other way, and large for a sold straddle.
  var twoWay: Amount {
    var sum = GapLosses()
    var worst: Amount = 0
    for rung in rungs {
      sum.add(rung.losses, times: 1)
      worst = max(worst, sum.twoWay)
    }
    return worst
  }

  /// What a gap would cost now, when every expiry still hedges the others. Only version 5 asks for it (GAP-5).
  var present: GapAmounts {
    var sum = GapLosses()
    for rung in rungs { sum.add(rung.losses, times: 1) }
    return sum.worst
  }
}
