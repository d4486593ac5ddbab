// The steps that scripted changes of the validators share: a network with a group key, its operators' votes, and ways to wait.

import Clearing
import Execution
import Governance
import Ledger
import Primitives
import Replica
import Simulator
import Sodium
import Threshold

final class ChangeStage: ScriptedRun {
  let simulation: Simulation
  /// What a verifier pinned before the script began.
  private var firstPin: KeyPin?
  /// A script sets this if it makes the old key unable to certify its successor.
  var losesGroupKey: Bool = false

  init(_ options: SimulationOptions) { simulation = Simulation(options) }

  /// An idle network without faults, with a group key and one more machine.
  static func options(seed: UInt64, validators: Int = 4) -> SimulationOptions {
    var options = SimulationOptions.calm(seed: seed, validators: validators)
    (options.load.rate, options.load.reads, options.load.oracleEvery) = (0, 0, 0)
    (options.joiners, options.epochBlocks) = (1, 64)
    options.heartbeat = 200 * Duration64.millisecond
    options.clock.skew = Duration64.millisecond
    return options
  }

  /// Runs the script once there are keys. Afterwards the set has to certify new blocks, under a key that the first one leads to.
  func perform(_ script: () throws -> Void) -> SimulationReport {
    simulation.begin()
    try? {
      try reach("the validators make their keys") {
        simulation.honest.allSatisfy { $0.process?.replica.groupKey != nil && $0.process?.replica.coinKey != nil }
      }
      firstPin = front.process?.replica.keySchedule.pin(madeAt: front.clock.wall(at: simulation.now))
      do { try script() } catch {
        try require(!simulation.report.violations.isEmpty, "the script runs to its end", "\(error)")
        throw error
      }
      try requireCertificates()
    }()
    return simulation.finish()
  }

  private func requireCertificates() throws {
    let height = simulation.checker.height
    try reach("the new set certifies blocks") { voters.allSatisfy { $0.certifiedHeight > height } }
    try require(
      (pin?.groupKey == front.process?.replica.groupKey) != losesGroupKey,
      "REKEY-5: certified successions lead from the first group key to the present one")
  }

  /// How often the group key has been replaced.
  var generation: UInt32 { front.process?.replica.keySchedule.generation ?? 0 }

  /// A verifier that knew only the first key, and has followed the certified successions in the state as far as they go.
  var pin: KeyPin? {
    var pin = firstPin
    for number in (0..<generation).map({ $0 + 1 }) {
      guard let next = front.process?.replica.system.tables.certifiedSuccessions[GenerationKey(number)] else { break }
      try? pin?.follow(next)
    }
    return pin
  }

  // MARK: Who is who

  var members: [Validator] { front.process?.replica.members ?? [] }

  /// The set as the state has it. Unlike `members`, it also shows changes that make no new committee.
  var validators: Set<Validator> { Set(front.process?.replica.clearing.validators ?? []) }

  /// The honest members that are up.
  var voters: [SimulatedHost] { simulation.honest.filter { $0.process?.replica.index != nil } }

  func key(_ machine: Int) -> PublicKey { hosts[machine].signer.publicKey }

  func isMember(_ machine: Int) -> Bool { members.contains { $0.key == key(machine) } }

  func replacement(of old: Int, by new: Int) -> ValidatorChange {
    .replace(key(old), by: simulation.validator(hosts[new]))
  }

  /// A validator that no machine runs.
  var absentee: Validator {
    let key = Identities.signer(10_000, simulation.options.signatures).publicKey
    return Validator(name: "absent", key: key, host: "absent", port: 1)
  }

  // MARK: Voting

  /// The number that the next change gets, whether a validator proposes it or a rule decides it.
  var nextChange: ChangeID { front.process?.replica.clearing.statistics.nextChange ?? 0 }

  /// Proposes the changes, and has all voters approve each in one transaction, so that all are approved in the same block. Returns
  /// their numbers as soon as the approvals are sent.
  @discardableResult func decide(_ changes: ValidatorChange...) throws -> [ChangeID] {
    let proposer = voters[0]
    let first = nextChange
    let ids = changes.indices.map { first + ChangeID($0) }
    simulation.submit(simulation.transaction(by: proposer.signer, changes.map(Action.proposeChange)), to: proposer)
    try reach("the changes are proposed") { nextChange == first + ChangeID(changes.count) }
    for voter in voters.dropFirst() {
      simulation.submit(simulation.transaction(by: voter.signer, ids.map(Action.approveChange)), to: voter)
    }
    return ids
  }

  /// All voters nominate the machine, and it says that it is ready.
  func standBy(_ machine: Int) throws {
    func record() -> StandbyRecord? { hosts[machine].process?.replica.clearing.standby(key(machine)) }
    for voter in voters { simulation.order(.standby(.nominate(simulation.validator(hosts[machine]))), by: voter) }
    try reach("a standby is approved") { record()?.approvedAt != nil }
    simulation.order(.standby(.rejoin), by: hosts[machine])
    try reach("a standby is ready") { record()?.readySince != nil }
  }

  // MARK: Waiting

  /// Every outcome of the change so far, oldest first.
  func states(of id: ChangeID) -> [ChangeOutcome.State] {
    simulation.changeOutcomes.filter { $0.id == id }.map(\.state)
  }

  /// Waits for the end of the change, which must have gone through exactly these states.
  func expect(_ id: ChangeID, _ expected: [ChangeOutcome.State], seconds: Int64 = 60) throws {
    try reach("a change ends within \(seconds) s", seconds: seconds) {
      states(of: id) == expected || !expected.starts(with: states(of: id))
    }
    try require(states(of: id) == expected, "a change has the expected outcomes", "change \(id): \(states(of: id))")
    try awaitFollowers(of: id)
  }

  /// Waits until the change is in force or dropped, however many attempts that takes.
  func end(of id: ChangeID) throws -> ChangeOutcome.State {
    var end = ChangeOutcome.State.inForce
    try reach("a change ends", seconds: 300) {
      guard let last = states(of: id).last else { return false }
      end = last
      return if case .retrying = last { false } else { true }
    }
    try awaitFollowers(of: id)
    return end
  }

  /// Waits until the change has left the queue of every node that is up. Before version 5, no outcome marks its end.
  func awaitDeparture(of id: ChangeID) throws {
    try reach("a change ends", seconds: 300) { hasDeparted(id) }
    // The block that ended it may not be final yet.
    try hurry(until: simulation.checker.height + 8)
  }

  /// The same, but it also ends when no block has come for longer than any timer of consensus runs.
  func awaitStall(orDepartureOf id: ChangeID) throws {
    var (height, lastProgress) = (simulation.checker.height, simulation.now)
    try reach("a change ends, or the chain stalls", seconds: 300) {
      if simulation.checker.height > height { (height, lastProgress) = (simulation.checker.height, simulation.now) }
      return hasDeparted(id) || simulation.now - lastProgress > 20 * Duration64.second
    }
  }

  private func hasDeparted(_ id: ChangeID) -> Bool {
    simulation.honest.allSatisfy { host in
      guard let clearing = host.process?.replica.clearing else { return true }
      return clearing.statistics.nextChange > id && !clearing.changes.contains(where: { $0.id == id })
    }
  }

  private func awaitFollowers(of id: ChangeID) throws {
    try reach("every node that is up follows the change") {
      let height = simulation.changeOutcomes.last { $0.id == id }?.height ?? 0
      return simulation.honest.allSatisfy { !$0.isUp || $0.toldHeight > height }
    }
  }

  /// Stops directly after the step in which the final state of `host` first satisfies `isReached`.
  func interrupt(_ host: SimulatedHost, when isReached: (KeySchedule) -> Bool) throws {
    var (height, isDone) = (host.toldHeight, false)
    simulation.advance(until: simulation.now + Duration64.minute) {
      guard host.toldHeight > height, let schedule = host.process?.replica.keySchedule else { return false }
      (height, isDone) = (host.toldHeight, isReached(schedule))
      return isDone
    }
    try require(isDone || !simulation.report.violations.isEmpty, "the scenario reaches its stage")
    try pass(milliseconds: 0)
  }

  /// Has the network make blocks at the speed of its links, with transactions that come only through the first voter.
  func hurry(until height: Height) throws {
    while case let reached = simulation.checker.height, reached < height {
      simulation.submit(simulation.transaction(by: simulation.identities.prober, [.cancel(.all)]), to: voters[0])
      try reach("a block is made") { simulation.checker.height > reached }
    }
  }
}

extension KeySchedule {
  fileprivate func pin(madeAt time: Timestamp) -> KeyPin? {
    active.map { KeyPin(chain: chain, groupKey: $0.groupKey, committee: holders, height: 0, time: time) }
  }
}
