// The nominations and dismissals of standbys that lack a quorum or have lapsed (H7, VOTE-1).

public import APIModel
public import Clearing
import Governance
import Platform
import Primitives

public enum StandbyVoteReport {
  /// The open ones first.
  public static func documents(of clearing: ClearingHouse) -> [StandbyVoteDocument] {
    let names = ValidatorNames(of: clearing)
    var documents: [StandbyVoteDocument] = []
    for record in clearing.standbys {
      let key = record.validator.key
      let votes: [(OpenVote, [PublicKey])] = [
        (.nomination(key), record.approvedAt == nil ? record.nominators : []), (.dismissal(key), record.dismissers),
      ]
      for (vote, voters) in votes where !voters.isEmpty {
        guard var open = document(of: vote, name: record.validator.name, state: "open") else { continue }
        open.approvals = voters.map(names.label)
        open.lapsesAt = clearing.deadline(of: vote).map { ISO8601.format($0) }
        documents.append(open)
      }
    }
    for (vote, outcome) in clearing.lapsedVotes {
      guard var lapsed = document(of: vote, name: outcome.name, state: "lapsed") else { continue }
      lapsed.height = outcome.height
      documents.append(lapsed)
    }
    return documents
  }

  private static func document(of vote: OpenVote, name: String, state: String) -> StandbyVoteDocument? {
    switch vote {
    case .nomination(let key): StandbyVoteDocument(kind: "nomination", name: name, publicKey: key.hex, state: state)
    case .dismissal(let key): StandbyVoteDocument(kind: "dismissal", name: name, publicKey: key.hex, state: state)
    case .change: nil
    }
  }
}
