// What one multi-network run contains. A seed draws all of it; tests narrow it down.

import Primitives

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
}

/// Happens once, at a planned step. Networks are numbered from 0, the anchor.
public enum Incident: Hashable, Sendable {
  /// The index moves by 35 %.
  case priceGap
  /// All networks stop. Three hours pass an expiry; 25 also let pins go stale and raised allowances come due.
  case outage(hours: Int64)
  case rekey(network: Int)
  case validatorChange(network: Int)
  case resumption(network: Int)
  /// The network has run the previous protocol version until now. Its shards follow some steps later.
  case upgrade(network: Int)
  /// From now on the last network certifies packets and answers that it never had.
  case forgery
  /// Somebody shows its peers two of its certificates for one height.
  case conflict
}

public struct InterchainOptions: Sendable {
  /// Steps with faults, about 0.75 s each. A calm phase follows, in which everything has to settle.
  public static let faultySteps: Int = 50

  public var seed: UInt64
  /// 1 to 3. The first is the shards' anchor, and every two are linked.
  public var networks: Int
  public var shards: [ShardOptions]
  public var incidents: [(step: Int, incident: Incident)]

  public init(
    seed: UInt64, networks: Int, shards: [ShardOptions] = [], incidents: [(step: Int, incident: Incident)] = []
  ) {
    self.seed = seed
    self.networks = networks
    self.shards = shards
    self.incidents = incidents
  }

  public init(seed: UInt64) {
    var dice: Dice = Dice(SeededRandom(seed: seed).stream(1))
    self.init(seed: seed, networks: dice.chance(35) ? 3 : 2)
    for _ in 0..<(dice.chance(40) ? 2 : 1) {
      let conduct: ShardConduct = dice.chance(25) ? .honest : dice.pick(ShardConduct.allCases)
      shards.append(
        ShardOptions(
          conduct, turningStep: dice.number(in: 12...36), hasTraitor: dice.chance(30),
          changesCommittee: dice.chance(conduct == .honest ? 25 : 5)))
    }
    func plan(_ incident: Incident, percent: Int, steps: ClosedRange<Int> = 12...45) {
      if dice.chance(percent) { incidents.append((dice.number(in: steps), incident)) }
    }
    let anyNetwork: ClosedRange<Int> = 0...(networks - 1)
    plan(.priceGap, percent: 55)
    plan(.outage(hours: 3), percent: 30)
    plan(.outage(hours: 25), percent: 20)
    plan(.rekey(network: dice.number(in: anyNetwork)), percent: 25)
    plan(.validatorChange(network: dice.number(in: anyNetwork)), percent: 30)
    plan(.resumption(network: dice.number(in: anyNetwork)), percent: 10, steps: 25...48)
    plan(.forgery, percent: 20)
    plan(.conflict, percent: 10, steps: 25...45)
    // A key that is replaced before any relayer has refreshed the pins.
    if let outage = incidents.first(where: { $0.incident == .outage(hours: 25) }) {
      plan(.rekey(network: dice.number(in: anyNetwork)), percent: 30, steps: outage.step...outage.step)
    }
    for network in anyNetwork { plan(.upgrade(network: network), percent: 30) }
  }
}
