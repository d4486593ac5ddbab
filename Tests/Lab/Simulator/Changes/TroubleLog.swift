// When each machine last had an excuse for being silent. The checkers of changes use it to tell a true blame from a false one.

import Consensus
import Primitives

struct TroubleLog {
  /// A validator that is further behind the chain cannot propose a valid block (CONS-15), so it is still catching up.
  private static let lagMax: Height = ConsensusLimits.executionLag

  /// By machine.
  private var incarnations: [Int: UInt32] = [:]
  private var troubledAt: [Int: Height] = [:]

  /// Called once for each block of the chain.
  mutating func look(at height: Height, _ simulation: Simulation) {
    let isDisturbed =
      simulation.options.faultPhase > 0 || simulation.scheduler != nil || simulation.isBlocked != nil
      || simulation.heldProof != nil
    for host in simulation.hosts {
      let hasRestarted = incarnations.updateValue(host.life, forKey: host.number) ?? host.life != host.life
      let isUnwell = !host.isUp || host.isUnsure || simulation.misfits.isAfflicted(host)
      if isDisturbed || hasRestarted || isUnwell || host.toldHeight + Self.lagMax < height {
        troubledAt[host.number] = height
      }
    }
  }

  /// Whether the key belongs to an honest machine that has been up, in step and on a calm network from `height` on.
  func wasWell(_ key: PublicKey, since height: Height, _ simulation: Simulation) -> Bool {
    simulation.machines(of: key).contains { machine in troubledAt[machine].map { $0 < height } ?? true }
  }
}
