// END-1: recognises a halt that no waiting ends.
//
// A validator that has lost its journal votes again only after a block has become final without it (CONS-10). So once the others
// are fewer than a quorum, no block ever follows.

import Consensus
import Governance
import Platform
import Primitives
import Replica

public struct ChainEnd: Sendable {
  /// How the warning begins.
  public static let prefix: String = "the chain cannot go on"
  public static let remedy: String =
    "waiting does not help, and the operators must resume the network: see \"Halt and resume\" in docs/recovery.md"

  public let warning: String

  /// Nil unless blocks have stopped for that reason. An observer does not hear who has lost a journal, so it cannot tell.
  init?(_ replica: Replica, _ host: ReplicaHost) {
    // A validator may be about to learn of the block that lets it vote again.
    guard replica.index != nil, !replica.isBehind, NodeWarnings.stall(replica, host) != nil else { return nil }
    let lost = replica.readiness(at: Clock.monotonic).withoutJournal.map { replica.members[$0].name }
    self.init(withoutJournal: lost, validators: replica.committee.n, quorum: replica.committee.quorum)
  }

  public init?(withoutJournal lost: [String], validators: Int, quorum: Int) {
    guard validators - lost.count < quorum else { return nil }
    let subject = lost.count == 1 ? "has lost its journal" : "have lost their journals"
    warning =
      "\(Self.prefix): \(MarketReport.list(lost)) \(subject), which leaves \(validators - lost.count) of the \(quorum) "
      + "voters that a block needs; \(Self.remedy)"
  }
}
