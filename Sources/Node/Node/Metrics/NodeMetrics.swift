// What a node counts as it happens. What it can be asked at any time stands in `NodeFigures`.

import APIModel
import Clearing
import Consensus
import Execution
import Primitives
import Reliability
import Replica
public import ServiceKit

/// Each stored property is a metric, and is exported in this order.
public final class NodeMetrics: Sendable {
  private static let latencies = [0.001, 0.002, 0.004, 0.008, 0.016, 0.032, 0.064, 0.125, 0.25, 0.5, 1, 2, 4, 8, 30]
  static let works = [0.0001, 0.0003, 0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1, 3, 10]
  private static let stageTimes: [Double] = [
    0.00002, 0.00005, 0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 1, 5,
  ]

  let finality: Histogram = Histogram(
    "novation_finality_seconds", latencies, "Time from a transaction's arrival at this node to its finality.")
  let sealed: Histogram = Histogram(
    "novation_sealed_seconds", latencies, "Time from an envelope's arrival at this node to the finality of its opening."
  )
  private let blockFinality: Histogram = Histogram(
    "novation_block_finality_seconds", latencies,
    "Time from a block's timestamp to its finality at this node, including clock skew.")
  let stages: Histograms = Histograms(
    "novation_order_stage_seconds", stageTimes,
    "Time that a client's transaction spent at this validator, by `stage`.",
    label: "stage", values: OrderStage.allCases.map(\.rawValue))
  let turn: Histogram = Histogram(
    "novation_turn_seconds", works, "Duration of one iteration of the replica's event loop.")
  let journalWrite: Histogram = Histogram(
    "novation_journal_write_seconds", works, "Duration of a durable write to the vote journal.")
  let commit: Histogram = Histogram("novation_commit_seconds", works, "Duration of a durable commit to the ledger.")
  let committedBlocks: Counter = Counter(
    "novation_committed_blocks_total", "Blocks committed to the ledger since start.")
  let peerFaults: Counter = Counter("novation_peer_faults_total", "Protocol violations by peers since start.")
  private let transactions: Counter = Counter(
    "novation_executed_transactions_total", "Transactions in final blocks since start.")
  private let bytes: Counter = Counter(
    "novation_executed_bytes_total", "Bytes of the transactions in final blocks since start.")
  private let rejections: Counters<RejectionCode> = Counters(
    "novation_rejections_total", "Rejections in final blocks since start, by `reason`.", label: "reason",
    keys: RejectionCode.allCases, value: \.name)
  private let lines: Counters<ObservationVerdict> = Counters(
    "novation_oracle_lines_total", "Lines from this validator's price feeder since start, by `verdict`.",
    label: "verdict", keys: ObservationVerdict.allCases, value: \.rawValue)
  private let probes: Counters<ProbeOutcome> = Counters(
    "novation_probes_total", "Reliability probes since start, by `outcome`.", label: "outcome",
    keys: [.measured, .carried, .refused, .missed, .unfinished], value: { "\($0)" })
  private let probeLatency: Histogram = Histogram(
    "novation_probe_seconds", latencies, "Latency of the probes that became final.")
  private let requests: RequestMetrics = RequestMetrics()
  let books: BookMetrics = BookMetrics()

  public init() {}

  public func render(into text: inout PrometheusText) { text.add(metricsOf: self) }

  /// Blocks by the time they took to be final.
  public var finalityCounts: HistogramCounts { blockFinality.counts }

  func finalized(_ block: FinalizedBlock, at now: Timestamp) {
    blockFinality.recordNanoseconds(max(0, now - block.header.timestamp))
    transactions.increment(by: block.executed.result.outcomes.count)
    bytes.increment(by: block.transactionBytes)
    for outcome in block.executed.result.outcomes {
      if let code = outcome.rejection, outcome.errors.isEmpty { rejections.increment(code) }
      for error in outcome.errors { rejections.increment(error.code) }
    }
  }

  func probed(_ result: ProbeResult) {
    probes.increment(result.outcome)
    if let latency: Int64 = result.latency { probeLatency.recordNanoseconds(latency) }
  }

  func judged(_ verdict: ObservationVerdict) { lines.increment(verdict) }

  /// `route` is the pattern of the path, never what a client sent, so the number of series is bounded.
  public func answered(_ route: String, status: Int, nanoseconds: Int64) {
    requests.answered(route, status: status, nanoseconds: nanoseconds)
  }
}
