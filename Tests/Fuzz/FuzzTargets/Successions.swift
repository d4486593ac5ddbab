// The decoders of key replacement, and what a node or a light client does first with each value.

import Execution
import Ledger
import Primitives
import Replica
import Sodium
import StateSync
import Threshold
import Wire

extension FuzzTarget {
  /// Signed by three of the market's four validators.
  static var succession: KeySuccession {
    var succession: KeySuccession = KeySuccession(
      generation: 1, oldKey: Market.validators[0], newKey: Market.validators[1], height: 7,
      committee: Market.validators)
    let message: [UInt8] = succession.signingBytes(chain: Market.chain)
    succession.endorsements = (0..<3).map {
      KeySuccession.Endorsement(validator: UInt16($0), signature: Signer.standIn(Market.validators[$0]).sign(message))
    }
    return succession
  }

  private static var unsignedSuccession: CertifiedSuccession {
    let statement = CertificateStatement(
      chain: Market.chain, epoch: 0, view: 8, height: 8, headerHash: .zero, stateRoot: .zero)
    return CertifiedSuccession(
      oldKey: succession.oldKey, next: NextKeyRecord(newKey: succession.newKey, generation: 1),
      certificate: GroupCertificate(statement, signature: .zero),
      path: StateTree().proof(table: NextKeyRecord.table, key: succession.oldKey.bytes))
  }

  /// A supplement in each stage of a replacement.
  private static var supplements: [KeySchedule.Supplement] {
    let stages: [[UInt8]] = [[0], [1], [2] + SigningSample.made.keys.wireBytes + succession.wireBytes]
    let (clock, counts): ([UInt8], [UInt8]) = (EpochClock().wireBytes, KeyReplacement().wireBytes.dropLast())
    return stages.compactMap { try? WireReader.decode(KeySchedule.Supplement.self, from: clock + counts + $0 + [0]) }
  }

  static let successions: [FuzzTarget] = [
    decoder("key-succession", { [ActivatedSuccession(succession, activatedAt: 9)] }) { activated in
      var pin: KeyPin = KeyPin(
        chain: Market.chain, groupKey: succession.oldKey, committee: KeyCommittee(Market.validators), height: 1, time: 0
      )
      try? pin.follow([activated.succession], now: 0, scheme: .standIn)
      precondition([succession.oldKey, succession.newKey].contains(pin.groupKey), "a key that nobody signed")
    },
    decoder("succession-vote", { [SuccessionVote(for: succession, chain: Market.chain, signer: .standIn(.zero))] }) {
      vote in
      precondition(SuccessionVote(entry: vote.entry) == vote && KeyMessageEnvelope.decode(vote.entry) == nil)
    },
    decoder("successions-message", { [PeerMessage.successions([succession])] }),
    decoder("succession-page", { [SuccessionPage([unsignedSuccession])] }) { page in
      let pin = KeyPin(
        chain: Market.chain, groupKey: succession.oldKey, committee: KeyCommittee(Market.validators), height: 1, time: 0
      )
      var trust = SyncTrust(pin)
      _ = trust.follow(page, from: 0)
      precondition(trust.key == succession.oldKey, "a key that nobody certified")
    },
    decoder("key-supplement", { supplements }) { supplement in
      var schedule: KeySchedule = KeySchedule(
        chain: Market.chain, committee: KeyCommittee(Market.validators), settings: KeyScheduleSettings(),
        scheme: .standIn)
      var record: KeySchedule.Record = schedule.record
      (record.active, record.running) = (SigningSample.made.keys, nil)
      schedule.restore(record, supplement: supplement)
      for endorsement in succession.endorsements { schedule.endorse(endorsement) }
      for height in [150, 200, .max] as [Height] {
        schedule.endBlock(height, terms: KeyScheduleTerms(time: .max, minimumEpoch: .max, rekeyAfter: .max))
        _ = schedule.earliestNextEpoch(after: height)
      }
    },
  ]
}
