// Writes changes in the state of sealing to the log: keys, abandoned batches, and each warning when it appears.

import APIModel
import Logging
import Node

struct SealingLog {
  private var last: SealingReport?

  /// Call periodically.
  mutating func note(_ report: SealingReport, in log: Logger) {
    guard report.isCurrent else { return }
    defer { last = report }
    if report.document.key != last?.document.key {
      if let key = report.document.key {
        log.notice("using a sealing key", metadata: ["key": "\(key)", "generation": "\(report.generation ?? 0)"])
      } else if report.document.enabled {
        log.warning("the sealing key was retired: sealed orders are refused until the validators have made a new one")
      } else {
        log.notice("sealed orders have been turned off")
      }
    }
    let abandoned: UInt64 = last?.document.batchesAbandoned ?? 0
    if report.document.batchesAbandoned > abandoned {
      log.warning(
        "the network abandoned a batch of sealed orders for lack of shares, and refunded its fees",
        metadata: ["batches": "\(report.document.batchesAbandoned - abandoned)"])
    }
    if last?.missingShareWarning == nil, let warning = report.missingShareWarning { log.warning("\(warning)") }
    if last?.longLockWarning == nil, let warning = report.longLockWarning { log.warning("\(warning)") }
  }
}
