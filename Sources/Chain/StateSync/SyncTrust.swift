// The group key under which a node accepts a checkpoint of a committee that it does not know (CKPT-1, REKEY-3, REKEY-8).

import Consensus
public import Execution
import Governance
public import Primitives
public import Sodium
public import Threshold

/// A node's trust point is its pin. It follows successions from there like any light client.
///
/// Each peer is asked for the successions from the last key that this very peer has confirmed. So a liar who is the first to answer,
/// with a successor that retired validators have forged, is still contradicted by an honest peer.
public struct SyncTrust {
  /// The key of the trust point.
  let origin: PublicKey
  private var pin: KeyPin
  /// How many of the pin's retired keys the trust point had already. Whatever they sign means nothing.
  private let retiredBefore: Int
  private var reached: [ValidatorIndex: PublicKey] = [:]
  /// The last committee that has certified a successor of its key; nil until one has been followed.
  public private(set) var retiredCommittee: Epoch?
  /// One key has two successors, so a quorum of its holders is dishonest. No key is trusted from then on.
  public private(set) var isForked: Bool = false

  public init(_ pin: KeyPin) {
    origin = pin.groupKey
    self.pin = pin
    retiredBefore = pin.retiredKeys.count
  }

  /// The newest key, which alone may have signed a checkpoint.
  public var key: PublicKey? { isForked ? nil : pin.groupKey }

  /// The key whose successors `peer` is asked for next.
  public func start(for peer: ValidatorIndex) -> PublicKey { reached[peer] ?? origin }

  mutating func forget(_ peer: ValidatorIndex) { reached[peer] = nil }

  /// REKEY-3: successions that only identity keys have signed. Those that the pin cannot follow are ignored.
  public mutating func follow(_ successions: [KeySuccession], now: Timestamp, scheme: SignatureScheme) {
    try? pin.follow(successions, now: now, scheme: scheme)
  }

  /// REKEY-6: follows the page as far as it connects. Returns false if a succession lacks the signature that it claims.
  public mutating func follow(_ page: SuccessionPage, from peer: ValidatorIndex) -> Bool {
    for succession in page.successions where !isForked {
      guard let place = place(of: succession.oldKey) else { return true }
      if retiredCommittee == nil || place == pin.retiredKeys.count {
        // Until now the pin has moved by identity keys at most, and the word of the group key goes before theirs.
        var moved = pin(rewoundTo: place)
        guard (try? moved.follow(succession)) != nil else { return false }
        if retiredCommittee == nil { reached = [:] }
        (pin, retiredCommittee) = (moved, succession.certificate.epoch)
      } else if succession.next.newKey != successor(ofKeyAt: place) {
        guard succession.isSigned(chain: pin.chain) else { return false }
        isForked = true
      }
      reached[peer] = succession.next.newKey
    }
    return true
  }

  /// Among all keys of the chain, oldest first. Nil for one that is unknown, or older than the trust point.
  private func place(of key: PublicKey) -> Int? {
    key == pin.groupKey ? pin.retiredKeys.count : pin.retiredKeys[retiredBefore...].lastIndex(of: key)
  }

  private func successor(ofKeyAt place: Int) -> PublicKey {
    place + 1 < pin.retiredKeys.count ? pin.retiredKeys[place + 1] : pin.groupKey
  }

  private func pin(rewoundTo place: Int) -> KeyPin {
    guard place < pin.retiredKeys.count else { return pin }
    return KeyPin(
      chain: pin.chain, groupKey: pin.retiredKeys[place], retiredKeys: Array(pin.retiredKeys[..<place]),
      committee: pin.committee, height: pin.height, time: pin.time)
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
