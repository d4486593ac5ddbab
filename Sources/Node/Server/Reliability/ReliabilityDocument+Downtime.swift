// The part of the reliability report that only an observer has: for how long it could not serve its clients (DSR-11).

public import APIModel
import Primitives
import Reliability

extension ReliabilityDocument {
  /// The time for which an observer could not serve. It is absent on a validator, and until the observer has first
  /// served.
  public struct Downtime: Codable, Sendable {
    /// 1h or 24h.
    public var name: String
    /// How much of the window the observer has a record of.
    public var recordedSeconds: Int
    /// The sum of the three causes.
    public var seconds: Int
    /// The node was not running.
    public var stoppedSeconds: Int
    /// The process was paused, suspended or blocked.
    public var pausedSeconds: Int
    /// It had no peer, was catching up, or saw no final blocks.
    public var cutOffSeconds: Int
    /// The share of the recorded seconds without downtime, from 0 to 1, rounded down.
    public var availableShare: DecimalText

    /// Nil before the observer has first served.
    init?(_ log: ProbeLog, period: ReliabilityPeriod) {
      let uptime = Uptime(log, last: period.seconds)
      name = period.rawValue
      recordedSeconds = uptime.serving + uptime.downtime
      guard recordedSeconds > 0 else { return nil }
      seconds = uptime.downtime
      stoppedSeconds = uptime.stopped
      pausedSeconds = uptime.paused
      cutOffSeconds = uptime.cutOff
      availableShare = Decimal.format(Int64(uptime.serving * 1_000_000 / recordedSeconds), scale: 6)
    }

    /// A sentence for the summary, or nil without downtime.
    var sentence: String? {
      guard seconds > 0 else { return nil }
      return "This observer was unavailable for \(ReliabilityText.duration(Int64(seconds))) of the last "
        + "\(ReliabilityText.span(Int64(recordedSeconds)))."
    }
  }
}
