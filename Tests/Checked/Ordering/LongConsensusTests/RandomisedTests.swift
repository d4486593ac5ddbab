// Many views on a bad network with Byzantine equivocators: agreement, ancestry, one first vote a view, and finality
// after healing. NOVATION_CAMPAIGN multiplies the number of seeds.

import Consensus
import Foundation
import Primitives
import Testing

@testable import ConsensusFixtures

@Suite struct RandomisedTests {
  @Test(arguments: 0..<4)
  func agreesOnABadNetwork(part: UInt64) {
    for seed in 0..<(5 * campaign) {
      let seed = part * 1_000_000 + seed
      let world = World(options(seed: seed))
      let found = violation(of: world, faults: 3 * Duration64.second)
      #expect(found == nil, "seed \(seed): \(found ?? "") \(world.options)")
    }
  }

  /// The checkers bite: each one-line bug is found within a bounded number of seeds.
  @Test(arguments: [ProtocolMutation.fastQuorumMinusOne, .quorumMinusOne, .nullifyAfterNotarize])
  func mutantsAreCaught(mutation: ProtocolMutation) {
    var caught: UInt64?
    for seed in 0..<400 {
      var options = WorldOptions()
      options.seed = UInt64(seed)
      options.byzantine = 1
      options.mutation = mutation
      options.lossPercent = UInt64(seed % 3) * 10
      options.latencyMax = Instant(20 + seed % 5 * 40) * millisecond
      let world = World(options) { $0.delayInitial = 10 * millisecond }
      world.start()
      world.run(for: 3 * Duration64.second) { $0.highestView >= 25 }
      if !world.violations.isEmpty {
        caught = UInt64(seed)
        break
      }
    }
    #expect(caught != nil)
  }
}
