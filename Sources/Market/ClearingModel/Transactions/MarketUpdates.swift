// SHARD-2: what an anchor tells its shards about the market.

public import Primitives
public import Wire

/// The network whose prices a shard follows, and which holds its money.
public struct AnchorTerms: Hashable, Sendable, WireCodable {
  public var chain: Digest
  /// The anchor's key when the shard was founded.
  public var groupKey: PublicKey

  public init(chain: Digest, groupKey: PublicKey) {
    self.chain = chain
    self.groupKey = groupKey
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(chain)
    writer.write(groupKey)
  }

  public init(from reader: inout WireReader) throws(WireError) {
    chain = try reader.readBytes32()
    groupKey = try reader.readBytes32()
  }
}

public enum MarketUpdate: Hashable, Sendable, WireCodable {
  case listing(Listing)
  /// An expiry and its settlement price.
  case settlement(FeedKey, Price)

  public func encode(to writer: inout WireWriter) {
    switch self {
    case .listing(let listing):
      writer.write(UInt8(0))
      writer.write(listing)
    case .settlement(let key, let price):
      writer.write(UInt8(1))
      writer.write(key)
      writer.write(price)
    }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    switch try reader.read(UInt8.self) {
    case 0: self = .listing(try Listing(from: &reader))
    case 1: self = .settlement(try FeedKey(from: &reader), try reader.read())
    default: throw reader.invalid("market update")
    }
  }
}

/// A feed's last complete round, in at most 74 bytes.
public struct FeedPrice: Equatable, Sendable, WireCodable {
  public static let countMax: Int = Limits.maxUnderlyings * (Limits.maxExpiriesPerUnderlying + 1)

  public var key: FeedKey
  /// Its market time is not encoded, and is zero after decoding.
  public var record: FeedRecord

  public init(key: FeedKey, record: FeedRecord) {
    self.key = key
    self.record = record
    self.record.marketTime = 0
  }

  public func encode(to writer: inout WireWriter) {
    writer.write(key)
    writer.write(record.round)
    writer.write(record.time)
    writer.write(record.price)
    writer.write(UInt32(clamping: record.confidence))
    writer.write(UInt8(truncatingIfNeeded: record.volatilities.count))
    for value in record.volatilities { writer.write(UInt32(clamping: value)) }
  }

  public init(from reader: inout WireReader) throws(WireError) {
    key = try FeedKey(from: &reader)
    record = FeedRecord(
      round: try reader.readOrdinal(), time: try reader.read(), marketTime: 0, price: try reader.read(),
      volatilities: [])
    record.confidence = Int64(try reader.read(UInt32.self))
    let count: Int = Int(try reader.read(UInt8.self))
    guard count == (key.expiry == 0 ? 0 : SurfaceQuote.pillars.count) else { throw reader.invalid("volatilities") }
    for _ in 0..<count { record.volatilities.append(Int64(try reader.read(UInt32.self))) }
  }
}
