// Writes to the log when an underlying stops trading, when its condition changes, and when it is open again.

import APIModel
import Logging
import Node

struct MarketLog {
  private var seen: [String: UnderlyingStatus.Condition] = [:]
  private var logged: [String: UnderlyingStatus.Condition] = [:]

  /// Call periodically. Trouble must last for two calls, so that the wait for a new network's first price is not logged.
  mutating func note(_ report: MarketReport, in log: Logger) {
    for underlying in report.underlyings where underlying.condition != .unknown {
      let before = seen.updateValue(underlying.condition, forKey: underlying.name) ?? .open
      guard underlying.condition != logged[underlying.name] ?? .open else { continue }
      if let warning = underlying.warning {
        guard before != .open else { continue }
        log.warning("\(warning)")
      } else {
        log.notice("\(underlying.name) is open for trading")
      }
      logged[underlying.name] = underlying.condition
    }
  }
}
