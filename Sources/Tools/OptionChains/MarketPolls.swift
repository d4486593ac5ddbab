// Divides one market's rows into polls. A poll is one pass of a recorder that fetches a chain option by option, or expiry
// by expiry, and gives each answer its own time. Whether the rows are polls at all is for `PollJoiner` to decide.

import Primitives

struct Poll {
  /// Positions in `MarketPolls.rows`.
  var rows: Range<Int>
  var start: Timestamp
  var end: Timestamp
  /// Whether the pause after it is much longer than any pause within it.
  var isSetApart: Bool
  /// The time until the next poll starts. For the last poll, its own length.
  var period: Int64
}

/// A poll ends where an instrument comes round again, or at a long pause. No boundary of the clock plays a part, so a poll
/// may cross a minute, an hour or midnight. The cost is about linear in the number of rows.
struct MarketPolls {
  /// A longer pause always ends a poll, even if the next one shares no instrument with it.
  private static let pauseMax: Int64 = 15 * Duration64.minute
  /// A recorder repeats a failed request within this time.
  private static let retryDelayMax: Int64 = Duration64.minute
  /// At most one row in so many of a poll repeats an earlier one, and at most as many are stale.
  private static let rowsPerRetry: Int = 10

  /// In order of time.
  let rows: [ChainRow]
  private(set) var polls: [Poll] = []
  /// For each row, the position of the same instrument's row before it, or -1.
  private let previous: [Int]

  init(sorted all: [ChainRow]) {
    let rows = Self.withoutCopies(all)
    self.rows = rows
    var latest: [Int32: Int] = [:]
    previous = rows.indices.map { latest.updateValue($0, forKey: rows[$0].instrument) ?? -1 }
    polls = withStaleRows(withRetries(passes()).map(poll))
  }

  /// How often a poll lacks an instrument that an earlier and a later poll both have.
  var absences: Int {
    var numbers = [Int](repeating: 0, count: rows.count)
    var count = 0
    for (number, poll) in polls.enumerated() {
      for row in poll.rows {
        numbers[row] = number
        if previous[row] >= 0 { count += max(0, number - numbers[previous[row]] - 1) }
      }
    }
    return count
  }

  /// The latest row of each instrument in a poll.
  func latestRows(of poll: Poll) -> [ChainRow] {
    let replaced = Set(poll.rows.map { previous[$0] }.filter(poll.rows.contains))
    return poll.rows.filter { !replaced.contains($0) }.map { rows[$0] }
  }

  /// Exports that overlap have rows twice. Of an instrument's rows with one time, the last counts.
  private static func withoutCopies(_ rows: [ChainRow]) -> [ChainRow] {
    var laterTimes: [Int32: Timestamp] = [:]
    return rows.reversed().filter { laterTimes.updateValue($0.time, forKey: $0.instrument) != $0.time }.reversed()
  }

  private func pause(before row: Int) -> Int64 { rows[row].time - rows[row - 1].time }

  /// Runs of rows in which no instrument repeats.
  private func passes() -> [Range<Int>] {
    var starts = [0]
    var start = 0
    for row in rows.indices.dropFirst() {
      if pause(before: row) > Self.pauseMax {
        start = row
      } else if previous[row] >= start {
        start = boundary(in: previous[row] + 1...row)
      } else {
        continue
      }
      starts.append(start)
    }
    return zip(starts, starts.dropFirst() + [rows.count]).map { $0..<$1 }.filter { !$0.isEmpty }
  }

  /// Where the next pass starts, between two rows of one instrument. It may open with instruments that the last one lacked,
  /// so a pause that stands out is the boundary. Without one, the repeated row is.
  private func boundary(in candidates: ClosedRange<Int>) -> Int {
    let longest = candidates.max { pause(before: $0) < pause(before: $1) } ?? candidates.upperBound
    let standsOut = candidates.allSatisfy { $0 == longest || pause(before: $0) < pause(before: longest) / 2 }
    return standsOut ? longest : candidates.upperBound
  }

  /// Joins the passes that only a few repeated requests have split.
  private func withRetries(_ passes: [Range<Int>]) -> [Range<Int>] {
    var joined: [Range<Int>] = []
    var retries = 0
    for pass in passes {
      if let last = joined.last, pause(before: pass.lowerBound) <= Self.retryDelayMax {
        retries += pass.count { previous[$0] >= last.lowerBound }
        if retries * Self.rowsPerRetry <= last.count + pass.count {
          joined[joined.count - 1] = last.lowerBound..<pass.upperBound
          continue
        }
      }
      joined.append(pass)
      retries = 0
    }
    return joined
  }

  /// A venue may stamp a quiet option with the time of its last change, long before the poll that fetched it. So a few rows before
  /// a poll that lacks their instruments belong to it. The poll keeps its own times.
  private func withStaleRows(_ polls: [Poll]) -> [Poll] {
    var joined: [Poll] = []
    var staleRows = 0
    // The last row before the poll that was added last, among those whose instrument that poll has.
    var lastRepeated = -1
    for poll in polls.reversed() {
      let repeated = poll.rows.map { previous[$0] }.filter { $0 < poll.rows.lowerBound }.max() ?? -1
      if let next = joined.last, lastRepeated < poll.rows.lowerBound,
        (staleRows + poll.rows.count) * Self.rowsPerRetry <= next.rows.count + poll.rows.count
      {
        joined[joined.count - 1].rows = poll.rows.lowerBound..<next.rows.upperBound
        staleRows += poll.rows.count
        lastRepeated = max(lastRepeated, repeated)
      } else {
        joined.append(poll)
        staleRows = 0
        lastRepeated = repeated
      }
    }
    return joined.reversed()
  }

  private func poll(of range: Range<Int>) -> Poll {
    let start = rows[range.lowerBound].time
    let end = rows[range.upperBound - 1].time
    guard range.upperBound < rows.count else {
      return Poll(rows: range, start: start, end: end, isSetApart: true, period: end - start)
    }
    let longestPause = range.dropFirst().map { pause(before: $0) }.max() ?? 0
    let next = rows[range.upperBound].time
    return Poll(rows: range, start: start, end: end, isSetApart: (next - end) / 3 > longestPause, period: next - start)
  }
}
