// In version 6 a gap needed both feeds. If the index moved by more than 4 % and the reported forward did not follow, the expiry kept
// its last trusted forward and was in doubt, for up to a minute at a time.

import ClearingModel
import Ledger
import Portfolios
import Primitives

extension EarlierRules {
  /// A move of the index beyond this share is a gap. Up to it, the stop level covers a step (STOP-1).
  private static let ordinaryMoveMaxPpm: Int64 = 40_000
  /// For so many rounds a forward can contradict a gap of the index. After that the index prevails, as it does at settlement.
  private static let contradictionMaxRounds: Int64 = 60

  /// Gives a record its bounded forward, or the last trusted one and no confidence if the report contradicts a gap.
  static func follow(
    _ report: BasisKeeper.Report, of key: FeedKey, into record: inout FeedRecord, in bases: inout BasisKeeper
  ) {
    var next = bases.next(after: report, of: key)
    if let last = bases.record(of: key), hasIndexGappedAlone(report.basis, since: last, movedForward: next.forward) {
      if contradictsGap(report, since: last.trusted, movedForward: next.forward) {
        _ = bases.advance(to: last.trusted, after: report, of: key)
        record.price = last.trusted.forward
        record.confidence = 0
        return
      }
      next.forward = stopping(next, atReported: report.basis.forward, from: last.trusted)
    }
    record.price = bases.advance(to: next, after: report, of: key)
  }

  /// Whether the index has gapped, and the reported forward has made less than half of that move since the round before.
  private static func hasIndexGappedAlone(_ live: Basis, since last: BasisRecord, movedForward: Price) -> Bool {
    let (gap, reportedMove) = (movedForward - last.trusted.forward, live.forward - last.reported)
    return BasisKeeper.hasIndexMoved(from: last.trusted, to: live, beyondPpm: ordinaryMoveMaxPpm)
      && abs(reportedMove) < abs(reportedMove - gap) && !BasisKeeper.isWithinRounding(live.forward, of: movedForward)
  }

  /// Whether a gap is recent, and the reported forward is nearer to the trusted one than to where the gap takes that.
  private static func contradictsGap(_ report: BasisKeeper.Report, since trusted: Basis, movedForward: Price) -> Bool {
    let live = report.basis
    let isRecent =
      live.marketTime - trusted.marketTime <= contradictionMaxRounds * report.clockRate * Limits.roundLength
    return isRecent && abs(live.forward - trusted.forward) < abs(live.forward - movedForward)
  }

  /// Cuts a gap short at the reported forward, as far as that makes the basis smaller. While an index is late or wrong, the basis
  /// takes up its error. The marks would make that move a second time when the index catches up.
  private static func stopping(_ moved: Basis, atReported reported: Price, from trusted: Basis) -> Price {
    let withSmallerBasis = nearest(to: reported, between: moved.index, and: moved.forward)
    return nearest(to: withSmallerBasis, between: trusted.forward, and: moved.forward)
  }

  private static func nearest(to price: Price, between one: Price, and other: Price) -> Price {
    min(max(one, other), max(min(one, other), price))
  }
}
