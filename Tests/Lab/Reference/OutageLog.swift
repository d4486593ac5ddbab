// One underlying's gaps and add-on rate: DSR-5, DSR-6 and DSR-8. It keeps every day for ever, and applies the window when it
// is read.

package import Clearing
import Primitives

package struct OutageLog {
  static let day: Round = 86_400
  static let deadlines: [Round] = [1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024, 2_048]

  /// The first and the last counted round.
  let first: Round
  package var last: Round
  var witnesses: [PublicKey] = []
  /// Late seconds by deadline and day.
  private var late: [Round: [Round: UInt64]] = [:]
  /// In ppm.
  package var rate: Int64 = 0
  var announced: Int64 = 0
  var nextAt: Timestamp
  /// Z4's range at the start of the record and at every review since.
  var ranges: [Int64]

  init(round: Round, nextAt: Timestamp, range: Int64) {
    (first, last) = (round, round)
    self.nextAt = nextAt
    ranges = [range]
  }

  /// Ends the gap at this round.
  mutating func count(_ round: Round) {
    for deadline in Self.deadlines {
      var second: Round = last
      while second + deadline < round {
        let day: Round = second / Self.day
        let end: Round = min(round - deadline, (day + 1) * Self.day)
        late[deadline, default: [:]][day, default: 0] += end - second
        second = end
      }
    }
    last = round
    witnesses = []
  }

  private var window: ClosedRange<Round> { max(last / Self.day, 29) - 29...last / Self.day }

  func lateSeconds(_ deadline: Round) -> UInt64 {
    let days: [Round: UInt64] = late[deadline] ?? [:]
    return window.reduce(0) { $0 + (days[$1] ?? 0) }
  }

  var observedSeconds: UInt64 { last - max(first, window.lowerBound * Self.day) }

  /// DSR-6.
  var horizon: Round { Self.deadlines.first { lateSeconds($0) <= 2_592 } ?? 2_048 }

  /// DSR-7, before the maximum is applied.
  var target: Int64 {
    func root(_ seconds: Round) -> Int64 { Exact.integerRoot(Int128(seconds) * 1_000_000_000_000) }
    let year: Int64 = root(31_536_000)
    return (3_090_000 * max(0, root(horizon) - root(16)) + year - 1) / year
  }

  /// DSR-8, steps 1 to 4. Returns whether the market is stressed.
  mutating func review(target: Int64, range: Int64, time: Timestamp) -> Bool {
    let isStressed: Bool = range > ranges[max(0, ranges.count - 7)] + 10_000
    ranges.append(range)
    if announced < rate || !isStressed { rate = announced }
    announced = min(max(target, rate - 1_000), isStressed ? rate : rate + 1_000)
    nextAt = time + Int64(Self.day) * Model.second
    return isStressed
  }
}
