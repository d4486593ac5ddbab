// The anchor's lists of shards and of registrations, and the small records that belong to one shard.

public import ClearingModel
public import Ledger
public import Primitives
public import Wire

public struct ShardDirectory: TableRecord {
  public struct Entry: Hashable, Sendable, WireCodable {
    /// A shard's chain id, or the hash of a proposal's terms.
    public let id: Digest
    public let name: String

    package init(id: Digest, name: String) {
      self.id = id
      self.name = name
    }

    public func encode(to writer: inout WireWriter) {
      writer.write(id)
      writer.write(name)
    }

    public init(from reader: inout WireReader) throws(WireError) {
      id = try reader.readBytes32()
      name = try reader.readString(limit: ShardLimits.nameBytesMax)
    }
  }

  /// In order of admission, finished ones included.
  public package(set) var shards: [Entry] = []
  /// The shards that hold one of the anchor's places, in order of admission.
  public package(set) var active: [Digest] = []
  /// In order of registration.
  public package(set) var proposals: [Entry] = []
  /// The anchor's validators when votes were last counted.
  package var validators: [PublicKey] = []

  public init() {}

  /// The chain id that `text` spells in hexadecimal, or that of the newest shard of this name.
  public func shard(named text: String) -> Digest? { Digest(hex: text) ?? shards.last { $0.name == text }?.id }

  public func encode(to writer: inout WireWriter) {
    writer.write(shards)
    writer.write(active)
    writer.write(proposals)
    writer.write(validators)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    shards = try reader.readArray(limit: ShardLimits.listedShardsMax)
    active = try reader.readArray(limit: ShardLimits.activeShardsMax)
    proposals = try reader.readArray(limit: Limits.maxValidators * ShardLimits.proposalsPerValidatorMax)
    validators = try reader.readArray(limit: Limits.maxValidators)
  }
}

/// Terms that wait for the approval of a quorum of the anchor's validators.
public struct ShardProposal: TableRecord {
  public let terms: ShardTerms
  public let proposer: PublicKey
  public package(set) var approvals: Ballot = Ballot()

  package init(terms: ShardTerms, proposer: PublicKey) {
    self.terms = terms
    self.proposer = proposer
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(terms)
    writer.write(proposer)
    writer.write(approvals)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    terms = try ShardTerms(from: &reader)
    proposer = try reader.readBytes32()
    approvals = try Ballot(from: &reader)
  }
}

/// Deleted when it is released or lost in full.
public struct ShardBond: TableRecord {
  /// It came from here, and returns here.
  public let account: AccountID
  public package(set) var amount: Amount

  package init(account: AccountID, amount: Amount) {
    self.account = account
    self.amount = amount
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(account)
    writer.write(amount)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    account = try reader.readBytes32()
    amount = try reader.read()
  }
}

/// SHARD-11: the anchor's marks at which a closed shard's positions are valued.
public struct ClosingMarks: TableRecord {
  public struct Mark: Hashable, Sendable, WireCodable {
    public var instrument: InstrumentID
    public var price: Price

    public init(instrument: InstrumentID, price: Price) {
      self.instrument = instrument
      self.price = price
    }

    public func encode(to writer: inout WireWriter) {
      writer.write(instrument)
      writer.write(price)
    }

    public init(from reader: inout WireReader) throws(WireError) {
      instrument = try InstrumentID(from: &reader)
      price = try reader.read()
    }
  }

  /// The anchor's block time.
  public var time: Timestamp
  /// Ascending by instrument.
  public var marks: [Mark]

  public init(time: Timestamp, marks: [Mark]) {
    self.time = time
    self.marks = marks
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(time)
    writer.write(marks)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    time = try reader.read()
    // Expired instruments that wait for their settlement price come on top of the unexpired ones.
    marks = try reader.readArray(limit: Int(Int32.max))
  }
}
