// Turns a snapshot of the node's measurements into the reliability report, away from the replica's loop.

import Consensus
import Governance
import Node
import Platform
import Primitives
import Reliability
import Replica

/// What the report needs from the replica's loop. Taking it computes no statistics of samples.
struct ReliabilitySnapshot: Sendable {
  /// Nil on an observer.
  let probes: ProbeLog?
  /// Nil on a validator.
  let uptime: ProbeLog?
  let errors: PredictionErrors
  let accepted: ReliabilityWindow
  let blocks: ReliabilityDocument.Blocks
  let structure: ReliabilityDocument.Structure
  /// Why the market is closed now, and when it last was.
  let closure: String?
  let closedAt: Instant?
  let height: Height
  let stateRoot: Digest
  let now: Instant = Clock.monotonic

  init(_ host: ReplicaHost, _ replica: Replica) {
    let isValidator: Bool = replica.index != nil
    let statistics: Consensus.Statistics = replica.consensus.statistics
    probes = isValidator ? host.probes.log : nil
    uptime = isValidator ? nil : host.probes.uptimeLog
    errors = host.forecaster.errors
    accepted = host.reliability
    blocks = ReliabilityDocument.Blocks(
      meanIntervalMilliseconds: host.recent.intervals.mean.map(milliseconds),
      p99IntervalMilliseconds: host.recent.intervals.percentile(990).map(milliseconds), final: statistics.blocksFinal,
      fast: statistics.fastFinals, viewsEntered: statistics.viewsEntered, viewsSkipped: statistics.viewsNullified)
    structure = ReliabilityDocument.Structure(
      replica.committee, replica.members, reached: host.connectedPeers + (isValidator ? 1 : 0),
      cutOff: replica.readiness(at: Clock.monotonic).validatorsCutOff)
    closure = host.market.report(replica, host).closure
    closedAt = host.market.closedAt
    height = replica.finalHeight
    stateRoot = replica.finalRoot
  }
}

/// Reports are made one at a time, and each window of probes is summarised at most once a second, however many clients
/// ask. Call it through `offLoop`.
actor ReliabilityReporter {
  private var digests: [ReliabilityPeriod: (at: Instant, value: ProbeDigest)] = [:]
  private var lastTimeline: (at: Instant, value: ReliabilityDocument.Timeline)?

  func report(_ query: ReliabilityQuery, _ snapshot: ReliabilitySnapshot, _ forecast: FinalityForecast?)
    -> ReliabilityDocument
  {
    var document: ReliabilityDocument = Self.clientReport(query, snapshot)
    document.downtime = snapshot.uptime.flatMap { ReliabilityDocument.Downtime($0, period: query.period) }
    if let sentence = document.downtime?.sentence { document.summary += " " + sentence }
    guard let log: ProbeLog = snapshot.probes else { return document }
    let digest: ProbeDigest = digest(of: log, period: query.period)
    document.summary = digest.summary(target: query.target, closure: snapshot.closure)
    document.probes = query.deadlines.map(digest.deadline(milliseconds:))
    document.probeWindow = digest.totals
    document.timeline = timeline(of: log)
    // The forecast may be from just before the quorum was lost.
    if let forecast, snapshot.structure.reached >= snapshot.structure.quorum {
      document.predicted = forecast.scenarios.map { .init($0, deadlines: query.deadlines) }
    }
    document.predictionError = ReliabilityDocument.PredictionError(snapshot.errors)
    return document
  }

  func digest(of log: ProbeLog, period: ReliabilityPeriod) -> ProbeDigest {
    Self.cached(&digests[period]) { ProbeDigest(log, period: period) }
  }

  private func timeline(of log: ProbeLog) -> ReliabilityDocument.Timeline {
    Self.cached(&lastTimeline) { ReliabilityDocument.Timeline(log) }
  }

  private static func cached<Value>(_ entry: inout (at: Instant, value: Value)?, _ make: () -> Value) -> Value {
    let now: Instant = Clock.monotonic
    if let entry, now - entry.at < Duration64.second { return entry.value }
    let value: Value = make()
    entry = (now, value)
    return value
  }

  /// The whole report of an observer. It is never cached, so that it includes a client's latest transaction.
  private static func clientReport(_ query: ReliabilityQuery, _ snapshot: ReliabilitySnapshot) -> ReliabilityDocument {
    let samples: [ReliabilityWindow.Sample] = snapshot.accepted.accepted
    let window: ReliabilityDocument.Window = .init(samples, refused: snapshot.accepted.refused, at: snapshot.now)
    let deadlines: [ReliabilityDocument.Deadline] = query.deadlines.map {
      ReliabilityDocument.Deadline(milliseconds: $0, samples, at: snapshot.now)
    }
    let points: [ReliabilityText.Point] = deadlines.filter {
      $0.milliseconds == query.target || ReliabilityQuery.standardDeadlines.contains($0.milliseconds)
    }.compactMap { .init(milliseconds: $0.milliseconds, share: $0.final.share) }
    let closedAgo = snapshot.closedAt.flatMap { closedAt in
      samples.contains { $0.accepted <= closedAt } ? (snapshot.now - closedAt) / Duration64.second : nil
    }
    let finality = ReliabilityText.summary(
      ReliabilityText.headline(of: points, target: query.target), acceptedIn: window.seconds)
    return ReliabilityDocument(
      summary: ReliabilityText.interruption(closure: snapshot.closure, secondsAgo: closedAgo) + finality,
      probeWindow: nil, timeline: nil, predictionError: nil, deadlines: deadlines,
      final: .init(samples.compactMap(\.final)), proven: .init(samples.compactMap(\.proven)), window: window,
      blocks: snapshot.blocks, structure: snapshot.structure, height: snapshot.height,
      stateRoot: snapshot.stateRoot.hex, consistency: "local")
  }
}
