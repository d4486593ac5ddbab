// What a node counts about the batches of private books.

import Clearing
import ServiceKit

final class BookMetrics: Metric {
  private static let times: [Double] = [0.003, 0.01, 0.03, 0.1, 0.3, 1, 3, 10]
  private static let outcomes: [PrivateBookEvent.Kind: String] = [
    .batchQueued: "queued", .batchCommitted: "committed", .batchRefused: "refused",
  ]

  private let batches: Counters<PrivateBookEvent.Kind> = Counters(
    "novation_private_batches_total",
    "Private batches in final blocks since start, by `outcome`: queued, committed or refused.",
    label: "outcome", keys: Array(outcomes.keys), value: { outcomes[$0] ?? "" })
  private let verdicts: Counters<BackgroundJudge.Worker> = Counters(
    "novation_private_verdicts_total", "Verifications of batches since start, by `thread`.",
    label: "thread", keys: BackgroundJudge.Worker.allCases, value: \.rawValue)
  private let verify: Histogram = Histogram(
    "novation_private_verify_seconds", times, "Elapsed time of one verification of a batch, rests included.")
  let stall: Histogram = Histogram(
    "novation_private_stall_seconds", times, "Time that execution spent on a verdict that was not ready.")

  func render(into text: inout PrometheusText) { text.add(metricsOf: self) }

  func computed(by worker: BackgroundJudge.Worker, nanoseconds: Int64) {
    verdicts.increment(worker)
    verify.recordNanoseconds(nanoseconds)
  }

  func finalized(_ event: PrivateBookEvent) { batches.increment(event.kind) }
}
