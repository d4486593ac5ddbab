// The engine against the model on the bound of a basis. The random validators skip feeds and rounds, and disagree on forwards.

import Clearing
import Primitives
import RandomMarkets
import Reference
import TestSupport
import Testing

@Suite struct BasisDifferentialTests {
  @Test func `BASIS-1 to BASIS-3: both bound the same forwards`() throws {
    var report = Differential.Report()
    var missing = BasisCase.allCases
    // Some cases are rare, so the run goes on for a while if one is missing. Odd seeds begin at the newest version.
    for seed in stride(from: 501 as UInt64, to: 900, by: 2)
    where seed < 500 + TestVolume.choose(quick: 8, full: 200) || !missing.isEmpty {
      var run = Differential(seed: seed, regime: seed % 4 == 1 ? .defaults : .ordinary, losesSurfaces: true)
      // On a fast clock the bound is wide, and seldom binds.
      guard run.engine.genesis.clockRate == 1 else { continue }
      let difference = run.run(commands: 500)
      try #require(difference == nil, "seed \(seed)")
      report.add(run.report)
      missing.removeAll { report.bases[$0] != nil }
    }
    print(BasisCase.allCases.map { "\($0): \(report.bases[$0] ?? 0)" }.joined(separator: ", "))
    #expect(missing == [])
  }
}
