// A short run that measures speed under one tuning model, for training and evaluation (docs/spec/protocol/tuning.md). It uses the real
// replicas and the measured costs, but leaves out the checkers, which other runs exercise and which would take most of its time.

import Clearing
import Execution
public import Primitives
import Replica
import Sodium
public import Tuning

public struct Trial: Sendable {
  public var stages: [Stage]
  /// Orders and faults begin this long before the measurement, after some idle seconds.
  public var warmUp: Instant
  public var model: TuningModel
  public var seed: UInt64

  /// `stages` must not be empty, and must agree on at least four validators.
  public init(stages: [Stage], warmUp: Instant, model: TuningModel, seed: UInt64) {
    precondition(Set(stages.map(\.environment.validators)).count == 1, "a trial has one committee")
    self.stages = stages
    self.warmUp = warmUp
    self.model = model
    self.seed = seed
  }

  /// A function of the trial alone.
  public func run() -> TrialResult { TrialRun(self).run() }
}

/// What was measured after the warm-up.
public struct TrialResult: Sendable, Hashable {
  /// From each order's scheduled instant to its receipt, ascending. A refused or unfinished order counts as ten seconds.
  public var latencies: [Instant] = []
  /// Of all validators together.
  public var processorTime: Instant = 0
  /// One for each second and each validator that has clients.
  public var samples: [Sample] = []

  public struct Sample: Sendable, Hashable {
    public var features: Features
    /// The number of the profile in force.
    public var profile: Int
    /// Whether a guard of TUNE-5 had replaced the tree's choice.
    public var isGuarded: Bool
  }
}

private final class TrialRun {
  /// The network first runs with prices alone, which costs little, until it knows D, its round trips and v.
  private static let idleTime: Instant = 8 * Duration64.second
  private static let traders: Int = 16

  private let trial: Trial
  private let script: TrialScript
  private let simulation: Simulation
  private let log: OrderLog = OrderLog()
  private let order: Action?
  private var samples: [TrialResult.Sample] = []

  init(_ trial: Trial) {
    self.trial = trial
    script = TrialScript(
      stages: trial.stages, warmUp: Self.idleTime + trial.warmUp, idle: Self.idleTime, seed: trial.seed)
    var options: SimulationOptions = SimulationOptions(
      seed: trial.seed, validators: trial.stages[0].environment.validators)
    (options.load.rate, options.load.reads, options.load.clockRate) = (0, 0, 1)
    options.load.traders = Self.traders
    // A voter waits for a proposal's timestamp, so skew is latency. This is what a nearby time server gives.
    options.clock.skew = 250 * Duration64.microsecond
    options.journalBytesMax = ReplicaSettings().journalBytesMax
    options.costs = CostOptions()
    options.tuning = TuningOptions(models: [trial.model])
    simulation = Simulation(options)
    simulation.orderLog = log
    // It finds no counterparty, so the state stays small. The simulated cost of an action does not depend on its outcome.
    order = Identities.listings().last.map {
      .place(PlaceOrder(instrument: $0.instrument, side: .buy, quantity: 1, price: 3_990_000_000, timeInForce: .ioc))
    }
  }

  func run() -> TrialResult {
    enter(trial.stages[0].environment)
    simulation.begin()
    play(script.steps.prefix { $0.at < script.start }, until: script.start)
    let before: Instant = processorTime
    play(script.steps.drop { $0.at < script.start }, until: script.end)
    let used: Instant = processorTime - before
    if !log.isComplete { simulation.advance(until: script.end + OrderLog.failure) { [log] in log.isComplete } }
    return TrialResult(latencies: log.latencies, processorTime: used, samples: samples)
  }

  private var processorTime: Instant { simulation.processors?.usage.reduce(0) { $0 + $1.processorTime } ?? 0 }

  private func play(_ steps: ArraySlice<(at: Instant, step: TrialScript.Step)>, until end: Instant) {
    for (time, step) in steps {
      simulation.advance(until: time)
      perform(step, at: time)
    }
    simulation.advance(until: end)
  }

  private func perform(_ step: TrialScript.Step, at time: Instant) {
    switch step {
    case .enter(let environment): enter(environment)
    case .order(let host, let actions): submit(actions, to: simulation.hosts[host], at: time)
    case .move(let ppm): simulation.load.index = simulation.load.index.map { $0 + $0 * ppm / 1_000_000 }
    case .stall(let host, let end): simulation.hosts[host].stalledUntil = max(simulation.hosts[host].stalledUntil, end)
    case .retransmit(let from, let to, let end): simulation.links[simulation.link(from, to)].cloggedUntil = end
    case .disconnect(let host): for peer in peers(of: host) { simulation.disconnect(host, peer) }
    case .reconnect(let host): for peer in peers(of: host) { simulation.connectSoon(host, peer) }
    case .sample: sample()
    }
  }

  private func peers(of host: Int) -> [Int] { simulation.hosts.indices.filter { $0 != host } }

  private func enter(_ environment: Environment) {
    for from in simulation.hosts.indices {
      simulation.options.costs?.slowdownPercent[from] = environment.slowdownPercent
      for to in peers(of: from) {
        simulation.links[simulation.link(from, to)].latencyMin = environment.latencies[from][to]
        simulation.links[simulation.link(from, to)].latencyMean = environment.jitter
      }
    }
    simulation.options.costs?.uplinkBytesPerSecond = environment.uplinkBytesPerSecond
    // Three quarters of a sync's mean are constant. A commit is two syncs.
    let (fixed, varying): (Instant, Instant) = (environment.sync * 3 / 4, environment.sync / 4)
    (simulation.options.disk.syncMin, simulation.options.disk.syncMean) = (fixed, varying)
    (simulation.options.disk.commitMin, simulation.options.disk.commitMean) = (2 * fixed, 2 * varying)
    let last: SimulatedHost = simulation.hosts[environment.validators - 1]
    simulation.lag(last.number, by: 0)
    if case .late(let delay) = environment.disturbance { simulation.lag(last.number, by: delay) }
    guard last.life > 0 else { return }
    if environment.disturbance == .crashed { simulation.crash(last) } else { simulation.restart(last) }
  }

  private func submit(_ actions: Int, to host: SimulatedHost, at time: Instant) {
    simulation.load.nextTicket += 1
    let ticket: UInt64 = simulation.load.nextTicket
    let trader: Signer = simulation.identities.traders[Int(ticket) % Self.traders]
    let bytes: [UInt8] = simulation.transaction(by: trader, order.map { Array(repeating: $0, count: actions) } ?? [])
    let input: TransactionInput = TransactionCheck.run(
      bytes, chain: simulation.chain, scheme: simulation.options.signatures, rules: host.rules)
    if time >= script.start { log.offer(ticket, due: time) }
    simulation.schedule(.submit(bytes: bytes, input, ticket: ticket), for: host, after: 0)
  }

  private func sample() {
    for host in simulation.hosts.prefix(script.hostsWithClients) {
      guard let tuner = host.process?.replica.tuner, let features = tuner.features else { continue }
      samples.append(
        TrialResult.Sample(features: features, profile: tuner.profileNumber, isGuarded: tuner.guardState?.until != nil))
    }
  }
}
