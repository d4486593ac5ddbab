// What travels from the anchor to a shard: numbered messages and the price bulletin (SHARD-2, SHARD-3).

public import ClearingModel
public import Ledger
public import Primitives
public import Wire

/// What an owner can make a shard do with its account, whether or not the shard takes its transactions.
public enum ForcedAction: Hashable, Sendable, WireCodable {
  case cancelOrders
  /// A reduce-only, immediate-or-cancel order. A positive quantity buys.
  case reduce(InstrumentID, quantity: Quantity, price: Price)
  case sendHome(Amount)

  package var isWithinLimits: Bool {
    switch self {
    case .cancelOrders: true
    case .reduce(_, let quantity, let price):
      quantity != 0 && quantity.magnitude <= Limits.maxOrderQuantity.magnitude && price > 0 && price <= Limits.maxPrice
    case .sendHome(let amount): amount > 0 && amount <= Limits.maxTransfer
    }
  }

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .cancelOrders:
      writer.write(UInt8(0))
    case .reduce(let instrument, let quantity, let price):
      writer.write(UInt8(1))
      writer.write(instrument)
      writer.write(quantity)
      writer.write(price)
    case .sendHome(let amount):
      writer.write(UInt8(2))
      writer.write(amount)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 0: self = .cancelOrders
    case 1: self = .reduce(try InstrumentID(from: &reader), quantity: try reader.read(), price: try reader.read())
    case 2: self = .sendHome(try reader.read())
    default: throw reader.invalid("forced action")
    }
  }
}

/// One entry of a shard's queue on the anchor. Messages are numbered from 0.
public struct HomeMessage: Hashable, TableRecord {
  public enum Body: Hashable, Sendable {
    case tick
    case deposit(owner: AccountID, amount: Amount)
    case forced(account: AccountID, ForcedAction)
    case market([MarketUpdate])
  }

  /// The anchor's block time at sending.
  public var sentAt: Timestamp
  public var body: Body

  public init(sentAt: Timestamp, body: Body) {
    self.sentAt = sentAt
    self.body = body
  }

  /// Whose message it is; zero for the anchor's own.
  public var account: AccountID {
    switch body {
    case .deposit(let account, _), .forced(let account, _): account
    case .tick, .market: .zero
    }
  }

  /// The cash that it brings to the shard.
  public var amount: Amount { if case .deposit(_, let amount) = body { amount } else { 0 } }

  public func encode(to writer: inout WireWriter) {
    writer.write(sentAt)
    switch body {
    case .tick:
      writer.write(UInt8(0))
    case .deposit(let owner, let amount):
      writer.write(UInt8(1))
      writer.write(owner)
      writer.write(amount)
    case .forced(let account, let action):
      writer.write(UInt8(2))
      writer.write(account)
      writer.write(action)
    case .market(let updates):
      writer.write(UInt8(3))
      writer.write(updates)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    sentAt = try reader.read()
    switch try reader.read(UInt8.self) {
    case 0: body = .tick
    case 1: body = .deposit(owner: try reader.readBytes32(), amount: try reader.read())
    case 2: body = .forced(account: try reader.readBytes32(), try ForcedAction(from: &reader))
    case 3: body = .market(try reader.readArray(limit: ShardLimits.updatesPerMessageMax))
    default: throw reader.invalid("home message")
    }
  }
}

/// All of the anchor's feeds in one record, so that one path proves them. It exists while a shard is open.
public struct PriceBulletin: TableRecord {
  /// Of the anchor's block that wrote it.
  public var height: Height
  public var feeds: [FeedPrice]

  public init(height: Height, feeds: [FeedPrice]) {
    self.height = height
    self.feeds = feeds
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(height)
    writer.write(feeds)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    height = try reader.readOrdinal()
    // The anchor writes this record itself, and must be able to load whatever it wrote.
    feeds = try reader.readArray(limit: Int(Int32.max))
  }
}
