// A committee key's public side, and the members who make and hold it (ASYNC-9 of docs/spec/cryptography/committee-keys.md).

public import Primitives
public import Threshold
public import Wire

/// A validator set as committee keys see it.
public struct KeyMembers: Hashable, Sendable, WireCodable {
  /// Identity keys in committee order. The member at index i is participant i + 1.
  public let keys: [PublicKey]
  /// f + 1: the number of shares that use the key.
  public let threshold: Int
  /// Q: the number of members that must prove that they hold a share.
  public let quorum: Int

  /// Nil unless 1 <= threshold <= quorum <= members <= `Frost.participantsMax`.
  public init?(keys: [PublicKey], threshold: Int, quorum: Int) {
    guard threshold >= 1, threshold <= quorum, quorum <= keys.count, keys.count <= Frost.participantsMax else {
      return nil
    }
    self.keys = keys
    self.threshold = threshold
    self.quorum = quorum
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(keys)
    writer.write(UInt16(truncatingIfNeeded: threshold))
    writer.write(UInt16(truncatingIfNeeded: quorum))
  }

  public init(from reader: inout WireReader) throws(WireError) {
    let keys: [PublicKey] = try reader.readArray(limit: Frost.participantsMax)
    let (threshold, quorum): (UInt16, UInt16) = (try reader.read(), try reader.read())
    guard let members = KeyMembers(keys: keys, threshold: Int(threshold), quorum: Int(quorum)) else {
      throw reader.invalid("members of a committee key")
    }
    self = members
  }
}

/// The result of one ceremony, and the lost shares reported since. It holds no secret.
public struct ThresholdKey: Hashable, Sendable, WireCodable {
  /// The key and its public shares. `keys.epoch` is the number of the ceremony that made it.
  public let keys: GroupKeys
  /// Identity keys in committee order.
  public let members: [PublicKey]
  /// The timestamp of the block that completed the ceremony.
  public let createdAt: Timestamp
  /// Counts the purpose's active keys from 1. It is 0 for a key whose members have not taken office.
  public internal(set) var generation: UInt64 = 0
  /// The members that have reported that they hold no share, ascending.
  public private(set) var lostShares: [Participant] = []

  init(keys: GroupKeys, members: [PublicKey], createdAt: Timestamp) {
    self.keys = keys
    self.members = members
    self.createdAt = createdAt
  }

  public var publicKey: PublicKey { keys.groupKey }
  /// f + 1 of its members.
  public var threshold: Int { Int(keys.threshold) }
  /// Whether f + 1 members, and so at least one honest member, have reported a lost share.
  public var isLost: Bool { lostShares.count >= threshold }

  /// Nil for an identity that is not a member.
  public func participant(of identity: PublicKey) -> Participant? {
    members.firstIndex(of: identity).map { Participant(truncatingIfNeeded: $0 + 1) }
  }

  /// Whether `identity` is a member that has not reported a lost share.
  public func acceptsReport(from identity: PublicKey) -> Bool {
    participant(of: identity).map { !lostShares.contains($0) } ?? false
  }

  mutating func noteLostShare(of identity: PublicKey) {
    guard let member = participant(of: identity), !lostShares.contains(member) else { return }
    lostShares.insert(member, at: lostShares.count { $0 < member })
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(keys)
    writer.write(members)
    writer.write(createdAt)
    writer.write(generation)
    writer.write(UInt32(truncatingIfNeeded: lostShares.count))
    for member in lostShares { writer.write(member) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    keys = try GroupKeys(from: &reader)
    members = try reader.readArray(limit: Frost.participantsMax)
    createdAt = try reader.read()
    generation = try reader.readOrdinal()
    guard members.count == keys.publicShares.count else { throw reader.invalid("members of a committee key") }
    for _ in 0..<(try reader.readCount(limit: members.count)) {
      let member: Participant = try reader.read()
      guard member > lostShares.last ?? 0, Int(member) <= members.count else { throw reader.invalid("lost share") }
      lostShares.append(member)
    }
  }
}
