// The part of the reliability report that only an observer has: for how long it could not serve its clients (DSR-11).

import Primitives
import Reliability

extension ReliabilityDocument {
  public struct Downtime: Codable, Sendable {
    /// 1h or 24h.
    public var name: String
    /// The seconds of that window for which the observer has a record.
    public var recordedSeconds: Int
    /// The sum of the next three.
    public var seconds: Int
    public var stoppedSeconds: Int
    public var pausedSeconds: Int
    public var cutOffSeconds: Int
    /// From 0 to 1 as a decimal string, rounded down.
    public var availableShare: String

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
