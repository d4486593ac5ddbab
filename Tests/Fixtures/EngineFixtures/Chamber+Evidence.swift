import Clearing
import Governance
import Ledger
import Primitives
import Testing
import Wire

extension Chamber {
  func report(_ kind: OffenceKind = .doubleVote, committee: Epoch = 0, keys: [PublicKey]? = nil) -> Action {
    .reportEvidence(
      EvidenceReport(
        kind: kind, committee: committee, keys: keys ?? house.committeeKeys(committee) ?? [], proof: [1, 2, 3]))
  }

  /// What a host that has found `offender` guilty hands in.
  func input(_ action: Action, of offender: PublicKey, at place: UInt64 = 7, by signer: PublicKey = Market.alice)
    -> TransactionInput
  {
    var input = market.input(market.transaction(signer, [action]))
    input.evidence = EvidenceVerdict(offender: offender, place: place)
    return input
  }

  var offences: [OffenceEvent] {
    market.result.events.compactMap { if case .offence(let event) = $0.kind { event } else { nil } }
  }

  /// A validator with this much at stake.
  func bonded(_ place: Int, _ dollars: Int64 = 1_000) -> PublicKey {
    fund(validators[place], dollars)
    #expect(post(validators[place], dollars) == nil)
    return validators[place]
  }
}
