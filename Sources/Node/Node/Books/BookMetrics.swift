// What a node counts about the batches of private books.

import Clearing
import CoreMetrics

struct BookMetrics: Sendable {
  private static let times: [Double] = [0.003, 0.01, 0.03, 0.1, 0.3, 1, 3, 10]
  private static let outcomes: [PrivateBookEvent.Kind: String] = [
    .batchQueued: "queued", .batchCommitted: "committed", .batchRefused: "refused",
  ]

  static let families: [MetricFamily] = [
    .counter("novation_private_batches_total", "Batches of private books in final blocks since start, by outcome."),
    .counter("novation_private_verdicts_total", "Verifications of batches since start, by the thread that did them."),
    .histogram("novation_private_verify_seconds", times, "Elapsed time of one verification of a batch."),
    .histogram("novation_private_stall_seconds", times, "Time that execution spent on a verdict that was not ready."),
  ]

  let stall: CoreMetrics.Timer
  private let verify: CoreMetrics.Timer
  private let batches: [PrivateBookEvent.Kind: Counter]
  private let verdicts: [BackgroundJudge.Worker: Counter]

  init(_ registry: PrometheusRegistry) {
    stall = CoreMetrics.Timer(label: "novation_private_stall_seconds", factory: registry)
    verify = CoreMetrics.Timer(label: "novation_private_verify_seconds", factory: registry)
    batches = Self.outcomes.mapValues {
      Counter(label: "novation_private_batches_total", dimensions: [("outcome", $0)], factory: registry)
    }
    verdicts = Dictionary(
      uniqueKeysWithValues: BackgroundJudge.Worker.allCases.map {
        let labels: [(String, String)] = [("thread", $0.rawValue)]
        return ($0, Counter(label: "novation_private_verdicts_total", dimensions: labels, factory: registry))
      })
  }

  func computed(by worker: BackgroundJudge.Worker, nanoseconds: Int64) {
    verdicts[worker]?.increment()
    verify.recordNanoseconds(nanoseconds)
  }

  func finalized(_ events: [Event]) {
    for event in events {
      if case .privateBook(let event) = event.kind { batches[event.kind]?.increment() }
    }
  }
}
