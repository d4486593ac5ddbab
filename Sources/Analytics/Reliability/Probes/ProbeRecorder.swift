// Enters results into the log under the wall clock's seconds, and tracks what has yet to be saved and counted.

public import Primitives

/// Results arrive under the seconds of a steady clock, which is never set and runs during a suspend. When the wall clock is
/// set, the whole log moves with it, so a jump neither adds failures nor overwrites results.
public struct ProbeRecorder: Sendable {
  /// What differs from the last saved log.
  public enum Change: Equatable, Sendable {
    case seconds(Range<UnixSecond>)
    case everything
  }

  private var log: ProbeLog
  /// The wall clock's second minus the steady clock's.
  private var skew: Int64
  private var change: Change?
  private var settled: [ProbeResult] = []

  /// Continues a saved log: what was pending is unfinished, and the node was down from its last result until now.
  public init(saved: ProbeLog, at now: Instant, wall: Timestamp) {
    log = saved
    skew = Self.skew(at: now, wall: wall)
    guard !log.isEmpty else { return }
    change = .everything
    let current: UnixSecond = now / Duration64.second + skew
    // The clock was set back while the node was down. How long that was cannot be known.
    if log.seconds.upperBound > current + 1 { log.shift(by: current + 1 - log.seconds.upperBound) }
    for second in log.seconds {
      guard let result: ProbeResult = log[second], result.outcome == .pending else { continue }
      log.record(ProbeResult(.unfinished, offset: result.offset, isBusy: result.isBusy), at: second)
    }
    guard isCounting else { return }
    for second in max(log.seconds.upperBound, current + 1 - Int64(ProbeLog.capacity))..<current + 1 {
      log.record(ProbeResult(.down), at: second)
    }
  }

  /// The log, judged at this time of the steady clock.
  public func log(at now: Instant) -> ProbeLog {
    var snapshot: ProbeLog = log
    snapshot.advance(to: now + skew * Duration64.second)
    return snapshot
  }

  /// Moves the log if the wall clock has been set by two seconds or more.
  public mutating func followWallClock(_ wall: Timestamp, at now: Instant) {
    let jump: Int64 = Self.skew(at: now, wall: wall) - skew
    guard abs(jump) >= 2 else { return }
    skew += jump
    guard !log.isEmpty else { return }
    log.shift(by: jump)
    change = .everything
  }

  public var hasChange: Bool { change != nil }

  /// What has changed since the last call.
  public mutating func takeChange() -> Change? {
    defer { change = nil }
    return change
  }

  /// The results that have become definite since the last call. Each second's is returned once.
  public mutating func takeSettled() -> [ProbeResult] {
    defer { settled = [] }
    return settled
  }

  /// Whether the log's last second has a result, so that the node was a validator then.
  var isCounting: Bool { log[log.seconds.upperBound - 1] != nil }

  /// The median of the finite latencies in the last hour of the log.
  var usualLatency: Int64? {
    LatencyDistribution(finite: log.seconds.suffix(3_600).compactMap { log[$0]?.latency }, infinite: 0).quantile(
      perMille: 500)
  }

  func result(at steadySecond: Int64) -> ProbeResult? { log[steadySecond + skew] }

  /// Enters a result that may still be replaced.
  mutating func note(_ result: ProbeResult?, at steadySecond: Int64) {
    let second: UnixSecond = steadySecond + skew
    guard !log.seconds.contains(second) || log[second] != result else { return }
    // Seconds that this skips are saved as well.
    let start: UnixSecond = log.isEmpty ? second : min(second, log.seconds.upperBound)
    log.record(result, at: second)
    if second - start >= Int64(ProbeLog.capacity) { change = .everything }
    switch change {
    case nil: change = .seconds(start..<second + 1)
    case .seconds(let span): change = .seconds(min(span.lowerBound, start)..<max(span.upperBound, second + 1))
    case .everything: break
    }
  }

  /// Enters a definite result.
  mutating func settle(_ result: ProbeResult, at steadySecond: Int64) {
    note(result, at: steadySecond)
    if settled.count < ProbeLog.capacity { settled.append(result) }
  }

  /// Rounded to the nearest second. The wall clock is clamped, so that a day's log always fits before it.
  private static func skew(at now: Instant, wall: Timestamp) -> Int64 {
    let clamped: Timestamp = min(
      max(wall, 2 * Duration64.day), ProbeLog.lastSecond * Duration64.second - Duration64.day)
    return (clamped - now % Duration64.second + Duration64.second / 2) / Duration64.second - now / Duration64.second
  }
}
