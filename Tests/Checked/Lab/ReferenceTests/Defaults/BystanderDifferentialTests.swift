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
  private static let rare: Set<BystanderCase> = [
    .smallDebtLimit, .unwindingSold, .wholeExpiryClosed, .activationAwaitsGrace, .repairSold, .futuresPutBack,
  ]
  private static let ofVersion5: [BystanderCase] = [
    .conversionUnwound, .boxUnwound, .marginRestored, .unwindingSold, .unwindingPassedOn, .wholeExpiryClosed,
    .unwindingAwaitsSmile,
  ]

  @Test func `GAP-4, GAP-5, CHARGE-7, CHARGE-8, STOP-10 to STOP-16: both spare the same bystanders`() throws {
    try compare(until: BystanderCase.allCases.filter { !Self.ofVersion5.contains($0) }, seeds: (quick: 5, full: 60))
  }

  @Test func `STOP-13: both unwind the same holders in version 5`() throws {
    try compare(until: Self.ofVersion5, seeds: (quick: 1, full: 20), lastVersion: 5)
  }

  private func compare(
    until cases: [BystanderCase], seeds: (quick: UInt64, full: UInt64),
    lastVersion: ProtocolVersion = newestProtocolVersion
  ) throws {
    var report = Differential.Report()
    var missing = cases.filter { TestVolume.isFull || !Self.rare.contains($0) }
    // Some cases are rare, so the run goes on for a while if one is missing.
    for seed in 1...200 as ClosedRange<UInt64>
    where seed <= TestVolume.choose(quick: seeds.quick, full: seeds.full) || !missing.isEmpty {
      var run = Differential(seed: seed, regime: .defaults, lastVersion: lastVersion)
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

  @Test func `Version 4 meets the same adversary with its own rules`() throws {
    var report = Differential.Report()
    for seed in TestVolume.first(2, of: 301...320 as ClosedRange<UInt64>) {
      var run = Differential(seed: seed, regime: .defaults, lastVersion: 4)
      let difference = run.run(commands: Self.commandsPerSeed)
      try #require(difference == nil, "seed \(seed)")
      report.add(run.report)
    }
    #expect(report.solvency[.tearUp] != nil && report.solvency[.charge] != nil)
    #expect(report.bystanders.isEmpty)
  }

  @Test func `Refunds and unwindings do not depend on caches or rollbacks`() {
    var trades = 0
    for seed in TestVolume.first(2, of: 401...412 as ClosedRange<UInt64>) {
      var audit = CacheAudit(seed: seed, version: seed % 2 == 0 ? 4 : newestProtocolVersion, regime: .defaults)
      #expect(audit.run(blocks: TestVolume.choose(quick: 150, full: 400)) == nil, "seed \(seed)")
      trades += audit.trades[newestProtocolVersion, default: 0]
    }
    #expect(trades > 0)
  }
}
