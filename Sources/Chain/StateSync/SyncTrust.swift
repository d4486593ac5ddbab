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
  /// Where identity keys alone lead from the trust point. It is kept apart, so that it can contradict a certified succession.
  private var endorsed: KeyPin
  /// How many of the pin's retired keys the trust point had already. Whatever they sign means nothing.
  private let retiredBefore: Int
  /// The place of the earliest key whose certified succession has been followed. Before it, the pin has moved by identity keys alone.
  private var firstCertified: Int = .max
  /// The successor that each key has certified. An earlier certified succession can lead the pin back to one of these keys.
  private var certified: [PublicKey: PublicKey] = [:]
  private var reached: [ValidatorIndex: PublicKey] = [:]
  /// The last committee that has certified a successor of its key; nil until one has been followed.
  public private(set) var retiredCommittee: Epoch?
  /// One key has two successors, so a quorum of its holders is dishonest. No key is trusted from then on.
  public private(set) var isForked: Bool = false

  public init(_ pin: KeyPin) {
    origin = pin.groupKey
    self.pin = pin
    endorsed = pin
    retiredBefore = pin.retiredKeys.count
  }

  /// The newest key, which alone may have signed a checkpoint. Nil while the pin is on a key that it has seen retired.
  public var key: PublicKey? { isForked || certified[pin.groupKey] != nil ? nil : pin.groupKey }

  /// The key whose successors `peer` is asked for next.
  public func start(for peer: ValidatorIndex) -> PublicKey { reached[peer] ?? origin }

  mutating func forget(_ peer: ValidatorIndex) { reached[peer] = nil }

  /// REKEY-3: successions that only identity keys have signed. Those that the pin cannot follow are ignored.
  public mutating func follow(_ successions: [KeySuccession], now: Timestamp, scheme: SignatureScheme) {
    try? endorsed.follow(successions, now: now, scheme: scheme)
    if retiredCommittee == nil { pin = endorsed }
    compareWithEndorsed()
  }

  /// REKEY-6: follows the page as far as it connects. Returns false if a succession lacks the signature that it claims.
  public mutating func follow(_ page: SuccessionPage, from peer: ValidatorIndex) -> Bool {
    for succession in page.successions where !isForked {
      guard let place = place(of: succession.oldKey) else { return true }
      if place < firstCertified || place == pin.retiredKeys.count {
        // The earliest certified one retires the pinned committee, and with it whatever that has signed afterwards.
        var moved = pin(rewoundTo: place)
        guard (try? moved.follow(succession)) != nil else { return false }
        if place < firstCertified { (firstCertified, reached) = (place, [:]) }
        let earlier = certified.updateValue(moved.groupKey, forKey: succession.oldKey)
        isForked = earlier != nil && earlier != moved.groupKey
        (pin, retiredCommittee) = (moved, succession.certificate.epoch)
        compareWithEndorsed()
      } else if succession.next.newKey != pin.successor(ofKeyAt: place) {
        guard succession.isSigned(chain: pin.chain) else { return false }
        isForked = true
      }
      reached[peer] = succession.next.newKey
    }
    return true
  }

  /// A hand-over can go on without a certificate (REKEY-5), and the old key's holders could then certify another successor.
  private mutating func compareWithEndorsed() {
    let places = retiredBefore..<min(pin.retiredKeys.count, endorsed.retiredKeys.count)
    if places.contains(where: { pin.successor(ofKeyAt: $0) != endorsed.successor(ofKeyAt: $0) }) { isForked = true }
  }

  /// Among all keys of the chain, oldest first. Nil for one that is unknown, or older than the trust point.
  private func place(of key: PublicKey) -> Int? {
    key == pin.groupKey ? pin.retiredKeys.count : pin.retiredKeys[retiredBefore...].lastIndex(of: key)
  }

  private func pin(rewoundTo place: Int) -> KeyPin {
    guard place < pin.retiredKeys.count else { return pin }
    return KeyPin(
      chain: pin.chain, groupKey: pin.retiredKeys[place], retiredKeys: Array(pin.retiredKeys[..<place]),
      committee: pin.committee, height: pin.height, time: pin.time)
  }
}

extension KeyPin {
  /// `place` is that of a retired key.
  fileprivate func successor(ofKeyAt place: Int) -> PublicKey {
    place + 1 < retiredKeys.count ? retiredKeys[place + 1] : groupKey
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
