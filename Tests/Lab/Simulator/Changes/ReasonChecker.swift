// CHANGE-6: the reason that an outcome gives is true. It is held against what the chain has ordered and what the machines have done.

import Clearing
import Execution
import Governance
import Primitives
import Threshold

struct ReasonChecker {
  /// The key generation messages of the ceremony that ran before the last block, as far as the chain has them.
  private var messages: [KeyGenerationMessage] = []
  /// The same for its refusals, whoever has signed them.
  private var refusals: [SeatRefusal] = []
  /// The changes that anybody has tried to withdraw.
  private var withdrawn: Set<ChangeID> = []

  /// Before `check`, for every block.
  mutating func sees(_ block: ChainReplay.Block, during ceremony: Ceremony?) {
    if messages.first?.ceremony != ceremony?.id { messages = [] }
    refusals.removeAll { $0.ceremony != ceremony?.id }
    for (bytes, input) in block.entries {
      if let refusal = SeatRefusal(entry: bytes) { refusals.append(refusal) }
      if let message = KeyMessageEnvelope.decode(bytes), message.ceremony == ceremony?.id { messages.append(message) }
      for case .withdrawChange(let id) in input.transaction?.actions ?? [] { withdrawn.insert(id) }
    }
  }

  func check(_ step: ChangeStep, _ troubles: TroubleLog, _ simulation: Simulation) {
    for outcome in step.outcomes {
      guard let failure = outcome.failure, !isTrue(failure, of: outcome, in: step, troubles, simulation) else {
        continue
      }
      simulation.violate(
        "CHANGE-6: an outcome gives a true reason", "change \(outcome.id) at height \(step.height): \(failure)")
    }
  }

  private func isTrue(
    _ failure: ChangeFailure, of outcome: ChangeOutcome, in step: ChangeStep, _ troubles: TroubleLog,
    _ simulation: Simulation
  ) -> Bool {
    let record = step.before.changes[outcome.id]
    let resharing = record?.scheduledAt == nil ? nil : step.before.keys.running
    switch failure {
    case .absent(let keys):
      guard let ceremony = resharing?.ceremony, !keys.isEmpty else { return false }
      return keys.allSatisfy { key in
        wasSilent(key, in: ceremony, simulation) && !troubles.wasWell(key, since: record?.scheduledAt ?? 0, simulation)
      }
    case .cannotVote(let key, let obstacle):
      guard let ceremony = resharing?.ceremony, wasSilent(key, in: ceremony, simulation) else { return false }
      let hasSaidSo = refusals.contains {
        $0.claimedSender(in: ceremony) == key && $0.obstacle == obstacle
          && $0.isSigned(by: key, scheme: simulation.options.signatures)
      }
      return hasSaidSo && !troubles.wasWell(key, since: record?.scheduledAt ?? 0, simulation)
    case .tooFewDealings:
      guard let resharing else { return false }
      let ceremony = resharing.ceremony
      let sound = ceremony.dealers.indices.count { index in
        simulation.isHonest(ceremony.dealers[index]) && resharing.hasDealt(Participant(index + 1))
      }
      return sound < ceremony.dealingsNeeded
    case .resharingFailed: return record?.scheduledAt != nil && step.before.keys.handover == nil
    case .withdrawn: return withdrawn.contains(outcome.id)
    case .superseded(let id):
      let other = step.after.changes[id]?.change ?? step.outcomes.first { $0.id == id }?.change
      return other?.leaver != nil && other?.leaver == outcome.change.subject
    case .proposerLeft: return !outcome.wasApproved && record.map { step.after.isMember($0.proposer) } != true
    case .noLongerFits:
      let choosesAgain = outcome.cause == .health && step.outcomes.contains { $0.state == .inForce }
      return choosesAgain || isUnfit(outcome.change, in: step.after)
    case .lapsed: return record != nil && record?.approvedAt == nil
    case .keyJailed: return outcome.change.newKey.map { !simulation.isHonest($0) } ?? false
    }
  }

  /// Whether the key is a recipient's, and the chain lacks its encryption key, its dealing of a fresh key or its proof although it
  /// was that one's turn. What a Byzantine recipient says may be invalid, so it can always be blamed.
  private func wasSilent(_ key: PublicKey, in ceremony: Ceremony, _ simulation: Simulation) -> Bool {
    guard let index = ceremony.recipients.firstIndex(of: key) else { return false }
    guard simulation.isHonest(key) else { return true }
    let (keysPhase, proofsPhase) = (HandoverStage.keys.rawValue, HandoverStage.proofs.rawValue)
    let own = messages.filter { $0.sender == Participant(index + 1) }.map(\.body.phaseNumber)
    if ceremony.source == .fresh, !own.contains(HandoverStage.dealing.rawValue) { return true }
    let hasDealingBegun = messages.contains { $0.body.phaseNumber > keysPhase }
    return !own.contains(hasDealingBegun ? proofsPhase : keysPhase)
  }

  /// Whether the change is void, or would not fit even after all approved changes that remain. Those can need each other in any order.
  private func isUnfit(_ change: ValidatorChange, in state: ChangeStep.State) -> Bool {
    if change.subject.map(state.isMember) == false || change.newKey.map(state.isMember) == true { return true }
    var (members, waiting) = (state.members, state.waiting)
    while let index = waiting.firstIndex(where: { members.take($0.record.change) == nil }) { waiting.remove(at: index) }
    return members.take(change) != nil
  }
}

extension Simulation {
  /// False also for a key that no machine has.
  func isHonest(_ key: PublicKey) -> Bool { machines(of: key).contains { hosts[$0].isHonest } }
}
