// How a run under the scheduler ends: one more block has to become final during the attack, and ordinary blocks have to return
// after it. All other faults are healed by then.

import Consensus
import Primitives
import Replica

struct AttackEpilogue {
  private let scheduler: Scheduler
  private let simulation: Simulation

  init(_ scheduler: Scheduler, _ simulation: Simulation) {
    self.scheduler = scheduler
    self.simulation = simulation
  }

  func run() {
    if simulation.options.fallback != false, !scheduler.isSuspended {
      scheduler.isConcluding = true
      let before: FallbackReport = simulation.report.fallback
      simulation.require("blocks become final under the scheduler") { stall(since: before) }
    }
    scheduler.isSuspended = true
    let height: Height = simulation.checker.height
    simulation.require("ordinary blocks return after the attack") { remainingFallback(above: height) }
  }

  private var validators: [SimulatedHost] { simulation.honest.filter { $0.process?.replica.index != nil } }

  private func stall(since before: FallbackReport) -> String? {
    let after: FallbackReport = simulation.report.fallback
    guard after.attackBlocks == before.attackBlocks else { return nil }
    guard scheduler.isAttacking else { return "the validators have no coin key" }
    // Progress is not claimed where more than f validators are faulty or lack a share.
    let n: Int = simulation.presentCommittee.n
    guard validators.count(where: { $0.coin?.hasShare == true }) >= n - Checker.Sizes(n: n).f else { return nil }
    return "none in \(after.attackElections - before.attackElections) elections, up to view \(simulation.highestView)"
  }

  private func remainingFallback(above height: Height) -> String? {
    guard simulation.checker.height > height, simulation.checker.finals.last?.isCandidate == false else {
      return "none above height \(height), up to view \(simulation.highestView)"
    }
    return validators.first { $0.process?.replica.consensus.isInFallback == true }
      .map { "node \($0.number) is still in fallback" }
  }
}
