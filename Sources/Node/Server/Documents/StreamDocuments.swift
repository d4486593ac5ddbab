// The JSON documents that are the data of stream events.

import APIModel
import Clearing
import Primitives

/// Every order of a book, in a snapshot.
struct OrdersEventDocument: Codable, Sendable {
  var height: UInt64
  var books: [OrderBookDocument]
}

struct PriceEventDocument: Codable, Sendable {
  var underlying: String
  /// Null for the index.
  @Nullable var expiry: String?
  var round: UInt64
  var price: String
  var height: UInt64
}

struct InstrumentEventDocument: Encodable, Sendable {
  var instrument: String
  var underlying: String
  var expiry: String
  var kind: String
  @Nullable var strike: String?
  /// "listed", or the new state of its record.
  var state: String
  var height: UInt64
}

struct CertificateEventDocument: Codable, Sendable {
  var height: UInt64
  var view: UInt64
  var epoch: UInt64
  var headerHash: String
  var stateRoot: String
  var signature: String
}

struct BlockEventDocument: Codable, Sendable {
  var height: UInt64
  var hash: String
  var stateRoot: String
  var view: UInt64
  var leaderBy: LeaderChoice
  var transactions: Int
  var timestamp: String
}

struct SettlementEventDocument: Codable, Sendable {
  var underlying: String
  var expiry: String
  var price: String
  var positions: UInt32
  /// What the accounts that gained received, together.
  var paid: String
  var height: UInt64
}

struct MarginCallEventDocument: Codable, Sendable {
  var account: String
  var equity: String
  var maintenance: String
  var height: UInt64
}

/// DSR-8: the rate in force or the announced one has changed.
public struct OutageAddOnDocument: Codable, Sendable {
  public var underlying: String
  public var addOnPpm: Int64
  public var nextAddOnPpm: Int64
  public var nextAt: String
  public var height: UInt64
}

struct LiquidationEventDocument: Codable, Sendable {
  struct Price: Codable, Sendable {
    var underlying: String
    /// Null for the index.
    @Nullable var expiry: String?
    var round: UInt64
    var time: String
    var price: String
  }

  var account: String
  var stage: String
  var equity: String
  var maintenance: String
  var reward: String
  /// Height whose state holds the prices that it was decided on.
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
  var account: String
  var height: UInt64
}

/// The end of a transfer of positions; those that moved stand before it.
struct PositionsTransferredEventDocument: Codable, Sendable {
  var from: String
  var to: String
  var positions: UInt32
  /// From `from` to `to`; negative the other way.
  var cash: String
  var fromFee: String
  var toFee: String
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
  var from: String
  var to: String
  var instrument: String
  /// What the receiver got: negative for a short position.
  var quantity: String
  var price: String
  /// What the receiver's average price is made from, signed as `quantity`: price times quantity, or between accounts of one
  /// owner what was paid when it was opened.
  var entry: String
  var height: UInt64
}

struct WaterfallEventDocument: Codable, Sendable {
  var debtor: String
  var layer: UInt8
  var payer: String
  var amount: String
  var height: UInt64
}
