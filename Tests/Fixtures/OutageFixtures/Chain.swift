// Drives an `OutageMonitor` as the engine does, for one underlying.

import Ledger
import Outage
import Primitives

let day: UInt64 = 86_400

func validator(_ number: Int) -> PublicKey { PublicKey(words: (7, 0, 0, UInt64(number))) }

struct Chain {
  var monitor = OutageMonitor()
  var validators = (0..<4).map(validator)
  var mostPpm: Int64 = 20_000
  var rangePpm: Int64 = 180_000
  private(set) var now: UInt64 = 0
  private(set) var lastRound: UInt64?
  /// Every schedule that was returned, with the second of its block.
  private(set) var announced: [(second: UInt64, schedule: AddOnSchedule)] = []
  private var turn = 0

  init(validators count: Int = 4, firstRound: UInt64 = 0) {
    validators = (0..<count).map(validator)
    block(at: firstRound, completing: firstRound)
  }

  var schedule: AddOnSchedule? { monitor.addOn(of: 0)?.schedule }
  var open: OpenGap? { monitor.gaps(of: 0)?.open }
  var report: OutageReport? { monitor.report(of: 0, lastRound: lastRound ?? 0, now: now) }
  var late: [UInt64] { report?.deadlines.map(\.lateSeconds) ?? [] }

  /// Without `leader` the validators take turns.
  mutating func block(at second: UInt64, by leader: Int? = nil, completing round: UInt64? = nil) {
    now = second
    turn += 1
    let context = OutageContext(
      time: Timestamp(second) * Duration64.second, now: second, faults: (validators.count - 1) / 3, mostPpm: mostPpm)
    if let lastRound {
      let key = leader.map(validator) ?? validators[turn % validators.count]
      let members = validators
      note(monitor.beginBlock(of: 0, lastRound: lastRound, leader: key, in: context) { members.contains($0) })
    }
    guard let round else { return }
    note(monitor.complete(round, of: 0, after: lastRound, rangePpm: rangePpm, in: context))
    lastRound = round
  }

  /// One round a second, through `end`.
  mutating func run(through end: UInt64) {
    while now < end { block(at: now + 1, completing: now + 1) }
  }

  /// Nothing for so many seconds, then f+1 blocks of which the last has a price.
  mutating func halt(for seconds: UInt64) {
    let end = now + seconds
    for _ in 0..<(validators.count - 1) / 3 { block(at: end) }
    block(at: end, completing: end)
  }

  /// Like `run`, but with only the last round and those that hold a review.
  mutating func skip(through end: UInt64) {
    while now < end {
      let next = min(end, max(now + 1, UInt64((schedule?.nextAt ?? 0) / Duration64.second)))
      lastRound = next - 1
      block(at: next, completing: next)
    }
  }

  /// The tables that were written since the last call.
  mutating func seal() -> [UInt8] {
    var changes: [RecordChange] = []
    monitor.sealBlock(into: &changes)
    monitor.releaseBlock()
    return changes.map(\.table.rawValue)
  }

  private mutating func note(_ schedule: AddOnSchedule?) {
    if let schedule { announced.append((now, schedule)) }
  }
}
