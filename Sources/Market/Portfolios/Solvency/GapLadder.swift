// GAP-1: what positions lose in a gap, now or once their earlier expiries are gone.

import Primitives

/// At four falls and then four rises.
struct GapLosses: Sendable {
  var points: InlineArray<8, Amount> = InlineArray(repeating: 0)

  var swing: Amount { points.indices.reduce(0) { max($0, abs(points[$1])) } }

  /// The greatest loss in each direction, or zero.
  @inline(__always) fileprivate var worst: GapAmounts {
    var worst = GapAmounts()
    for point in 0..<4 {
      worst.fall = max(worst.fall, points[point])
      worst.rise = max(worst.rise, points[point + 4])
    }
    return worst
  }

  @inline(__always) fileprivate mutating func add(_ other: GapLosses, times lots: Quantity) {
    for point in 0..<8 { points[point] &+= lots &* other.points[point] }
  }
}

struct GapLadder: Sendable {
  /// The latest first.
  private var rungs: [(expiry: Timestamp, losses: GapLosses)] = []

  mutating func add(_ losses: GapLosses, times lots: Quantity, expiry: Timestamp) {
    let index = rungs.partitionPoint { $0.expiry > expiry }
    if index == rungs.count || rungs[index].expiry != expiry { rungs.insert((expiry, GapLosses()), at: index) }
    rungs[index].losses.add(losses, times: lots)
  }

  /// No expiry hedges a later one, or a hedge that costs nothing for an hour would carry any position past the allowance.
  var worst: GapAmounts {
    var (sum, worst) = (GapLosses(), GapAmounts())
    for rung in rungs {
      sum.add(rung.losses, times: 1)
      let remaining = sum.worst
      worst.fall = max(worst.fall, remaining.fall)
      worst.rise = max(worst.rise, remaining.rise)
    }
    return worst
  }

  /// What a gap would cost now, when every expiry still hedges the others (GAP-5).
  var present: GapAmounts {
    var sum = GapLosses()
    for rung in rungs { sum.add(rung.losses, times: 1) }
    return sum.worst
  }
}
