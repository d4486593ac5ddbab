// LINK-11: a light client of another network that lives in replicated state. `KeyPin` makes the decisions (REKEY-3, REKEY-6).

public import ClearingModel
import Consensus
import Governance
public import Ledger
public import Primitives
public import Sodium
public import Threshold
public import Wire

public struct PeerPin: TableRecord, Hashable {
  /// Older retired keys are forgotten. Only a quorum of the peer could bring one back, and it could name any key.
  public static let retiredKeysMax: Int = 16
  /// How old a pin may get before relayers refresh it.
  public static let refreshInterval: Int64 = Duration64.hour

  private var pin: KeyPin
  /// The number of the pinned committee.
  public private(set) var epoch: Epoch = 0
  /// Of `groupKey`, or 0 until the pin has followed a succession.
  public private(set) var generation: UInt32 = 0

  /// A pin without a committee. It verifies records, but follows only certified successions before its first `refresh`.
  public init(chain: Digest, groupKey: PublicKey) {
    pin = KeyPin(chain: chain, groupKey: groupKey, committee: Self.committee(of: []), height: 0, time: 0)
  }

  public var chain: Digest { pin.chain }
  public var groupKey: PublicKey { pin.groupKey }
  /// Oldest first.
  public var retiredKeys: [PublicKey] { pin.retiredKeys }
  /// Identity keys; empty before the first `refresh`, and from a succession to the next one (LINK-14).
  public var committee: [PublicKey] { pin.committee.keys }
  /// Of the pinned block.
  public var height: Height { pin.height }
  public var time: Timestamp { pin.time }

  /// Whether a succession has dropped the committee, and the new key has not named the next one yet (LINK-14).
  public var awaitsCommittee: Bool { committee.isEmpty && !retiredKeys.isEmpty }

  /// Whether a block of the peer has been proven within the last day. A succession drops the committee but keeps that time, so
  /// senders need not wait for the next refresh.
  public func isFresh(at now: Timestamp) -> Bool {
    let hasBeenRefreshed = !committee.isEmpty || !retiredKeys.isEmpty
    return hasBeenRefreshed && now < time.saturatingAdding(KeyPin.lifetime)
  }

  public func verify(_ records: CertifiedRecords) throws(Rejection) {
    if Mutant.has(.retiredPeerKeyTrusted), let retired = retiredSigner(of: records.certificate) {
      return try records.verify(chain: chain, groupKey: retired)
    }
    try records.verify(chain: chain, groupKey: groupKey)
  }

  /// Whether the present key signed it.
  public func certifies(_ certificate: GroupCertificate) -> Bool {
    certificate.verify(chain: chain, groupKey: groupKey)
  }

  /// Moves the pin to the block of `verified`, if that is higher and the entries include `refreshNames(epoch:)` for its
  /// certificate. Returns whether it moved.
  @discardableResult public mutating func refresh(from verified: CertifiedRecords, now: Timestamp) -> Bool {
    let number: Epoch = verified.certificate.epoch
    guard verified.height > height, let time = verified.time,
      let keys = verified[.committee(number)]?.decode(CommitteeRecord.self)?.keys, !keys.isEmpty
    else { return false }
    // A block from the future must not keep the pin fresh.
    pin.refresh(committee: Self.committee(of: keys), height: verified.height, time: min(time, now))
    epoch = number
    return true
  }

  /// LINK-12: pins the committee of `succession`. A proof that is invalid, or not of a higher block, changes nothing.
  public mutating func catchUp(with succession: KeySuccession, by proof: CommitteeProof, now: Timestamp) {
    guard !Mutant.has(.missedCommitteeRefused) else { return }
    if pin.catchUp(with: succession, by: proof, now: now) { epoch = proof.header.epoch }
  }

  /// LINK-14: takes the key that the present one has named, however old the pin is. Throws `alreadyRelayed` or `badSuccession`,
  /// and has then changed nothing.
  public mutating func follow(_ succession: CertifiedSuccession) throws(Rejection) {
    guard !hasHad(succession.next.newKey) else { throw Rejection(.alreadyRelayed) }
    var next = pin
    do throws(SuccessionRefusal) {
      try next.follow(succession)
    } catch {
      guard Mutant.has(.peerSuccessionUncertified) else { throw Rejection(.badSuccession) }
    }
    retireKey(for: succession.next.newKey, generation: succession.next.generation, keepsCommittee: false)
  }

  /// LINK-11: takes the key that the pinned committee has signed for. `rules` are those of the network that holds the pin.
  /// Throws `alreadyRelayed`, `stalePin` or `badSuccession`, and has then changed nothing.
  public mutating func follow(
    _ succession: KeySuccession, now: Timestamp, scheme: SignatureScheme, under rules: ProtocolRules
  ) throws(Rejection) {
    guard !hasHad(succession.newKey) else { throw Rejection(.alreadyRelayed) }
    guard isFresh(at: now) else { throw Rejection(.stalePin) }
    guard !committee.isEmpty else { throw Rejection(.badSuccession) }
    var next: KeyPin = pin
    do throws(SuccessionRefusal) {
      try next.follow([succession], now: now, scheme: scheme)
    } catch {
      guard Mutant.has(.peerSuccessionUnchecked) else { throw Rejection(.badSuccession) }
    }
    retireKey(for: succession.newKey, generation: succession.generation, keepsCommittee: !rules.retiresGroupKeys)
  }

  /// Whether `key` is the present key, or one of the retired keys that the pin remembers.
  public func hasHad(_ key: PublicKey) -> Bool { key == groupKey || retiredKeys.contains(key) }

  /// Only the retired key has vouched for the committee and its height, so both go with it (LINK-14). Otherwise validators who have
  /// left could sign the next succession, or could have pinned a height that no honest block will ever exceed.
  private mutating func retireKey(for newKey: PublicKey, generation: UInt32, keepsCommittee: Bool) {
    let keepsCommittee = keepsCommittee || Mutant.has(.retiredPeerCommitteeKept)
    pin = KeyPin(
      chain: chain, groupKey: newKey, retiredKeys: (retiredKeys + [groupKey]).suffix(Self.retiredKeysMax),
      committee: keepsCommittee ? pin.committee : Self.committee(of: []), height: keepsCommittee ? height : 0,
      time: time)
    self.generation = generation
  }

  /// The remembered key that signed `certificate`, if a retired one did. Costs up to 16 signature checks.
  func retiredSigner(of certificate: GroupCertificate) -> PublicKey? {
    retiredKeys.last { certificate.verify(chain: chain, groupKey: $0) }
  }

  /// Whether the present key has certified two different blocks or states at one height.
  public func isConflict(_ first: GroupCertificate, _ second: GroupCertificate) -> Bool {
    first.height == second.height && (first.headerHash != second.headerHash || first.stateRoot != second.stateRoot)
      && certifies(first) && certifies(second)
  }

  private static func committee(of keys: [PublicKey]) -> KeyCommittee {
    KeyCommittee(keys: keys, threshold: VoteRules(n: keys.count).quorum)
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(chain)
    writer.write(groupKey)
    writer.write(retiredKeys)
    writer.write(committee)
    writer.write(height)
    writer.write(time)
    writer.write(epoch)
    writer.write(generation)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    pin = KeyPin(
      chain: try reader.readBytes32(), groupKey: try reader.readBytes32(),
      retiredKeys: try reader.readArray(limit: Self.retiredKeysMax),
      committee: Self.committee(of: try reader.readArray(limit: NetworkLimits.maxValidators)),
      height: try reader.readOrdinal(), time: try reader.read())
    epoch = try reader.readOrdinal()
    generation = try reader.read()
  }
}

// MARK: - What relayers read

extension PeerPin {
  /// The records that `refresh` needs under a certificate of this epoch.
  public static func refreshNames(epoch: Epoch) -> [RecordName] { [.totals, .committee(epoch)] }

  /// Whether the peer's newest certificate, of a block at `time`, is worth a refresh.
  public func needsRefresh(for certificate: GroupCertificate, time: Timestamp) -> Bool {
    certificate.height > height
      && (committee.isEmpty || certificate.epoch != epoch || time >= self.time.saturatingAdding(Self.refreshInterval))
  }
}
