// One underlying's snapshots, and what is wrong with them. No other underlying's rows can fill its gaps.

import Clearing
import OptionChains
import Platform
import Primitives

struct PriceHistory {
  struct Point {
    let time: Timestamp
    let index: Double
    /// Ascending, and all of underlying 0.
    var expiries: [RecordedExpiry]
    /// How long the index, or every forward, has been unchanged.
    var age: Int64 = 0

    var snapshot: MarketSnapshot { MarketSnapshot(time: time, index: [index], expiries: expiries) }
  }

  /// The lengths of window that count as a day.
  static let day: ClosedRange<Int64> = (21 * Duration64.hour)...(27 * Duration64.hour)
  /// Older prices could leave less than the shortest `day` of a window.
  private static let ageMax: Int64 = Duration64.day - day.lowerBound

  let symbol: String
  private(set) var points: [Point] = []
  private(set) var notes: [String] = []

  init(_ recording: Recording, underlying: Int) {
    symbol = recording.symbols[underlying]
    var split: [Timestamp] = []
    for snapshot in recording.snapshots {
      guard let index = snapshot.index[underlying] else { continue }
      var expiries = snapshot.expiries.filter { $0.underlying == underlying }
      for place in expiries.indices { expiries[place].underlying = 0 }
      let new = expiries.filter { one in points.last?.expiries.contains { $0.expiry == one.expiry } != true }
      // A recorder may give each expiry of a chain a time of its own.
      let reach = new.count == expiries.count && !new.isEmpty ? Duration64.minute : 1
      if let last = points.last, snapshot.time - last.time < reach {
        if new.count < expiries.count { split.append(last.time) }
        points[points.count - 1].expiries = (last.expiries + new).sorted { $0.expiry < $1.expiry }
      } else {
        points.append(Point(time: snapshot.time, index: index, expiries: expiries))
      }
    }
    note(split, "used only the first of an expiry's rows, which lie far apart in the files,")
    findRepeats()
    dropFrozenExpiries()
  }

  /// Where snapshots are over 27 hours apart, or far more than is usual here. The recording spans `whole`.
  func gaps(within whole: ClosedRange<Timestamp>) -> [BacktestReport.Gap] {
    guard let first = points.first, let last = points.last else { return [] }
    let steps = zip(points, points.dropFirst()).map {
      (span: $0.time...$1.time, move: Optional($1.index / $0.index - 1))
    }
    let lengths = steps.map { $0.span.upperBound - $0.span.lowerBound }
    func longest(near place: Int) -> Int64 {
      let usual = lengths.prefix(place + 11).suffix(21).sorted().quantile(perMille: 500) ?? 0
      return min(Self.day.upperBound, max(usual / 4 * 7, 10 * Duration64.minute))
    }
    let inner = steps.indices.filter { lengths[$0] > longest(near: $0) }.map { steps[$0] }
    func edge(_ from: Timestamp, _ to: Timestamp, near place: Int) -> [BacktestReport.Gap] {
      to - from > longest(near: place) / 2 ? [BacktestReport.Gap(symbol, from...to, move: nil)] : []
    }
    return edge(whole.lowerBound, first.time, near: 0)
      + inner.map { BacktestReport.Gap(symbol, $0.span, move: $0.move) }
      + edge(last.time, whole.upperBound, near: steps.count)
  }

  /// The first snapshot 24 to 27 hours later, or else the last before those, or else the first after them.
  func windowEnd(from place: Int) -> Timestamp {
    let start = points[place].time
    let later = points[(place + 1)...].prefix { $0.time - start <= Self.day.upperBound }
    return (later.first { $0.time - start >= Duration64.day } ?? later.last ?? points[place + 1]).time
  }

  /// Whether prices are unchanged throughout the window, or too old at one of its snapshots.
  func isFrozen(from place: Int, to end: Timestamp) -> Bool {
    points[place...].prefix { $0.time <= end }.contains {
      $0.age > Self.ageMax || $0.time == end && $0.age >= end - points[place].time
    }
  }

  /// Where trials open: every 50 minutes, before a gap of over 27 hours, and at each new high or low by 2 % in between.
  var openings: Set<Int> {
    let spacing = 50 * Duration64.minute
    var (due, low, high): (Timestamp, Double, Double) = (.min, 0, 0)
    var places: Set<Int> = []
    for (place, point) in points.dropLast().enumerated() {
      if point.time >= due {
        (due, low, high) = (point.time + spacing, point.index, point.index)
      } else if point.index < low * 0.98 || point.index > high * 1.02
        || points[place + 1].time - point.time > Self.day.upperBound
      {
        (low, high) = (min(low, point.index), max(high, point.index))
      } else {
        continue
      }
      places.insert(place)
    }
    return places
  }

  /// Chains hold no settlement prices. For an expiry between this snapshot and the one before, this is the interpolated
  /// index, and then the index at both, unless one is within a settlement window of the expiry.
  func settlementPrices(of expiry: Timestamp, before place: Int) -> [Double] {
    let (from, to) = (points[place - 1], points[place])
    let share = Double(expiry - from.time) / Double(to.time - from.time)
    let likely = from.index + (to.index - from.index) * share
    let isKnown = min(expiry - from.time, to.time - expiry) <= Limits.settlementWindow
    return isKnown ? [likely] : [likely, from.index, to.index]
  }

  private mutating func findRepeats() {
    var sameVolatilities: [Timestamp] = []
    for place in points.indices.dropFirst() {
      let (last, point) = (points[place - 1], points[place])
      let pairs = point.expiries.compactMap { new in last.expiries.first { $0.expiry == new.expiry }.map { ($0, new) } }
      if point.index == last.index || !pairs.isEmpty && pairs.allSatisfy({ $0.forward == $1.forward }) {
        points[place].age = last.age + (point.time - last.time)
      } else if !pairs.isEmpty, pairs.allSatisfy({ $0.volatilitySum != nil && $0.volatilitySum == $1.volatilitySum }) {
        sameVolatilities.append(point.time)
      }
    }
    note(points.filter { $0.age > 0 }.map(\.time), "the index or every forward is unchanged, as with a stale feed,")
    note(sameVolatilities, "every volatility is unchanged, which overstates options' coverage if they were stale,")
  }

  /// A forward that stands still while the index moves by 2 % is no quote.
  private mutating func dropFrozenExpiries() {
    var changes: [Timestamp: (forward: Double, index: Double)] = [:]
    var times: [Timestamp] = []
    for (place, point) in points.enumerated() {
      points[place].expiries = point.expiries.filter {
        if let last = changes[$0.expiry], last.forward == $0.forward { return abs(point.index / last.index - 1) < 0.02 }
        changes[$0.expiry] = ($0.forward, point.index)
        return true
      }
      if points[place].expiries.count < point.expiries.count { times.append(point.time) }
    }
    note(times, "left out stale forwards, which stood still while the index moved,")
  }

  private mutating func note(_ times: [Timestamp], _ text: String) {
    guard let first = times.first else { return }
    notes.append("\(symbol): \(text) in \(counted(times.count, "snapshot")), first at \(ISO8601.format(first))")
  }
}
