// Writes to the log when the asynchronous fallback starts and ends, and when its key or this validator's share changes.

import APIModel
public import Logging
public import Node

public struct FallbackLog {
  /// The latest report of a node that was not catching up.
  private var last: FallbackReport?
  /// What the next counters are compared with. Nil after catching up, which raises them too.
  private var previous: FallbackDocument?
  /// The counters before the present episode; nil outside one.
  private var beforeEpisode: FallbackDocument?

  public init() {}

  /// Call periodically. An episode that starts and ends between two calls shows in the counters, and is logged too.
  public mutating func note(_ report: FallbackReport, in log: Logger) {
    let now: FallbackDocument = report.document
    let before: FallbackDocument = previous ?? now
    previous = report.isCurrent ? now : nil
    guard report.isCurrent else { return }
    noteKey(report, in: log)
    last = report
    if now.active || now.elections > before.elections || now.finalised > before.finalised {
      guard beforeEpisode == nil else { return }
      beforeEpisode = before
      log.warning("\(FallbackReport.activeWarning)")
    } else if let start = beforeEpisode {
      beforeEpisode = nil
      log.notice(
        "the asynchronous fallback has ended",
        metadata: [
          "elections": "\(now.elections - min(start.elections, now.elections))",
          "finalised": "\(now.finalised - min(start.finalised, now.finalised))",
        ])
    }
  }

  private func noteKey(_ report: FallbackReport, in log: Logger) {
    let wasAvailable: Bool = last?.document.available ?? false
    if report.document.available, !wasAvailable { log.notice("the asynchronous fallback is available") }
    if wasAvailable, let reason = report.document.reason {
      log.log(
        level: report.isEnabled ? .warning : .notice, "the asynchronous fallback is unavailable: \(reason.explanation)")
    }
    if report.isShareMissing, last?.isShareMissing != true {
      log.warning(
        "this validator has no share of the coin key: it is renewed within an hour if all other holders are up")
    }
  }
}
