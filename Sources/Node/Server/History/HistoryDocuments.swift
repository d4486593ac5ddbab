// The JSON documents of an account's orders, fills and P&L.

import APIModel
import Clearing
import History
import Primitives

struct AccountOrderDocument: Encodable, Sendable {
  private static let changeNames: [(change: OrderChanges, name: String)] = [
    (.placed, "placed"), (.triggered, "triggered"), (.amended, "amended"), (.filled, "filled"), (.closed, "closed"),
  ]

  let account: String
  let id: String
  @Nullable var clientId: String?
  let instrument: String
  @Nullable var side: String?
  @Nullable var price: String?
  let quantity: String
  let filled: String
  let remaining: String
  @Nullable var averagePrice: String?
  @Nullable var fee: String?
  let state: String
  @Nullable var reason: String?
  @Nullable var timeInForce: String?
  let origin: String
  let placed: String
  let height: UInt64
  let time: String
  /// Only in a stream.
  let changes: [String]?

  init(_ order: OrderEntry, changes: OrderChanges? = nil, underlyings: [UnderlyingTerms]) {
    (account, id) = (order.account.hex, String(order.id))
    instrument = InstrumentName.format(order.instrument, underlyings: underlyings)
    (quantity, filled, remaining) = (lots(order.quantity), lots(order.filled), lots(order.remaining))
    (state, origin) = ("\(order.state)", "\(order.origin)")
    (placed, height, time) = (ISO8601.format(order.placed), order.height, ISO8601.format(order.time))
    self.changes = changes.map { changes in Self.changeNames.filter { changes.contains($0.change) }.map(\.name) }
    clientId = order.clientID.map { String($0) }
    side = order.side?.name
    price = order.price.map(money)
    averagePrice = order.averagePrice.map(money)
    fee = order.hasEarlierFills ? nil : money(order.fee)
    reason = order.rejection?.name ?? order.cancelReason.map { "\($0)" }
    timeInForce = order.timeInForce.map { "\($0)" }
  }
}

struct AccountFillDocument: Encodable, Sendable {
  let account: String
  let kind: String
  let instrument: String
  let side: String
  let price: String
  let quantity: String
  let fee: String
  @Nullable var role: String?
  @Nullable var order: String?
  @Nullable var clientId: String?
  @Nullable var trade: UInt64?
  @Nullable var combo: String?
  let position: String
  let realised: String
  let height: UInt64
  let time: String

  init(_ fill: Fill, of account: AccountID, height: Height, time: Timestamp, underlyings: [UnderlyingTerms]) {
    (self.account, kind) = (account.hex, "\(fill.kind)")
    instrument = InstrumentName.format(fill.instrument, underlyings: underlyings)
    (side, quantity) = ((fill.lots > 0 ? Side.buy : .sell).name, lots(Quantity(clamping: fill.lots.magnitude)))
    (price, fee) = (money(fill.price), money(fill.fee))
    (position, realised) = (lots(fill.position), money(fill.realised))
    (self.height, self.time) = (height, ISO8601.format(time))
    role = fill.role.map { "\($0)" }
    order = fill.order.map { String($0) }
    clientId = fill.clientID.map { String($0) }
    trade = fill.trade
    combo = fill.combo.map { InstrumentName.format($0, underlyings: underlyings) }
  }
}

/// The blocks that an answer is made from.
struct CoverageDocument: Encodable, Sendable {
  /// Whether they go back to the market's genesis.
  let complete: Bool
  let fromHeight: UInt64
  let fromTime: String
}

struct OrderHistoryDocument: Encodable, Sendable {
  let account: String
  let orders: [AccountOrderDocument]
  @Nullable var next: String?
  let coverage: CoverageDocument
  let height: UInt64
  let stateRoot: String
  let consistency: String
}

struct OrderLookupDocument: Encodable, Sendable {
  let order: AccountOrderDocument
  let coverage: CoverageDocument
  let height: UInt64
  let stateRoot: String
  let consistency: String
}

struct HeightDocument: Encodable, Sendable {
  let time: String
  /// The first block at or after `time`; null if there is none yet.
  @Nullable var found: UInt64?
  let first: UInt64
  @Nullable var firstTime: String?
  /// An earlier block at or after `time` may have existed.
  let mayBePruned: Bool
  let height: UInt64
  let stateRoot: String
  let consistency: String
}
