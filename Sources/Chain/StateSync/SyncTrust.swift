// The group key under which a node accepts a checkpoint of a committee that it does not know (CKPT-1, REKEY-3).

import Primitives
import Sodium
import Threshold

/// A node's own state is its pin. It follows successions from there like any light client, and the operator can confirm
/// another key out of band with `ledger.group_key`.
struct SyncTrust {
  /// The key reached by following successions, with the key that it was reached from.
  private var followed: (from: PublicKey, pin: KeyPin)?

  /// `own` is the pin that the node's state gives. Successions that it cannot follow are ignored.
  mutating func follow(_ successions: [KeySuccession], from own: KeyPin, now: Timestamp, scheme: SignatureScheme) {
    var pin: KeyPin = current(own)
    try? pin.follow(successions, now: now, scheme: scheme)
    if pin.groupKey != own.groupKey { followed = (own.groupKey, pin) }
  }

  /// The pin knows every earlier key, so a configured key that it has not retired is the same or a later one, and wins.
  func key(own: KeyPin, configured: PublicKey?) -> PublicKey {
    let pin: KeyPin = current(own)
    guard let configured, !pin.retiredKeys.contains(configured) else { return pin.groupKey }
    return configured
  }

  private func current(_ own: KeyPin) -> KeyPin {
    guard let followed, followed.from == own.groupKey else { return own }
    return followed.pin
  }
}
