// The Distributed System Reliability report, from this node's own samples.

import Clearing
import Consensus
import Governance
import Hummingbird
import NIOCore
import Node
import Platform
import Primitives
import Reliability
import Replica

extension APIServer {
  /// The deadlines of the report, in milliseconds; `?target=` adds one.
  private static let deadlines: [Int64] = [10, 50, 100, 250, 500, 1_000]
  private static let longestTarget: Int64 = 60_000

  func reliability(_ request: Request) async throws -> Response {
    var deadlines = Self.deadlines
    if let text = request.uri.queryParameters["target"] {
      guard let target = Int64(text), (1...Self.longestTarget).contains(target) else {
        throw APIError.malformed(
          "target \"\(text.prefix(40))\" is out of range", hint: "Use 1 to \(Self.longestTarget) milliseconds.")
      }
      if !deadlines.contains(target) { deadlines = (deadlines + [target]).sorted() }
    }
    let (measured, outlook) = try await host.readSpeculative { [host, deadlines] replica in
      let now = Clock.monotonic
      let samples = host.reliability.accepted
      let statistics = replica.consensus.statistics
      let reached = host.connectedPeers + (replica.index == nil ? 0 : 1)
      return (
        ReliabilityDocument(
          deadlines: deadlines.map { .init(milliseconds: $0, samples, at: now) },
          final: .init(samples.compactMap(\.final)), proven: .init(samples.compactMap(\.proven)),
          window: .init(samples, refused: host.reliability.refused, at: now),
          blocks: .init(
            meanIntervalMilliseconds: host.recent.intervals.mean.map(milliseconds),
            p99IntervalMilliseconds: host.recent.intervals.percentile(990).map(milliseconds),
            final: statistics.blocksFinal, fast: statistics.fastFinals, viewsEntered: statistics.viewsEntered,
            viewsSkipped: statistics.viewsNullified),
          structure: .init(replica.committee, replica.members, reached: reached),
          height: replica.finalHeight, stateRoot: replica.finalRoot.hex, consistency: "local"),
        Outlook(replica, host, samples, at: now, longest: deadlines.max() ?? 0)
      )
    }
    var document = measured
    if let outlook { document.predicted = try await offLoop { outlook.predictions(within: deadlines) } }
    return APIResponse.json(document)
  }
}

/// What predictions are made from.
private struct Outlook: Sendable {
  let paths: PathForecast
  let names: [String]
  let faulty: Int
  /// Places of those whom this node does not reach.
  let down: Set<Int>
  /// Nanoseconds until finality of each order that has had the longest deadline.
  let taken: [Int64?]

  /// `longest` in milliseconds.
  init?(
    _ replica: Replica, _ host: ReplicaHost, _ samples: [ReliabilityWindow.Sample], at now: Instant, longest: Int64
  ) {
    let committee = replica.committee
    guard let own = replica.index.map(Int.init), committee.n <= PathForecast.validatorsMax,
      let paths = PathForecast(
        roundTrips: (0..<committee.n).map(replica.roundTrips), rules: committee.rules,
        leaders: (0..<committee.n).map { Int(committee.leader(of: View($0))) }, own: own)
    else { return nil }
    self.paths = paths
    names = replica.members.map(\.name)
    faulty = committee.f
    down = Set((0..<committee.n).filter { $0 != own && !host.isConnected($0) })
    taken = samples.filter { now - $0.accepted >= longest * Duration64.millisecond }.map(\.final)
  }

  func predictions(within deadlines: [Int64]) -> [ReliabilityDocument.Prediction] {
    // Without a quorum nothing is measured either.
    guard let before = paths.times(without: down) else { return [] }
    return [("now", down.count), ("oneDown", down.count + 1), ("faultyDown", max(faulty, down.count))].compactMap {
      scenario, count in
      let down = paths.worst(count, besides: down)
      guard down.count == count else { return nil }
      let after = paths.times(without: down)
      let moved = after.map { MovedReliability(taken: taken, before: before, after: $0) }
      return .init(
        scenario: scenario, down: down.sorted().map { names[$0] },
        pathsMilliseconds: after.map { milliseconds($0.reduce(0, +) / Int64($0.count)) },
        deadlines: deadlines.map { deadline in
          let share = moved == nil ? 0 : moved?.share(within: deadline * Duration64.millisecond)
          return .init(milliseconds: deadline, final: share.map { Decimal.format($0, scale: 6) })
        })
    }
  }
}

/// In thousandths.
func milliseconds(_ nanoseconds: Int64) -> Double { Double(nanoseconds / 1000) / 1000 }

extension ReliabilityDocument.Deadline {
  init(milliseconds: Int64, _ samples: [ReliabilityWindow.Sample], at now: Instant) {
    let deadline = milliseconds * Duration64.millisecond
    let final = samples.count(within: deadline, at: now, \.final)
    let proven = samples.count(within: deadline, at: now, \.proven)
    self.init(milliseconds: milliseconds, samples: final.of, final: .init(final), proven: .init(proven))
  }
}

extension ReliabilityDocument.Share {
  init(_ count: ReliabilityWindow.Count) {
    let interval = BinomialInterval(count.within, of: count.of)
    self.init(
      within: count.within, share: interval.map { Decimal.format($0.share, scale: 6) },
      low: interval.map { Decimal.format($0.low, scale: 6) }, high: interval.map { Decimal.format($0.high, scale: 6) })
  }
}

extension ReliabilityDocument.Quantiles {
  init(_ values: [Int64]) {
    let sorted = values.sorted()
    func quantile(_ permille: Int) -> Double? {
      sorted.isEmpty ? nil : milliseconds(sorted[min(sorted.count - 1, sorted.count * permille / 1000)])
    }
    self.init(
      p50Milliseconds: quantile(500), p90Milliseconds: quantile(900), p99Milliseconds: quantile(990),
      p999Milliseconds: quantile(999))
  }
}

extension ReliabilityDocument.Window {
  init(_ samples: [ReliabilityWindow.Sample], refused: UInt64, at now: Instant) {
    let own = samples.count { $0.isOwn }
    let oldest = samples.map(\.accepted).min()
    self.init(
      samples: samples.count, clients: samples.count - own, own: own,
      seconds: Double((oldest.map { now - $0 } ?? 0) / Duration64.millisecond) / 1000,
      unfinished: samples.count { $0.final == nil }, refused: refused, confidence: "0.95")
  }
}

extension ReliabilityDocument.Structure {
  init(_ committee: Committee, _ members: [Validator], reached: Int) {
    func groups(_ text: (Validator) -> String) -> [ReliabilityDocument.Group] {
      Dictionary(members.map { (text($0), 1) }, uniquingKeysWith: +).map { .init(name: $0, validators: $1) }
        .sorted { ($1.validators, $0.name) < ($0.validators, $1.name) }
    }
    let hosts = groups(\.host)
    let operators = groups(\.data.operatorName)
    func fewest(_ validators: Int) -> ReliabilityDocument.Fewest {
      func count(_ groups: [ReliabilityDocument.Group]) -> Int {
        var taken = 0
        return groups.prefix { group in
          defer { taken += group.validators }
          return taken < validators
        }.count
      }
      let isTold = !operators.contains { $0.name.isEmpty }
      return .init(validators: validators, hosts: count(hosts), operators: isTold ? count(operators) : nil)
    }
    self.init(
      validators: committee.n, hosts: hosts.count, faulty: committee.f, quorum: committee.quorum,
      fastQuorum: committee.fastQuorum, reached: reached, spare: max(0, reached - committee.quorum),
      toStop: fewest(committee.n - committee.quorum + 1), toBreak: fewest(committee.f + 1), operators: operators,
      networks: groups(\.data.network), countries: groups(\.data.country), versions: groups(\.data.version))
  }
}
