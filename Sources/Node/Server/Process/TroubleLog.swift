// Writes each of a node's own troubles to the log when it begins, when it changes, and when it ends.

import Logging
import Node
import Platform
import Primitives

struct TroubleLog {
  private var problems: ProblemLog

  init(log: Logger) { problems = ProblemLog(log: log) }

  /// Call periodically.
  mutating func note(_ report: TroubleReport, at now: Instant) {
    let subjects: [(name: String, warnings: [String?], level: Logger.Level)] = [
      ("history", [report.fork], .critical), ("consensus", [report.chainEnd], .critical),
      ("files", report.lostFiles, .error), ("descriptors", [report.descriptors], .error),
      ("peers", report.unreachedPeers, .warning), ("prices", report.prices, .warning),
    ]
    // Prices are not judged during a halt, which is no recovery.
    for (name, warnings, level) in subjects where name != "prices" || report.halt == nil {
      let sentences = warnings.compactMap { $0 }
      let problem = sentences.first.map {
        ProblemLog.Problem(reason: $0, detail: sentences.dropFirst().joined(separator: ". "))
      }
      problems.note(name, problem, now: now, level: level)
    }
  }
}
