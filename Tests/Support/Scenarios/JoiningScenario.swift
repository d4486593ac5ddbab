// A node joins by invitation after all founders were replaced, among the true validators or among the founders' disks
// (JOIN-1 to JOIN-4). `RetiredDisks` explains the adversary.

import Execution
import Governance
import Ledger
import Primitives
import Replica
public import Simulator
import StateSync

public struct JoiningScenario: Hashable, Sendable {
  public static let all: [JoiningScenario] = [false, true].map { JoiningScenario(isPruned: $0) }

  private static let newcomer: Int = 8
  /// Enough blocks for a pruned ledger to lose its beginning, and for the false chain to need a while to get as far.
  private static let lead: Height = 120

  /// The newcomer has to fetch a state, instead of replaying blocks.
  private let isPruned: Bool

  public init(isPruned: Bool) { self.isPruned = isPruned }

  /// The violations of both chains. None is what is expected.
  public func run(seed: UInt64) -> [SimulationViolation] {
    var options = ChangeStage.options(seed: seed)
    (options.joiners, options.handovers) = (5, HandoverOptions())
    // Under version 6 the founders' disks can still sign with the invitation's own key, which is the harder case for a state.
    if isPruned { (options.stateSync, options.version) = (StateSyncOptions(), 6) }
    let truth = ChangeStage(options)
    var invitation: TrustPoint?
    let violations = truth.perform { invitation = try joinTrueChain(truth) }.violations
    guard violations.isEmpty, let invitation else { return violations }
    let images = ChangeStage(options)
    return images.perform { try meetRetiredValidators(images, invitedBy: invitation) }.violations
  }

  /// The founders go on as observers, since the simulator has no overlay through which to find anybody else.
  private func joinTrueChain(_ stage: ChangeStage) throws -> TrustPoint? {
    let (simulation, host) = (stage.simulation, stage.hosts[Self.newcomer])
    let ids = try stage.decide(
      stage.replacement(of: 0, by: 4), stage.replacement(of: 1, by: 5), stage.replacement(of: 2, by: 6),
      stage.replacement(of: 3, by: 7))
    for id in ids { try stage.expect(id, [.inForce], seconds: 10) }
    try stage.hurry(until: simulation.checker.height + Self.lead)
    let invitation = simulation.invitation(from: stage.hosts[4])
    try stage.require(invitation != nil, "JOIN-1: a validator gives an invitation")
    if let invitation { simulation.join(host, with: invitation) }
    try stage.reach("JOIN-3: an invited node is confirmed on the true chain", seconds: 120) {
      host.process?.replica.confirmation.isConfirmed == true && host.toldHeight + 2 >= simulation.checker.height
    }
    try stage.require((simulation.report.marks[.stateAdopted] > 0) == isPruned, "the newcomer takes the expected way")
    return invitation
  }

  private func meetRetiredValidators(_ stage: ChangeStage, invitedBy invitation: TrustPoint) throws {
    let (simulation, host) = (stage.simulation, stage.hosts[Self.newcomer])
    try stage.require(stage.front.process?.replica.groupKey == invitation.groupKeys.first, "the disks have a true key")
    if isPruned { try stage.hurry(until: invitation.height + Self.lead) }
    let disks = RetiredDisks(capturing: host, invitedBy: invitation, in: simulation)
    guard !isPruned else {
      return try stage.reach("CKPT-1: a node says that nothing vouches for the offered state", seconds: 120) {
        host.process?.replica.stateProgress?.needsInvitation == true
      }
    }
    try stage.reach("the newcomer replays the false chain") { (try? host.store.head())?.height ?? 0 > 0 }
    // Its last block is now recent, and nothing but its ledger can remember that it is unconfirmed.
    host.invitation = nil
    try restart(host, in: stage)
    host.invitation = invitation
    try restart(host, in: stage)
    try stage.hurry(until: invitation.height + 2)
    try stage.reach("JOIN-3: a conflicting block stops the node") { disks.isExposed }
  }

  private func restart(_ host: SimulatedHost, in stage: ChangeStage) throws {
    stage.simulation.crash(host, for: 10 * Duration64.millisecond)
    try stage.pass(milliseconds: 1_000)
  }
}
