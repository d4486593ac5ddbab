// Sealed orders on real replicas: the fault table, the random family, and the front-runner (docs/spec/development/simulation.md).

import Scenarios
import Primitives
import Simulator
import TestSupport
import Testing

@Suite struct SealingSimulationTests {
  private static let seeds: ClosedRange<UInt64> = TestVolume.choose(quick: 1...1, full: 1...3)

  @Test(arguments: SealingScenario.allCases)
  func `SEAL-5 to SEAL-12 hold in each scenario`(scenario: SealingScenario) {
    for seed in Self.seeds {
      let report = scenario.run(seed: seed)
      #expect(report.violations.isEmpty, "seed \(seed): \(report.violations.prefix(3))")
    }
  }

  @Test(arguments: TestVolume.choose(quick: [.withheldBundles], full: SealingScenario.allCases))
  func `the scenarios hold with seven validators`(scenario: SealingScenario) {
    let report = scenario.run(seed: 2, validators: 7)
    #expect(report.violations.isEmpty, "\(report.violations.prefix(3))")
  }

  @Test(arguments: TestVolume.first(1, of: [1, 2] as [UInt64]))
  func `SEAL-11 a locked batch survives the hand-over at an epoch's end under version 4`(seed: UInt64) {
    let report = SealingScenario.handOver.run(seed: seed, version: 4)
    #expect(report.violations.isEmpty, "\(report.violations.prefix(3))")
  }

  @Test func `SEAL-10 a late bundle wins some races against abandonment and loses others`() {
    var ends: Set<Bool> = []
    for seed in 1...16 as ClosedRange<UInt64> where ends.count < 2 {
      let report = SealingScenario.racingAbandonment.run(seed: seed)
      #expect(report.violations.isEmpty, "seed \(seed): \(report.violations.prefix(3))")
      ends.insert(report.marks[.envelopeAbandoned] > 0)
    }
    #expect(ends == [false, true])
  }

  @Test func `sealed orders under random faults break no rule`() {
    let reports = cover(.sealed, seeds: TestVolume.choose(quick: 1, full: 12)) {
      .sealed(seed: $0, validators: 4, duration: 30 * Duration64.second)
    }
    #expect(reports.allSatisfy { $0.marks[.envelopeOpened] > 0 })
  }

  @Test func `a run with sealed orders is a function of its seed`() {
    let options = SimulationOptions.sealed(seed: 4, validators: 4, duration: 5 * Duration64.second)
    #expect(Simulation(options).run().traceHash == Simulation(options).run().traceHash)
  }

  /// At full volume, 1,000 seeds in four parts that run in parallel.
  @Test(arguments: TestVolume.first(1, of: 0..<4 as Range<UInt64>))
  func `SEAL-8 a front-runner profits from plain orders and gains nothing from sealed ones`(part: UInt64) {
    let count: UInt64 = TestVolume.choose(quick: 5, full: 250)
    var sums = FrontRunning()
    for seed in (part * count + 1)...(part + 1) * count {
      let run = FrontRunning(seed: seed)
      #expect(run.violations.isEmpty, "\(run.violations)")
      #expect(run.sealed.overtaken == 0 && run.sealed.victimLoss == 0 && run.sealed.profit <= 0, "seed \(seed): \(run)")
      sums.add(run)
    }
    let (plain, sealed) = (sums.plain, sums.sealed)
    #expect(plain.orders == 4 * Int(count) && sealed.orders == plain.orders)
    // Twenty orders are too few to measure the share that is overtaken.
    let overtakenMin = TestVolume.choose(quick: 1, full: plain.orders / 8 + 1)
    #expect(plain.profit > 0 && plain.victimLoss > plain.profit && plain.overtaken >= overtakenMin, "\(plain)")
    // It did read the envelopes before they executed, and used its other means.
    #expect(sealed.read > sealed.orders * 9 / 10 && sealed.censored + sealed.insertedBlocks > 0, "\(sealed)")
  }
}
