// The parts of the reliability report that every node has: its accepted transactions and the validator set.

import Consensus
import Governance
import Node
import Primitives
import Reliability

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
    func quantile(_ perMille: Int) -> Double? { sorted.quantile(perMille: perMille).map(milliseconds) }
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
  /// - Parameter cutOff: how many of the validators that are reached do not count, because their links to others are cut.
  init(_ committee: Committee, _ members: [Validator], reached: Int, cutOff: Int = 0) {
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
      fastQuorum: committee.fastQuorum, reached: reached, spare: max(0, reached - cutOff - committee.quorum),
      toStop: fewest(committee.n - committee.quorum + 1), toBreak: fewest(committee.f + 1), operators: operators,
      networks: groups(\.data.network), countries: groups(\.data.country), versions: groups(\.data.version),
      concentration: Concentration.all(of: members).map(ReliabilityDocument.GroupCounts.init))
  }
}

extension ReliabilityDocument.GroupCounts {
  init(_ concentration: Concentration) {
    self.init(
      by: concentration.by.rawValue, toStop: concentration.toStop, toBreak: concentration.toBreak,
      effectiveGroups: Double(concentration.effectiveGroupsPpm) / 1e6)
  }
}
