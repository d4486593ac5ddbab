// The engine against the model in markets whose validators keep losing their surfaces (SurfaceOutages.swift).

import Clearing
import Primitives
import RandomMarkets
import Reference
import TestSupport
import Testing

@Suite struct CarryDifferentialTests {
  private static let commandsPerSeed: Int = 2_000
  /// These can take dozens of markets, so only the full volume waits for them.
  private static let rare: Set<CarryCase> = [.overdueTransferRefused, .victimSpared, .hedgeLeftOpen]

  /// Of every five markets, two have a default every few seconds and checked smiles. One each seals orders and changes its terms.
  private func market(seed: UInt64) -> Differential {
    Differential(
      seed: seed, regime: seed % 5 < 2 ? .defaults : .ordinary, isSealing: seed % 5 == 2, isGoverned: seed % 5 == 4,
      losesSurfaces: true)
  }

  @Test func `CARRY-1 to CARRY-5: both carry the same surfaces, and refuse and spare the same traders`() throws {
    var report = Differential.Report()
    var missing = CarryCase.allCases.filter { TestVolume.isFull || !Self.rare.contains($0) }
    // Some cases are rare, so the run goes on for a while if one is missing.
    for seed in stride(from: 1 as UInt64, to: 300, by: 2)
    where seed <= TestVolume.choose(quick: 10, full: 100) || !missing.isEmpty {
      var run = market(seed: seed)
      let difference = run.run(commands: Self.commandsPerSeed)
      try #require(difference == nil, "seed \(seed)")
      report.add(run.report)
      missing.removeAll { report.carries[$0] != nil }
    }
    print(CarryCase.allCases.map { "\($0): \(report.carries[$0] ?? 0)" }.joined(separator: ", "))
    #expect(missing == [])
  }

  @Test func `Carried surfaces do not depend on caches or rollbacks`() {
    var trades = 0
    for seed in TestVolume.first(2, of: 403...414 as ClosedRange<UInt64>) {
      var audit = CacheAudit(
        seed: seed, regime: seed % 2 == 0 ? .defaults : .ordinary, losesSurfaces: true)
      #expect(audit.run(blocks: TestVolume.choose(quick: 150, full: 400)) == nil, "seed \(seed)")
      trades += audit.trades
    }
    #expect(trades > 0)
  }
}
