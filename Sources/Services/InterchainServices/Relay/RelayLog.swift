// What one direction of a relayer tells its operator: new links, lasting problems, and traffic in sums.

import Logging
import Platform
import Primitives
import ServiceRuntime

struct RelayLog {
  private let log: Logger
  private let health: ServiceHealth
  private let target: String
  private var standings: [String: RelayStanding] = [:]
  private var findings: RelayFindings?
  private var unreported: RelayTally = RelayTally()
  private var summaries: LogLimit = LogLimit(interval: 10 * Duration64.second)

  init(_ health: ServiceHealth, target: String) {
    var log = health.log
    log[metadataKey: "to"] = "\(target)"
    (self.log, self.health, self.target) = (log, health, target)
  }

  mutating func note(_ pass: RelayPass) {
    let now: Instant = Clock.monotonic
    for (subject, standing) in pass.subjects where standing != standings[subject] {
      switch standing {
      case .served: log.info("serving \(subject)")
      case .awaitsPeer: log.info("\(subject) is not open on the other network yet")
      case .ended: log.notice("\(subject) is dead, and neither takes nor holds money")
      case .faulty: break
      }
    }
    for (subject, standing) in standings where standing == .served && pass.subjects[subject] == nil {
      log.warning("no longer serving \(subject), because a node now belongs to another chain")
    }
    if pass.subjects.isEmpty, findings == nil || !standings.isEmpty {
      log.warning("no link connects the two networks; compare --from and --to with `novation link list`, or open one")
    }
    standings = pass.subjects
    let latest = RelayFindings(standings, target: target)
    latest.report(to: health, after: findings)
    findings = latest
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
