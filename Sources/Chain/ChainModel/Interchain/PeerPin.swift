// LINK-11: a light client of another network that lives in replicated state. `KeyPin` makes the decisions (REKEY-3).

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

  /// A pin without a committee. It verifies records, but follows no succession before its first `refresh`.
  public init(chain: Digest, groupKey: PublicKey) {
    pin = KeyPin(chain: chain, groupKey: groupKey, committee: Self.committee(of: []), height: 0, time: 0)
  }

  public var chain: Digest { pin.chain }
  public var groupKey: PublicKey { pin.groupKey }
  /// Oldest first.
  public var retiredKeys: [PublicKey] { pin.retiredKeys }
  /// Identity keys; empty before the first `refresh`.
  public var committee: [PublicKey] { pin.committee.keys }
  /// Of the pinned block.
  public var height: Height { pin.height }
  public var time: Timestamp { pin.time }

  /// Whether the pin would still follow a succession.
  public func isFresh(at now: Timestamp) -> Bool { !committee.isEmpty && now < time.saturatingAdding(KeyPin.lifetime) }

  public func verify(_ records: CertifiedRecords) throws(Rejection) {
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

  /// Replaces the group key. Throws `alreadyRelayed`, `stalePin` or `badSuccession`, and has then changed nothing.
  public mutating func follow(_ succession: KeySuccession, now: Timestamp, scheme: SignatureScheme) throws(Rejection) {
    guard succession.newKey != groupKey, !retiredKeys.contains(succession.newKey) else {
      throw Rejection(.alreadyRelayed)
    }
    guard isFresh(at: now) else { throw Rejection(.stalePin) }
    var next: KeyPin = pin
    do throws(SuccessionRefusal) {
      try next.follow([succession], now: now, scheme: scheme)
    } catch {
      guard Mutant.has(.peerSuccessionUnchecked) else { throw Rejection(.badSuccession) }
      _ = next.confirm(succession.newKey)
    }
    pin = KeyPin(
      chain: chain, groupKey: next.groupKey, retiredKeys: next.retiredKeys.suffix(Self.retiredKeysMax),
      committee: next.committee, height: height, time: time)
    generation = succession.generation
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

  /// Where to look for the next succession when the pin no longer `certifies` the peer's blocks.
  public var successionNames: [RecordName] {
    (1...UInt32(256)).compactMap { generation.adding($0).map(RecordName.succession) }
  }

  /// The succession that replaces the present key, among the values of `successionNames`.
  public func nextSuccession(among values: [[UInt8]?]) -> KeySuccession? {
    values.lazy.compactMap { $0.flatMap { try? WireReader.decode(ActivatedSuccession.self, from: $0).succession } }
      .first { $0.oldKey == groupKey }
  }
}
