// A replica that only shows a stored state.

public import Execution
public import Primitives
import Sodium

extension Replica {
  /// For queries and proofs of a state other than a node's newest. It has no seat and no secrets, and is never stepped.
  public init(showing state: LedgerState, chain: Digest) {
    self.init(
      chain: chain, signer: .standIn(.zero), scheme: .ed25519, settings: ReplicaSettings(), clearing: state.clearing,
      system: state.system, tree: state.tree, recovery: state.recovery(journal: [], amnesiac: false),
      secrets: ReplicaSecrets(seed: SecretBytes(count: 32)), bootId: 0)
  }
}
