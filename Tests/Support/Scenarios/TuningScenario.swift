// Checks of passing over slow leaders (docs/spec/protocol/tuning.md) and of the block interval that hold only while the network is
// synchronous. Each scenario runs on a calm network and adds its own check to those of `Checker`.

public import Simulator
import Consensus
import Gossip
import Primitives
import Replica
import Tuning

public enum TuningScenario: CaseIterable, Sendable {
  /// PACE-7: validators with the longest block interval, with 25 ms and with none.
  case mixedIntervals
  /// The links of the last validator slow down by 25 ms, and recover.
  case slowdown
  /// f validators ask everybody to pass over honest ones, on an even site or across three continents.
  case falseNames
  /// f validators are distant, and f near ones name them to changing peers.
  case splitNames
  /// f validators are distant, and f near ones know only protocol version 6.
  case formerRelease
  /// A validator is passed over, and then a near one crashes.
  case nearCrash
  /// Clients read while few blocks come, so that the network often rests after a view that was passed over.
  case quietReads

  /// The seed chooses the committee's size and the links' latency. No violation is what is expected.
  public func run(seed: UInt64) -> SimulationReport {
    let script = TuningScript(simulation: Simulation(options(seed: seed)))
    if self == .formerRelease {
      for host in script.hosts.prefix(script.simulation.options.f) { host.newestVersion = 6 }
    }
    script.simulation.begin()
    // A script that ends early has left its violation in the report.
    try? play(script)
    return script.simulation.finish()
  }

  private func play(_ script: TuningScript) throws {
    switch self {
    case .mixedIntervals: try script.forbidNullifyVotes()
    case .slowdown: try script.slowDownAndRecover()
    case .falseNames: try script.serveEverybody(seconds: 45, mayPassOverHonest: false)
    case .splitNames, .formerRelease: try script.serveEverybody(seconds: 45, mayPassOverHonest: true)
    case .nearCrash: try script.crashNearValidator()
    case .quietReads: try script.readBetweenBlocks()
    }
  }

  private static let millisecond: Instant = Duration64.millisecond

  /// A calm network in which every validator learns. `latency` gives the milliseconds from one to another.
  public static func options(seed: UInt64, validators: Int, latency: (Int, Int) -> Int64) -> SimulationOptions {
    var options = SimulationOptions.calm(seed: seed, validators: validators)
    options.clock.skew = millisecond
    options.load.reads = 0
    options.network.latencies = (0..<validators).map { from in (0..<validators).map { latency(from, $0) * millisecond }
    }
    options.network.latencyMean = millisecond / 10
    options.tuning = TuningOptions()
    return options
  }

  /// One way, in milliseconds, between validators that take turns at three continents.
  public static func continents(_ from: Int, _ to: Int) -> Int64 {
    [[1, 35, 70], [35, 1, 100], [70, 100, 1]][from % 3][to % 3]
  }

  private func options(seed: UInt64) -> SimulationOptions {
    let faults = 1 + Int(seed / 2 % 2)
    let validators = 3 * faults + 1
    var options = Self.options(seed: seed, validators: validators) { from, to in
      switch self {
      case .mixedIntervals: [1, 3, 6, 40][Int(seed / 4 % 4)]
      case .slowdown: 1
      case .falseNames: seed.isMultiple(of: 2) ? 1 : Self.continents(from, to)
      case .splitNames, .formerRelease, .nearCrash, .quietReads: max(from, to) >= validators - faults ? 73 : 5
      }
    }
    switch self {
    case .mixedIntervals:
      options.version = seed.isMultiple(of: 2) ? 1 : newestProtocolVersion
      // One validator's prices are missing, so leaders gather for long.
      options.load.withholdingPrices = [2]
      options.tuning = TuningOptions(intervals: [0, BlockInterval.intervalMax, 25 * Self.millisecond])
    case .falseNames, .splitNames:
      options.adversaries = (0..<faults).map { AdversaryAssignment(validator: $0, kind: .leaderNamer) }
    case .formerRelease: options.version = 6
    case .quietReads: options.load.rate = 2_000
    case .slowdown, .nearCrash: break
    }
    return options
  }
}

private struct TuningScript: ScriptedRun {
  let simulation: Simulation

  private var last: Int { hosts.count - 1 }

  /// The honest validators that take `leader` for passed over.
  private func witnesses(against leader: Int) -> Int {
    simulation.honest.count { host in
      let now = host.clock.moment(at: simulation.now).monotonic
      return host.process?.replica.tuner.isPassedOver(ValidatorIndex(leader), at: now) == true
    }
  }

  /// Once D is measured, no validator votes to nullify a view.
  func forbidNullifyVotes() throws {
    try pass(milliseconds: 5_000)
    defer { simulation.isBlocked = nil }
    simulation.isBlocked = { [unowned simulation] from, _, message in
      if case .consensus(.vote(let vote)) = message, vote.kind == .first, vote.block == nil {
        simulation.violate("PACE-7: nobody gives up on a correct leader", "node \(from) in view \(vote.view)")
      }
      return false
    }
    try pass(milliseconds: 20_000)
  }

  func slowDownAndRecover() throws {
    try pass(milliseconds: 20_000)
    try require(witnesses(against: last) == 0, "TUNE-9: nobody is passed over on an even site")
    simulation.lag(last, by: 25 * Duration64.millisecond)
    try reach("TUNE-9: a slow validator is passed over", seconds: 30) { witnesses(against: last) == hosts.count }
    try pass(milliseconds: 10_000)
    let skipped = hosts[0].process?.replica.tuner.viewsPassedOver ?? 0
    try require(skipped > 5, "TUNE-11: its views are skipped", "\(skipped) were")
    simulation.lag(last, by: 0)
    try awaitBlock(of: last, "TUNE-9: a validator leads again after its recovery", seconds: 30)
  }

  func crashNearValidator() throws {
    try reach("TUNE-9: a distant validator is passed over", seconds: 30) { witnesses(against: last) == hosts.count }
    simulation.crash(hosts[0])
    try awaitBlock(of: last, "TUNE-10: a validator that the quorum needs leads again", seconds: 10)
    simulation.restart(hosts[0])
    try pass(milliseconds: 5_000)
  }

  func readBetweenBlocks() throws {
    try reach("TUNE-9: a distant validator is passed over", seconds: 30) { witnesses(against: last) == hosts.count }
    for turn in 0..<200 {
      try pass(milliseconds: 130)
      // The distant validator needs a round trip for its answers, and may then wait for a block that is under way.
      let (reader, patience): (Int, Instant) = turn.isMultiple(of: 4) ? (last, 250) : (turn % 3, 100)
      let isServed = simulation.read(at: hosts[reader], within: patience * Duration64.millisecond)
      try require(isServed, "TUNE-11: a skipped view delays no read", "read \(turn)")
    }
  }

  /// Nobody's clients wait for long, whoever is passed over.
  func serveEverybody(seconds: Int, mayPassOverHonest: Bool) throws {
    for _ in 0..<10 * seconds {
      try pass(milliseconds: 100)
      for host in simulation.honest {
        let longest = host.submissions.values.map { simulation.now - $0.at }.max() ?? 0
        try require(longest < SimulationReport.patience, "TUNE-11: every lane is ordered", "node \(host.number)")
        try require(
          mayPassOverHonest || witnesses(against: host.number) == 0,
          "TUNE-10: faulty validators alone get nobody passed over", "node \(host.number)")
      }
    }
  }

  private func awaitBlock(of leader: Int, _ rule: String, seconds: Int64) throws {
    let before = simulation.checker.height
    try reach(rule, seconds: seconds) {
      guard let header = front.process?.replica.finalBlock.header else { return false }
      return header.height > before && Int(header.leader) == leader
    }
  }
}
