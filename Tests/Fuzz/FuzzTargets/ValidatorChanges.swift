// The validator changes of protocol version 5, their outcomes, and the state of a hand-over.

import Clearing
import Execution
import Governance
import Primitives
import Sodium
import Threshold
import Wire

extension FuzzTarget {
  static var promptChanges: [ValidatorChange] {
    let (old, new) = (Market.genesis.validators[0], Market.authority)
    return [
      .replace(old, by: Validator(name: "new", key: new, host: "new", port: 1)),
      .replaceKeyAndAddress(old, by: new, host: "new", port: 1), .attestationKey(new), .attestationKey(nil),
      .timedUpgrade(TimedUpgrade(version: newestProtocolVersion + 1, time: Duration64.day)), .newGroupKey,
    ]
  }

  /// One for each state and each reason.
  static var changeOutcomes: [ChangeOutcome] {
    let failures: [ChangeFailure] = [
      .absent([Market.authority]), .tooFewDealings, .resharingFailed, .withdrawn, .superseded(by: 2), .proposerLeft,
      .noLongerFits, .keyJailed, .cannotVote(Market.authority, .wrongClock), .lapsed,
    ]
    return ([.inForce, .retrying(failures[0])] + failures.map(ChangeOutcome.State.dropped)).map {
      ChangeOutcome(1, promptChanges[0], cause: .proposal, wasApproved: true, state: $0, at: 9)
    }
  }

  private static func handoverTerms(at time: Timestamp) -> KeyScheduleTerms {
    var terms = HandoverTerms(isBatchLocked: true)
    terms.retiresGroupKeys = true
    return KeyScheduleTerms(time: time, minimumEpoch: 0, handover: terms)
  }

  /// A schedule whose hand-over has just begun.
  private static var handingOver: KeySchedule {
    var schedule = KeySchedule(
      chain: Market.chain, committee: KeyCommittee(Market.validators), settings: KeyScheduleSettings(), scheme: .standIn
    )
    var record = schedule.record
    (record.active, record.running) = (SigningSample.made.keys, nil)
    schedule.restore(record)
    let successors = KeyCommittee(Market.validators.dropLast() + [Market.authority])
    schedule.endBlock(1, next: successors, terms: handoverTerms(at: 1))
    precondition(schedule.handover != nil, "handover-record: the sample has no hand-over")
    return schedule
  }

  private static var refusals: [SeatRefusal] {
    let ceremony = handingOver.running?.ceremony.id ?? .zero
    return VotingObstacle.allCases.map {
      SeatRefusal(in: ceremony, sender: 4, obstacle: $0, signedBy: .standIn(Market.authority))
    }
  }

  static let validatorChanges: [FuzzTarget] = [
    decoder("validator-change", { promptChanges }) { change in
      let before = Market.house.validators
      var after = before
      if after.take(change) != nil { precondition(after == before, "validator-change: a refused change has an effect") }
      precondition(Set(after.map(\.key)).count == after.count, "validator-change: one key has two seats")
    },
    decoder("change-outcome", { changeOutcomes }),
    decoder("open-vote", { [OpenVote.change(1), .nomination(Market.authority), .dismissal(Market.authority)] }),
    FuzzTarget("seat-refusal", seeds: { refusals.map(\.entry) }) { bytes in
      guard let refusal = SeatRefusal(entry: bytes) else { return }
      precondition(refusal.entry == bytes, "seat-refusal: it has two encodings")
      precondition(
        KeyMessageEnvelope.decode(bytes) == nil && SuccessionVote(entry: bytes) == nil
          && CommitteeKeyEntry(entry: bytes) == nil, "seat-refusal: it is also another kind of entry")
      if let resharing = handingOver.running?.ceremony { _ = refusal.claimedSender(in: resharing) }
    },
    decoder("handover-record", { [HandoverRecord(), handingOver.handoverRecord] }) { handover in
      var schedule = handingOver
      schedule.restore(schedule.record, handover: handover)
      schedule.replayEnd(of: 2)
      for height in [3, 200, .max] as [Height] { schedule.endBlock(height, terms: handoverTerms(at: .max)) }
    },
  ]
}
