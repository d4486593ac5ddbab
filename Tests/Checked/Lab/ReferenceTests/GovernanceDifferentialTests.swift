// The engine against the model while quorums change the market (GOV-1 to GOV-7, KEY-1).

import RandomMarkets
import TestSupport
import Testing

@Suite struct GovernanceDifferentialTests {
  @Test func `The engine follows a changing rulebook, also beside sealed batches`() {
    var report = Differential.Report()
    let reached = [
      "settings announced", "settings inForce", "underlying inForce", "role inForce", "payment inForce",
      "payment refused",
    ]
    // The run goes on for a while if an outcome is missing.
    for seed in 1...60 as ClosedRange<UInt64>
    where seed <= TestVolume.choose(quick: 7, full: 60) || reached.contains(where: { report.marketChanges[$0] == nil })
    {
      var run = Differential(seed: seed, isSealing: seed % 3 == 2, isGoverned: true)
      #expect(run.run(commands: 2_500) == nil, "seed \(seed)")
      report.add(run.report)
    }
    for outcome in reached { #expect(report.marketChanges[outcome] ?? 0 > 0, "\(outcome)") }
  }

  @Test
  func `CORRECT-1 to CORRECT-4, CUSTODY-13: both delay and correct the same deposits, and restrict the same debtors`() {
    var report = Differential.Report()
    let outcomes = ["correction inForce", "correction refused", "debt collected", "deposit waits", "deposit stopped"]
    // The run goes on for a while if an outcome is missing.
    for seed in stride(from: 1 as UInt64, to: 100, by: 2)
    where seed <= TestVolume.choose(quick: 9, full: 99) || outcomes.contains(where: { report.marketChanges[$0] == nil })
    {
      var run = Differential(
        seed: seed, regime: seed % 5 == 2 ? .defaults : .ordinary, isSealing: seed % 5 == 3, isGoverned: seed % 5 == 4,
        mistypesDeposits: true)
      #expect(run.run(commands: 1_500) == nil, "seed \(seed)")
      report.add(run.report)
    }
    for outcome in outcomes {
      #expect(report.marketChanges[outcome] ?? 0 > 0, "\(outcome)")
    }
  }

  @Test func `HALT-1 to HALT-8, HALT-12: engine and model agree while traders hold the risk manager's key`() {
    var report = Differential.Report()
    for seed in TestVolume.first(4, of: Array(UInt64(1)...40)) {
      var run = Differential(seed: seed, isSealing: seed % 3 == 2, hasRogueManager: true)
      run.detectsOutages = seed % 2 == 0
      #expect(run.run(commands: 1_500) == nil, "seed \(seed)")
      report.add(run.report)
    }
    for state in ["imposed", "lapsed"] + (TestVolume.isFull ? ["lifted", "confirmed"] : []) {
      #expect(report.marketChanges["measure \(state)"] ?? 0 > 0, "\(state)")
    }
  }
}
