// The validators as the state names them, and what operators may change about them (rules V1 to V8).

public import Ledger
public import Primitives
public import Wire

/// What an operator tells about a validator; for people, and for judging how alike two validators are.
public struct OperatorData: Hashable, Sendable, WireCodable {
  /// Each at most 64 bytes of UTF-8, and empty where it is not told.
  public var operatorName: String
  public var network: String
  public var country: String
  public var version: String

  public static let bytesMax = 64

  public init(operatorName: String = "", network: String = "", country: String = "", version: String = "") {
    self.operatorName = operatorName
    self.network = network
    self.country = country
    self.version = version
  }

  public func encode(to writer: inout WireWriter) {
    for text in [operatorName, network, country, version] { writer.write(text) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    operatorName = try reader.readString(limit: Self.bytesMax)
    network = try reader.readString(limit: Self.bytesMax)
    country = try reader.readString(limit: Self.bytesMax)
    version = try reader.readString(limit: Self.bytesMax)
  }
}

/// A validator of the present committee.
public struct Validator: TableRecord, Hashable {
  /// For people; 1 to 64 bytes, and nobody else's.
  public var name: String
  /// Ed25519 identity: signs votes and lanes; the session key is derived from it.
  public var key: PublicKey
  /// Where the others reach it: a host name or address, and a port.
  public var host: String
  public var port: UInt16
  public var data: OperatorData

  static let nameBytesMax = 64
  static let hostBytesMax = 253

  public init(name: String, key: PublicKey, host: String, port: UInt16, data: OperatorData = OperatorData()) {
    self.name = name
    self.key = key
    self.host = host
    self.port = port
    self.data = data
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(name)
    writer.write(key)
    writer.write(host)
    writer.write(port)
    writer.write(data)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    name = try reader.readString(limit: Self.nameBytesMax)
    key = try reader.readBytes32()
    host = try reader.readString(limit: Self.hostBytesMax)
    port = try reader.read()
    data = try OperatorData(from: &reader)
  }
}

/// One change that validators decide: of the committee, the protocol or the market.
public enum ValidatorChange: Hashable, Sendable, WireCodable {
  case add(Validator)
  case remove(PublicKey)
  /// The same validator signs with another identity key.
  case replaceKey(PublicKey, by: PublicKey)
  case address(PublicKey, host: String, port: UInt16)
  case data(PublicKey, OperatorData)
  /// No change of the committee: see `Upgrade`.
  case upgrade(Upgrade)
  /// VER-8: no change of the committee either.
  case parameter(ParameterValue)
  /// GOV-1 to GOV-7
  case market(MarketChange)
  /// OPERATOR-2, OPERATOR-3: the key that votes for a validator or a standby.
  case operatorKey(PublicKey, of: PublicKey)
  /// CHANGE-1: another validator takes the seat of this one.
  case replace(PublicKey, by: Validator)
  /// CHANGE-1: the same validator signs with another identity key, at another address.
  case replaceKeyAndAddress(PublicKey, by: PublicKey, host: String, port: UInt16)
  /// ATTEST-1, ATTEST-3: the key that attests for the proposer, or nil to revoke it. It needs no approval.
  case attestationKey(PublicKey?)
  /// UPGRADE-1: takes the place of `upgrade` from version 7 on.
  case timedUpgrade(TimedUpgrade)
  /// REKEY-7: the same validators make a fresh group key, so that copies of their shares become worthless.
  case newGroupKey

  /// Whether it changes the validators or their group key, and so takes effect through the key schedule.
  public var isOfCommittee: Bool {
    switch self {
    case .add, .remove, .replace, .replaceKey, .replaceKeyAndAddress, .address, .data, .newGroupKey: true
    case .upgrade, .timedUpgrade, .parameter, .market, .operatorKey, .attestationKey: false
    }
  }

  var parameter: Parameter? { if case .parameter(let new) = self { new.parameter } else { nil } }

  public var market: MarketChange? { if case .market(let change) = self { change } else { nil } }

  var upgrade: Upgrade? { if case .upgrade(let upgrade) = self { upgrade } else { nil } }

  var timedUpgrade: TimedUpgrade? { if case .timedUpgrade(let upgrade) = self { upgrade } else { nil } }

  public var isUpgrade: Bool { upgrade != nil || timedUpgrade != nil }

  /// The version to which an upgrade of either kind leads; nil for any other change.
  public var targetVersion: ProtocolVersion? { upgrade?.version ?? timedUpgrade?.version }

  /// The present validator that it is about; nil for a new one.
  public var subject: PublicKey? {
    switch self {
    case .add, .upgrade, .timedUpgrade, .parameter, .market, .operatorKey, .attestationKey, .newGroupKey: nil
    case .remove(let key), .replace(let key, _), .replaceKey(let key, _), .replaceKeyAndAddress(let key, _, _, _),
      .address(let key, _, _), .data(let key, _):
      key
    }
  }

  /// The key that nobody may have yet.
  public var newKey: PublicKey? { newcomer?.key ?? rotation?.next }

  /// The validator that it brings in.
  public var newcomer: Validator? {
    switch self {
    case .add(let validator), .replace(_, let validator): validator
    default: nil
    }
  }

  /// The validator that it takes out.
  public var leaver: PublicKey? {
    switch self {
    case .remove(let key), .replace(let key, _): key
    default: nil
    }
  }

  /// The identity keys of a validator that keeps its seat under another one.
  public var rotation: (former: PublicKey, next: PublicKey)? {
    switch self {
    case .replaceKey(let former, let next), .replaceKeyAndAddress(let former, let next, _, _): (former, next)
    default: nil
    }
  }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .add(let validator):
      writer.write(UInt8(0))
      writer.write(validator)
    case .remove(let key):
      writer.write(UInt8(1))
      writer.write(key)
    case .replaceKey(let key, let other):
      writer.write(UInt8(2))
      writer.write(key)
      writer.write(other)
    case .address(let key, let host, let port):
      writer.write(UInt8(3))
      writer.write(key)
      writer.write(host)
      writer.write(port)
    case .data(let key, let data):
      writer.write(UInt8(4))
      writer.write(key)
      writer.write(data)
    case .upgrade(let upgrade):
      writer.write(UInt8(5))
      writer.write(upgrade)
    case .parameter(let new):
      writer.write(UInt8(6))
      writer.write(new)
    case .market(let change):
      writer.write(UInt8(7))
      writer.write(change)
    case .operatorKey(let key, let identity):
      writer.write(UInt8(8))
      writer.write(key)
      writer.write(identity)
    case .replace(let key, let validator):
      writer.write(UInt8(9))
      writer.write(key)
      writer.write(validator)
    case .replaceKeyAndAddress(let key, let other, let host, let port):
      writer.write(UInt8(10))
      writer.write(key)
      writer.write(other)
      writer.write(host)
      writer.write(port)
    case .attestationKey(let key):
      writer.write(UInt8(11))
      writer.write(key)
    case .timedUpgrade(let upgrade):
      writer.write(UInt8(12))
      writer.write(upgrade)
    case .newGroupKey: writer.write(UInt8(13))
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 0: self = .add(try Validator(from: &reader))
    case 1: self = .remove(try reader.readBytes32())
    case 2: self = .replaceKey(try reader.readBytes32(), by: try reader.readBytes32())
    case 3:
      self = .address(
        try reader.readBytes32(), host: try reader.readString(limit: Validator.hostBytesMax), port: try reader.read())
    case 4: self = .data(try reader.readBytes32(), try OperatorData(from: &reader))
    case 5: self = .upgrade(try Upgrade(from: &reader))
    case 6: self = .parameter(try ParameterValue(from: &reader))
    case 7: self = .market(try MarketChange(from: &reader))
    case 8:
      try reader.require(version: 4)
      self = .operatorKey(try reader.readBytes32(), of: try reader.readBytes32())
    case 9:
      try reader.require(version: 5)
      self = .replace(try reader.readBytes32(), by: try Validator(from: &reader))
    case 10:
      try reader.require(version: 5)
      self = .replaceKeyAndAddress(
        try reader.readBytes32(), by: try reader.readBytes32(),
        host: try reader.readString(limit: Validator.hostBytesMax), port: try reader.read())
    case 11:
      try reader.require(version: 5)
      self = .attestationKey(try reader.readOptional())
    case 12: self = .timedUpgrade(try TimedUpgrade(from: &reader))
    case 13:
      try reader.require(version: 7)
      self = .newGroupKey
    default: throw reader.invalid("validator change")
    }
  }
}

/// From 1 on, in the order of proposing.
public typealias ChangeID = UInt64

/// Why a change is there.
public enum ChangeCause: UInt8, Sendable, WireByte {
  /// A validator proposed it, and a quorum decides.
  case proposal = 0
  /// A rule asks for it: proven misbehaviour, or failing health.
  case evidence = 1
  case health = 2
  /// REKEY-4: a validator that held shares of the group key has left under earlier rules.
  case departure = 3
}

/// A change that is not in force yet.
public struct ChangeRecord: TableRecord, Hashable {
  public var change: ValidatorChange
  public var cause: ChangeCause
  /// With another cause than a proposal, whom it is about.
  public var proposer: PublicKey
  /// Voting keys of validators (OPERATOR-1), in the order in which they came.
  public var approvals: [PublicKey]
  public var proposedAt: Height
  /// V2: Q of the present validators had approved it.
  public var approvedAt: Height?
  /// V6: shares are being made for the committee that it belongs to.
  public var scheduledAt: Height?
  /// Key generations for it that failed.
  public var failures: UInt32

  public func encode(to writer: inout WireWriter) {
    writer.write(change)
    writer.write(cause)
    writer.write(proposer)
    writer.write(approvals)
    writer.write(proposedAt)
    for height in [approvedAt, scheduledAt] {
      writer.write(height != nil)
      if let height { writer.write(height) }
    }
    writer.write(failures)
  }

  init(_ change: ValidatorChange, by proposer: PublicKey, at height: Height) {
    self.change = change
    cause = .proposal
    self.proposer = proposer
    approvals = [proposer]
    proposedAt = height
    failures = 0
  }

  public init(from reader: inout WireReader) throws(WireError) {
    change = try ValidatorChange(from: &reader)
    cause = try ChangeCause(from: &reader)
    proposer = try reader.readBytes32()
    approvals = try reader.readArray(limit: NetworkLimits.maxValidators)
    proposedAt = try reader.readOrdinal()
    approvedAt = try reader.readBool() ? try reader.readOrdinal() : nil
    scheduledAt = try reader.readBool() ? try reader.readOrdinal() : nil
    failures = try reader.read()
  }
}

/// The keys of a committee, and the height of the block after which it orders; kept for ever, so that what any committee
/// signed can be checked.
public struct CommitteeRecord: TableRecord, Hashable {
  public var since: Height
  public var keys: [PublicKey]

  init(since: Height, keys: [PublicKey]) {
    self.since = since
    self.keys = keys
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(since)
    writer.write(keys)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    since = try reader.readOrdinal()
    keys = try reader.readArray(limit: NetworkLimits.maxValidators)
  }
}

/// A validator's place in the committee.
public struct MemberKey: TableKey {
  public var place: UInt16
  init(_ place: Int) { self.place = UInt16(truncatingIfNeeded: place) }
  public func encode(to writer: inout WireWriter) { writer.write(place) }
  public init(from reader: inout WireReader) throws(WireError) { place = try reader.read() }
}

public struct CommitteeKey: TableKey {
  public var number: Epoch
  public var tableHash: Int { Int(truncatingIfNeeded: number) }
  public init(_ number: Epoch) { self.number = number }
  public func encode(to writer: inout WireWriter) { writer.write(number) }
  public init(from reader: inout WireReader) throws(WireError) { number = try reader.readOrdinal() }
}

public struct ChangeKey: TableKey {
  public var id: ChangeID
  init(_ id: ChangeID) { self.id = id }
  public func encode(to writer: inout WireWriter) { writer.write(id) }
  public init(from reader: inout WireReader) throws(WireError) { id = try reader.read() }
}
