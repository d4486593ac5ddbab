// Multi-network runs under faults. `novation simulate --interchain` runs the same seeds in bulk.

import BlockSimulator
import TestSupport
import Testing

@Suite struct InterchainSimulationTests {
  @Test(arguments: 1...TestVolume.choose(quick: 1, full: 12) as ClosedRange<UInt64>)
  func aDrawnRunKeepsEveryRule(seed: UInt64) {
    let report = InterchainSimulation.run(InterchainOptions(seed: seed))
    #expect(report.violations == [])
    for mark in [InterchainMark.cashPacketsAccepted, .positionPacketsAccepted, .attacksRefused, .checkpointsAccepted] {
      #expect(report.counts[mark] != nil, "no \(mark.words)")
    }
  }

  @Test func aMintingShardIsRevertedAndPaidOutTheSameWayEveryTime() {
    let options = InterchainOptions(seed: 1, networks: 1, shards: [ShardOptions(.mints)], incidents: [(22, .priceGap)])
    let report = InterchainSimulation.run(options)
    #expect(report.violations == [])
    #expect(report.counts[.mintingReverted] == 1)
    #expect(report.counts[.exitsPaid, default: 0] >= 4)
    #expect(InterchainSimulation.run(options) == report)
  }
}
