// A few short seeds of each simulator, cheap enough for a build without optimisation.

import BlockSimulator
import Primitives
import Simulator
import Testing

@Suite struct QuickSimulationTests {
  @Test(arguments: [1, 2] as [UInt64]) func aNetworkRecoversFromAStorm(seed: UInt64) {
    let report = Simulation(.storm(seed: seed, validators: 4, duration: 15 * Duration64.second)).run()
    #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)")
    #expect(!report.faults.isEmpty && report.healings > 0)
    #expect(report.height > 0 && report.accepted > 0)
  }

  @Test(arguments: [1, 2] as [UInt64]) func linksAndShardsMoveMoney(seed: UInt64) {
    let report = WorldSimulation.run(.interchain(seed: seed))
    #expect(report.violations == [])
    for mark in [InterchainMark.swapsClaimed, .cashPacketsAccepted, .checkpointsAccepted, .attacksRefused] {
      #expect(report[mark] > 0, "no \(mark)")
    }
  }

  @Test(arguments: 2...newestProtocolVersion, [1, 2] as [UInt64])
  func `RESUME-6 Nobody is paid twice for lost blocks`(version: ProtocolVersion, seed: UInt64) {
    #expect(ResumptionSimulation.run(seed: seed, version: version) == [])
  }

  @Test func `RESUME-7 From version 4, the margin of a lost close is paid once`() {
    for seed: UInt64 in [1, 2] { #expect(ResumptionSimulation.runWithDebtor(seed: seed) == []) }
    #expect(ResumptionSimulation.runWithDebtor(seed: 2, version: 3).contains("RESUME-7: margin was paid out twice"))
  }

  @Test(arguments: [1, 2] as [UInt64]) func `RESUME-10 From version 5, a held withdrawal pays no debtor`(seed: UInt64) {
    #expect(ResumptionSimulation.runWithHeldWithdrawal(seed: seed) == [])
    #expect(ResumptionSimulation.runWithHeldWithdrawal(seed: seed, version: 4).contains("RESUME-10: a debtor was paid"))
  }

  @Test(arguments: [1, 2] as [UInt64]) func `CORRECT-1 to CORRECT-4 Nobody keeps a mistyped deposit`(seed: UInt64) {
    #expect(CorrectionSimulation.run(seed: seed) == [])
  }

  @Test(arguments: [MemberConduct.honest, .silent]) func aPrivateBookPaysItsClients(conduct: MemberConduct) {
    var options = WorldOptions(seed: 1, books: BookOptions(members: [conduct]))
    options.faultySteps = 30
    let report = WorldSimulation.run(options)
    #expect(report.violations == [])
    for mark in ["trades", "batchesCommitted", "clientsPaidInFull"] {
      #expect(report.counts[mark] != nil, "no \(mark)")
    }
  }

  @Test func aCombinedWorldEndsEmpty() {
    let report = WorldSimulation.run(.combined(seed: 1))
    #expect(report.violations == [])
    #expect(report.counts[WorldMark.worldsEmptied.rawValue] == 1)
  }
}
