// Why a node declines its seat, and what its operator can do, in words (CHANGE-8).

import Governance

extension VotingObstacle {
  /// It completes "cannot vote because".
  var cause: String {
    switch self {
    case .observerRole: "its node.role is \"observer\""
    case .lostJournal: "it lost its journal, and was restarted during the resharing"
    case .foreignJournal: "its journal comes from another network"
    case .wrongClock: "its clock is more than 2 seconds from the validators'"
    case .outdated: "it cannot run the approved upgrade, and the new set has no quorum without it"
    case .tooFewLinks: "it is connected to too few members of the new set"
    }
  }

  /// A whole sentence.
  var remedy: String {
    switch self {
    case .observerRole: "Set node.role to \"validator\" on that node, and restart it."
    case .lostJournal: "Keep that node running, which lets it vote after the next attempt."
    case .foreignJournal: "Give that node a new home and key with `novation init`."
    case .wrongClock: "Synchronise the clock of that host."
    case .outdated: "Install a newer novation on that host, and restart the node."
    case .tooFewLinks: "Run `novation status` on that node, which says why it cannot reach them."
    }
  }
}
