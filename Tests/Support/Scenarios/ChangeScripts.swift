// The scripts of `ChangeScenario`. Machines 0 to 3 are the first set, and the others follow as observers.

import Clearing
import Consensus
import Governance
import Primitives
import Replica
import Simulator
import Sodium
import Threshold

struct ChangeScripts {
  /// The machine that is Byzantine, in the scenarios that have one.
  static let rogue: Int = 1

  private let stage: ChangeStage
  private var simulation: Simulation { stage.simulation }
  private var epochBlocks: Height { simulation.options.epochBlocks }

  /// The first block of the next epoch, where epochs have no minimum time.
  private var nextEpoch: Height { (simulation.checker.height / epochBlocks + 1) * epochBlocks }

  /// The outcomes of a change that is given up because of this one member.
  private func givenUp(for key: PublicKey) -> [ChangeOutcome.State] {
    [.retrying(.absent([key])), .retrying(.absent([key])), .dropped(.absent([key]))]
  }

  init(_ stage: ChangeStage) { self.stage = stage }

  // MARK: Sound changes

  func replace(isDead: Bool) throws {
    if isDead { simulation.crash(stage.hosts[3]) }
    let ids = try stage.decide(stage.replacement(of: 3, by: 4))
    try stage.expect(ids[0], [.inForce], seconds: 10)
  }

  func rotate() throws {
    let ids = try stage.decide(
      .replaceKeyAndAddress(stage.key(3), by: stage.key(4), host: "elsewhere", port: 1),
      .address(stage.key(2), host: "nearby", port: 1))
    for id in ids { try stage.expect(id, [.inForce], seconds: 10) }
    try stage.require(simulation.checker.finals.last?.epoch == 1, "CHANGE-2: a move makes no new committee")
  }

  func replaceEverybody() throws {
    let ids = try stage.decide(
      stage.replacement(of: 0, by: 4), stage.replacement(of: 1, by: 5), stage.replacement(of: 2, by: 6),
      stage.replacement(of: 3, by: 7))
    for id in ids { try stage.expect(id, [.inForce], seconds: 10) }
    for host in stage.hosts[..<4] { simulation.crash(host) }
  }

  func replaceAmongEnvelopes() throws {
    try stage.reach("envelopes are opened") { simulation.report.marks[.envelopeOpened] > 2 }
    for (old, new) in [(3, 4), (2, 3), (1, 2)] {
      try stage.expect(try stage.decide(stage.replacement(of: old, by: new))[0], [.inForce], seconds: 10)
    }
    let opened = simulation.report.marks[.envelopeOpened]
    try stage.reach("the new set opens envelopes") { simulation.report.marks[.envelopeOpened] > opened }
    let marks = simulation.report.marks
    try stage.require(marks[.handOverWhileLocked] + marks[.envelopeAbandoned] == 0, "CHANGE-4: every batch is opened")
  }

  // MARK: Failing changes

  func awaitAbsentee() throws {
    let ids = try stage.decide(.replace(stage.key(3), by: stage.absentee))
    try stage.expect(ids[0], givenUp(for: stage.absentee.key))
  }

  func overtake() throws {
    let ids = try stage.decide(.replace(stage.key(2), by: stage.absentee), stage.replacement(of: 3, by: 4))
    try stage.expect(ids[1], [.inForce])
    try stage.expect(ids[0], givenUp(for: stage.absentee.key))
  }

  /// No saboteur costs a sound change an attempt. One that is silent is left out (CHANGE-10).
  func outlast(_ kind: AdversaryKind) throws {
    if kind == .ceremonyReplayer { try abandonAnAttempt() }
    if kind == .refusalForger { try awaitAbsentee() }
    if stage.isMember(3) { try stage.expect(try stage.decide(stage.replacement(of: 3, by: 4))[0], [.inForce]) }
    try stage.expect(try stage.decide(stage.replacement(of: Self.rogue, by: 3))[0], [.inForce], seconds: 10)
  }

  /// The newcomer is away from the last phase of the first attempt until that has failed, so the second attempt is for the same set.
  private func abandonAnAttempt() throws {
    let newcomer = stage.hosts[4]
    let id = try stage.decide(stage.replacement(of: 3, by: 4))[0]
    try stage.interrupt(newcomer) { HandoverStage(of: $0) == .proofs }
    simulation.crash(newcomer)
    try stage.reach("an attempt fails") { !stage.states(of: id).isEmpty }
    simulation.restart(newcomer)
    try stage.expect(id, [.retrying(.absent([stage.key(4)])), .inForce])
  }

  /// The dealer is down only until the others have stopped waiting for dealings, which must not cost the change an attempt.
  func delayDealer() throws {
    let (slow, witness) = (stage.hosts[2], stage.hosts[0])
    let id = try stage.decide(stage.replacement(of: 3, by: 4))[0]
    try stage.interrupt(slow) { HandoverStage(of: $0) == .dealing }
    let first = slow.process?.replica.keySchedule.running?.ceremony.epoch ?? .max
    simulation.crash(slow)
    try stage.interrupt(witness) { HandoverStage(of: $0) == .complaints }
    simulation.restart(slow)
    try stage.expect(id, [.inForce])
    let last = witness.process?.replica.groupKeys?.epoch ?? 0
    try stage.require(last > first, "the scenario restarts the resharing")
  }

  /// The leaver of one replacement is the newcomer of the next. The last crash comes with the committee's last block.
  func crashAtEachStage(_ victim: ChangeScenario.Victim) throws {
    var (leaver, newcomer) = (3, 4)
    for target in HandoverStage.allCases + [nil] {
      let victims: [Int] =
        switch victim {
        case .leaver: [leaver]
        case .stayer: [2]
        case .newcomer: [newcomer]
        case .all: Array(stage.hosts.indices)
        }
      let newKey = stage.key(newcomer)
      let id = try stage.decide(stage.replacement(of: leaver, by: newcomer))[0]
      try stage.interrupt(stage.hosts[victims[0]]) { schedule in
        // A stage can pass within one step.
        guard let target, let reached = HandoverStage(of: schedule) else {
          return schedule.holders.keys.contains(newKey)
        }
        return reached >= target
      }
      for machine in victims { simulation.crash(stage.hosts[machine], for: 300 * Duration64.millisecond) }
      try stage.pass(milliseconds: 400)
      try stage.expect(id, [.inForce])
      swap(&leaver, &newcomer)
    }
  }

  // MARK: Members that stay

  /// The dead member gets its share by repair when it is back.
  func leaveOutStayer(afterRetries retries: Int, seconds: Int64) throws {
    let dead = stage.hosts[2]
    simulation.crash(dead)
    let delays = Array(repeating: ChangeOutcome.State.retrying(.absent([stage.key(2)])), count: retries)
    try stage.expect(try stage.decide(stage.replacement(of: 3, by: 4))[0], delays + [.inForce], seconds: seconds)
    simulation.restart(dead)
    try stage.reach("SHARE-5: a member that was left out gets its share") {
      dead.epoch == 1 && dead.process?.replica.holdsShare == true
    }
  }

  func awaitStayer() throws {
    let id = try stage.decide(stage.replacement(of: 3, by: 4))[0]
    simulation.crash(stage.hosts[2], for: 3 * Duration64.second)
    try stage.expect(id, [.inForce])
    let shares = stage.front.process?.replica.groupKeys?.publicShares ?? [nil]
    try stage.require(!shares.contains(nil), "CHANGE-10: a member that answers within the wait is not left out")
  }

  /// If the member that restarts were left out, the new set would need the rogue for every certificate and every repair.
  func holdApproval() throws {
    let (proposer, victim) = (stage.hosts[0], stage.hosts[2])
    let id: ChangeID = proposer.process?.replica.clearing.statistics.nextChange ?? 0
    func approvals() -> Int {
      let change = proposer.process?.replica.clearing.changes.first(where: { $0.id == id })
      return change?.record.approvals.count ?? 0
    }
    simulation.order(.proposeChange(stage.replacement(of: 3, by: 4)), by: proposer)
    try stage.reach("the change is proposed") { approvals() == 1 }
    simulation.order(.approveChange(id), by: victim)
    try stage.reach("one approval is missing") { approvals() == 2 }
    simulation.crash(victim, for: 15 * Duration64.second)
    simulation.order(.approveChange(id), by: stage.hosts[Self.rogue])
    try stage.expect(id, [.inForce])
    let shares = stage.front.process?.replica.groupKeys?.publicShares ?? [nil]
    try stage.require(!shares.contains(nil), "CHANGE-11: a member that restarts is not left out")
  }

  /// Each repair needs all three other members of the new set, and the hand-over waits for the newcomer's proof meanwhile.
  func repairSuccessors() throws {
    let proof = HeldProof(of: stage.hosts[4], in: simulation)
    simulation.crash(stage.hosts[2])
    let id = try stage.decide(stage.replacement(of: 3, by: 4))[0]
    try stage.reach("only the newcomer's proof is missing") { proof.isAwaited(at: stage.hosts[0]) }
    let epoch = stage.hosts[0].process?.replica.keySchedule.running?.ceremony.epoch ?? 0
    for machine in [2, 1, 4] {
      let host = stage.hosts[machine]
      simulation.crash(host)
      if machine != 2 { host.secrets = nil }
      simulation.restart(host)
      try stage.reach("SHARE-9: a successor's share is repaired before the hand-over", seconds: 8) {
        host.secrets.flatMap { ShareKeeper(contents: $0) }?.epochs.contains(epoch) == true
      }
    }
    proof.release()
    try stage.expect(id, [.inForce])
  }

  // MARK: Wiped newcomers

  /// The seed on its disk is older than the loss, so only the next attempt shows that it has no votes to forget.
  func wipeInResharing() throws {
    let newcomer = stage.hosts[4]
    simulation.crash(stage.hosts[3])
    let id = try stage.decide(.add(simulation.validator(newcomer)))[0]
    try stage.interrupt(newcomer) { HandoverStage(of: $0) == .dealing }
    simulation.misfits.afflict(newcomer, with: .wiped, simulation)
    try stage.expect(id, [.retrying(.cannotVote(stage.key(4), .lostJournal)), .inForce])
  }

  /// It replays its own admission, where its key has never had a seat, and must still remember that it may have voted.
  func wipeAfterVoting() throws {
    let newcomer = stage.hosts[4]
    try stage.expect(try stage.decide(stage.replacement(of: 3, by: 4))[0], [.inForce])
    try stage.hurry(until: simulation.checker.height + 8)
    simulation.misfits.afflict(newcomer, with: .wiped, simulation)
    var isAmnesiac = false
    simulation.advance(until: simulation.now + Duration64.minute) {
      guard let replica = newcomer.process?.replica, replica.index != nil else { return false }
      isAmnesiac = replica.consensus.isAmnesiac
      return true
    }
    try stage.require(isAmnesiac, "RECONF-7: a node that replays its own admission keeps its doubt")
    try stage.reach("it votes again") { newcomer.process?.replica.consensus.isAmnesiac == false }
  }

  // MARK: Healing

  func joinQuietly() throws {
    try stage.standBy(5)
    try stage.hurry(until: nextEpoch + 8)
    let end = nextEpoch
    try stage.expect(try stage.decide(stage.replacement(of: 3, by: 4))[0], [.inForce])
    try stage.require(simulation.checker.height + 8 < end, "the newcomer joins within an epoch")
    try stage.hurry(until: end + 16)
    try stage.require(stage.isMember(4) && !stage.isMember(5), "CHANGE-7: the newcomer keeps its seat")
  }

  func heal() throws {
    try stage.standBy(4)
    simulation.crash(stage.hosts[3])
    try stage.reach("a dead validator is found silent", seconds: 180) {
      stage.front.process?.replica.clearing.faults(of: stage.key(3)).contains(.silent) == true
    }
    try stage.pass(milliseconds: 3_000)
    try stage.require(stage.isMember(3), "HEAL-2: the seat waits for a standby of another operator")
    try stage.standBy(5)
    try stage.reach("a dead validator is replaced", seconds: 180) { !stage.isMember(3) }
    try stage.require(stage.isMember(5), "HEAL-2: the seat stays with its operator")
  }

  // MARK: Versions

  /// Version 4 makes the shares for an addition during one epoch, and hands over at its end. A replacement follows under version 5.
  func upgrade(_ activation: ChangeScenario.Activation) throws {
    try stage.hurry(until: nextEpoch + 1)
    let start = nextEpoch
    let from: Height =
      switch activation {
      case .beforeResharing: start - 8
      case .atItsStart: start
      case .duringResharing: start + 2
      case .afterResharing: start + epochBlocks / 2
      case .atHandover: start + epochBlocks
      }
    let addition = ValidatorChange.add(simulation.validator(stage.hosts[4]))
    let added = try stage.decide(addition, .upgrade(Upgrade(version: 5, from: from)))[0]
    try stage.reach("version 5 is active") { stage.voters.allSatisfy(\.rules.changesValidatorsPromptly) }
    let replaced = try stage.decide(stage.replacement(of: 3, by: 5))[0]
    for id in [added, replaced] { try stage.expect(id, [.inForce]) }
    let height = simulation.changeOutcomes.first { $0.id == added }?.height ?? 0
    try stage.require(
      (height == start + epochBlocks) == (activation != .beforeResharing),
      "CHANGE-2: only what version 4 has begun waits for its epoch", "in force at \(height)")
  }
}
