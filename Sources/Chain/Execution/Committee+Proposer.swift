// Who proposed a block that a committee ordered.

public import Consensus
public import Primitives

extension Committee {
  /// The winner of the election for a candidate, and otherwise the scheduled leader. Always a member of this committee.
  public func proposer(of header: Header) -> ValidatorIndex {
    header.isCandidate(under: protocolRules) && Int(header.leader) < n ? header.leader : leader(of: header.view)
  }
}
