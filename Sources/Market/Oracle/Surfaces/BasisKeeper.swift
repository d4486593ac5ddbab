// Keeps each expiry's basis, and lets it move only a little in a round (BASIS-1, BASIS-3).
//
// A calendar spread has little margin, because real bases move slowly. A reported forward can still jump, since few venues stand
// behind it. So the forward that marks stand on moves with the index, and only trails what the validators report beyond that.
//
// For example, the index stays at 100,000, and a forward of 100,000 is reported as 90,000 for two rounds. The marks use 99,900 and
// 99,800, and are back two rounds later. Had the index fallen to 90,000 as well, they would have used 90,000 at once.
//
// This file has the arithmetic and the table. Forwards.swift says which index a round is measured against.

import ClearingModel
import Ledger
import Primitives
import Wire

struct BasisKeeper: StateTables {
  /// An expiry's round, beside the index of that round.
  struct Report {
    /// The forward is the median of the validators' observations, or the carried one.
    let basis: Basis
    /// Whether neither the expiry's round nor the index is in doubt. Only such a round changes the stored basis.
    let isTrusted: Bool
    /// The market seconds in a round. It is 1, except on a test network with a fast clock.
    let clockRate: Int64
  }

  private struct Tables: StateTables {
    /// By expiry. A shard has none, because its anchor sends it the bounded forwards.
    var bases: Table<FeedKey, BasisRecord> = Table(id: TableID(132), since: 6)

    mutating func list(_ visitor: inout some TableVisitor) {
      let listed = visitor.list(&bases)
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  /// The most that a basis moves in a second of market time, as a share of the index. It moves only if the index has moved by no
  /// more than this either.
  private static let moveMaxPpm: Int64 = 1_000
  /// The largest basis for each second until the settlement window, as a share of the index. That is 3.6 % an hour.
  private static let basisMaxPpmPerSecond: Int64 = 10
  /// The index is rounded down to 0.001 USD and a forward is not, so a cheap coin's basis seems to jump by up to this much.
  private static let roundingErrorMax: Price = 2 * Limits.pricePerLot

  private var tables: Tables = Tables()

  mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  func hasBasis(of key: FeedKey) -> Bool { tables.bases.contains(key) }

  /// The forward of the latest round as it was reported. Nil if the expiry has no basis yet.
  func reportedForward(of key: FeedKey) -> Price? { tables.bases[key]?.reported }

  /// Gives an expiry the basis that its marks have now. Without this, it starts at the basis of its first trusted round.
  mutating func start(_ key: FeedKey, at basis: Basis) {
    tables.bases.put(BasisRecord(trusted: basis, reported: basis.forward), for: key)
  }

  /// Forgets an expiry that has settled or was delisted.
  mutating func drop(_ key: FeedKey) { tables.bases.remove(key) }

  func record(of key: FeedKey) -> BasisRecord? { tables.bases[key] }

  /// The expiry's basis after it has moved towards a report, as far as one round may.
  func next(after report: Report, of key: FeedKey) -> Basis {
    var next = report.basis
    if let last = tables.bases[key] { next.forward = Self.step(from: last, towards: report, expiry: key.expiry) }
    next.forward = Self.converging(next, expiry: key.expiry)
    return next
  }

  /// Stores the `next` basis if the report is trusted, and returns the forward for the marks.
  mutating func advance(to next: Basis, after report: Report, of key: FeedKey) -> Price {
    let reported = report.basis.forward
    // The stored forward does not take up the rounding error, so that error cannot add up over many rounds.
    if let trusted = report.isTrusted ? next : tables.bases[key]?.trusted {
      tables.bases.put(BasisRecord(trusted: trusted, reported: reported), for: key)
    }
    return Self.isWithinRounding(reported, of: next.forward) ? reported : next.forward
  }

  /// The last trusted forward, moved with the index and then towards the reported one (BASIS-1).
  ///
  /// The basis holds still in a round in which the index moves much. An ordinary step can use up the whole stop level, so nothing
  /// may come on top of it. It also holds still if the forward only repeats itself beside a new index, because validators repeat a
  /// feeder's last line for up to 3 s.
  private static func step(from last: BasisRecord, towards report: Report, expiry: Timestamp) -> Price {
    let live = report.basis
    let moved = last.trusted.forward(atIndex: live.index, marketTime: live.marketTime, expiry: expiry)
    let movePpm = moveMaxPpm * report.clockRate
    let isRepeated = live.forward == last.reported && live.index != last.trusted.index
    if isRepeated || hasIndexMoved(from: last.trusted, to: live, beyondPpm: movePpm) { return moved }
    let reach = share(of: live.index, ppm: movePpm)
    return min(moved + reach, max(moved - reach, live.forward))
  }

  /// Limits a basis so that it is gone when the settlement window opens. The marks change over to the index then, and would
  /// otherwise jump by whatever is left (BASIS-3, MARK-1).
  private static func converging(_ basis: Basis, expiry: Timestamp) -> Price {
    let secondsLeft = max(0, expiry - Limits.settlementWindow - basis.marketTime) / Duration64.second
    let basisMax = share(of: basis.index, ppm: secondsLeft * basisMaxPpmPerSecond)
    return min(basis.index + basisMax, max(basis.index - basisMax, basis.forward))
  }

  static func isWithinRounding(_ reported: Price, of forward: Price) -> Bool {
    abs(reported - forward) <= roundingErrorMax
  }

  /// Whether the index has moved by more than a share of itself. One unit of its rounding does not count.
  static func hasIndexMoved(from earlier: Basis, to later: Basis, beyondPpm: Int64) -> Bool {
    abs(later.index - earlier.index) > share(of: earlier.index, ppm: beyondPpm) + Limits.pricePerLot
  }

  /// Rounded down, and at most the highest price.
  private static func share(of price: Price, ppm: Int64) -> Price {
    Price(min(Int128(Limits.maxPrice), Int128(price) * Int128(ppm) / Int128(Units.onePpm)))
  }
}

struct BasisRecord: TableRecord {
  /// The index and the bounded forward of the latest round that was not in doubt.
  let trusted: Basis
  /// The forward of the latest round, before it was bounded.
  let reported: Price

  func encode(to writer: inout WireWriter) {
    writer.write(trusted.marketTime)
    writer.write(trusted.index)
    writer.write(trusted.forward)
    writer.write(reported)
  }
}

extension BasisRecord {
  init(from reader: inout WireReader) throws(WireError) {
    trusted = Basis(marketTime: try reader.read(), index: try reader.read(), forward: try reader.read())
    reported = try reader.read()
  }
}
