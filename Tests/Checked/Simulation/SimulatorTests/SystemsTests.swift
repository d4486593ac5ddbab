// Custody, swaps, links, shards and private books under consensus, and clocks that jump together.

import Clearing
import Consensus
import Execution
import Ledger
import Primitives
import Simulator
import Sodium
import TestSupport
import Testing

@Suite struct SystemsTests {
  private static let second: Instant = Duration64.second

  @Test func allSystemsSurviveFaults() {
    _ = cover(.systems, seeds: TestVolume.choose(quick: 4, full: 8), reaching: Mark.ofSystems) {
      .systems(seed: $0, validators: 4, duration: 20 * Self.second)
    }
  }

  @Test func clock1_blocksKeepTrueTimeWhileAllClocksJump() {
    var options = SimulationOptions.calm(seed: 1, duration: 15 * Self.second)
    options.load.rate = 1_000
    options.sharesClockErrors = true
    let report = Simulation(options).run()
    #expect(report.violations.isEmpty, "\(report.violations)")
    #expect(report.marks[.finalDuringClockJump] > 0)
  }

  /// With a change of validators, with sealed orders, and across an upgrade.
  @Test(arguments: [4, 2, 7] as [UInt64]) func clock4_anEarlierStateIsTheCertifiedOne(seed: UInt64) throws {
    var options = SimulationOptions.systems(seed: seed, validators: 4, duration: 20 * Self.second)
    (options.faultPhase, options.adversaries) = (0, [])
    let simulation = Simulation(options)
    simulation.begin()
    simulation.advance(until: 12 * Self.second)
    let backup = simulation.hosts[0].store.copy()
    simulation.advance(until: 25 * Self.second)
    let (store, genesis) = (simulation.hosts[0].store, simulation.genesis)
    for base in [InMemoryStore(), backup] {
      let earlier = try EarlierState(
        of: store, before: genesis.market.time + 20 * Self.second, base: base, genesis: genesis, scheme: .standIn)
      let stored = try #require(try store.block(at: earlier.state.height))
      #expect(
        earlier.state.fault(anchor: .ledger(block: stored.hash, stateRoot: stored.stateRoot), scheme: .standIn) == nil)
      #expect(earlier.droppedBlocks > 0 && !earlier.droppedPayments.isEmpty)
    }
  }
}
