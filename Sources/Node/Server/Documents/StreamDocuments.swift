// The JSON documents that are the data of stream events.

public import APIModel
import Clearing
import Primitives

/// Every order of a book, in a snapshot.
struct OrdersEventDocument: Codable, Sendable {
  var height: UInt64
  /// In a snapshot, one book with all its orders. Otherwise, the books that the block changed, with the orders that it
  /// touched.
  var books: [OrderBookDocument]
}

struct PriceEventDocument: Codable, Sendable {
  var underlying: String
  /// Null for the index.
  @Nullable var expiry: TimeText?
  var round: UInt64
  var price: DecimalText
  var height: UInt64
}

/// The measures in force. It follows the last `instrumentSnapshot`.
struct MeasureSnapshotDocument: Codable, Sendable {
  var measures: [MeasureDocument]
  var height: UInt64
}

struct CertificateEventDocument: Codable, Sendable {
  var height: UInt64
  var view: UInt64
  var epoch: UInt64
  var headerHash: HashText
  var stateRoot: HashText
  /// The group signature, 64 bytes in hexadecimal.
  var signature: HexText
}

struct BlockEventDocument: Codable, Sendable {
  var height: UInt64
  var hash: HashText
  var stateRoot: HashText
  var view: UInt64
  var leaderBy: LeaderChoice
  /// Number of transactions.
  var transactions: Int
  var timestamp: TimeText
}

struct MarginCallEventDocument: Codable, Sendable {
  var account: HashText
  var equity: DecimalText
  var maintenance: DecimalText
  var height: UInt64
}

/// DSR-8: the rate in force or the announced one has changed.
public struct OutageAddOnDocument: Codable, Sendable {
  public var underlying: String
  /// The rate in force, in ppm of the value of an account's net delta.
  public var addOnPpm: Int64
  /// The rate announced for `nextAt`. A stressed market cancels a rise.
  public var nextAddOnPpm: Int64
  public var nextAt: TimeText
  public var height: UInt64
}

struct LiquidationEventDocument: Codable, Sendable {
  struct Price: Codable, Sendable {
    var underlying: String
    /// Null for the index.
    @Nullable var expiry: TimeText?
    var round: UInt64
    var time: TimeText
    var price: DecimalText
  }

  var account: HashText
  /// One of book, auction, backstop, insolvent, tearUp or debt.
  var stage: String
  var equity: DecimalText
  var maintenance: DecimalText
  var reward: DecimalText
  /// Height whose certified state holds the prices.
  var priceHeight: UInt64
  var prices: [Price]
  var height: UInt64

  init(_ event: LiquidationEvent, height: UInt64, underlyings: [UnderlyingTerms]) {
    account = event.account.hex
    stage = event.stage.name
    equity = money(event.equity)
    maintenance = money(event.maintenance)
    reward = money(event.reward)
    priceHeight = event.height
    prices = event.prices.map {
      Price(
        underlying: underlyings.symbol(of: $0.underlying),
        expiry: $0.expiry == 0 ? nil : ISO8601.format($0.expiry), round: $0.round, time: ISO8601.format($0.time),
        price: money($0.price))
    }
    self.height = height
  }
}

struct LiquidationEndedEventDocument: Codable, Sendable {
  var account: HashText
  var height: UInt64
}

/// The end of a transfer of positions; those that moved stand before it.
struct PositionsTransferredEventDocument: Codable, Sendable {
  var from: HashText
  var to: HashText
  /// Number of positions moved. They are in the preceding events.
  var positions: UInt32
  /// Cash paid by `from` to `to`; negative for the opposite direction.
  var cash: DecimalText
  var fromFee: DecimalText
  var toFee: DecimalText
  var height: UInt64

  init(_ transfer: PositionTransferEvent, height: Height) {
    from = transfer.from.hex
    to = transfer.to.hex
    positions = transfer.positions
    cash = money(transfer.cash)
    fromFee = money(transfer.fromFee)
    toFee = money(transfer.toFee)
    self.height = height
  }
}

struct PositionMovedEventDocument: Codable, Sendable {
  var from: HashText
  var to: HashText
  var instrument: String
  /// What the receiver got: negative for a short position.
  var quantity: DecimalText
  var price: DecimalText
  /// The cost basis for the receiver's average price, with the sign of `quantity`: price times `quantity` or, between
  /// one owner's accounts, the original cost. For a perpetual, that price is less the funding total.
  var entry: DecimalText
  var height: UInt64
}

struct WaterfallEventDocument: Codable, Sendable {
  var debtor: HashText
  /// The waterfall layer, 2 to 8 (LIQ-9).
  var layer: UInt8
  var payer: HashText
  var amount: DecimalText
  var height: UInt64
}
