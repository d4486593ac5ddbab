// Rereads the configuration of a running node.

import Logging
import Node
import Platform

/// SIGHUP: reads the configuration again, takes what can change while the node runs, and says what cannot.
struct Reloader: Sendable {
  let path: String
  let running: NodeConfiguration
  let level: LogLevelSetting
  let log: Logger

  func reload() {
    let fresh: NodeConfiguration
    do {
      fresh = try NodeConfiguration.load(from: path)
    } catch {
      return log.error("reload failed; keeping the current configuration", metadata: ["reason": "\(error)"])
    }
    level.set(fresh.log.level)
    let waiting = fresh.changes(from: running).filter { $0 != "log.level" }
    log.notice(
      "configuration reloaded",
      metadata: [
        "log.level": "\(fresh.log.level.rawValue)",
        "needs a restart": "\(waiting.isEmpty ? "nothing" : waiting.joined(separator: " "))",
      ])
  }
}
