// What faulty validators and long halts do to the record of DSR-5 to DSR-8, with real replicas.

public import Simulator
import Clearing
import Consensus
import Execution
import Ledger
import Outage
public import Primitives
import Replica

/// The record of the first underlying at the end of a run.
public struct OutageFindings: Sendable {
  public let report: SimulationReport
  /// The longest gap is at most this long, and more than half as long.
  public let gapBoundSeconds: UInt64
  /// The horizon and the target if the run repeated for 30 days.
  public let monthHorizonSeconds: UInt64
  public let monthTargetPpm: Int64
  public let addOnPpm: Int64
  /// D without back-off, at an honest validator.
  public let delay: Instant
}

public enum OutageScenario: Sendable {
  /// f validators that lead one after the other withhold their prices, and attack in this way. `latency` is one way.
  case attack(AdversaryKind, validators: Int, latency: Instant)
  /// For two minutes the network delivers no proposal, except one from a faulty leader about every 20 s.
  case splitOutage(validators: Int)
  /// All validators are down for a day, twice. Then one fetches the state, and another restarts.
  case haltedDays

  /// No violation is what is expected. `duration` applies to attacks.
  public func run(seed: UInt64, duration: Instant = 120 * Duration64.second) -> OutageFindings {
    let simulation: Simulation = Simulation(options(seed: seed, duration: duration))
    simulation.begin()
    switch self {
    case .attack: simulation.advance(until: duration)
    case .splitOutage: splitOutage(simulation)
    case .haltedDays: haltForDays(simulation)
    }
    return findings(simulation)
  }

  private func options(seed: UInt64, duration: Instant) -> SimulationOptions {
    var options: SimulationOptions = .calm(seed: seed, duration: duration)
    (options.load.rate, options.load.reads, options.load.clockRate) = (0, 0, 1)
    switch self {
    case .attack(let kind, let validators, let latency):
      options.validators = validators
      (options.network.latencyMin, options.network.latencyMean) = (latency, latency / 10)
      options.network.isOrdered = false
      options.adversaries = Self.successiveLeaders(options).map { AdversaryAssignment(validator: $0, kind: kind) }
      // A liar has to be heard.
      if kind != .priceLiar { options.load.withholdingPrices = Set(options.adversaries.map(\.validator)) }
    case .splitOutage(let validators):
      options.validators = validators
      options.hasOracle = true
    case .haltedDays:
      // From version 4 the second halt would postpone the rise (PERIOD-3).
      options.version = 3
      options.load.rate = 500
      options.stateSync = StateSyncOptions()
    }
    return options
  }

  private static func successiveLeaders(_ options: SimulationOptions) -> [Int] {
    let committee: Committee = Identities(options).genesis.committee
    return (0..<options.f).map { Int(committee.leader(of: View(10 + $0))) }
  }

  /// The blocks that get through are timely, so voters cannot tell them from backdated ones, and their rounds complete.
  private func splitOutage(_ simulation: Simulation) {
    let (start, length): (Instant, Instant) = (10 * Duration64.second, 120 * Duration64.second)
    let faulty: [Int] = Self.successiveLeaders(simulation.options)
    simulation.advance(until: start)
    var delivered: (view: View, at: Instant) = (0, start)
    simulation.isBlocked = { [unowned simulation] _, _, message in
      guard case .consensus(.proposal(let proposal)) = message else { return false }
      // Proposals of past views are sent again when somebody asks for their headers.
      if faulty.contains(Int(proposal.header.leader)), proposal.header.view >= simulation.highestView,
        simulation.now >= delivered.at + 20 * Duration64.second
      {
        delivered = (proposal.header.view, simulation.now)
      }
      return proposal.header.view != delivered.view
    }
    simulation.advance(until: start + length)
    if simulation.hosts[0].process?.replica.clearing.market.oracle.tables.feeds[FeedKey(0)]?.round ?? 0 < 60 {
      simulation.violate("the scenario completes rounds inside the outage", "height \(simulation.checker.height)")
    }
    simulation.isBlocked = nil
    simulation.advance(until: start + length + 20 * Duration64.second)
    let late: UInt64 = record(simulation)?.deadlines.first { $0.seconds == 64 }?.lateSeconds ?? 0
    if late < 120 - 64 { simulation.violate("DSR-5: f leaders do not split an outage", "\(late) s late for 64 s") }
  }

  private func haltForDays(_ simulation: Simulation) {
    func pass(_ span: Instant) { simulation.advance(until: simulation.now + span) }
    for _ in 0..<2 {
      pass(20 * Duration64.second)
      for host in simulation.hosts { simulation.crash(host, for: Duration64.day) }
      pass(Duration64.day)
    }
    pass(20 * Duration64.second)
    simulation.crash(simulation.hosts[3], for: 120 * Duration64.second)
    pass(150 * Duration64.second)
    simulation.crash(simulation.hosts[1], for: Duration64.second)
    pass(20 * Duration64.second)
    for host in simulation.hosts where host.process?.replica.clearing.outageReport(of: 0)?.schedule.addOnPpm != 1_000 {
      simulation.violate("DSR-8: every node has the add-on", "node \(host.number)")
    }
  }

  private func record(_ simulation: Simulation) -> OutageReport? {
    simulation.honest.first?.process?.replica.clearing.outageReport(of: 0)
  }

  private func findings(_ simulation: Simulation) -> OutageFindings {
    let record: OutageReport? = record(simulation)
    if record == nil { simulation.violate("DSR-5: an index round completes", "height \(simulation.checker.height)") }
    let month: UInt64 = OutageLimits.windowDays * OutageLimits.daySeconds
    let observed: UInt64 = max(1, record?.observedSeconds ?? 0)
    let deadlines: [OutageReport.Deadline] = record?.deadlines ?? []
    let horizon: UInt64 = OutageHorizon.seconds(lateSeconds: deadlines.map { $0.lateSeconds * month / observed })
    return OutageFindings(
      report: simulation.finish(), gapBoundSeconds: deadlines.first { $0.lateSeconds == 0 }?.seconds ?? .max,
      monthHorizonSeconds: horizon, monthTargetPpm: OutageHorizon.targetPpm(horizonSeconds: horizon, mostPpm: .max),
      addOnPpm: record?.schedule.addOnPpm ?? 0,
      delay: simulation.honest.first?.process?.replica.consensus.measuredDelay ?? 0)
  }
}
