// SHARD-13: an honest attester's comparison of a shard's claims with the anchor's own history.

import Consensus
import Execution
import Interchain
import Primitives
public import Segments
import Threshold
import Wire

extension SimulatedNetwork {
  /// Whether this network has had the key or the block.
  public func confirms(_ claim: AnchorClaim) -> Bool {
    switch claim {
    case .key(let generation, _):
      let own = value(.succession(generation)).flatMap { try? WireReader.decode(ActivatedSuccession.self, from: $0) }
      return own.map { AnchorClaim($0.succession) } == claim
    case .block(let claimed, _, _):
      guard claimed > genesis.base, claimed <= height else { return false }
      let own = block(at: claimed)
      return AnchorClaim(own.header, chain: chain, stateRoot: own.executed.stateRoot) == claim
    }
  }
}
