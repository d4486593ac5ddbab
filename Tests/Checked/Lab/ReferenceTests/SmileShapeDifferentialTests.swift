// The engine against the model in markets that upgrade to version 6 on the way.

import Clearing
import Primitives
import RandomMarkets
import Reference
import TestSupport
import Testing

@Suite struct SmileShapeDifferentialTests {
  /// Markets of these seeds begin at the version before the last (`Generator.Era`).
  private static let seeds: [UInt64] = Array(stride(from: 4, to: 124, by: 6))

  @Test func `MARGIN-8, MARGIN-9: both margin the shapes of smiles alike, before, during and after their notice`()
    throws
  {
    var stages: Set<String> = []
    for (number, seed) in Self.seeds.enumerated()
    where number < TestVolume.choose(quick: 1, full: 20) || stages.count < 3 {
      var run = Differential(seed: seed, lastVersion: 6)
      for commands in stride(from: 50, through: 1_500, by: 50) {
        let difference = run.run(commands: commands)
        try #require(difference == nil, "seed \(seed)")
        stages.insert(!run.model.keepsOutcomes ? "before" : run.model.isUnderSmileNotice ? "during" : "after")
      }
    }
    #expect(stages == ["before", "during", "after"])
  }
}
