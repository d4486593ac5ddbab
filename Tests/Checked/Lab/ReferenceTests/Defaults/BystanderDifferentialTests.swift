// The engine against the model in markets where somebody defaults every few seconds (Generator+Bystanders.swift).

import Clearing
import Primitives
import RandomMarkets
import Reference
import TestSupport
import Testing

@Suite struct BystanderDifferentialTests {
  private static let commandsPerSeed: Int = 2_000
  /// These can take dozens of markets, so only the full volume waits for them.
  private static let rare: Set<BystanderCase> = [.smallDebtLimit, .repairSold, .futuresPutBack]

  @Test func `GAP-4, GAP-6, CHARGE-7, CHARGE-8, STOP-10 to STOP-12, STOP-16: both spare the same bystanders`() throws {
    var report = Differential.Report()
    var missing = BystanderCase.allCases.filter { TestVolume.isFull || !Self.rare.contains($0) }
    // Some cases are rare, so the run goes on for a while if one is missing.
    for seed in 1...200 as ClosedRange<UInt64>
    where seed <= TestVolume.choose(quick: 5, full: 60) || !missing.isEmpty {
      var run = Differential(seed: seed, regime: .defaults)
      let difference = run.run(commands: Self.commandsPerSeed)
      try #require(difference == nil, "seed \(seed)")
      report.add(run.report)
      missing.removeAll { report.bystanders[$0] != nil }
    }
    print(BystanderCase.allCases.map { "\($0): \(report.bystanders[$0] ?? 0)" }.joined(separator: ", "))
    #expect(missing == [])
  }

  @Test func `HALT-11: both liquidate alike while traders hold the risk manager's key`() throws {
    var imposed = 0
    for seed in TestVolume.first(2, of: stride(from: 201 as UInt64, to: 220, by: 2)) {
      var run = Differential(seed: seed, regime: .defaults, hasRogueManager: true)
      let difference = run.run(commands: Self.commandsPerSeed)
      try #require(difference == nil, "seed \(seed)")
      imposed += run.report.marketChanges["measure imposed"] ?? 0
    }
    #expect(imposed > 0)
  }

  @Test func `Refunds and repairs do not depend on caches or rollbacks`() {
    var trades = 0
    for seed in TestVolume.first(2, of: 401...412 as ClosedRange<UInt64>) {
      var audit = CacheAudit(seed: seed, regime: .defaults)
      #expect(audit.run(blocks: TestVolume.choose(quick: 150, full: 400)) == nil, "seed \(seed)")
      trades += audit.trades
    }
    #expect(trades > 0)
  }
}
