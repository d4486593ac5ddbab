// What a node counts as it happens, through swift-metrics. What it can be asked at any time stands in `NodeFigures`.

import Clearing
import Consensus
import CoreMetrics
import Execution
import NIOConcurrencyHelpers
import Primitives
import Reliability
import Replica

public struct NodeMetrics: Sendable {
  public let registry: PrometheusRegistry
  /// Of a client's transaction, from its arrival at this node to finality.
  let finality: CoreMetrics.Timer
  /// Of a client's envelope, from its arrival at this node to the finality of its opening.
  let sealed: CoreMetrics.Timer
  /// In the order of `OrderStage`.
  let stages: [CoreMetrics.Timer]
  /// From the time in a block's header to its finality here.
  private let blockFinality: CoreMetrics.Timer
  /// How long one turn of the replica's loop took.
  let turn: CoreMetrics.Timer
  let journalWrite: CoreMetrics.Timer
  let commit: CoreMetrics.Timer
  let committedBlocks: Counter
  let peerFaults: Counter
  let books: BookMetrics
  private let transactions: Counter
  private let bytes: Counter
  private let rejections: [RejectionCode: Counter]
  /// By verdict.
  private let lines: [ObservationVerdict: Counter]
  private let probes: [ProbeOutcome: Counter]
  private let probeLatency: CoreMetrics.Timer
  /// By route and status, each made when it comes first: a request costs one look.
  private let answers = NIOLockedValueBox<[Answer: (requests: Counter, seconds: CoreMetrics.Timer)]>([:])

  private struct Answer: Hashable {
    var route: String
    var status: Int
  }

  private static let latencies = [0.001, 0.002, 0.004, 0.008, 0.016, 0.032, 0.064, 0.125, 0.25, 0.5, 1, 2, 4, 8, 30]
  private static let works = [0.0001, 0.0003, 0.001, 0.003, 0.01, 0.03, 0.1, 0.3, 1, 3, 10]
  private static let stageTimes: [Double] = [
    0.00002, 0.00005, 0.0001, 0.0002, 0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 1, 5,
  ]

  static let families: [MetricFamily] = [
    .histogram(
      "novation_finality_seconds", latencies, "Time from a transaction's arrival at this node to its finality."),
    .histogram(
      "novation_sealed_seconds", latencies,
      "Time from an envelope's arrival at this node to the finality of its opening."),
    .histogram(
      "novation_block_finality_seconds", latencies,
      "Time from a block's timestamp to its finality at this node, including clock skew."),
    .histogram(
      "novation_order_stage_seconds", stageTimes,
      "Time that a client's transaction spent in each stage at this validator, by the event that ends the stage."),
    .histogram("novation_turn_seconds", works, "Duration of one iteration of the replica's event loop."),
    .histogram("novation_journal_write_seconds", works, "Duration of a durable write to the vote journal."),
    .histogram("novation_commit_seconds", works, "Duration of a durable commit to the ledger."),
    .counter("novation_committed_blocks_total", "Blocks committed to the ledger since start."),
    .counter("novation_peer_faults_total", "Protocol violations by peers since start."),
    .counter("novation_executed_transactions_total", "Transactions in final blocks since start."),
    .counter("novation_executed_bytes_total", "Bytes of the transactions in final blocks since start."),
    .counter("novation_rejections_total", "Rejections in final blocks since start, by reason."),
    .counter("novation_oracle_lines_total", "Lines from this validator's price feeder since start, by verdict."),
    .counter("novation_probes_total", "Reliability probes since start, by outcome."),
    .histogram("novation_probe_seconds", latencies, "Latency of the probes that became final."),
    .counter("novation_requests_total", "Requests to the API since start, by route and status."),
    .histogram("novation_request_seconds", works, "Time from request headers to response headers, by route."),
  ]

  public init() {
    let registry = PrometheusRegistry(Self.families + BookMetrics.families)
    func timer(_ name: String) -> CoreMetrics.Timer { CoreMetrics.Timer(label: name, factory: registry) }
    func counter(_ name: String) -> Counter { Counter(label: name, factory: registry) }
    self.registry = registry
    books = BookMetrics(registry)
    finality = timer("novation_finality_seconds")
    sealed = timer("novation_sealed_seconds")
    blockFinality = timer("novation_block_finality_seconds")
    stages = OrderStage.allCases.map {
      CoreMetrics.Timer(label: "novation_order_stage_seconds", dimensions: [("stage", $0.rawValue)], factory: registry)
    }
    turn = timer("novation_turn_seconds")
    journalWrite = timer("novation_journal_write_seconds")
    commit = timer("novation_commit_seconds")
    committedBlocks = counter("novation_committed_blocks_total")
    peerFaults = counter("novation_peer_faults_total")
    transactions = counter("novation_executed_transactions_total")
    bytes = counter("novation_executed_bytes_total")
    rejections = Dictionary(
      uniqueKeysWithValues: RejectionCode.allCases.map {
        ($0, Counter(label: "novation_rejections_total", dimensions: [("reason", $0.name)], factory: registry))
      })
    probeLatency = timer("novation_probe_seconds")
    probes = Dictionary(
      uniqueKeysWithValues: [ProbeOutcome.measured, .carried, .refused, .missed, .unfinished].map {
        ($0, Counter(label: "novation_probes_total", dimensions: [("outcome", "\($0)")], factory: registry))
      })
    lines = Dictionary(
      uniqueKeysWithValues: ObservationVerdict.allCases.map {
        let labels = [("verdict", $0.rawValue)]
        return ($0, Counter(label: "novation_oracle_lines_total", dimensions: labels, factory: registry))
      })
  }

  /// Blocks by the time they took to be final.
  public var finalityCounts: HistogramCounts { registry.counts(of: "novation_block_finality_seconds") }

  func finalized(_ block: FinalizedBlock, at now: Timestamp) {
    blockFinality.recordNanoseconds(max(0, now - block.header.timestamp))
    transactions.increment(by: block.executed.result.outcomes.count)
    bytes.increment(by: block.transactionBytes)
    books.finalized(block.executed.result.events)
    for outcome in block.executed.result.outcomes {
      if let code = outcome.rejection, outcome.errors.isEmpty { count(code) }
      for error in outcome.errors { count(error.code) }
    }
  }

  func probed(_ result: ProbeResult) {
    probes[result.outcome]?.increment()
    if let latency: Int64 = result.latency { probeLatency.recordNanoseconds(latency) }
  }

  func judged(_ verdict: ObservationVerdict) { lines[verdict]?.increment() }

  private func count(_ code: RejectionCode) { rejections[code]?.increment() }

  /// `route` is the pattern of the path, never what a client sent.
  public func answered(_ route: String, status: Int, nanoseconds: Int64) {
    let figures = answers.withLockedValue { answers in
      let answer = Answer(route: route, status: status)
      if let known = answers[answer] { return known }
      let labels = [("route", route), ("status", String(status))]
      let made = (
        requests: Counter(label: "novation_requests_total", dimensions: labels, factory: registry),
        seconds: CoreMetrics.Timer(
          label: "novation_request_seconds", dimensions: [("route", route)], factory: registry)
      )
      answers[answer] = made
      return made
    }
    figures.requests.increment()
    figures.seconds.recordNanoseconds(nanoseconds)
  }
}
