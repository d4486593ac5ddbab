// The engine against the model while the reliability record and the outage add-on are in play (DSR-5 to DSR-8).

import TestSupport
import RandomMarkets
import Clearing
import Primitives
import Reference
import Testing

#if canImport(Glibc)
  import Glibc
#endif

@Suite struct OutageDifferentialTests {
  /// Commands of a campaign, as in `DifferentialTests`.
  private let campaign = getenv("NOVATION_CAMPAIGN").flatMap { Int(String(cString: $0)) }
  private let firstSeed = getenv("NOVATION_SEED").flatMap { UInt64(String(cString: $0)) } ?? 1

  @Test func `DSR-7: the add-on refuses and exempts the same requests on every path`() throws {
    var report = Differential.Report()
    var seed = firstSeed
    let cases =
      AdmissionPath.allCases.map(OutageCase.refusal) + AddOnExemption.allCases.map(OutageCase.exemption)
      + [.longGap, .gapAcrossDays, .unwitnessedRound, .staleRound, .rise, .cancelledRise, .cut, .liquidation]
    let least = TestVolume.choose(quick: 9_000, full: 45_000)
    // Some cases are rare, so the run goes on for a while if one is missing.
    while report.commands < campaign ?? (cases.allSatisfy { report.outages[$0] != nil } ? least : 300_000) {
      var run = Differential(seed: seed, regime: .halts)
      let difference = run.run(commands: 3_000)
      try #require(difference == nil, "seed \(seed)")
      report.add(run.report)
      seed += 1
    }
    expect(cases, in: report)
  }

  @Test func `PERIOD-3: outages prolong the same periods`() throws {
    for seed in firstSeed..<firstSeed + TestVolume.choose(quick: 6, full: 60) {
      var run = Differential(
        seed: seed, regime: seed % 3 == 0 ? .halts : .ordinary, isSealing: seed % 2 == 0, isGoverned: true)
      run.detectsOutages = true
      let difference = run.run(commands: 1_000)
      try #require(difference == nil, "seed \(seed)")
    }
  }

  @Test func `DSR-6, DSR-8: over weeks, the horizon and the rate rise and fall alike`() throws {
    var report = Differential.Report()
    // The seed chooses the usual gap: 1,024 s for the long run, and 512, 256 and 128 s for the others.
    for (seed, days) in TestVolume.first(1, of: [(4, 40), (1, 5), (2, 4), (3, 4)] as [(UInt64, Int64)]) {
      var run = Differential(seed: seed, regime: .sparsePrices)
      while run.generator.time < Generator.start + days * Duration64.day {
        let difference = run.step()
        try #require(difference == nil, "seed \(seed), block \(run.report.blocks)")
      }
      report.add(run.report)
    }
    expect([.gapAcrossDays], in: report)
    guard TestVolume.isFull else { return }
    expect([256, 512, 1_024, 2_048].map { .review(horizon: $0) }, in: report)
    expect([.rise, .fall], in: report)
  }

  private func expect(_ cases: [OutageCase], in report: Differential.Report) {
    print(cases.map { "\($0): \(report.outages[$0] ?? 0)" }.joined(separator: ", "))
    guard campaign == nil else { return }
    for reached in cases { #expect(report.outages[reached] ?? 0 > 0, "\(reached)") }
  }
}
