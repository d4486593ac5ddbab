// `novation oracle feed` from start to stop: polls the venues, and sends the validator their verdict twice a second.

import APIModel
import Client
import Logging
import Platform
import Primitives
import ServiceRuntime

public struct FeederProcess: Sendable {
  private static let passInterval: Instant = 500 * Duration64.millisecond
  /// Shorter troubles are not logged: venues differ for a moment, or have not answered since the start.
  private static let patience: Instant = 2 * Duration64.second

  private let configuration: FeederConfiguration
  private let feeds: FeedSet
  private let nodes: NodePool
  private let runtime: ServiceRuntime

  public init(_ configuration: FeederConfiguration) {
    let nodes = NodePool(
      "validator", NodeAPI(socket: configuration.socket),
      fallbacks: configuration.fallbackSockets.map(NodeAPI.init(socket:)))
    (self.configuration, self.nodes) = (configuration, nodes)
    feeds = FeedSet(configuration) { nodes.now }
    runtime = ServiceRuntime(
      "feeder", using: [nodes],
      .init(
        logFormat: configuration.logFormat, logLevel: configuration.logLevel,
        metrics: SocketAddressText(configuration.metricsListen), metricsOption: "metrics.listen"))
  }

  /// Runs until the task is cancelled. No failure of a venue or of the node ends it.
  public func run() async throws {
    let pollers: [VenuePoller] = try VenuePoller.all(for: configuration)
    try await runtime.run {
      runtime.announceStart([
        "socket": "\(configuration.socket)", "venues": "\(configuration.venues.joined(separator: ","))",
      ])
      try await withThrowingDiscardingTaskGroup { group in
        for poller in pollers { group.addTask { await poller.run(into: feeds) } }
        try await publishUntilCancelled()
      }
    }
  }

  private func publishUntilCancelled() async throws {
    var status = FeederStatus()
    try await runtime.loop("publishing", stuckAfter: 15 * Duration64.second) {
      let began = Clock.monotonic
      let (list, refusal) = await pass(&status)
      try Task.checkCancellation()
      runtime.publish(status: status.summary, metrics: status.metrics)
      note(status, list: list, refusal: refusal)
      return .after(began + Self.passInterval - Clock.monotonic)
    }
  }

  /// The sources are judged even while the node is away, so that continuity is not lost.
  private func pass(_ status: inout FeederStatus) async -> (FeedList?, FeedDocument.Refused?) {
    var list: FeedList?
    status.nodeProblem = nil
    let node = NodeLink(api: nodes.api)
    do { list = try await node.list() } catch { status.nodeProblem = error.description }
    status.reports = feeds.pass(list: list)
    let lines: [JSONValue] = status.reports.flatMap(\.lines)
    guard !lines.isEmpty else { return (list, nil) }
    do {
      let answer: FeedDocument = try await node.publish(lines)
      status.verdicts[.accepted, default: 0] += min(max(answer.accepted, 0), lines.count)
      for verdict in answer.refused.compactMap({ ObservationVerdict(rawValue: $0.reason) }) {
        status.verdicts[verdict, default: 0] += 1
      }
      return (list, answer.refused.first)
    } catch {
      status.nodeProblem = error.description
      return (list, nil)
    }
  }

  private func note(_ status: FeederStatus, list: FeedList?, refusal: FeedDocument.Refused?) {
    // The runtime reports a node that does not answer at all.
    let nodeProblem = nodes.isAnswering ? status.nodeProblem : nil
    note("prices", .duty, nodeProblem.map { .init(reason: "the validator takes no prices", detail: $0) })
    note("lines", .external, refusal.map { .init(reason: "refused as \($0.reason)", detail: $0.message) })
    for report in status.reports {
      let isAwaited = list.map { $0.underlyings[report.symbol] == nil } ?? false
      note(report.symbol, report.index == nil && !isAwaited ? .duty : .external, Self.problem(of: report, list: list))
      for source in report.sources {
        note(
          "\(report.symbol) from \(source.name)", .external,
          source.fault.map { .init(reason: "dropped (\($0.reason.rawValue))", detail: $0.detail) })
      }
    }
  }

  private func note(_ subject: String, _ kind: ServiceHealth.Kind, _ problem: ProblemLog.Problem?) {
    guard let problem else { return runtime.health.clear(subject) }
    runtime.health.report(subject, kind, problem.reason, detail: problem.detail, patience: Self.patience)
  }

  private static func problem(of report: UnderlyingReport, list: FeedList?) -> ProblemLog.Problem? {
    if let list, list.underlyings[report.symbol] == nil {
      return .init(reason: "not an underlying of this network", detail: "it is fed as soon as the validators add it")
    }
    guard report.index != nil else { return .init(reason: "no index", detail: "the venues are missing or disagree") }
    guard report.unpriced > 0 else { return nil }
    let cause: String =
      report.chainExpiries == 0
      ? "there is no recent option chain" : "the option venues disagree on them, or list nothing near them"
    return .init(reason: "expiries without prices", detail: "\(report.unpriced) expiries: \(cause)")
  }
}
