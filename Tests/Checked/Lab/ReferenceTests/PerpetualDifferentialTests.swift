// The engine against the model in markets that list perpetuals. Those with even seeds begin under version 6, which refuses them.

import RandomMarkets
import TestSupport
import Testing

@Suite struct PerpetualDifferentialTests {
  @Test func `PERP-1 to PERP-9: engine and model agree on perpetuals, through defaults, sealed batches and measures`() {
    var report = Differential.Report()
    for seed in TestVolume.first(10, of: Array(UInt64(1)...60)) {
      var run = Differential(
        seed: seed, regime: seed % 3 == 0 ? .defaults : .ordinary, isSealing: seed % 5 == 2,
        hasRogueManager: seed % 7 == 5,
        listsPerpetuals: true)
      #expect(run.run(commands: 2_000) == nil, "seed \(seed)")
      report.add(run.report)
    }
    #expect(report.fundings > 0 && report.trades > 0 && report.rollbacks > 0 && report.restarts > 0)
  }
}
