// Whom an unconfirmed node talks to (JOIN-4).

public import Execution
import Governance
import Primitives
import Sodium
public import Transport

extension PeerNetworkConfiguration {
  /// Makes the node dial the validators of `point`, instead of those that its unconfirmed ledger names. These may be retired
  /// validators, whose false blocks would spoil the ledger before the trusted block exposes them.
  ///
  /// An address in `network.peers` still wins, and an observer that lists nodes to follow keeps to them.
  public mutating func join(_ point: TrustPoint, isObserver: Bool) {
    var invited = point.validators.filter { $0.key != identity.publicKey }
    if isObserver, !named.isEmpty || invited.contains(where: chosen.names) { invited = invited.filter(chosen.names) }
    chosen.keep(to: invited)
    for validator in invited {
      // It is a member of some of the committees that the node replays, and a stranger to the others.
      if let key = Ed25519.agreementKey(of: validator.key) { named[key] = chosen.address(of: validator) }
    }
  }
}
