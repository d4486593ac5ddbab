// All systems together. `novation simulate --combined` runs the same seeds in bulk.

import BlockSimulator
import Primitives
import TestSupport
import Testing

@Suite struct PromiseTests {
  @Test(arguments: 1...TestVolume.choose(quick: 6, full: 100) as ClosedRange<UInt64>)
  func `PROMISE-1 to PROMISE-4 hold in a drawn world, which ends empty`(seed: UInt64) {
    let report = WorldSimulation.run(.combined(seed: seed))
    #expect(report.violations == [])
    #expect(report.counts[WorldMark.worldsEmptied.rawValue] == 1)
  }

  /// A change of the simulator shifts what a seed brings about, so the search goes on from the one that is written here.
  @Test(
    arguments: [
      ("both paid and refunded", 36), ("stake was refused", 1_671), ("sending cash home was allowed", 128),
      ("on the anchor", 1),
    ] as [(String, UInt64)])
  func `the checks find where version 2 breaks a promise`(symptom: String, first: UInt64) throws {
    let seed = (first..<first + 2_000).first { seed in
      WorldSimulation.run(.combined(seed: seed, version: 2)).violations.contains { $0.detail.contains(symptom) }
    }
    #expect(WorldSimulation.run(.combined(seed: try #require(seed), version: newestProtocolVersion)).violations == [])
  }
}
