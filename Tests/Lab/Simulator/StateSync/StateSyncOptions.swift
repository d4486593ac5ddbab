// Pruned histories in a simulated network, and the family of runs in which nodes have to fetch a state.

public import Primitives

public struct StateSyncOptions: Sendable {
  /// Blocks that a ledger keeps, besides those after its checkpoints.
  public var keptBlocks: Height = 32
  /// So few that a simulated state has many chunks.
  public var recordsPerChunk: Int = 16

  public init() {}

  init(_ random: inout SeededRandom) {
    keptBlocks = Height(random.between(24, 64))
    recordsPerChunk = Int(random.between(8, 64))
  }
}

extension StateSyncOptions: CustomStringConvertible {
  public var description: String { "ledgers keep \(keptBlocks) blocks; chunks of \(recordsPerChunk) records" }
}

extension SimulationOptions {
  /// Ledgers are pruned, and nodes lose their disks or stay away until the blocks that they need are gone. The seed modulo
  /// 4 selects the setting: 0 and 1 have no group key, 2 has one, and 3 also changes its validators.
  public static func stateSync(
    seed: UInt64, validators: Int? = nil, duration: Instant = 120 * Duration64.second
  ) -> Self {
    var random: SeededRandom = SeededRandom(seed: seed).stream(Purpose.stateSync.rawValue)
    var options: Self = brisk(.stateSync, seed: seed, validators: validators, duration: duration, &random)
    options.drawMembership(hasGroupKey: seed % 4 >= 2, hasJoiners: seed % 4 == 3, &random)
    for place in options.adversaries.indices where random.below(3) != 0 { options.adversaries[place].kind = .stateLiar }
    options.stateSync = StateSyncOptions(&random)
    return options
  }
}
