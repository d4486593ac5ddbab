// What one run contains. A seed draws all of it; tests narrow it down.

public import Primitives

/// What a seed can switch on, and what the coverage table pairs.
public enum WorldSystem: String, Sendable, CaseIterable {
  case sealing, waitingBlocks, custody, swaps, links, shards, books, expiries, defaults, stalePrices, disputedPrices
  case parameterChanges, validatorChanges, upgrade, resume, marketChanges

  /// The costly ones are rarer, and so are those that end a shard or suspend the promises.
  fileprivate var percentOfSeeds: Int {
    switch self {
    case .upgrade, .resume: 30
    case .sealing, .links, .shards, .books: 40
    case .waitingBlocks: 85
    default: 50
    }
  }
}

/// How a shard's committee behaves from `ShardOptions.turningStep` on.
public enum ShardConduct: Sendable, CaseIterable {
  case honest
  // Invalid checkpoints.
  case mints, skipsBestOrder, forgesSignatures, forgesPrices, skipsDeposits
  /// It mints, and no anchor validator's replay of that segment ever ends.
  case crashesReplay
  // No further checkpoint is posted, or none that answers the anchor.
  case withholdsData, equivocates, censors, halts
}

public struct ShardOptions: Sendable {
  public var conduct: ShardConduct
  public var turningStep: Int
  /// One of the four validators signs checkpoints of its own.
  public var hasTraitor: Bool
  /// One validator is replaced, with real key generation.
  public var changesCommittee: Bool

  public init(_ conduct: ShardConduct, turningStep: Int = 20, hasTraitor: Bool = false, changesCommittee: Bool = false)
  {
    self.conduct = conduct
    self.turningStep = turningStep
    self.hasTraitor = hasTraitor
    self.changesCommittee = changesCommittee
  }

  fileprivate init(drawnBy dice: inout Dice, turning steps: ClosedRange<Int>) {
    let conduct = dice.chance(25) ? .honest : dice.pick(ShardConduct.allCases)
    self.init(
      conduct, turningStep: dice.number(in: steps), hasTraitor: dice.chance(30),
      changesCommittee: dice.chance(conduct == .honest ? 25 : 5))
  }
}

/// Happens once, at a planned step. Networks are numbered from 0, the anchor.
public enum Incident: Hashable, Sendable {
  /// The index moves by 35 %.
  case priceGap
  /// It moves by so many per cent.
  case priceMove(percent: Int64)
  /// All networks stop. Three hours pass an expiry; 25 also let pins go stale and raised allowances come due.
  case outage(hours: Int64)
  case rekey(network: Int)
  case validatorChange(network: Int)
  /// From version 7 on: so many validators are replaced, each with a certified succession, before any relayer has seen the first.
  case handOvers(network: Int, count: Int)
  /// A new validator and then a new key, so many times, before any relayer has seen the first of them.
  case missedCommittees(network: Int, count: Int)
  /// The shards' relayers stop for twelve steps.
  case relayPause
  case resumption(network: Int)
  /// The network has run the previous protocol version until now. Its shards follow some steps later.
  case upgrade(network: Int)
  /// From now on the last network certifies packets and answers that it never had.
  case forgery
  /// Somebody shows its peers two of its certificates for one height.
  case conflict
}

public struct WorldOptions: Sendable {
  public var seed: UInt64
  /// 1 to 3. The first has the shards and the private books, and every two are linked.
  public var networks: Int
  public var shards: [ShardOptions]
  public var books: BookOptions?
  public var incidents: [(step: Int, incident: Incident)]
  /// Those that run without a plan. `expiries` makes the market clock so fast that one passes among the faults.
  public var systems: Set<WorldSystem> = [.swaps]
  /// Steps with faults, about 0.75 s each. A calm phase follows, in which everything has to settle.
  public var faultySteps: Int = 50
  /// Whether everybody then takes all its money out.
  public var windsDown: Bool = false
  /// If set, every network runs this protocol version throughout, and is held to the promises all the same.
  public var version: ProtocolVersion?
  /// Otherwise a network ends at this one. It begins a version earlier for each of its upgrades, but not before version 2.
  public var lastVersion: ProtocolVersion = newestProtocolVersion
  /// Whether some or all validators keep losing their surfaces during the faults. No seed draws this.
  public var withholdsSurfaces: Bool = false
  /// Whether nodes are rebuilt from their records now and then. It must make no difference.
  public var restarts: Bool = true

  public init(
    seed: UInt64, networks: Int, shards: [ShardOptions] = [], incidents: [(step: Int, incident: Incident)] = []
  ) {
    self.seed = seed
    self.networks = networks
    self.shards = shards
    self.incidents = incidents
  }

  /// One network with private books. `gap` is a move of the index, in per cent, beyond what margin may cover.
  public init(seed: UInt64, books: BookOptions, gap: (step: Int, percent: Int64)? = nil) {
    self.init(seed: seed, networks: 1, incidents: gap.map { [($0.step, .priceMove(percent: $0.percent))] } ?? [])
    (self.books, systems, faultySteps) = (books, [.expiries, .stalePrices], 80)
  }

  /// Swaps, links and shards.
  public static func interchain(seed: UInt64) -> WorldOptions {
    var dice = Dice(SeededRandom(seed: seed).stream(1))
    var options = WorldOptions(seed: seed, networks: dice.chance(35) ? 3 : 2)
    options.shards = (0..<(dice.chance(40) ? 2 : 1)).map { _ in ShardOptions(drawnBy: &dice, turning: 12...36) }
    let anyNetwork = 0...(options.networks - 1)
    func plan(_ incident: Incident, percent: Int, steps: ClosedRange<Int> = 12...45) {
      if dice.chance(percent) { options.incidents.append((dice.number(in: steps), incident)) }
    }
    plan(.priceGap, percent: 55)
    plan(.outage(hours: 3), percent: 30)
    plan(.outage(hours: 25), percent: 20)
    plan(.rekey(network: dice.number(in: anyNetwork)), percent: 25)
    plan(.validatorChange(network: dice.number(in: anyNetwork)), percent: 30)
    plan(.resumption(network: dice.number(in: anyNetwork)), percent: 10, steps: 25...48)
    plan(.forgery, percent: 20)
    plan(.conflict, percent: 10, steps: 25...45)
    // A key that is replaced before any relayer has refreshed the pins.
    if let outage = options.incidents.first(where: { $0.incident == .outage(hours: 25) }) {
      plan(.rekey(network: dice.number(in: anyNetwork)), percent: 30, steps: outage.step...outage.step)
    }
    for network in anyNetwork { plan(.upgrade(network: network), percent: 30) }
    plan(.handOvers(network: dice.number(in: anyNetwork), count: dice.number(in: 1...3)), percent: 50)
    options.repeatUpgrades()
    return options
  }

  /// Three private books.
  public static func privateBooks(seed: UInt64) -> WorldOptions {
    var dice = Dice(SeededRandom(seed: seed).stream(1))
    var books = BookOptions(members: (0..<3).map { _ in dice.pick(MemberConduct.allCases) }, hasBuyer: dice.chance(60))
    if seed.isMultiple(of: 20) { (books.provenBatches, books.seats) = (4, 2) }
    let gap = dice.chance(70) ? (dice.number(in: 20...70), dice.pick([-15, -30, -30, -40, 40] as [Int64])) : nil
    return WorldOptions(seed: seed, books: books, gap: gap)
  }

  /// A random subset of all systems. `version` replaces the upgrade.
  public static func combined(seed: UInt64, version: ProtocolVersion? = nil) -> WorldOptions {
    var dice = Dice(SeededRandom(seed: seed).stream(1))
    var on = Set(WorldSystem.allCases.filter { $0 != .marketChanges && dice.chance($0.percentOfSeeds) })
    // Drawn apart, so that a seed has the same world under every version.
    var politics = Dice(SeededRandom(seed: seed).stream(3))
    if politics.chance(WorldSystem.marketChanges.percentOfSeeds) { on.insert(.marketChanges) }
    if !on.contains(.sealing) { on.remove(.waitingBlocks) }
    var options = WorldOptions(seed: seed, networks: on.contains(.links) ? 2 : 1)
    (options.systems, options.faultySteps, options.windsDown, options.version) = (on, 70, true, version)
    if on.contains(.shards) { options.shards = [ShardOptions(drawnBy: &dice, turning: 15...55)] }
    if on.contains(.books) {
      let others = dice.chance(40) ? [dice.pick(MemberConduct.allCases)] : []
      var books = BookOptions(members: [.diligent] + others, hasBuyer: dice.chance(60))
      (books.seats, books.eagerness) = (2, 25)
      options.books = books
    }
    let anyNetwork = 0...(options.networks - 1)
    func plan(_ incident: Incident, percent: Int, steps: ClosedRange<Int> = 15...65) {
      if dice.chance(percent) { options.incidents.append((dice.number(in: steps), incident)) }
    }
    plan(.outage(hours: 3), percent: 12)
    if on.contains(.expiries) {
      // The settlement window lasts from about step 24 to step 48.
      plan(.priceMove(percent: -5), percent: 60, steps: 28...40)
      plan(.relayPause, percent: 50, steps: 24...34)
    } else {
      plan(.outage(hours: 25), percent: 12)
    }
    if on.contains(.defaults) { plan(.priceGap, percent: 100) }
    if on.contains(.links) {
      plan(.forgery, percent: 10)
      plan(.conflict, percent: 5)
    }
    if on.contains(.validatorChanges) {
      plan(.validatorChange(network: dice.number(in: anyNetwork)), percent: 80)
      plan(.rekey(network: dice.number(in: anyNetwork)), percent: 30)
      plan(.missedCommittees(network: dice.number(in: anyNetwork), count: dice.number(in: 1...2)), percent: 30)
    }
    if on.contains(.resume) { plan(.resumption(network: dice.number(in: anyNetwork)), percent: 100, steps: 25...65) }
    if on.contains(.upgrade), version == nil {
      for network in anyNetwork { plan(.upgrade(network: network), percent: 100, steps: 8...55) }
    }
    options.repeatUpgrades()
    return options
  }

  /// Half of the upgrades are followed by another.
  private mutating func repeatUpgrades() {
    var dice = Dice(SeededRandom(seed: seed).stream(4))
    for case (let step, .upgrade(let network)) in incidents where dice.chance(50) {
      incidents.append((dice.number(in: (step + 1)...(faultySteps - 1)), .upgrade(network: network)))
    }
  }

  func firstVersion(of network: Int) -> ProtocolVersion {
    let upgrades = incidents.count { $0.incident == .upgrade(network: network) }
    return version ?? ProtocolVersion(max(2, Int(lastVersion) - upgrades))
  }
}
