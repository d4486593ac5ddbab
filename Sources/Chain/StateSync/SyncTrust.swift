// The group key under which a node accepts a checkpoint of a committee that it does not know (CKPT-1, REKEY-3).

import Consensus
public import Execution
import Governance
import Primitives
import Sodium
public import Threshold

/// A node's trust point is its pin. It follows successions from there like any light client.
struct SyncTrust {
  /// The key reached by following successions, with the key that it was reached from.
  private var followed: (from: PublicKey, pin: KeyPin)?

  /// `own` is the pin that the trust point gives. Successions that it cannot follow are ignored.
  mutating func follow(_ successions: [KeySuccession], from own: KeyPin, now: Timestamp, scheme: SignatureScheme) {
    var pin: KeyPin = current(own)
    try? pin.follow(successions, now: now, scheme: scheme)
    if pin.groupKey != own.groupKey { followed = (own.groupKey, pin) }
  }

  func key(own: KeyPin) -> PublicKey { current(own).groupKey }

  private func current(_ own: KeyPin) -> KeyPin {
    guard let followed, followed.from == own.groupKey else { return own }
    return followed.pin
  }
}

extension TrustPoint {
  var committee: Committee { Committee(chain: chain, epoch: epoch, keys: validators.map(\.key)) }

  /// Nil for a chain that has no group key yet.
  public var pin: KeyPin? {
    groupKeys.last.map {
      KeyPin(
        chain: chain, groupKey: $0, retiredKeys: groupKeys.dropLast(), committee: KeyCommittee(validators.map(\.key)),
        height: height, time: madeAt)
    }
  }
}
