// The key committee of a list of validators.

import Consensus
public import Primitives
public import Threshold

extension KeyCommittee {
  /// A quorum of the committee signs.
  public init(_ keys: [PublicKey]) { self.init(keys: keys, threshold: VoteRules(n: keys.count).quorum) }
}
