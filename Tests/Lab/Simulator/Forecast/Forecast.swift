// What a network would be like: the replicas of the real node, run in virtual time over the latencies of a topology, with
// everybody up and with each validator down in turn.

import Consensus
import Execution
public import Primitives

public struct Forecast: Sendable {
  public struct Scenario: Sendable {
    /// Nil when everybody is up.
    public var down: String?
    public var report: SimulationReport

    var name: String { down.map { "without \($0)" } ?? "all up" }
    /// Blocks a second.
    public var blockRate: Double { Self.rate(report.height, report) }
    /// Votes a second that all validators cast together.
    public var voteRate: Double { Self.rate(report.votes, report) }
    /// Messages a second between all validators, votes and all else.
    public var messageRate: Double { Self.rate(report.messages, report) }
    /// The part of receipts that needed two message delays only.
    public var fastShare: Double? {
      report.latencies.isEmpty ? nil : Double(report.fastLatencies.count) / Double(report.latencies.count)
    }

    /// Runs a network for `duration` of virtual nanoseconds, with some of its validators down. With `fallback` set
    /// either way, the validators make their keys and sign blocks.
    public init(
      _ topology: Topology, seed: UInt64 = 1, duration: Instant, without absent: Set<Int> = [], down: String? = nil,
      fallback: Bool? = nil
    ) {
      var options = SimulationOptions.calm(seed: seed, validators: topology.validators.count, duration: duration)
      options.drawsExactTimes = true
      // Voters wait for a leader whose clock is ahead, so the fault campaigns' skew would hide short distances.
      options.clock.skew = Duration64.millisecond
      options.network.latencies = topology.latencies
      options.network.latencyMean = topology.jitter
      options.disk.syncMin = topology.sync
      options.disk.syncMean = topology.sync / 4
      options.load.rate = UInt64(topology.rate) * 1_000
      options.load.reads = 0
      options.absent = absent
      self.down = down
      report = Simulation(fallback.map { Self.setting(fallback: $0, in: options) } ?? options).run()
    }

    /// Another genesis draws another order of leaders, which moves the figures by a tenth where distances differ. So the
    /// validators change places until the leaders visit the regions in the order of `plain`.
    private static func setting(fallback: Bool, in plain: SimulationOptions) -> SimulationOptions {
      var options: SimulationOptions = plain.withFallback(fallback)
      let (before, after): (Committee, Committee) = (
        Identities(plain).genesis.committee, Identities(options).genesis.committee
      )
      var former: [Int] = Array(0..<plain.validators)
      for view in 0..<View(plain.validators) { former[Int(after.leader(of: view))] = Int(before.leader(of: view)) }
      options.network.latencies = former.map { from in former.map { plain.network.latencies[from][$0] } }
      options.absent = Set(former.indices.filter { plain.absent.contains(former[$0]) })
      return options
    }

    private static func rate(_ count: UInt64, _ report: SimulationReport) -> Double {
      report.elapsed > 0 ? Double(count) * Double(Duration64.second) / Double(report.elapsed) : 0
    }

    /// DSR(T): the part of all orders that were final within `time` nanoseconds.
    public func reliability(within time: Instant) -> Double {
      let all = UInt64(report.latencies.count) + report.overdue
      return all > 0 ? Double(report.latencies.partitionPoint { $0 > time }) / Double(all) : 0
    }
  }

  /// The spans for which reliability is told, in nanoseconds.
  public static let horizons: [Instant] = [10, 50, 100, 250, 500, 1_000].map { $0 * Duration64.millisecond }

  public let topology: Topology
  public let seed: UInt64
  public let scenarios: [Scenario]

  /// Runs everybody up for `duration` of virtual nanoseconds and then each validator down. `progress` is told what runs.
  public init(
    _ topology: Topology, seed: UInt64 = 1, duration: Instant = 60 * Duration64.second, fallback: Bool? = nil,
    progress: (String) -> Void = { _ in }
  ) {
    self.topology = topology
    self.seed = seed
    var scenarios: [Scenario] = []
    for down in [nil] + topology.validators.indices.map(Optional.some) {
      let name = down.map { topology.validators[$0].name }
      progress(name.map { "without \($0)" } ?? "all up")
      scenarios.append(
        Scenario(
          topology, seed: seed, duration: duration, without: down.map { [$0] } ?? [], down: name, fallback: fallback))
    }
    self.scenarios = scenarios
  }
}

extension [Instant] {
  /// In ascending values: how many come before the first for which `isAfter` holds.
  fileprivate func partitionPoint(_ isAfter: (Instant) -> Bool) -> Int {
    var low = 0
    var high = count
    while low < high {
      let middle = (low + high) / 2
      if isAfter(self[middle]) { high = middle } else { low = middle + 1 }
    }
    return low
  }
}
