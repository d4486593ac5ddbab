// Worlds in which some or all validators keep losing their surfaces.

import BlockSimulator
import Primitives
import TestSupport
import Testing

@Suite struct WithheldSurfaceTests {
  private func run(_ options: WorldOptions) -> WorldReport {
    var options = options
    options.withholdsSurfaces = true
    let report = WorldSimulation.run(options)
    #expect(report.violations == [], "seed \(options.seed)")
    return report
  }

  @Test func `CARRY-2, CARRY-6: expiries keep up with their index through a gap, also on a shard`() {
    let report = run(WorldOptions(seed: 1, networks: 1, shards: [ShardOptions(.honest)], incidents: [(22, .priceGap)]))
    for mark in CarryMark.allCases { #expect(report.counts[mark.rawValue] != nil, "no \(mark)") }
  }

  @Test func `CARRY-6: a shard carries on while it and its anchor upgrade one after the other`() {
    let report = run(
      WorldOptions(seed: 1, networks: 1, shards: [ShardOptions(.honest)], incidents: [(10, .upgrade(network: 0))]))
    #expect(report[.upgrades] == 2 && report.counts[CarryMark.surfacesCarried.rawValue] != nil)
  }

  @Test(arguments: 1...TestVolume.choose(quick: 2, full: 30) as ClosedRange<UInt64>)
  func `CARRY-2: the promises hold in a drawn world that loses its surfaces`(seed: UInt64) {
    let report = run(.combined(seed: seed))
    #expect(report.counts[WorldMark.worldsEmptied.rawValue] == 1, "seed \(seed)")
  }
}
