// What one direction of a relayer tells its operator: new links, lasting problems, and traffic in sums.

import Clearing
import Logging
import Platform
import Primitives
import ServiceRuntime

struct RelayLog {
  private let log: Logger
  private let health: ServiceHealth
  private let target: String
  private var known: Set<String> = []
  private var unreported: RelayTally = RelayTally()
  private var summaries: LogLimit = LogLimit(interval: 10 * Duration64.second)

  init(_ health: ServiceHealth, target: String) {
    var log = health.log
    log[metadataKey: "to"] = "\(target)"
    (self.log, self.health, self.target) = (log, health, target)
  }

  mutating func note(_ pass: RelayPass) {
    let now: Instant = Clock.monotonic
    for (subject, obstacle) in pass.subjects {
      if known.insert(subject).inserted { log.info("serving \(subject)") }
      guard let obstacle else {
        health.clear("\(subject) to \(target)")
        continue
      }
      // Anybody can open a link that never works, and that leaves the relayer ready.
      health.report("\(subject) to \(target)", .external, "blocked (\(obstacle.name))", detail: obstacle.message)
    }
    unreported.add(pass.tally)
    if !counts.isEmpty, summaries.allows(at: now) { summarise() }
  }

  mutating func summarise() {
    guard !counts.isEmpty else { return }
    log.info("relayed", metadata: counts.mapValues { "\($0)" })
    unreported = RelayTally()
  }

  /// What there is to report. Prices are left out, because they go every second.
  private var counts: [String: Int] {
    [
      "packets": unreported.packets, "answers": unreported.answers, "messages": unreported.messages,
      "successions": unreported.successions,
    ].filter { $0.value > 0 }
  }
}
