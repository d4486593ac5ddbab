// What became of one second's probe (DSR-1 of docs/spec/operations/reliability.md).

import Primitives

/// Seconds since 1970, which number the probes.
public typealias UnixSecond = Int64

/// The raw values are stored in the probe file.
public enum ProbeOutcome: UInt8, CaseIterable, Sendable {
  /// Sent, final and executed.
  case measured = 1
  /// Not sent. The latest measured latency stands if nothing was stalled, and otherwise the time until the stall ended.
  case carried = 2
  /// Not final yet.
  case pending = 3
  /// The lane would not take it.
  case refused = 4
  /// The process did not run at the scheduled instant, or for a second after it.
  case missed = 5
  /// Not final when the node stopped waiting for it.
  case unfinished = 6
  /// The node was not running.
  case down = 7

  /// Whether the probe has a finite latency.
  public var isSuccess: Bool { self == .measured || self == .carried }
}

/// One second's probe, in nine bytes.
public struct ProbeResult: Equatable, Sendable {
  /// From the scheduled instant to execution. Zero unless the outcome is a success.
  let microseconds: UInt32
  /// The scheduled instant within its second, from 0 to 999.
  let millisecond: UInt16
  public let outcome: ProbeOutcome
  /// Whether clients' transactions were being finalised in this second.
  public let isBusy: Bool
  /// DSR-10: whether the market took no new risk at the scheduled instant.
  public let isMarketClosed: Bool

  /// Times are in nanoseconds, and are clamped to what the fields hold.
  public init(
    _ outcome: ProbeOutcome, offset: Int64 = 0, latency: Int64 = 0, isBusy: Bool = false, isMarketClosed: Bool = false
  ) {
    microseconds = outcome.isSuccess ? UInt32(clamping: latency / Duration64.microsecond) : 0
    millisecond = UInt16(min(max(offset / Duration64.millisecond, 0), 999))
    self.outcome = outcome
    self.isBusy = isBusy
    self.isMarketClosed = isMarketClosed
  }

  /// Nanoseconds from the start of the second to the scheduled instant.
  public var offset: Int64 { Int64(millisecond) * Duration64.millisecond }

  /// Nanoseconds from the scheduled instant until the probe was final and executed. Nil stands for infinity.
  public var latency: Int64? { outcome.isSuccess ? Int64(microseconds) * Duration64.microsecond : nil }

  func isFinal(within deadline: Int64) -> Bool { latency.map { $0 <= deadline } ?? false }
}
