// The scheduler stops a network that relies on timers, and does not stop one that elects its leaders.

import TestSupport
import Primitives
import Simulator
import Testing

@Suite struct SchedulerTests {
  private static let second = Duration64.second

  /// Three minutes take the proposal timer to its maximum.
  @Test func withoutTheFallbackNothingBecomesFinal() {
    var options = SimulationOptions.asynchronous(seed: 1, duration: 180 * Self.second).withFallback(false)
    options.load.rate = 500
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.fallback.attackTime > 170 * Self.second)
    #expect(report.fallback.attackBlocks == 0 && report.fallback.elections == 0, "\(report.fallback)")
    #expect(report.nullifiedViews > 30)
  }

  @Test(arguments: TestVolume.first(1, of: [4, 7, 10])) func electionsFinaliseBlocksUnderAttack(validators: Int) {
    let report = Simulation(.asynchronous(seed: 1, validators: validators)).run()
    let fallback = report.fallback
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(fallback.finalised >= fallback.attackBlocks, "an ordinary block escaped the scheduler")
    #expect(fallback.attackElections <= 3 * fallback.attackBlocks, "\(fallback)")
    #expect(fallback.attackTime < Instant(fallback.attackBlocks) * 1_500 * Duration64.millisecond, "\(fallback)")
  }

  /// With four validators, one candidate in four is withheld.
  @Test func theCoinNamesAWithheldCandidateAsOftenAsChanceAllows() {
    let fallback = Simulation(.asynchronous(seed: 2, duration: 90 * Self.second)).run().fallback
    let lost = fallback.attackElections - fallback.attackBlocks
    #expect((10...40).contains(100 * lost / max(1, fallback.attackElections)), "\(fallback)")
  }

  @Test func aShortRunLastsUntilABlockIsElectedAndRepeatsExactly() {
    let options = SimulationOptions.asynchronous(seed: 3, duration: Self.second)
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.fallback.attackBlocks > 0)
    #expect(report.traceHash == Simulation(options).run().traceHash)
    #expect(report.command == "novation-lab simulate --seed 3 --validators 4 --duration 1 --asynchronous")
  }

  /// Every running validator is needed for a quorum, so the scheduler can hold only the leaders' blocks.
  @Test func aDeadValidatorBesideTheSchedulerStopsNothing() {
    var options = SimulationOptions.asynchronous(seed: 4)
    options.absent = [2]
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.fallback.attackBlocks > 0)
  }

  @Test func itCombinesWithOtherFaults() {
    let report = Simulation(.storm(seed: 1, validators: 4, duration: 20 * Self.second).underScheduler()).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.healings > 0 && report.fallback.finalised > 0, "\(report.fallback)")
    #expect(report.command.hasSuffix("--storm --asynchronous"))
  }

  @Test func aCalmNetworkHoldsNoElection() {
    let report = Simulation(.calm(seed: 5, duration: 5 * Self.second).withFallback(true)).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.fallback == FallbackReport() && report.certified > 0)
  }
}
