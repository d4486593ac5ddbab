// Multi-network runs under faults. `novation-lab simulate --interchain` runs the same seeds in bulk.

import BlockSimulator
import Primitives
import TestSupport
import Testing

@Suite struct InterchainSimulationTests {
  @Test(arguments: 1...TestVolume.choose(quick: 1, full: 12) as ClosedRange<UInt64>)
  func aDrawnRunKeepsEveryRule(seed: UInt64) {
    let report = WorldSimulation.run(.interchain(seed: seed))
    #expect(report.violations == [])
    for mark in [InterchainMark.cashPacketsAccepted, .positionPacketsAccepted, .attacksRefused, .checkpointsAccepted] {
      #expect(report[mark] > 0, "no \(mark)")
    }
  }

  @Test func aMintingShardIsRevertedAndPaidOutTheSameWayEveryTime() {
    let options = WorldOptions(seed: 1, networks: 1, shards: [ShardOptions(.mints)], incidents: [(22, .priceGap)])
    let report = WorldSimulation.run(options)
    #expect(report.violations == [])
    #expect(report[.mintingReverted] == 1)
    #expect(report[.exitsPaid] >= 4)
    #expect(WorldSimulation.run(options) == report)
  }

  @Test func `VER-3: links and a shard carry on while their ends upgrade one after the other`() {
    let upgrades: [(Int, Incident)] = [
      (10, .upgrade(network: 0)), (20, .upgrade(network: 0)), (35, .upgrade(network: 1)),
    ]
    let report = WorldSimulation.run(
      WorldOptions(seed: 1, networks: 2, shards: [ShardOptions(.honest)], incidents: upgrades))
    #expect(report.violations == [] && report[.upgrades] == 5)
  }

  @Test(arguments: [4, newestProtocolVersion], 1...TestVolume.choose(quick: 1, full: 6) as ClosedRange<UInt64>)
  func `V6, CHANGE-4: the anchor follows a shard that changes its committee`(version: ProtocolVersion, seed: UInt64) {
    var options = WorldOptions(seed: seed, networks: 1, shards: [ShardOptions(.honest, changesCommittee: true)])
    options.version = version
    let report = WorldSimulation.run(options)
    #expect(report.violations == [] && report[.shardCommitteeChanges] == 1)
  }

  @Test(arguments: [ShardConduct.honest, .mints])
  func `LINK-14: links and a shard carry on through hand-overs, and a fraud is still reverted`(conduct: ShardConduct) {
    let incidents: [(Int, Incident)] = [
      (14, .handOvers(network: 1, count: 1)), (22, .relayPause), (23, .handOvers(network: 0, count: 3)),
    ]
    let report = WorldSimulation.run(
      WorldOptions(seed: 1, networks: 2, shards: [ShardOptions(conduct)], incidents: incidents))
    #expect(report.violations == [] && report[.attacksWithRetiredKeys] > 0)
    #expect(report[.keysFollowed] == 8 && report[.mintingReverted] == (conduct == .mints ? 1 : 0))
  }

  @Test func `EXIT-1: a gap after a shard has halted reaches its default fund`() {
    let options = WorldOptions(seed: 1, networks: 1, shards: [ShardOptions(.halts)], incidents: [(22, .priceGap)])
    let report = WorldSimulation.run(options)
    #expect(report.violations == [] && report[.exitsWithFundLosses] == 1)
  }
}
