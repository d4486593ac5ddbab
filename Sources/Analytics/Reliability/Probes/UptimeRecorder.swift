// Records for every second whether an observer could serve its clients (DSR-11 of docs/spec/operations/reliability.md). An
// observer has no lane and sends no probes, so this is its only measure of downtime. It reads no clock itself.

public import Primitives

/// The seconds are kept as probe results without a latency, so that the probe log's file, clocks and windows apply to them.
public struct UptimeRecorder: Sendable {
  /// What the node is doing at a tick.
  public enum Condition: Sendable {
    /// It follows the chain, and blocks are becoming final.
    case serving
    /// It has no peer, is catching up, or sees no final blocks.
    case cutOff
    /// Its probes measure it instead.
    case validating
  }

  /// Ticks come once in every second, at any instant of it. A longer interval shows that the process did not run.
  private static let tickIntervalMax: Int64 = 3 * Duration64.second

  public var recorder: ProbeRecorder
  /// False until a new observer first serves, since its first synchronisation is no outage.
  private var isCounting: Bool
  private var lastTick: Instant

  public init(recorder: ProbeRecorder, at now: Instant) {
    self.recorder = recorder
    isCounting = recorder.isCounting
    lastTick = now
  }

  /// Gives a result to the seconds since the last tick.
  public mutating func tick(at now: Instant, _ condition: Condition) {
    defer { lastTick = now }
    let current = now / Duration64.second
    let first = max(lastTick / Duration64.second + 1, current - Int64(ProbeLog.capacity))
    guard first <= current else { return }
    guard condition != .validating else {
      if isCounting { recorder.note(nil, at: current) }
      isCounting = false
      return
    }
    let result = ProbeResult(condition == .serving ? .carried : .refused)
    if isCounting {
      let wasPaused = now - lastTick > Self.tickIntervalMax
      for second in first..<current { recorder.note(wasPaused ? ProbeResult(.missed) : result, at: second) }
    }
    isCounting = isCounting || condition == .serving
    if isCounting { recorder.note(result, at: current) }
  }
}

/// An observer's seconds within one window, by what it was doing.
public struct Uptime: Equatable, Sendable {
  public let serving: Int
  /// The node was not running.
  public let stopped: Int
  /// The process was paused, suspended or blocked.
  public let paused: Int
  public let cutOff: Int

  /// The last `seconds` of an `UptimeRecorder`'s log.
  public init(_ log: ProbeLog, last seconds: Int) {
    let window = log.window(last: seconds)
    serving = window.count(of: .carried)
    stopped = window.count(of: .down)
    paused = window.count(of: .missed)
    cutOff = window.count(of: .refused)
  }

  public var downtime: Int { stopped + paused + cutOff }
}
