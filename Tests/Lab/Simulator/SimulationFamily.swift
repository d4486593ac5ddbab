// How a seed expands into options. Seeds are written down in tests, so a family keeps its draws and their order: what is
// new is drawn last, or gets a family of its own.

public import Primitives
import Sodium

/// What the options of a run are drawn for.
public enum SimulationFamily: String, CaseIterable, Sendable {
  case swarm, calm, storm, strained, crisis, resharing, succession, upgrade
  case stateSync = "state-sync"
  case rekey, tuned, sealed, elections, systems
}

extension SimulationOptions {
  /// A network without faults under steady load.
  public static func calm(seed: UInt64, validators: Int = 4, duration: Instant = 60 * Duration64.second) -> Self {
    SimulationOptions(seed: seed, validators: validators, duration: duration)
  }

  /// The swarm: which faults there are, how often, how many nodes, what network. `validators` overrides the drawn number.
  public static func swarm(
    seed: UInt64, validators: Int? = nil, duration: Instant = 600 * Duration64.second
  ) -> Self {
    var random = SeededRandom(seed: seed).stream(Purpose.options.rawValue)
    let sizes = [4, 4, 4, 4, 4, 4, 4, 4, 5, 6, 7, 10]
    let rare = [13, 16, 22, 31]
    let isLarge = random.below(40) == 0
    let drawn = isLarge ? rare[Int(random.below(4))] : sizes[Int(random.below(12))]
    var options = SimulationOptions(seed: seed, validators: validators ?? drawn, duration: duration)
    options.family = .swarm
    if options.validators > 10 { options.duration = min(duration, duration * 40 / Int64(options.validators * 10)) }
    options.faultPhase = random.between(20, 90) * Duration64.second
    options.faultEvery = random.between(200, 8_000) * Duration64.millisecond
    if random.below(50) == 0 {
      options.signatures = .ed25519
      options.duration = min(options.duration, 60 * Duration64.second)
    }
    options.network.draw(&random)
    options.disk.draw(&random)
    options.clock.skew = random.between(0, 500) * Duration64.millisecond
    options.clock.drift = random.between(0, 300)
    options.load.draw(&random)
    if options.validators > 7 {
      // The work of a view grows with the square of the validators.
      options.load.rate = min(options.load.rate, 500)
      options.load.oracleEvery = max(options.load.oracleEvery, 10 * Duration64.second)
    }
    options.faults = FaultKind.allCases.filter { _ in random.below(3) == 0 }
    options.journalBytesMax = Int(random.between(32, 1024)) << 10
    options.drawAdversaries(&random)
    if random.below(10) == 0 {
      options.epochBlocks = UInt64(random.between(64, 200))
      options.duration = min(options.duration, 120 * Duration64.second)
      if !options.adversaries.isEmpty, random.below(2) == 0 {
        let kinds = AdversaryKind.ofSigning
        options.adversaries[0].kind = kinds[Int(random.below(UInt64(kinds.count)))]
      }
    }
    options.hasOracle = options.isKnownToModel && random.below(8) == 0
    options.drawVersion()
    return options
  }

  /// Short and rough: a small network in which something breaks several times a second. A minute of it has as much of
  /// what is rare as hours of the swarm.
  public static func storm(
    seed: UInt64, validators: Int? = nil, duration: Instant = 60 * Duration64.second
  ) -> Self {
    var random = SeededRandom(seed: seed).stream(Purpose.storm.rawValue)
    let drawn = [4, 4, 4, 4, 4, 5, 6, 7][Int(random.below(8))]
    var options = SimulationOptions(seed: seed, validators: validators ?? drawn, duration: duration)
    options.family = .storm
    options.faultPhase = random.between(5, 15) * Duration64.second
    options.faultEvery = random.between(50, 650) * Duration64.millisecond
    options.network.draw(&random)
    options.disk.draw(&random)
    options.clock.skew = random.between(0, 500) * Duration64.millisecond
    options.clock.drift = random.between(0, 300)
    options.load.draw(&random)
    options.load.rate = [2_000, 5_000, 10_000, 20_000][Int(random.below(4))]
    options.load.reads = 2_000
    options.load.oracleEvery = [1, 2, 5][Int(random.below(3))] * Duration64.second
    options.load.keepPricesFresh()
    options.faults = FaultKind.allCases.filter { _ in random.below(2) == 0 }
    options.journalBytesMax = Int(random.between(16, 128)) << 10
    options.drawAdversaries(&random, quarters: 3)
    options.hasOracle = options.isKnownToModel && random.below(4) == 0
    options.drawVersion()
    return options
  }

  /// The swarm where what it has for moments lasts as long as the run: links around the world and longer, disks and checks that
  /// take as long, a ledger that is seconds behind; and Byzantine validators that came after the swarm.
  public static func strained(
    seed: UInt64, validators: Int? = nil, duration: Instant = 600 * Duration64.second
  ) -> Self {
    var random = SeededRandom(seed: seed).stream(Purpose.strained.rawValue)
    var options = swarm(seed: seed, validators: validators, duration: duration)
    options.family = .strained
    if random.below(4) != 0 {
      options.network.latencyMin = random.between(40, 500) * Duration64.millisecond
      options.network.latencyMean = random.between(0, 100) * Duration64.millisecond
    }
    if random.below(2) == 0 {
      options.disk.syncMin = random.between(1, 200) * Duration64.millisecond
      options.disk.syncMean = random.between(1, 200) * Duration64.millisecond
    }
    if random.below(2) == 0 { options.disk.commitMean = random.between(10, 2_000) * Duration64.millisecond }
    if random.below(2) == 0 { options.checkTime = random.between(100, 20_000) * Duration64.microsecond }
    for place in options.adversaries.indices where random.below(4) != 0 {
      options.adversaries[place].kind = random.below(4) == 0 ? .chainForger : .laneForker
    }
    if !options.adversaries.isEmpty, random.below(6) == 0 { options.adversaries[0].kind = .readLiar }
    // D begins far below what these links need.
    options.viewsToFinality = 24
    return options
  }

  /// The swarm with traders at the limit of their margin, under prices that jump, and the model as judge. In the swarm itself
  /// one run in a hundred liquidates anybody.
  public static func crisis(
    seed: UInt64, validators: Int? = nil, duration: Instant = 120 * Duration64.second
  ) -> Self {
    var random = SeededRandom(seed: seed).stream(Purpose.crisis.rawValue)
    var options = swarm(seed: seed, validators: validators ?? 4, duration: duration)
    options.family = .crisis
    options.faultEvery = random.between(3_000, 10_000) * Duration64.millisecond
    options.faults += repeatElement(.priceCrash, count: 1 + options.faults.count)
    options.network.loss /= 4
    options.load.rate = 10_000
    options.load.burst = 2
    options.load.funds = random.between(20_000, 200_000) * 1_000_000
    options.load.clockRate = min(options.load.clockRate, 60)
    options.load.oracleEvery = Duration64.second
    options.hasOracle = options.isKnownToModel
    return options
  }

  /// The swarm with a group key whose shares change several times a minute, so that faults and dishonest signers meet every step
  /// of that. The swarm itself seldom gets beyond the first key.
  public static func resharing(
    seed: UInt64, validators: Int? = nil, duration: Instant = 120 * Duration64.second
  ) -> Self {
    var random = SeededRandom(seed: seed).stream(Purpose.resharing.rawValue)
    let drawn = [4, 4, 4, 4, 4, 4, 5, 7][Int(random.below(8))]
    var options = swarm(seed: seed, validators: validators ?? drawn, duration: duration)
    options.family = .resharing
    options.version = newestProtocolVersion
    options.epochBlocks = 64
    options.heartbeat = random.between(50, 200) * Duration64.millisecond
    options.faultEvery = random.between(2_000, 12_000) * Duration64.millisecond
    options.network.loss /= 4
    options.load.rate = min(options.load.rate, 1_000)
    options.hasOracle = false
    for place in options.adversaries.indices where random.below(4) != 0 {
      options.adversaries[place].kind =
        AdversaryKind.ofSigning[Int(random.below(UInt64(AdversaryKind.ofSigning.count)))]
    }
    return options
  }

  /// Committees that come and go, hundreds an hour, with everything in between that the fault table has.
  public static func succession(
    seed: UInt64, validators: Int? = nil, duration: Instant = 120 * Duration64.second
  ) -> Self {
    var random = SeededRandom(seed: seed).stream(Purpose.succession.rawValue)
    let drawn = [4, 4, 4, 4, 5, 6, 7, 10][Int(random.below(8))]
    var options = SimulationOptions(seed: seed, validators: validators ?? drawn, duration: duration)
    options.family = .succession
    options.operatorsPropose = seed % 4 != 0
    options.joiners = 1 + Int(random.below(4))
    options.epochBlocks = UInt64(random.between(64, 96))
    options.changeEvery = random.between(500, 5_000) * Duration64.millisecond
    options.heartbeat = random.between(100, 400) * Duration64.millisecond
    options.faultPhase = random.between(20, 90) * Duration64.second
    options.faultEvery = random.between(1_000, 15_000) * Duration64.millisecond
    options.network.draw(&random)
    options.network.loss /= 4
    options.disk.draw(&random)
    options.clock.skew = random.between(0, 500) * Duration64.millisecond
    options.clock.drift = random.between(0, 300)
    options.load.draw(&random)
    // Blocks make epochs, and epochs make committees.
    options.load.rate = max(5_000, options.load.rate)
    options.load.oracleEvery = 2 * Duration64.second
    options.faults = FaultKind.allCases.filter { _ in random.below(3) == 0 }
    options.journalBytesMax = Int(random.between(32, 1024)) << 10
    options.drawHandovers()
    return options
  }

  /// Clients whose history is judged, while nodes and links fail: 100,000 operations unless told otherwise. With an odd seed
  /// one node is an observer that answers as well, with an even one a validator is Byzantine.
  public static func histories(seed: UInt64, operations: Int = 100_000) -> Self {
    var random = SeededRandom(seed: seed).stream(Purpose.clients.rawValue)
    var options = SimulationOptions(seed: seed, duration: 24 * Duration64.hour)
    options.faultPhase = random.between(5, 20) * Duration64.second
    options.faultEvery = random.between(300, 1_500) * Duration64.millisecond
    options.network.draw(&random)
    options.network.loss /= 4
    options.disk.draw(&random)
    options.clock.skew = random.between(0, 500) * Duration64.millisecond
    options.load.rate = 1_000
    options.load.reads = 0
    options.load.oracleEvery = 10 * Duration64.second
    options.faults = [
      .isolateOne, .isolateLeader, .halves, .oneWay, .clog, .crash, .crashAll, .stall, .clockJump, .failedSync,
      .diskFull,
      .lostJournal, .olderDisk,
    ]
    options.clients.count = 64
    options.clients.operations = operations
    if seed % 2 == 1 { options.joiners = 1 } else { options.drawAdversaries(&random, quarters: 4) }
    return options
  }

  /// The model knows nothing of validators' health, nor that three hundred far prices are punished (J7).
  var isKnownToModel: Bool { epochBlocks == 0 && !adversaries.contains { $0.kind == .priceLiar } }

  /// One run in six of those without a group key stays at version 1, which never replaces a lost key.
  private mutating func drawVersion() {
    var random: SeededRandom = SeededRandom(seed: seed).stream(Purpose.version.rawValue)
    if epochBlocks == 0, random.below(6) == 0 { version = 1 }
  }

  /// In so many quarters of the seeds there are some.
  mutating func drawAdversaries(_ random: inout SeededRandom, quarters: UInt64 = 2) {
    guard random.below(4) < quarters, f > 0 else { return }
    let count = 1 + Int(random.below(UInt64(f)))
    var places = Array(0..<validators)
    for _ in 0..<count {
      let place = places.remove(at: Int(random.below(UInt64(places.count))))
      let kinds = AdversaryKind.ofAgreement
      adversaries.append(
        AdversaryAssignment(validator: place, kind: kinds[Int(random.below(UInt64(kinds.count)))]))
    }
  }
}

extension NetworkOptions {
  mutating func draw(_ random: inout SeededRandom) {
    latencyMin = random.between(100, 40_000) * Duration64.microsecond
    latencyMean = random.between(0, 20_000) * Duration64.microsecond
    isUneven = random.below(2) == 0
    loss = random.below(2) == 0 ? 0 : random.below(300)
    duplication = random.below(2) == 0 ? 0 : random.below(500)
    isOrdered = random.below(2) == 0
  }
}

extension DiskOptions {
  mutating func draw(_ random: inout SeededRandom) {
    let scale = [1, 1, 4, 20][Int(random.below(4))] as Int64
    syncMin = scale * random.between(50, 500) * Duration64.microsecond
    syncMean = scale * random.between(50, 500) * Duration64.microsecond
    commitMin = scale * random.between(200, 1_000) * Duration64.microsecond
    commitMean = scale * random.between(200, 1_000) * Duration64.microsecond
  }
}

extension LoadOptions {
  /// Orders need prices that are at most 3 s old, so a busy market gets them more often than that.
  mutating func keepPricesFresh() {
    if rate >= 2_000 { oracleEvery = min(oracleEvery, 2 * Duration64.second) }
  }

  mutating func draw(_ random: inout SeededRandom) {
    // From idle to busy: an hour of an idle network costs a tenth of one under load, and meets as many faults.
    rate = [0, 20, 50, 100, 200, 500, 1_000, 2_000, 5_000, 10_000][Int(random.below(10))]
    burst = 2 + random.below(30)
    reads = [0, 200, 1_000][Int(random.below(3))]
    clockRate = [1, 60, 600][Int(random.below(3))]
    oracleEvery = [1, 2, 5, 10, 30, 60][Int(random.below(6))] * Duration64.second
    keepPricesFresh()
  }
}
