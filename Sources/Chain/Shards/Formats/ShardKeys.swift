// Where the records of the shard protocol lie in the two networks' states.

public import Interchain
public import Ledger
public import Primitives
public import Wire

public enum ShardTable {
  // On the anchor.
  public static let directory: TableID = TableID(96)
  public static let proposals: TableID = TableID(97)
  public static let shards: TableID = TableID(98)
  public static let bonds: TableID = TableID(99)
  public static let messages: TableID = TableID(100)
  public static let checkpoints: TableID = TableID(101)
  public static let paid: TableID = TableID(102)
  public static let bulletin: TableID = TableID(103)
  public static let closingMarks: TableID = TableID(104)
  public static let priceHistory: TableID = TableID(105)
  // On a shard.
  public static let home: TableID = TableID(112)
  public static let sentHome: TableID = TableID(113)
  public static let anchorPin: TableID = TableID(114)
}

extension RecordName {
  /// A `ShardDirectory`; absent until the first registration.
  public static var shardDirectory: RecordName { RecordName(ShardTable.directory, SingletonKey()) }
  /// A `ShardProposal`, by the hash of its terms.
  public static func shardProposal(_ terms: Digest) -> RecordName {
    RecordName(ShardTable.proposals, ShardKey(terms))
  }
  /// A `ShardRecord`.
  public static func shard(_ shard: Digest) -> RecordName { RecordName(ShardTable.shards, ShardKey(shard)) }
  /// A `HomeMessage`.
  public static func homeMessage(_ shard: Digest, number: UInt64) -> RecordName {
    RecordName(ShardTable.messages, ShardNumberKey(shard, number))
  }
  /// A `CheckpointRecord`.
  public static func checkpoint(_ shard: Digest, number: UInt64) -> RecordName {
    RecordName(ShardTable.checkpoints, ShardNumberKey(shard, number))
  }
  /// A `TotalRecord`; absent for zero.
  public static func shardPaid(_ shard: Digest, owner: AccountID) -> RecordName {
    RecordName(ShardTable.paid, ShardAccountKey(shard, owner))
  }
  /// A `PriceBulletin`.
  public static var priceBulletin: RecordName { RecordName(ShardTable.bulletin, SingletonKey()) }
  /// A `PriceHistory`; absent before version 3.
  public static var priceHistory: RecordName { RecordName(ShardTable.priceHistory, SingletonKey()) }
  /// `ClosingMarks`.
  public static func closingMarks(_ shard: Digest) -> RecordName {
    RecordName(ShardTable.closingMarks, ShardKey(shard))
  }

  /// On a shard: a `HomeRecord`; absent, which means `HomeRecord()`, until the first delivery.
  public static var home: RecordName { RecordName(ShardTable.home, SingletonKey()) }
  /// On a shard: a `TotalRecord`; absent for zero.
  public static func sentHome(by owner: AccountID) -> RecordName {
    RecordName(ShardTable.sentHome, AccountKey(owner))
  }
  /// On a shard: a `PeerPin`; absent until the first delivery.
  public static var anchorPin: RecordName { RecordName(ShardTable.anchorPin, SingletonKey()) }
}

struct ShardKey: TableKey {
  let id: Digest

  init(_ id: Digest) { self.id = id }
  func encode(to writer: inout WireWriter) { writer.write(id) }
  init(from reader: inout WireReader) throws(WireError) { id = try reader.readBytes32() }
}

struct ShardNumberKey: TableKey {
  let shard: Digest
  let number: UInt64

  init(_ shard: Digest, _ number: UInt64) {
    self.shard = shard
    self.number = number
  }

  func encode(to writer: inout WireWriter) {
    writer.write(shard)
    writer.write(number)
  }

  init(from reader: inout WireReader) throws(WireError) {
    shard = try reader.readBytes32()
    number = try reader.readOrdinal()
  }
}

struct ShardAccountKey: TableKey {
  let shard: Digest
  let account: AccountID

  init(_ shard: Digest, _ account: AccountID) {
    self.shard = shard
    self.account = account
  }

  func encode(to writer: inout WireWriter) {
    writer.write(shard)
    writer.write(account)
  }

  init(from reader: inout WireReader) throws(WireError) {
    shard = try reader.readBytes32()
    account = try reader.readBytes32()
  }
}

/// An amount that only grows: what an owner has sent home, or has been paid.
public struct TotalRecord: Hashable, TableRecord {
  public var amount: Amount

  public init(_ amount: Amount) { self.amount = amount }
  public func encode(to writer: inout WireWriter) { writer.write(amount) }
  public init(from reader: inout WireReader) throws(WireError) { amount = try reader.read() }
}
