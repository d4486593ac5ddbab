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
  private func market(seed: UInt64, lastVersion: ProtocolVersion = newestProtocolVersion) -> Differential {
    Differential(
      seed: seed, regime: seed % 5 < 2 ? .defaults : .ordinary, isSealing: seed % 5 == 2, isGoverned: seed % 5 == 4,
      losesSurfaces: true, lastVersion: lastVersion)
  }

  @Test func `CARRY-1 to CARRY-5: both carry the same surfaces, and refuse and spare the same traders`() throws {
    var report = Differential.Report()
    var missing = CarryCase.allCases.filter { TestVolume.isFull || !Self.rare.contains($0) }
    // A repeated forward now follows its index (BASIS-1), so the next test looks for that case under version 5.
    missing.removeAll { $0 == .forwardRepeated }
    // Some cases are rare, so the run goes on for a while if one is missing. Odd seeds begin at the newest version.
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

  @Test func `CARRY-1: under version 5, both keep the earlier index beside a repeated forward`() throws {
    var report = Differential.Report()
    for seed in stride(from: 1 as UInt64, to: 300, by: 2) where report.carries[.forwardRepeated] == nil {
      var run = market(seed: seed, lastVersion: 5)
      let difference = run.run(commands: Self.commandsPerSeed)
      try #require(difference == nil, "seed \(seed)")
      report.add(run.report)
    }
    #expect(report.carries[.forwardRepeated] != nil)
  }

  @Test func `CARRY-1: both begin to carry with the upgrade to version 5`() throws {
    var report = Differential.Report()
    // These seeds begin one version before their last.
    for seed in TestVolume.first(2, of: stride(from: 4 as UInt64, to: 70, by: 6)) {
      var run = market(seed: seed, lastVersion: 5)
      let difference = run.run(commands: Self.commandsPerSeed)
      try #require(difference == nil, "seed \(seed)")
      report.add(run.report)
    }
    #expect(report.upgrades > 0 && report.carries[.carried] != nil)
  }

  @Test func `Version 4 carries nothing`() throws {
    var report = Differential.Report()
    for seed in TestVolume.first(2, of: stride(from: 301 as UInt64, to: 320, by: 2)) {
      var run = market(seed: seed, lastVersion: 4)
      let difference = run.run(commands: Self.commandsPerSeed)
      try #require(difference == nil, "seed \(seed)")
      report.add(run.report)
    }
    #expect(report.carries.isEmpty && report.refusals[.stalePrice] != nil)
  }

  @Test func `Carried surfaces do not depend on caches or rollbacks`() {
    var trades = 0
    for seed in TestVolume.first(2, of: 403...414 as ClosedRange<UInt64>) {
      var audit = CacheAudit(
        seed: seed, version: newestProtocolVersion, regime: seed % 2 == 0 ? .defaults : .ordinary, losesSurfaces: true)
      #expect(audit.run(blocks: TestVolume.choose(quick: 150, full: 400)) == nil, "seed \(seed)")
      trades += audit.trades[newestProtocolVersion, default: 0]
    }
    #expect(trades > 0)
  }
}
