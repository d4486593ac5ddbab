// The machines' side of a simulated upgrade: programs are replaced one by one, nodes that were replaced too late halt and are
// started again, and faults gather around the activation block.

import Clearing
import Consensus
import Ledger
import Primitives
import Replica

final class Rollout {
  /// Faults are aimed at the blocks this close to the activation block.
  private static let window: Height = 3
  private static let strikes: [FaultKind] = [
    .crash, .crashAll, .isolateOne, .isolateLeader, .halves, .oneWay, .stall, .failedSync, .diskFull, .lostJournal,
    .olderDisk,
  ]

  private let plan: UpgradeOptions
  private var random: SeededRandom
  private var governance: UpgradeGovernance

  init(_ plan: UpgradeOptions, random: SeededRandom) {
    self.plan = plan
    self.random = random.stream(Purpose.rollout.rawValue)
    governance = UpgradeGovernance(plan, random: random.stream(Purpose.governance.rawValue))
  }

  /// Called a few times a second.
  func tick(_ simulation: Simulation) {
    for (host, time) in zip(simulation.hosts, plan.replacements)
    where host.newestVersion < simulation.options.nextVersion {
      guard let time, time <= simulation.now, !simulation.isProbingLiveness else { continue }
      replace(host, downFor: random.between(10, 2_000), simulation)
    }
    governance.tick(simulation)
  }

  private func replace(_ host: SimulatedHost, downFor milliseconds: Int64, _ simulation: Simulation) {
    simulation.crash(host, for: milliseconds * Duration64.millisecond)
    host.newestVersion = simulation.options.nextVersion
  }

  /// V14. Returns false if the node had no reason to halt: the next block is of a version that it runs.
  func upgradeAfterHalt(_ host: SimulatedHost, _ simulation: Simulation) -> Bool {
    guard let needed = host.process?.replica.clearing.nextProtocolVersion, needed > host.newestVersion else {
      return false
    }
    simulation.note(.outdatedNodeHalted)
    replace(host, downFor: random.between(10, simulation.isHealed ? 100 : 8_000), simulation)
    return true
  }

  // MARK: Faults

  /// A block is final for the first time.
  func sees(finalAt height: Height, _ simulation: Simulation) {
    // A flood is meant to be the only trouble of its run.
    guard !plan.isFlooded else { return BlockFlooder.makeNextBlock(simulation) }
    guard let activation = governance.activation, height + Self.window >= activation,
      height <= activation + Self.window, random.below(4) == 0
    else { return }
    simulation.schedule(.strike, after: random.between(0, 30) * Duration64.millisecond)
  }

  func strike(_ simulation: Simulation) {
    guard !simulation.isHealed else { return }
    if random.below(6) == 0, let host = random.element(of: simulation.hosts), simulation.loseDisk(of: host) { return }
    guard let kind = random.element(of: Self.strikes), simulation.inject(kind) else { return }
    simulation.report.faults[kind, default: 0] += 1
  }

  /// May crash a host that is writing the activation block, or has just written it and not yet its new journal.
  func interrupt(_ commit: LedgerCommit, at host: SimulatedHost, _ simulation: Simulation) {
    guard !simulation.isHealed, !plan.isFlooded, host.isUp,
      commit.blocks.contains(where: { $0.height == governance.activation }),
      random.below(6) == 0
    else { return }
    simulation.note(.crashDuringActivation)
    simulation.crash(host, for: random.between(10, 2_000) * Duration64.millisecond)
  }

  // MARK: Progress

  /// What a healed network still has to do before the upgrade counts as done; nil if nothing.
  func unfinishedWork(_ simulation: Simulation) -> String? {
    for host in simulation.honest {
      guard let replica = host.process?.replica,
        replica.committee.protocolRules.version == simulation.options.nextVersion
      else {
        return "node \(host.number) does not run the new version; activation at \(governance.activation ?? 0)"
      }
      guard governance.hasChangedParameter(in: replica.clearing) else {
        return "node \(host.number) has no parameter that was changed after the activation"
      }
    }
    return nil
  }
}
