// What a light client trusts, and how that trust moves to a replacement key (REKEY-3 of docs/spec/cryptography/threshold.md).

public import Primitives
public import Sodium

/// Why a pin does not follow a succession.
public enum SuccessionRefusal: Error, Hashable, Sendable {
  /// It does not replace the pinned key: an earlier succession is missing, or it belongs to another history.
  case notNext
  /// The pin is older than `KeyPin.lifetime`. The new key needs confirmation out of band.
  case stalePin
  /// Other identity keys than the pinned ones signed it. The new key needs confirmation out of band.
  case otherCommittee
  /// It lacks valid signatures of a quorum.
  case unsigned
}

/// A trusted group key, with the identity keys of the committee at one block.
public struct KeyPin: Hashable, Sendable {
  /// Identity keys are never erased, so a past committee is trusted for only this long after the pinned block.
  public static let lifetime: Int64 = 24 * Duration64.hour

  public let chain: Digest
  public private(set) var groupKey: PublicKey
  /// Keys that were replaced, oldest first. They are never trusted again.
  public private(set) var retiredKeys: [PublicKey]
  /// The identity keys and their quorum.
  public private(set) var committee: KeyCommittee
  /// The block at which `committee` is known to have been in office.
  public private(set) var height: Height
  public private(set) var time: Timestamp

  public init(
    chain: Digest, groupKey: PublicKey, retiredKeys: [PublicKey] = [], committee: KeyCommittee, height: Height,
    time: Timestamp
  ) {
    self.chain = chain
    self.groupKey = groupKey
    self.retiredKeys = retiredKeys
    self.committee = committee
    self.height = height
    self.time = time
  }

  /// Follows the successions, oldest first, that come after the pinned key. Earlier ones are ignored, so a replay changes
  /// nothing. On a refusal the pin keeps the successions that it had accepted until then.
  public mutating func follow(
    _ successions: [KeySuccession], now: Timestamp, scheme: SignatureScheme
  ) throws(SuccessionRefusal) {
    let past: Int = successions.lastIndex { $0.newKey == groupKey || retiredKeys.contains($0.newKey) } ?? -1
    for succession in successions.dropFirst(past + 1) {
      guard succession.oldKey == groupKey else { throw .notNext }
      guard succession.committee == committee.keys else { throw .otherCommittee }
      guard succession.isSigned(chain: chain, quorum: Int(committee.threshold), scheme: scheme) else { throw .unsigned }
      guard now <= time.saturatingAdding(Self.lifetime) else { throw .stalePin }
      retiredKeys.append(groupKey)
      groupKey = succession.newKey
    }
  }

  /// Takes a key that was confirmed out of band. False for a retired key, which changes nothing.
  ///
  /// A change of key drops the pinned committee, since only the old key vouched for it. The height stays: the caller must see a
  /// higher block certified under `key` before it keeps the pin, or an earlier key could displace a later one.
  public mutating func confirm(_ key: PublicKey) -> Bool {
    guard !retiredKeys.contains(key) else { return false }
    guard key != groupKey else { return true }
    retiredKeys.append(groupKey)
    groupKey = key
    committee = KeyCommittee(keys: [], threshold: 0)
    return true
  }

  /// Moves the pin to the committee of a block that `groupKey` has certified. It never moves to a lower block, and a
  /// pinned committee is replaced only at a higher one.
  public mutating func refresh(committee: KeyCommittee, height: Height, time: Timestamp) {
    guard height > self.height || (height == self.height && self.committee.keys.isEmpty) else { return }
    self.committee = committee
    self.height = height
    self.time = time
  }
}
