// The family of runs whose clients also use custody, swaps, links, shards and private books (docs/spec/development/simulation.md).

public import Primitives

extension SimulationOptions {
  /// The seed modulo 4 selects the setting: 0 changes its validators, 1 prunes its ledgers, 2 seals orders, and 3 is upgraded.
  public static func systems(seed: UInt64, validators: Int? = nil, duration: Instant = 60 * Duration64.second) -> Self {
    var random = SeededRandom(seed: seed).stream(Purpose.systems.rawValue)
    var options = brisk(.systems, seed: seed, validators: validators, duration: duration, &random)
    options.usesAllSystems = true
    options.sharesClockErrors = true
    // Jumps of single clocks add up, and would blur what the shared ones are checked against.
    options.faults.removeAll { $0 == .clockJump }
    // A private book lives on the series of one expiry.
    options.load.clockRate = min(options.load.clockRate, 60)
    options.drawMembership(hasGroupKey: true, hasJoiners: seed % 4 == 0, &random)
    switch seed % 4 {
    case 1: options.stateSync = StateSyncOptions(&random)
    case 2: options.sealing = SealingOptions()
    case 3:
      options.planUpgrade(within: 10 * Duration64.second, &random)
      options.version = options.outdatedVersion
    default: break
    }
    return options
  }
}
