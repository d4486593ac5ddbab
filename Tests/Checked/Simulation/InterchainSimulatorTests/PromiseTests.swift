// All systems together. `novation-lab simulate --combined` runs the same seeds in bulk.

import BlockSimulator
import Primitives
import TestSupport
import Testing

@Suite struct PromiseTests {
  @discardableResult private func check(_ options: WorldOptions) -> WorldReport {
    let report = WorldSimulation.run(options)
    #expect(report.violations == [], "seed \(options.seed)")
    #expect(report.counts[WorldMark.worldsEmptied.rawValue] == 1, "seed \(options.seed)")
    return report
  }

  @Test(arguments: 1...TestVolume.choose(quick: 1, full: 100) as ClosedRange<UInt64>)
  func `PROMISE-1 to PROMISE-4 hold in a drawn world, which ends empty`(seed: UInt64) { check(.combined(seed: seed)) }

  /// These seeds draw many systems, and incidents at nearly the same step. If a change parts a pair, add a seed whose
  /// `meetings` in `novation-lab simulate --combined --json` have it.
  @Test func `the promises hold where every pair of systems meets`() {
    let seeds: [UInt64] = [19_344_751, 32_320_480, 156_585_450, 164_865_336, 34_897]
    let reports = seeds.map { check(.combined(seed: $0)) }
    for system in WorldSystem.allCases {
      let met = Set(reports.flatMap { $0.meetings[system] ?? [] })
      let missing = WorldSystem.allCases.filter { $0 != system && !met.contains($0) }
      #expect(missing.isEmpty, "\(system) never met \(missing)")
    }
  }

  @Test func `CHARGE-4, GAP-3: the promises hold where winners are charged and the allowance binds`() {
    var missing = Set([WorldMark.charges, .refusalsBeyondAllowance].map(\.rawValue))
    for seed: UInt64 in 1...40 where !missing.isEmpty {
      var options = WorldOptions(seed: seed, networks: 2, incidents: [(45, .priceGap)])
      (options.systems, options.windsDown) = ([.defaults, .links, .marketChanges], true)
      missing.subtract(check(options).counts.keys)
    }
    #expect(missing == [])
  }

  /// Without an excuse: a called owner's parcel, one after a haircut, and a forward beside the index. Version 3 has
  /// the haircuts and lasting debts that these seeds were chosen for.
  @Test(
    arguments: [
      (69, nil), (768, nil), (1_914, nil), (1_416, .clientShortfall), (1_686, .shareTakenByHaircut),
      (2_084, .parcelLeftToExpiry), (3_117, .parcelLeftToExpiry), (3_508, .parcelLeftToExpiry),
      (3_258, .parcelLeftInDebt),
    ] as [(UInt64, Excuse?)])
  func `rare losses stay within their bounds`(seed: UInt64, excuse: Excuse?) {
    var options = WorldOptions.combined(seed: seed)
    options.systems.remove(.marketChanges)
    options.lastVersion = 3
    let report = check(options)
    if let excuse { #expect(report.counts[excuse.rawValue] != nil, "no \(excuse)") }
  }

  /// A change of the simulator shifts what a seed brings about, so the search goes on from the one that is written here.
  @Test(
    arguments: [
      ("both paid and refunded", 36), ("stake was refused", 1_671), ("sending cash home was allowed", 128),
      ("on the anchor", 1),
    ] as [(String, UInt64)])
  func `the checks find where version 2 breaks a promise`(symptom: String, first: UInt64) throws {
    let seed = (first..<first + 2_000).first { seed in
      WorldSimulation.run(.combined(seed: seed, version: 2)).violations.contains { $0.detail.contains(symptom) }
    }
    #expect(WorldSimulation.run(.combined(seed: try #require(seed), version: newestProtocolVersion)).violations == [])
  }
}
