// Networks that are upgraded node by node, under faults (docs/spec/development/simulation.md).

import Primitives
import Simulator
import TestSupport
import Testing

@Suite struct UpgradeSimulationTests {
  /// No faults and no adversaries; the upgrade is proposed after a second, and every node is replaced before that.
  private func calm(seed: UInt64, epochBlocks: UInt64 = 0) -> SimulationOptions {
    var options: SimulationOptions = .calm(seed: seed, duration: 15 * Duration64.second)
    options.load.rate = 2_000
    options.heartbeat = 100 * Duration64.millisecond
    options.epochBlocks = epochBlocks
    options.version = 1
    var plan: UpgradeOptions = UpgradeOptions()
    plan.proposeAt = Duration64.second
    plan.replacements = (1...4).map { $0 * 200 * Duration64.millisecond }
    options.upgrade = plan
    return options
  }

  @Test func ver2ver3UpgradesUnderFaultsBreakNoRuleAndReachEveryMark() {
    let reports: [SimulationReport] = cover(.upgrade, seeds: TestVolume.choose(quick: 2, full: 12)) {
      .upgrade(seed: $0, duration: 40 * Duration64.second)
    }
    for report in reports { #expect(report.marks[.upgradeActivated] == 1, "\(report.command)") }
  }

  @Test(arguments: [0, 64] as [UInt64]) func nodesThatAreReplacedInTimeNeverHalt(epochBlocks: UInt64) {
    let report: SimulationReport = Simulation(calm(seed: 1, epochBlocks: epochBlocks)).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.marks[.upgradeActivated] == 1 && report.marks[.outdatedNodeHalted] == 0)
    #expect(report.successions == 1 && report.overdue == 0)
    #expect(report.marks[.prematureActionOrdered] > 0)
  }

  @Test(arguments: [(newestProtocolVersion - 1, false), (2, true)] as [(ProtocolVersion, Bool)])
  func ver3SealingAndElectionsCarryOnIntoTheNextVersion(from version: ProtocolVersion, isAttacked: Bool) {
    var options = calm(seed: 1, epochBlocks: 64)
    (options.version, options.sealing, options.isAsynchronous) = (version, SealingOptions(), isAttacked)
    options.upgrade?.proposeAt = 5 * Duration64.second
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    // Versions 3 and 7 each have a new parameter, which somebody uses too early.
    #expect(report.marks[.upgradeActivated] == 1 && report.marks[.prematureActionOrdered] > 0)
    #expect(report.marks[.envelopeOpened] > 0 && report.marks[.envelopeAbandoned] == 0)
    #expect(!isAttacked || report.fallback.finalised > 0)
  }

  @Test func v14ANetworkWhoseNodesAreAllReplacedTooLateHaltsAndGoesOn() {
    var options: SimulationOptions = calm(seed: 2)
    options.upgrade?.replacements = []
    let report: SimulationReport = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.marks[.outdatedNodeHalted] == 4 && report.marks[.committeeTookOver] == 4)
    #expect(Simulation(options).run().traceHash == report.traceHash)
  }

  @Test(arguments: [false, true]) func `UPGRADE-1 UPGRADE-3: a flood of blocks brings no upgrade forward`(
    isQuorumLate: Bool
  ) {
    let report = Simulation(.floodedUpgrade(seed: 1, isQuorumLate: isQuorumLate)).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.marks[.upgradeActivated] == 1 && report.marks[.outdatedNodeHalted] == 1)
    // The heartbeat alone would make 100 blocks.
    #expect(report.height > 150)
  }

  @Test func ver4AHeaderOfTheWrongVersionCostsItsLeaderTheView() {
    var options: SimulationOptions = .calm(seed: 3, duration: 5 * Duration64.second)
    options.adversaries = [AdversaryAssignment(validator: 1, kind: .versionForger)]
    let report: SimulationReport = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.nullifiedViews > 3 && report.height > 10)
  }

  @Test func someOrdinaryRunsStayAtVersion1() {
    let versions: [ProtocolVersion] = (1...120).map { SimulationOptions.swarm(seed: $0).version }
    #expect((10...30).contains(versions.count { $0 == 1 }))
  }
}
