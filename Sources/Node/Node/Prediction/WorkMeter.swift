// Times this validator's own work and counts what the lanes carry (PREDICT-1 of docs/spec/operations/reliability.md). It never sees when a
// transaction becomes final.

import Clearing
import Consensus
import Gossip
import Primitives
import Reliability
import Replica

struct WorkMeter {
  /// Durations of one kind from the last half minute, thinned so that a busy node keeps a few hundred.
  private struct Timing {
    private static let spacing: Instant = 50 * Duration64.millisecond
    private static let span: Instant = 30 * Duration64.second

    private var samples: [(end: Instant, duration: Instant)] = []
    private var began: Instant?

    var durations: [Instant] { samples.map(\.duration) }

    /// While one measurement runs, no other begins. Messages of one kind leave in order, so the next to leave is its own.
    mutating func begin(at time: Instant) { began = began ?? time }

    mutating func end(at now: Instant) {
      guard let start: Instant = began else { return }
      began = nil
      if samples.last.map({ start - $0.end >= Self.spacing }) ?? true { samples.append((now, now - start)) }
    }

    mutating func expire(at now: Instant) { samples.removeAll { now - $0.end > Self.span } }
  }

  private enum Work: Int, CaseIterable {
    case batch, vote, execution, echo
  }

  private struct LaneCount {
    var orders: Int = 0
    var observations: Int = 0
  }

  /// A burst that shares one batch occupies one view, however large it is.
  private static let ordersPerBatchMax: Int = 8
  private static let secondsMax: Int = 16

  var turnBegan: Instant = 0
  private var timings: [Timing] = Work.allCases.map { _ in Timing() }
  /// The counts of each recent second by lane, oldest first. The last second is still running.
  private var seconds: [(began: Instant, lanes: [LaneCount])]

  init(validators: Int, at now: Instant) { seconds = [(now, Array(repeating: LaneCount(), count: validators))] }

  /// The effects of the present turn, before they wait for the journal.
  mutating func produced(_ effects: [Effect]) {
    for effect in effects {
      switch effect {
      case .persist(.lane(.batch(let batch))): count(batch)
      case .broadcast(let message), .send(_, let message):
        if let work: Work = Self.work(of: message) { timings[work.rawValue].begin(at: turnBegan) }
      default: break
      }
    }
  }

  mutating func sent(_ message: PeerMessage, at now: Instant) {
    if let work: Work = Self.work(of: message) { timings[work.rawValue].end(at: now) }
  }

  mutating func executed(from began: Instant, to now: Instant) {
    timings[Work.execution.rawValue].begin(at: began)
    timings[Work.execution.rawValue].end(at: now)
  }

  /// To be called once a second.
  mutating func beginSecond(at now: Instant) {
    seconds.append((now, seconds[0].lanes.map { _ in LaneCount() }))
    if seconds.count > Self.secondsMax + 1 { seconds.removeFirst() }
    for index in timings.indices { timings[index].expire(at: now) }
  }

  var localTimes: ForecastInput.LocalTimes {
    var times: ForecastInput.LocalTimes = ForecastInput.LocalTimes()
    times.batch = timings[Work.batch.rawValue].durations
    times.vote = timings[Work.vote.rawValue].durations
    times.execution = timings[Work.execution.rawValue].durations
    times.echoWait = timings[Work.echo.rawValue].durations
    return times
  }

  func traffic(at now: Instant) -> [ForecastInput.LaneTraffic] {
    let span: Double = Double(max(now - seconds[0].began, Duration64.second)) / Double(Duration64.second)
    return seconds[0].lanes.indices.map { (lane: Int) in
      ForecastInput.LaneTraffic(
        ordersPerSecond: Double(seconds.reduce(0) { $0 + $1.lanes[lane].orders }) / span,
        carriesPrices: Double(seconds.reduce(0) { $0 + $1.lanes[lane].observations }) >= span / 2)
    }
  }

  private mutating func count(_ batch: LaneBatch) {
    let (second, lane): (Int, Int) = (seconds.count - 1, Int(batch.lane))
    guard seconds[second].lanes.indices.contains(lane) else { return }
    let counted: ArraySlice<[UInt8]> = batch.transactions.prefix(Self.ordersPerBatchMax)
    let observations: Int =
      counted.count < batch.transactions.count ? 1 : counted.count { Transaction.soleActionTag(of: $0) == .observe }
    seconds[second].lanes[lane].observations += observations
    seconds[second].lanes[lane].orders += counted.count - observations
  }

  private static func work(of message: PeerMessage) -> Work? {
    switch message {
    case .bound(_, let content): work(of: content)
    case .lane(.batch): .batch
    case .consensus(.vote(let vote)) where vote.kind == .first: .vote
    case .echoed: .echo
    default: nil
    }
  }
}
