// Which key a node with a given identity shows in its sessions.

import Gossip
package import Primitives
import Sodium

extension NodeKey {
  /// The key that authenticates the sessions of the node with this identity key.
  package init(ofIdentity key: PublicKey) {
    // The mock keys of simulations are no points of the curve.
    self = Ed25519.agreementKey(of: key) ?? NodeKey(words: key.words)
  }
}
