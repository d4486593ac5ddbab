// Mixed faults on whole networks: no rule is broken, and finality returns after each healing. At full volume 120 seeds of
// twelve minutes (costly networks run shorter) exceed 20 cluster-hours and reach the rare states.

import Primitives
import Simulator
import Synchronization
import TestSupport
import Testing

@Suite struct SwarmTests {
  private static let parts: UInt64 = TestVolume.choose(quick: 2, full: 12)
  private static let seedsInPart: UInt64 = TestVolume.choose(quick: 4, full: 10)
  private static let minutes: Int64 = TestVolume.choose(quick: 2, full: 12)

  /// Marks reached so far, and parts that are done.
  private static let reached = Mutex((marks: Marks(), parts: 0 as UInt64, hours: 0.0))

  @Test(arguments: 0..<SwarmTests.parts) func nothingBreaksARule(part: UInt64) {
    var marks = Marks()
    var hours = 0.0
    for seed in (part * Self.seedsInPart + 1)...(part + 1) * Self.seedsInPart {
      let report = Simulation(.swarm(seed: seed, duration: Self.minutes * Duration64.minute)).run()
      #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)\n\(report.options)")
      marks.add(report.marks)
      hours += Double(report.elapsed / Duration64.millisecond) / 3_600_000
    }
    Self.reached.withLock { all in
      all.marks.add(marks)
      all.hours += hours
      all.parts += 1
      guard TestVolume.isFull, all.parts == Self.parts else { return }
      // Too rare for 120 seeds; the test of that adversary alone reaches it every time.
      let missing = all.marks.missing.filter { $0 != .signerCaughtWrong && $0 != .voteListsSpared }
      #expect(missing.isEmpty, "never reached: \(missing)")
      #expect(all.hours >= 20)
    }
  }

  /// Links, disks and checks that are slow all the time, and lanes that fork.
  @Test(arguments: 0..<TestVolume.choose(quick: 1, full: 2) as Range<UInt64>) func norWhereEverythingIsSlow(
    part: UInt64
  ) {
    func hasFork(_ reports: [SimulationReport]) -> Bool { reports.contains { $0.marks[.forkedLane] > 0 } }
    let reports = TestVolume.runs(4, of: (part * 16 + 1)...(part + 1) * 16, until: hasFork) {
      Simulation(.strained(seed: $0, duration: 120 * Duration64.second)).run()
    }
    for report in reports {
      #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)\n\(report.options)")
    }
    #expect(hasFork(reports))
  }

  /// About one seed in four shares a loss, and any change of timing moves which. So seeds are added until every mark is reached.
  @Test func norWhileAccountsAreLiquidated() {
    var unreached: [Mark] = SimulationFamily.crisis.marks
    for seed in 10..<50 as Range<UInt64> where seed < TestVolume.choose(quick: 11, full: 16) || !unreached.isEmpty {
      let report: SimulationReport = Simulation(.crisis(seed: seed)).run()
      #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)")
      unreached.removeAll { report.judged > 0 && report.marks[$0] > 0 }
    }
    #expect(unreached.isEmpty)
  }

  @Test func norWhileSharesChange() {
    func isRenewed(_ reports: [SimulationReport]) -> Bool {
      reports.contains { $0.keyEpochs > 3 && $0.marks[.certificatesReturned] > 0 }
    }
    let reports = TestVolume.runs(1, of: 1...6 as ClosedRange<UInt64>, until: isRenewed) {
      Simulation(.resharing(seed: $0)).run()
    }
    for report in reports { #expect(report.violations.isEmpty, "\(report.violations)\n\(report.command)") }
    #expect(isRenewed(reports))
  }

  @Test(arguments: 1...3) func networksThatBearNoFaultHealToo(validators: Int) {
    let report = Simulation(.storm(seed: 11, validators: validators)).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
  }

  /// The model does not slash, so it cannot judge a run in which a validator lies about prices (J7).
  @Test func theModelNeverJudgesARunWithAPriceLiar() {
    let runs = (1...5_000).map { SimulationOptions.swarm(seed: $0) }
    let withLiar = runs.filter { $0.adversaries.contains { $0.kind == .priceLiar } }
    #expect(withLiar.count > 20 && runs.contains { $0.hasOracle })
    #expect(!withLiar.contains { $0.hasOracle })
  }

  /// Disks are lost as fast as the simulator allows, between crashes that undo what was not yet durable. It must never
  /// leave more than f nodes without their memory, or the network would rightly stall.
  @Test(arguments: TestVolume.first(1, of: 1...3 as ClosedRange<UInt64>)) func disksLostInQuickSuccessionStallNobody(
    seed: UInt64
  ) {
    var options = SimulationOptions.storm(seed: seed, validators: 4)
    options.adversaries = []
    options.faults = [.lostJournal, .olderDisk, .crash]
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.marks[.amnesiaRecovered] > 2)
  }
}
