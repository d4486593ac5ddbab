// Which waits a survival estimate averages over.

import Node
import Primitives
import Reliability
import Survival

struct SurvivalLatency: Sendable {
  enum Source: String, Sendable {
    /// This validator's probes of the last day (DSR-1).
    case probes
    /// The latest transactions that this node accepted. They say nothing about refusals or downtime.
    case orders
    case assumed
  }

  /// For a node that has measured nothing: one oracle round, which is far more than a healthy network takes.
  private static let assumedWait: Int64 = Duration64.second
  private static let day: Int = 86_400

  let source: Source
  let waits: WaitDistribution

  /// `probes` is nil on an observer. `now` is on the monotonic clock, like the orders' times.
  init(probes: ProbeLog?, orders: ReliabilityWindow, now: Instant) {
    if let waits = WaitDistribution(probes?.window(last: Self.day).waits ?? []) {
      (source, self.waits) = (.probes, waits)
    } else if let waits = WaitDistribution(Self.waits(of: orders, now: now)) {
      (source, self.waits) = (.orders, waits)
    } else {
      (source, waits) = (.assumed, WaitDistribution(assuming: Self.assumedWait))
    }
  }

  /// As with probes, an order that has been unfinished for a second lasts until a later one was final.
  private static func waits(of orders: ReliabilityWindow, now: Instant) -> [Int64] {
    var recovery: Instant = now
    return orders.accepted.sorted { $0.accepted > $1.accepted }.compactMap { order in
      guard let final = order.final else {
        return now - order.accepted >= Duration64.second ? recovery - order.accepted : nil
      }
      recovery = min(recovery, order.accepted + final)
      return final
    }
  }
}
