// What one direction of a relayer tells its operator: new links, lasting problems, and traffic in sums.

import Clearing
import Logging
import Platform
import Primitives

struct RelayLog {
  private let log: Logger
  private var problems: ProblemLog
  private var known: Set<String> = []
  private var unreported: RelayTally = RelayTally()
  private var summaries: LogLimit = LogLimit(interval: 10 * Duration64.second)

  init(_ log: Logger, target: String) {
    var log: Logger = log
    log[metadataKey: "to"] = "\(target)"
    self.log = log
    problems = ProblemLog(log: log)
  }

  mutating func note(_ failure: CommandFailure) {
    problems.note("relaying", .init(reason: "interrupted", detail: failure.message), now: Clock.monotonic)
  }

  mutating func note(_ pass: RelayPass) {
    let now: Instant = Clock.monotonic
    problems.note("relaying", nil, now: now)
    for (subject, obstacle) in pass.subjects {
      if known.insert(subject).inserted { log.info("serving \(subject)") }
      problems.note(subject, obstacle.map { .init(reason: "blocked (\($0.name))", detail: $0.message) }, now: now)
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
