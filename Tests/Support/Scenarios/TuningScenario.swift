// Checks of docs/spec/protocol/tuning.md that hold only while the network is synchronous. Each scenario runs on a calm network and adds its
// own check to those of `Checker`.

public import Simulator
import Clearing
import Consensus
import Gossip
import Primitives
import Replica
import Tuning

public enum TuningScenario: CaseIterable, Sendable {
  /// TUNE-3: leaders that pause, hold their batches and gather prices, among voters with the shortest scaled timeout.
  case mixedProfiles
  /// PACE-7: validators with the longest block interval, with 25 ms and with none, where the last have the shortest scaled timeout.
  case mixedIntervals
  /// TUNE-3: an idle network in a calm market, whose profiles expedite prices or hold batches.
  case calmMarket
  /// TUNE-3: the shortest batch delay and the smallest batches, on long links under load.
  case smallBatches
  /// TUNE-5: f validators and their clients make the load come and go, and delay their echoes.
  case forgedFeatures
  /// TUNE-5: the model chooses a timeout far below the links' latency.
  case badModel
  /// TUNE-7: `forgedFeatures` against validators that learn.
  case forgedContexts
  /// TUNE-7: validators try a timeout far below the links' latency.
  case badChallenger
  /// Committees change under a fixed setting.
  case handOver

  /// The seed chooses the committee's size, the links' latency or the protocol version. No violation is what is expected.
  public func run(seed: UInt64) -> SimulationReport {
    let simulation: Simulation = Simulation(options(seed: seed))
    simulation.begin()
    switch self {
    case .mixedProfiles, .mixedIntervals: watchVotes(simulation)
    case .calmMarket: watchBlocks(simulation)
    case .smallBatches: fillLane(simulation)
    case .forgedFeatures, .forgedContexts: watchSwitches(simulation)
    case .badChallenger: watchTrial(simulation)
    case .badModel: watchGuard(simulation)
    case .handOver: watchHandOver(simulation)
    }
    return simulation.finish()
  }

  private static let millisecond: Instant = Duration64.millisecond
  private static let second: Instant = Duration64.second

  private func options(seed: UInt64) -> SimulationOptions {
    var options: SimulationOptions = .calm(
      seed: seed, validators: self == .smallBatches ? 4 : 4 + 3 * Int(seed / 2 % 2))
    options.clock.skew = Self.millisecond
    (options.load.rate, options.load.reads, options.load.oracleEvery) = (0, 0, 0)
    let eager: Profile = Profile(timeout: .scaled(percent: 0), batchDelay: 0, batchBytes: 0, expeditesPrices: true)
    let patient: Profile = Profile(
      timeout: .scaled(percent: .max), batchDelay: .max, holdsBatches: true, pause: Profile.leaderWaitMax)
    let models: [TuningModel?]
    switch self {
    case .mixedProfiles:
      options.network.latencyMin = [1, 3, 6, 40][Int(seed / 4 % 4)] * Self.millisecond
      options.version = seed.isMultiple(of: 2) ? 1 : newestProtocolVersion
      // At the speed of the clock the simulated market is volatile. One validator's prices are missing, so leaders gather for long.
      (options.load.rate, options.load.oracleEvery, options.load.clockRate) = (10_000, Self.second, 1)
      options.load.withholdingPrices = [2]
      models = [.fixed(eager), .fixed(patient), .fixed(.heuristic)]
    case .mixedIntervals:
      options = Self.mixedProfiles.options(seed: seed)
      models = [.fixed(eager), .fixed(Profile(pause: .max)), .fixed(Profile(pause: 25 * Self.millisecond))]
    case .calmMarket:
      options.load.oracleEvery = Self.second
      options.heartbeat = 3 * Self.second
      models = [.fixed(eager), .fixed(patient)]
    case .smallBatches:
      // The chain ID fixes the order of leaders. With most orders, up to a tenth of this burst is refused under any version.
      options.version = 3
      options.network.latencyMin = 60 * Self.millisecond
      models = [.fixed(eager)]
    case .forgedFeatures:
      options.adversaries = (0..<options.f).map { AdversaryAssignment(validator: 2 * $0 + 1, kind: .featureForger) }
      options.heartbeat = 200 * Self.millisecond
      let tree: DecisionTree = .split(.transactions, atMost: 12, .leaf(0), .leaf(1))
      models = [
        try? TuningModel(name: "load", profiles: [.heuristic, Profile(pause: Profile.leaderWaitMax)], tree: tree)
      ]
    case .forgedContexts:
      options = Self.forgedFeatures.options(seed: seed)
      let tree = DecisionTree.split(.transactions, atMost: 12, .learn([0, 2]), .learn([1, 2]))
      models = [
        try? TuningModel(
          name: "load", profiles: [.heuristic, Profile(pause: Profile.leaderWaitMax), eager], tree: tree)
      ]
    case .badChallenger:
      options.network.latencyMin = 60 * Self.millisecond
      models = [
        try? TuningModel(name: "bad", profiles: [.heuristic, Profile(timeout: .fixed(0))], tree: .learn([0, 1]))
      ]
    case .badModel:
      options.network.latencyMin = 60 * Self.millisecond
      options.load.rate = 10_000
      models = [try? TuningModel(name: "bad", profiles: [.heuristic, Profile(timeout: .fixed(0))], tree: .leaf(1))]
    case .handOver:
      (options.joiners, options.epochBlocks, options.changeEvery) = (2, 64, Self.second)
      options.heartbeat = 20 * Self.millisecond
      models = [.fixed(patient)]
    }
    options.network.latencyMean = options.network.latencyMin / 20
    options.tuning = TuningOptions(models: models.compactMap(\.self))
    return options
  }

  /// Once D is measured, no validator votes to nullify a view.
  private func watchVotes(_ simulation: Simulation) {
    simulation.advance(until: 5 * Self.second)
    simulation.isBlocked = { [unowned simulation] from, _, message in
      if case .consensus(.vote(let vote)) = message, vote.kind == .first, vote.block == nil {
        simulation.violate("TUNE-3: no profile gives up on a correct leader", "node \(from) in view \(vote.view)")
      }
      return false
    }
    simulation.advance(until: 25 * Self.second)
    simulation.isBlocked = nil
    if simulation.hosts[0].process?.replica.tuner.skipsGathering != true {
      simulation.violate("the scenario meets a volatile market", "node 0 gathers")
    }
  }

  private func watchBlocks(_ simulation: Simulation) {
    let rounds: Height = 20
    simulation.advance(until: 5_600 * Self.millisecond)
    let before: Height = simulation.checker.height
    simulation.advance(until: simulation.now + Instant(rounds) * Self.second)
    let blocks: Height = simulation.checker.height - before
    if blocks != rounds {
      simulation.violate("TUNE-3: in a calm market a round takes one block", "\(blocks) blocks in \(rounds) rounds")
    }
  }

  /// A transaction every 2 ms, where ordering takes about 300 ms: one batch for each would fill the window of D9.
  private func fillLane(_ simulation: Simulation) {
    let host: SimulatedHost = simulation.hosts[0]
    simulation.advance(until: 3 * Self.second)
    for _ in 0..<600 {
      submit(to: host, simulation)
      simulation.advance(until: simulation.now + 2 * Self.millisecond)
    }
    simulation.advance(until: simulation.now + Self.second)
    let refused: UInt64 = simulation.report.marks[.submissionRefused]
    if refused > 0 { simulation.violate("TUNE-3: small batches do not fill a lane's window", "\(refused) refusals") }
  }

  /// The load is on and off for 1 to 6 s at a time. A profile stays for three measurements, and the round trip is a correct one's.
  private func watchSwitches(_ simulation: Simulation) {
    let step: Instant = 100 * Self.millisecond
    let roundTripMax: Int64 = 4 * simulation.options.network.latencyMin / Duration64.microsecond
    var latest: [(switches: UInt64, at: Instant)] = simulation.hosts.map { _ in (0, 0) }
    for (phase, seconds) in [3, 1, 1, 1, 2, 1, 2, 6, 6, 1, 3, 1, 3].enumerated() {
      // A validator learns only from its own clients.
      for tick in 0..<10 * seconds {
        if self == .forgedContexts, tick.isMultiple(of: 10) { submit(to: simulation.hosts[2], simulation) }
        if !phase.isMultiple(of: 2) { for _ in 0..<3 { submit(to: simulation.hosts[1], simulation) } }
        simulation.advance(until: simulation.now + step)
        for host in simulation.honest {
          guard let tuner = host.process?.replica.tuner else { continue }
          if let roundTrip = tuner.features?[.roundTrip], roundTrip > roundTripMax {
            return simulation.violate("TUNE-2: f validators do not inflate the round trip", "\(roundTrip) us")
          }
          guard tuner.switches != latest[host.number].switches else { continue }
          let lasted: Instant = simulation.now - latest[host.number].at
          if lasted < 3 * Self.second - step, tuner.guardState == nil {
            return simulation.violate("TUNE-5: a profile lasts three seconds", "node \(host.number): \(lasted) ns")
          }
          latest[host.number] = (tuner.switches, simulation.now)
        }
      }
    }
    if latest[0].switches < 2 { simulation.violate("the scenario meets a switch and its reversal", "node 0") }
  }

  /// The guard has tripped after 10 s, and no view is nullified for the rest of its minute.
  private func watchGuard(_ simulation: Simulation) {
    func nullified() -> UInt64 { simulation.hosts[0].process?.replica.consensus.statistics.viewsNullified ?? 0 }
    simulation.advance(until: 10 * Self.second)
    let before: UInt64 = nullified()
    if before == 0 { simulation.violate("the scenario meets nullified views", "none in 10 s") }
    simulation.advance(until: 25 * Self.second)
    if nullified() > before {
      simulation.violate("TUNE-5: nullified views restore profile zero", "\(nullified() - before) more were nullified")
    }
  }

  /// Every validator has clients, so all take part in the first trial, and the guard ends it.
  private func watchTrial(_ simulation: Simulation) {
    while simulation.now < 30 * Self.second {
      simulation.advance(until: simulation.now + 250 * Self.millisecond)
      for host in simulation.hosts { submit(to: host, simulation) }
      guard let tuner = simulation.hosts[0].process?.replica.tuner else { continue }
      if case .nullifiedViews = tuner.guardState, tuner.switches > 0, tuner.profile == .heuristic { return }
    }
    simulation.violate("TUNE-5: nullified views end a trial", "not in 30 s")
  }

  private func watchHandOver(_ simulation: Simulation) {
    let host: SimulatedHost = simulation.hosts[0]
    simulation.advance(until: 120 * Self.second) { host.epoch > 0 }
    let timeout: ProposalTimeout? = host.process?.replica.consensus.proposalTimeout
    if host.epoch == 0 || timeout != .scaled(percent: 300) || host.process?.replica.lanes.sealing == .standard {
      simulation.violate("TUNE-3: the profile is in force in the next committee", "committee \(host.epoch)")
    }
  }

  private func submit(to host: SimulatedHost, _ simulation: Simulation) {
    simulation.submit(simulation.transaction(by: host.signer, [.approveChange(1)]), to: host)
  }
}
