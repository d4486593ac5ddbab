// `novation oracle feed` from start to stop: polls the venues, and sends the validator their verdict twice a second.

import APIModel
import Logging
import NIOConcurrencyHelpers
import Platform
import Primitives

public struct FeederProcess: Sendable {
  private static let passInterval: Instant = 500 * Duration64.millisecond

  private let configuration: FeederConfiguration
  private let feeds: FeedSet
  private let node: NodeLink
  private let log: Logger
  private let notifier: SystemdNotifier = SystemdNotifier()
  private let latest: NIOLockedValueBox<FeederStatus> = NIOLockedValueBox(FeederStatus(nodeProblem: "starting"))

  public init(_ configuration: FeederConfiguration) {
    self.configuration = configuration
    feeds = FeedSet(configuration)
    node = NodeLink(socket: configuration.socket)
    let level: LogLevelSetting = LogLevelSetting(configuration.logLevel)
    log = Logger(label: "novation") { _ in LineLogHandler(format: configuration.logFormat, level: level) }
  }

  /// Runs until the task is cancelled. No failure of a venue or of the node ends it.
  public func run() async throws {
    let pollers: [VenuePoller] = try VenuePoller.all(for: configuration)
    try await withThrowingDiscardingTaskGroup { group in
      if let address = SocketAddressText(configuration.metricsListen) {
        group.addTask {
          try await MetricsListener.run(at: address, log: log, onListening: { announceStart() }) {
            latest.withLockedValue { $0 }.metrics
          }
        }
      } else {
        announceStart()
      }
      for poller in pollers { group.addTask { await poller.run(into: feeds) } }
      group.addTask { await publishUntilCancelled() }
    }
  }

  private func announceStart() {
    notifier.send("READY=1")
    log.info(
      "feeder started",
      metadata: ["socket": "\(configuration.socket)", "venues": "\(configuration.venues.joined(separator: ","))"])
  }

  private func publishUntilCancelled() async {
    var status: FeederStatus = FeederStatus()
    var problems: ProblemLog = ProblemLog(log: log)
    while !Task.isCancelled {
      let began: Instant = Clock.monotonic
      let (list, refusal): (FeedList?, FeedDocument.Refused?) = await pass(&status)
      guard !Task.isCancelled else { break }
      latest.withLockedValue { $0 = status }
      note(status, list: list, refusal: refusal, in: &problems)
      notifier.send("WATCHDOG=1\nSTATUS=" + status.summary, isRepeated: true)
      try? await Task.sleep(nanoseconds: UInt64(max(0, began + Self.passInterval - Clock.monotonic)))
    }
    notifier.send("STOPPING=1", isRepeated: true)
  }

  /// The sources are judged even while the node is away, so that continuity is not lost.
  private func pass(_ status: inout FeederStatus) async -> (FeedList?, FeedDocument.Refused?) {
    var list: FeedList?
    status.nodeProblem = nil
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

  private func note(
    _ status: FeederStatus, list: FeedList?, refusal: FeedDocument.Refused?, in problems: inout ProblemLog
  ) {
    let now: Instant = Clock.monotonic
    problems.note("validator", status.nodeProblem.map { .init(reason: "takes no prices", detail: $0) }, now: now)
    problems.note("lines", refusal.map { .init(reason: "refused as \($0.reason)", detail: $0.message) }, now: now)
    for report in status.reports {
      problems.note(report.symbol, Self.problem(of: report, list: list), now: now)
      for source in report.sources {
        problems.note(
          "\(report.symbol) from \(source.name)",
          source.fault.map { .init(reason: "dropped (\($0.reason.rawValue))", detail: $0.detail) }, now: now)
      }
    }
  }

  private static func problem(of report: UnderlyingReport, list: FeedList?) -> ProblemLog.Problem? {
    if let list, list.underlyings[report.symbol] == nil {
      return .init(reason: "not an underlying of this network", detail: "remove it from index.underlyings")
    }
    guard report.index != nil else { return .init(reason: "no index", detail: "the venues are missing or disagree") }
    guard report.unpriced > 0 else { return nil }
    let cause: String = report.chainExpiries == 0 ? "there is no recent option chain" : "they are far beyond Deribit's"
    return .init(reason: "expiries without prices", detail: "\(report.unpriced) expiries: \(cause)")
  }
}
