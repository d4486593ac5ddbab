// Machines that a change of the validators may meet in a bad state: wiped, misconfigured, outdated or dead (CHANGE-8).

import Consensus
import Primitives
import Replica
import Sodium

/// What is wrong with a machine. Its operator is honest.
public enum Misfit: CaseIterable, Sendable {
  /// Its ledger and journal were deleted, and it has started again. It keeps its file of secrets.
  case wiped
  /// It is configured never to vote.
  case observerRole
  /// Its clock is a minute off.
  case clockAhead, clockBehind
  /// It has a session with only one other machine.
  case firewalled
  /// Its program runs one protocol version fewer than before.
  case outdated
  case dead
}

/// Gives machines their faults and cures them, and tells the checkers who had which fault since when.
package final class Misfits {
  private struct Affliction {
    let misfit: Misfit
    /// The last final block when it began.
    let since: Height
    let life: UInt32
    /// The machines that a firewall keeps out.
    let blocked: [Int]
  }

  private static let clockError: Instant = Duration64.minute
  private static let restartTime: Instant = 10 * Duration64.millisecond

  private var random: SeededRandom
  /// By machine.
  private var afflictions: [Int: Affliction] = [:]

  init(random: SeededRandom) { self.random = random.stream(Purpose.misfits.rawValue) }

  /// A firewall admits only the machine `friend`. Returns false if the network cannot bear another loss of memory now.
  @discardableResult
  package func afflict(_ host: SimulatedHost, with misfit: Misfit, friend: Int = 0, _ simulation: Simulation) -> Bool {
    precondition(afflictions[host.number] == nil, "a machine has one such fault at a time")
    guard misfit != .wiped else {
      let secrets = host.secrets
      defer { host.secrets = secrets }
      return simulation.loseDisk(of: host)
    }
    let blocked = misfit == .firewalled ? simulation.hosts.indices.filter { $0 != host.number && $0 != friend } : []
    let affliction = Affliction(misfit: misfit, since: simulation.checker.height, life: host.life, blocked: blocked)
    afflictions[host.number] = affliction
    set(affliction, on: host, isPresent: true, simulation)
    return true
  }

  package func cure(_ host: SimulatedHost, _ simulation: Simulation) {
    guard let affliction = afflictions.removeValue(forKey: host.number) else { return }
    set(affliction, on: host, isPresent: false, simulation)
  }

  private func set(_ affliction: Affliction, on host: SimulatedHost, isPresent: Bool, _ simulation: Simulation) {
    let sign = isPresent ? 1 : -1
    switch affliction.misfit {
    case .wiped: break
    case .observerRole:
      host.mayVote = !isPresent
      simulation.crash(host, for: Self.restartTime)
    case .clockAhead, .clockBehind:
      simulation.electionChecker.seesClockJump(of: host, at: simulation.now)
      host.clock.skew += Instant(sign) * (affliction.misfit == .clockAhead ? Self.clockError : -Self.clockError)
    case .firewalled:
      for peer in affliction.blocked {
        for link in [simulation.link(host.number, peer), simulation.link(peer, host.number)] {
          simulation.links[link].cuts += sign
        }
        if isPresent { simulation.disconnect(host.number, peer) } else { simulation.connectSoon(host.number, peer) }
      }
    case .outdated:
      host.newestVersion = isPresent ? host.newestVersion - 1 : host.newestVersion + 1
      simulation.crash(host, for: Self.restartTime)
    case .dead: if isPresent { simulation.crash(host) } else { simulation.restart(host) }
    }
  }

  /// In a phase with faults: spoils a machine outside the set, which the operators may then propose. The ordinary faults
  /// crash machines, and a run without an upgrade has none that is outdated.
  func strike(perMille: UInt64, _ simulation: Simulation) {
    guard random.chance(perMille: perMille) else { return }
    let members = simulation.presentCommittee.keys
    let outside = simulation.honest.filter {
      $0.isUp && !members.contains($0.signer.publicKey) && afflictions[$0.number] == nil
    }
    guard let host = random.element(of: outside),
      let misfit = random.element(of: [Misfit.wiped, .observerRole, .clockAhead, .clockBehind, .firewalled]),
      let friend = random.element(of: members).flatMap({ simulation.machines(of: $0).first })
    else { return }
    afflict(host, with: misfit, friend: friend, simulation)
  }

  func isAfflicted(_ host: SimulatedHost) -> Bool { afflictions[host.number] != nil }

  /// Whether the machine has been unable to vote since before the block at `height`, and its node could know that.
  func isUnfit(_ host: SimulatedHost, before height: Height, asNewcomer: Bool) -> Bool {
    guard let affliction = afflictions[host.number], affliction.since < height else { return false }
    return switch affliction.misfit {
    case .observerRole, .clockBehind: true
    // A node that restarts in the middle of a resharing has no reading of its clock from before.
    case .clockAhead: affliction.life == host.life
    // A member that stays does not know which sessions the newcomer has.
    case .firewalled: asNewcomer
    case .wiped, .outdated, .dead: false
    }
  }
}
