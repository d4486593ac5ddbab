// Sealed orders in a simulated network, and the family of runs that mixes them with faults (docs/spec/development/simulation.md).

import Governance
public import Primitives

/// A run with these options also needs a group key (`SimulationOptions.epochBlocks`).
public struct SealingOptions: Sendable {
  /// The share of the traders' orders that are sealed while a key is active, in thousandths.
  public var sealedPerMille: UInt64 = 500
  /// The share of those that a `Forgery` accompanies, in thousandths.
  public var forgedPerMille: UInt64 = 0
  public var windowMilliseconds: Int64 = 20
  /// Whether the operators turn sealing off and on during the fault phases.
  public var isSwitched: Bool = false
  /// The chance that a validator crashes as a closing block becomes final there, in thousandths. Some also lose their share.
  public var strikePerMille: UInt64 = 0

  public init() {}

  /// A genesis of version 1 has no parameters. Its operators enable sealing after the upgrade.
  func parameters(at version: ProtocolVersion) -> [ParameterValue] {
    guard ProtocolRules(version: version).allowsSealedOrders else { return [] }
    return [ParameterValue(.sealing, 1), ParameterValue(.sealingWindowMilliseconds, windowMilliseconds)]
  }
}

extension SealingOptions: CustomStringConvertible {
  public var description: String {
    "orders sealed \(sealedPerMille) per mille, forged \(forgedPerMille); window \(windowMilliseconds) ms; "
      + "crashes at a close \(strikePerMille) per mille" + (isSwitched ? "; switched off and on" : "")
  }
}

extension SimulationOptions {
  /// Sealed and forged orders under faults. The seed modulo 4 selects the setting: 0 is checked against the reference model, 1
  /// prunes its ledgers, 2 changes its validators, and 3 is upgraded.
  public static func sealed(seed: UInt64, validators: Int? = nil, duration: Instant = 60 * Duration64.second) -> Self {
    var random: SeededRandom = SeededRandom(seed: seed).stream(Purpose.sealing.rawValue)
    var options: Self = brisk(.sealed, seed: seed, validators: validators, duration: duration, &random)
    options.drawMembership(hasGroupKey: true, hasJoiners: seed % 4 == 2, &random)
    for place in options.adversaries.indices where random.below(4) != 0 {
      options.adversaries[place].kind = random.element(of: AdversaryKind.ofSealing) ?? .frontRunner
    }
    var sealing: SealingOptions = SealingOptions()
    sealing.forgedPerMille = 150
    sealing.windowMilliseconds = random.element(of: [0, 20, 20, 200, 1_000]) ?? 20
    sealing.isSwitched = random.below(4) == 0
    sealing.strikePerMille = random.element(of: [0, 5, 20]) ?? 0
    options.sealing = sealing
    switch seed % 4 {
    case 0:
      options.epochBlocks = Self.endlessEpoch
      options.hasOracle = !options.adversaries.contains { $0.kind == .priceLiar }
    case 1: options.stateSync = StateSyncOptions(&random)
    case 3:
      options.planUpgrade(within: 5 * Duration64.second, &random)
      options.version = options.outdatedVersion
    default: break
    }
    return options
  }

  /// Longer than any run. No validator's health is judged then, which the reference model would not know.
  static let endlessEpoch: UInt64 = 1_000_000

  /// Starts at version 1. Every program is replaced before the upgrade is proposed.
  package mutating func planUpgrade(within time: Instant, _ random: inout SeededRandom) {
    var plan: UpgradeOptions = UpgradeOptions()
    plan.proposeAt = time
    plan.replacements = (0..<validators + joiners).map { _ in random.between(0, time) }
    (version, upgrade) = (1, plan)
  }
}
