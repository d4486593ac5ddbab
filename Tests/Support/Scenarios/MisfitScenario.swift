// Every change of the validators, combined with every fault of a member of the old or the new set (CHANGE-8 to CHANGE-10, H10 and
// RECONF-7). In each case the chain has to go on: with the new set if that can vote, and otherwise with the old one.

import Clearing
import Governance
public import Primitives
import Replica
public import Simulator

public struct MisfitScenario: Hashable, Sendable {
  public enum Change: CaseIterable, Sendable {
    case add, replace, rotate, rotateAndMove, move, remove
    /// A member dies, and a rule gives its seat to the standby.
    case heal
  }

  public enum Victim: CaseIterable, Sendable {
    case newcomer, stayer
    /// The member that gives up its seat, its key or its address.
    case leaver
  }

  private static let curedMachineJoins: String = "CHANGE-8: a machine that is cured joins"

  let change: Change
  let misfit: Misfit
  let victim: Victim
  /// Whether another member that stays is dead, so that the new set needs all its other members for a quorum.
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
    // A timed upgrade waits for the new set to be ready (UPGRADE-3), so only one at a height makes a node unfit.
    self.version = misfit == .outdated ? min(version, 6) : version
  }

  /// Version 5 has the same protection without the reasons. Version 4 changes the set once an epoch, and keeps no outcomes.
  private static let versions: [ProtocolVersion] = [newestProtocolVersion, 5, 4]

  public static let all: [MisfitScenario] = versions.flatMap { version in
    Change.allCases.flatMap { change in
      Misfit.allCases.flatMap { misfit in
        Victim.allCases.flatMap { victim in
          [true, false].map { MisfitScenario(change, misfit, victim, isNeeded: $0, version: version) }
        }
      }
    }
  }
  .filter(\.isPossible)

  /// Covers each change that makes a new set, each victim and each version. In the cases that need the victim, the chain would halt
  /// if the new set took over regardless.
  public static let sample: [MisfitScenario] = [
    MisfitScenario(.add, .wiped, .newcomer, isNeeded: true),
    MisfitScenario(.replace, .wiped, .newcomer, isNeeded: true, version: 5),
    MisfitScenario(.add, .observerRole, .newcomer, isNeeded: true, version: 5),
    MisfitScenario(.replace, .clockAhead, .newcomer, isNeeded: true),
    MisfitScenario(.rotate, .firewalled, .newcomer, isNeeded: true),
    MisfitScenario(.add, .outdated, .newcomer, isNeeded: true),
    MisfitScenario(.remove, .clockBehind, .stayer, isNeeded: true),
    MisfitScenario(.remove, .firewalled, .stayer, isNeeded: true),
    MisfitScenario(.rotateAndMove, .dead, .newcomer, isNeeded: true),
    MisfitScenario(.heal, .observerRole, .newcomer, isNeeded: false),
    MisfitScenario(.replace, .firewalled, .leaver, isNeeded: false),
    MisfitScenario(.add, .clockBehind, .newcomer, isNeeded: true, version: 4),
  ]

  private var rules: ProtocolRules { ProtocolRules(version: version) }

  /// A validator that is configured as an observer does not start, and so is dead. Four validators make no blocks with two faults.
  /// So only the six of a removal can bear a faulty member beside a dead one, and healing has its one fault in the dead leaver.
  private var isPossible: Bool {
    // CHANGE-1 came with version 5.
    if change == .replace || change == .rotateAndMove, !rules.changesValidatorsPromptly { return false }
    if change == .heal { return victim == .newcomer && !isNeeded }
    if victim == .newcomer { return change != .remove && change != .move }
    if victim == .leaver, change == .add { return false }
    return misfit != .observerRole && (change == .remove || !isNeeded)
  }

  /// Six validators tolerate one fault, although four are a quorum. If a leader reaches only one peer, the first votes can split, and
  /// CONS-9 needs five of them to end such a view. So a firewalled member beside a dead one may stall the chain, with or without a change.
  private var mayStallOldSet: Bool { misfit == .firewalled && victim != .newcomer && isNeeded }

  // The last validator leaves or moves, unless the change is an addition. Six validators have the same quorum as five.
  private var validators: Int { change == .remove ? 6 : 4 }
  private var leaver: Int { validators - 1 }
  private var casualty: Int { validators - 2 }
  private var newcomer: Int { validators }

  private var afflicted: Int {
    switch victim {
    case .newcomer: newcomer
    case .stayer: 1
    case .leaver: leaver
    }
  }

  /// The one machine that a firewall admits. A member has to follow the new set too, and in healing the leaver is dead.
  private var friend: Int { victim == .newcomer && change != .heal ? leaver : 0 }

  /// Whether the change has to be dropped. A member that stays may be left out, but a newcomer may not.
  private var isRefused: Bool {
    switch victim {
    case .newcomer: misfit == .outdated ? isNeeded : misfit != .wiped
    case .stayer: isNeeded
    case .leaver: false
    }
  }

  /// Why the afflicted machine withholds its proof. A validator behind a firewall may not get that far.
  private var obstacle: VotingObstacle? {
    switch misfit {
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
    return stage.perform { try mayStallOldSet ? playWithStall(on: stage) : play(on: stage) }
  }

  private func play(on stage: ChangeStage) throws {
    try prepare(stage)
    let before = stage.validators
    var after = Array(before)
    try stage.require(after.take(proposal(on: stage)) == nil, "the scenario's change fits the set")

    var end = try attempt(on: stage)
    if isRefused {
      try stage.require(stage.validators == before, "CHANGE-8: the old set goes on", String(describing: end))
      try requireReason(end, on: stage)
      guard victim == .newcomer else { return }
      end = try attemptAfterCure(on: stage)
    }
    let rule = isRefused ? Self.curedMachineJoins : "CHANGE-8: a set that can vote takes over"
    let isInForce = end == nil || end == .inForce
    try stage.require(isInForce && stage.validators == Set(after), rule, String(describing: end))
  }

  /// A new set must still be able to vote unaided. The old one has to go on, and end the change, once its dead member is back.
  private func playWithStall(on stage: ChangeStage) throws {
    let before = stage.validators
    let id = try stage.decide(proposal(on: stage))[0]
    try afflict(on: stage)
    try stage.awaitStall(orDepartureOf: id)
    if stage.validators == before {
      stage.simulation.restart(stage.hosts[casualty])
      try stage.awaitDeparture(of: id)
    } else {
      try stage.require(!isRefused, "CHANGE-8: the old set goes on")
    }
    try stage.require(isRefused || stage.validators != before, "CHANGE-8: a set that can vote takes over")
  }

  private func prepare(_ stage: ChangeStage) throws {
    let (simulation, host) = (stage.simulation, stage.hosts[afflicted])
    if misfit == .outdated {
      try stage.decide(.upgrade(Upgrade(version: version + 1, from: 1_000_000)))
      try stage.reach("an upgrade is approved") { host.process?.replica.clearing.upgrade != nil }
    }
    if change == .heal { try stage.standBy(newcomer) }
    try afflict(on: stage)
    let height = simulation.checker.height
    try stage.reach("the machine follows the chain") { misfit == .dead || host.isUp && host.toldHeight > height }
  }

  private func afflict(on stage: ChangeStage) throws {
    let simulation = stage.simulation
    if isNeeded { simulation.crash(stage.hosts[casualty]) }
    let isAfflicted = simulation.misfits.afflict(stage.hosts[afflicted], with: misfit, friend: friend, simulation)
    try stage.require(isAfflicted, "the machine gets its fault")
  }

  /// Brings the change about and waits for its end. Returns its last outcome, or nil under a version that keeps none.
  private func attempt(on stage: ChangeStage) throws -> ChangeOutcome.State? {
    let id = stage.nextChange
    if change == .heal {
      stage.simulation.crash(stage.hosts[leaver])
    } else {
      try stage.decide(proposal(on: stage))
    }
    if rules.changesValidatorsPromptly { return try stage.end(of: id) }
    try stage.awaitDeparture(of: id)
    return nil
  }

  /// Healing tries again by itself (H10). It may have begun before the cure, so no single outcome is returned for it.
  private func attemptAfterCure(on stage: ChangeStage) throws -> ChangeOutcome.State? {
    stage.simulation.misfits.cure(stage.hosts[newcomer], stage.simulation)
    guard change == .heal else { return try attempt(on: stage) }
    try stage.reach(Self.curedMachineJoins, seconds: 300) { stage.isMember(newcomer) }
    return nil
  }

  /// Before version 6 only the node itself knows its obstacle, and before version 5 the chain does not even name the node.
  private func requireReason(_ end: ChangeOutcome.State?, on stage: ChangeStage) throws {
    if let obstacle, !rules.recordsSeatRefusals {
      let known = stage.hosts[afflicted].process?.replica.obstacleToVoting
      try stage.require(known == obstacle, "CHANGE-8: a node knows why it cannot vote", String(describing: known))
    }
    guard let end else { return }
    try stage.require(
      isTrue(end, of: stage.key(afflicted)), "CHANGE-9: the change is dropped with its reason", "\(end)")
  }

  private func isTrue(_ end: ChangeOutcome.State, of key: PublicKey) -> Bool {
    guard case .dropped(let failure) = end else { return false }
    guard let obstacle, rules.recordsSeatRefusals else { return failure.absentees.contains(key) }
    return failure == .cannotVote(key, obstacle)
  }

  /// What the operators propose, or what healing amounts to.
  private func proposal(on stage: ChangeStage) -> ValidatorChange {
    switch change {
    case .add: .add(stage.simulation.validator(stage.hosts[newcomer]))
    case .replace, .heal: stage.replacement(of: leaver, by: newcomer)
    case .rotate: .replaceKey(stage.key(leaver), by: stage.key(newcomer))
    case .rotateAndMove: .replaceKeyAndAddress(stage.key(leaver), by: stage.key(newcomer), host: "elsewhere", port: 1)
    case .move: .address(stage.key(leaver), host: "elsewhere", port: 1)
    case .remove: .remove(stage.key(leaver))
    }
  }
}
