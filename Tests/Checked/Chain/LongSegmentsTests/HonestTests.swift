// An honest shard's segments are the same for every signer, and are never judged invalid.

import BlockSimulator
import Clearing
import Consensus
import Execution
import Gossip
import Ledger
import Primitives
import Segments
import Shards
import Simulator
import Sodium
import TestSupport
import Testing

@testable import SegmentsFixtures

@Suite struct HonestTests: HonestFixture {
  /// Real consensus. These networks are no shards, which the replay does not ask for.
  @Test(arguments: TestVolume.choose(quick: [Run.electing], full: Run.allCases))
  func `SEG-4 the blocks of real replicas are valid`(run: Run) throws {
    let simulation = Simulation(run.options)
    let report = simulation.run()
    #expect(report.violations.isEmpty)
    let (genesis, stored) = simulation.finalChain
    var signer = try HonestSigner(genesis, period: 2 * Duration64.second)
    for block in stored {
      let final = try #require(FinalBlock(block))
      try signer.append(SegmentBlock(final.proposal, batches: final.batches))
      try #require(signer.builder.root == block.stateRoot, "block \(block.height)")
    }
    try expectValid(signer.cases)
    let house = signer.builder.clearing
    switch run {
    case .changingValidators:
      #expect(report.marks[.envelopeOpened] > 0)
      #expect(signer.cases.dropLast().contains { $0.predecessor.committee != $0.sealed.checkpoint.committee })
    case .upgrading: #expect(genesis.version == 1 && house.protocolVersion == 2)
    case .electing: #expect(try signer.cases.contains { try $0.segment.blocks.contains(where: \.header.isCandidate) })
    }
  }

  enum Run: CaseIterable {
    case changingValidators, upgrading, electing

    var options: SimulationOptions {
      switch self {
      case .changingValidators:
        var options = SimulationOptions.calm(seed: 3, duration: 12 * Duration64.second)
        (options.epochBlocks, options.joiners, options.changeEvery) = (64, 1, 500 * Duration64.millisecond)
        options.sealing = SealingOptions()
        return options
      case .upgrading: return .sealed(seed: 3, validators: 4, duration: 30 * Duration64.second)
      case .electing: return .asynchronous(seed: 1)
      }
    }
  }
}
