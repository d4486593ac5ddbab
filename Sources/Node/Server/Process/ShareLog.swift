// Writes changes in the state of shares to the log: each warning when it appears and when it clears, and each repair.

import Logging
import Node
import Replica

struct ShareLog {
  private var last: ShareReport?

  /// Call periodically.
  mutating func note(_ report: ShareReport, in log: Logger) {
    defer { last = report }
    let conditions: [(before: String?, now: String?, cleared: String)] = [
      (last?.missingShareWarning, report.missingShareWarning, "this validator has its share again"),
      (last?.noSpareWarning, report.noSpareWarning, "there is a spare share holder again"),
      (last?.staleCertificatesWarning, report.staleCertificatesWarning, "certificates are current again"),
      (last?.cutLinksWarning, report.cutLinksWarning, "no link between other validators is reported as cut any more"),
    ]
    for (before, now, cleared) in conditions {
      // A lost key begins as a missing spare holder.
      let isWorse =
        now?.hasPrefix(ShareReport.lostKeyPrefix) == true && before?.hasPrefix(ShareReport.lostKeyPrefix) != true
      if before == nil || isWorse, let now { log.warning("\(now)") }
      if before != nil, now == nil, report.readiness.isInSync, !report.hasChainEnded { log.notice("\(cleared)") }
    }
    if report.sharesRepaired > last?.sharesRepaired ?? 0 {
      log.notice("the other validators have repaired this validator's share of the group key")
    }
    // A peer can ask all the time, so this goes to the log once per change of magnitude.
    if report.repairsAnswered.leadingZeroBitCount < (last?.repairsAnswered ?? 0).leadingZeroBitCount {
      log.notice("helped to repair another validator's share", metadata: ["answers": "\(report.repairsAnswered)"])
    }
  }
}
