// Committees that come and go in the simulator: V1 to V8, RECONF-1 to RECONF-5 and CHANGE-1 to CHANGE-7 under its faults, judged by its
// checkers.

import Foundation
import Primitives
import Simulator
import TestSupport
import Testing

@Suite struct SuccessionTests {
  /// How many times the usual number of seeds a campaign takes.
  private static let campaign = max(
    1, ProcessInfo.processInfo.environment["NOVATION_CAMPAIGN"].flatMap { UInt64($0) } ?? 1)

  @Test(arguments: 1...TestVolume.choose(quick: 1, full: 4) * SuccessionTests.campaign)
  func committeesChangeUnderFaults(seed: UInt64) {
    let report = Simulation(.succession(seed: seed)).run()
    #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)\n\(report.options)")
    if Self.campaign > 1 {
      print("seed \(seed): \(report.changes) proposed, \(report.successions) took over, height \(report.height)")
    }
  }

  @Test(arguments: 1...TestVolume.choose(quick: 1, full: 2) as ClosedRange<UInt64>)
  func `V6: under version 4, committees change with their epochs under faults`(seed: UInt64) {
    var options = SimulationOptions.succession(seed: seed)
    (options.version, options.handovers, options.sealing, options.adversaries) = (4, nil, nil, [])
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)\n\(report.options)")
  }

  /// Without faults every decision that fits is in force in the end, and the run is a function of its seed.
  @Test func calmChangesAllHappen() {
    var options = SimulationOptions.succession(seed: 5, validators: 4, duration: 40 * Duration64.second)
    options.faultPhase = 0
    options.faults = []
    options.network.loss = 0
    options.adversaries = []
    let first = Simulation(options).run()
    #expect(first.violations.isEmpty, "\(first.violations)")
    #expect(first.successions >= 2, "\(first.successions) of \(first.changes)")
    #expect(first.marks[.committeeTookOver] >= 8 && first.marks[.joinerVoted] > 0 && first.marks[.leaverFollowed] > 0)
    #expect(first.marks[.replacedInOneChange] > 0)
    #expect(first.overdue == 0)
    options.duration = TestVolume.choose(quick: 20 * Duration64.second, full: options.duration)
    #expect(Simulation(options).run().traceHash == Simulation(options).run().traceHash)
  }
}
