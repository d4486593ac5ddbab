// Every change that makes a new set, combined with every fault of one of its members (CHANGE-8 to CHANGE-10 and RECONF-7). In each
// case the chain has to go on: with the new set if that can vote, and otherwise with the old one.

import Clearing
import Governance
public import Primitives
import Replica
public import Simulator

public struct MisfitScenario: Hashable, Sendable {
  public enum Change: CaseIterable, Sendable { case add, replace, rotate, remove }
  public enum Victim: CaseIterable, Sendable { case newcomer, stayer }

  let change: Change
  let misfit: Misfit
  let victim: Victim
  /// Whether another member that stays is dead, so that the new set has no quorum without the victim.
  let isNeeded: Bool
  let version: ProtocolVersion

  public init(
    _ change: Change, _ misfit: Misfit, _ victim: Victim, isNeeded: Bool,
    version: ProtocolVersion = newestProtocolVersion
  ) {
    self.change = change
    self.misfit = misfit
    self.victim = victim
    self.isNeeded = isNeeded
    self.version = version
  }

  /// Under the newest version, and under version 5, which has the same protection without the reasons.
  public static let all: [MisfitScenario] = [newestProtocolVersion, 5].flatMap { version in
    Change.allCases.flatMap { change in
      Misfit.allCases.flatMap { misfit in
        Victim.allCases.flatMap { victim in
          [true, false].map { MisfitScenario(change, misfit, victim, isNeeded: $0, version: version) }
        }
      }
    }
  }
  .filter(\.isPossible)

  /// One case for each fault and each change, in which the chain would halt if the new set took over regardless.
  public static let sample: [MisfitScenario] = [
    MisfitScenario(.add, .wiped, .newcomer, isNeeded: true),
    MisfitScenario(.replace, .wiped, .newcomer, isNeeded: true, version: 5),
    MisfitScenario(.add, .observerRole, .newcomer, isNeeded: true, version: 5),
    MisfitScenario(.replace, .clockAhead, .newcomer, isNeeded: true),
    MisfitScenario(.rotate, .firewalled, .newcomer, isNeeded: true),
    MisfitScenario(.add, .outdated, .newcomer, isNeeded: true),
    MisfitScenario(.remove, .clockBehind, .stayer, isNeeded: true),
  ]

  /// A removal has no newcomer. A validator that is configured as an observer does not start, and so is dead. Four validators
  /// make no blocks with two faults, so only the six of a removal can need a faulty member that stays.
  private var isPossible: Bool {
    switch victim {
    case .newcomer: change != .remove
    case .stayer: misfit != .observerRole && (change == .remove || !isNeeded)
    }
  }

  // The last validator leaves, unless the change is an addition. Six validators have the same quorum as five.
  private var validators: Int { change == .remove ? 6 : 4 }
  private var leaver: Int { validators - 1 }
  private var casualty: Int { validators - 2 }
  private var newcomer: Int { validators }
  private var afflicted: Int { victim == .newcomer ? newcomer : 1 }

  /// Whether the change has to be dropped. A member that stays may be left out, but a newcomer may not.
  private var isRefused: Bool {
    guard victim == .newcomer else { return isNeeded }
    return misfit == .outdated ? isNeeded : misfit != .wiped
  }

  /// What the afflicted machine can tell the chain. A validator behind a firewall may not get through at all.
  private var obstacle: VotingObstacle? {
    guard ProtocolRules(version: version).recordsSeatRefusals else { return nil }
    return switch misfit {
    case .observerRole: .observerRole
    case .clockAhead, .clockBehind: .wrongClock
    case .firewalled: victim == .newcomer ? .tooFewLinks : nil
    case .outdated: .outdated
    case .wiped, .dead: nil
    }
  }

  /// No violation is what is expected.
  public func run(seed: UInt64) -> SimulationReport {
    var options = ChangeStage.options(seed: seed, validators: validators)
    options.version = version
    options.handovers = HandoverOptions()
    let stage = ChangeStage(options)
    for host in stage.hosts { host.newestVersion = version + 1 }
    return stage.perform { try play(on: stage) }
  }

  private func play(on stage: ChangeStage) throws {
    let (simulation, host) = (stage.simulation, stage.hosts[afflicted])
    if misfit == .outdated {
      try stage.decide(.upgrade(Upgrade(version: version + 1, from: 1_000_000)))
      try stage.reach("an upgrade is approved") { host.process?.replica.clearing.upgrade != nil }
    }
    if isNeeded { simulation.crash(stage.hosts[casualty]) }
    // A member that stays has to follow the new set too, so its firewall admits another one that stays.
    simulation.misfits.afflict(host, with: misfit, friend: victim == .stayer ? 0 : leaver, simulation)
    let height = simulation.checker.height
    try stage.reach("the machine follows the chain") { misfit == .dead || host.isUp && host.toldHeight > height }

    let end = try stage.end(of: try stage.decide(proposal(on: stage))[0])
    guard isRefused else {
      return try stage.require(end == .inForce, "CHANGE-8: a set that can vote takes over", "\(end)")
    }
    try stage.require(
      isTrue(end, of: stage.key(afflicted)), "CHANGE-9: the change is dropped with its reason", "\(end)")
    guard victim == .newcomer else { return }

    simulation.misfits.cure(host, simulation)
    let second = try stage.end(of: try stage.decide(proposal(on: stage))[0])
    try stage.require(second == .inForce, "CHANGE-8: a machine that is cured joins", "\(second)")
  }

  private func isTrue(_ end: ChangeOutcome.State, of key: PublicKey) -> Bool {
    guard case .dropped(let failure) = end else { return false }
    return obstacle.map { failure == .cannotVote(key, $0) } ?? failure.absentees.contains(key)
  }

  private func proposal(on stage: ChangeStage) -> ValidatorChange {
    switch change {
    case .add: .add(stage.simulation.validator(stage.hosts[newcomer]))
    case .replace: stage.replacement(of: leaver, by: newcomer)
    case .rotate: .replaceKey(stage.key(leaver), by: stage.key(newcomer))
    case .remove: .remove(stage.key(leaver))
    }
  }
}
