// The JSON documents of an account's orders, fills and P&L.

package import APIModel
import Clearing
import History
import Primitives

package struct AccountOrderDocument: Codable, Sendable {
  private static let changeNames: [(change: OrderChanges, name: String)] = [
    (.placed, "placed"), (.triggered, "triggered"), (.amended, "amended"), (.filled, "filled"), (.closed, "closed"),
  ]

  package let account: String
  package let id: String
  @Nullable package var clientId: String?
  package let instrument: String
  @Nullable package var side: String?
  @Nullable package var price: String?
  package let quantity: String
  package let filled: String
  package let remaining: String
  @Nullable package var averagePrice: String?
  @Nullable package var fee: String?
  package let state: String
  @Nullable package var reason: String?
  @Nullable package var timeInForce: String?
  package let origin: String
  package let placed: String
  package let height: UInt64
  package let time: String
  /// Only in a stream.
  package let changes: [String]?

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

package struct AccountFillDocument: Codable, Sendable {
  package let account: String
  package let kind: String
  package let instrument: String
  package let side: String
  package let price: String
  package let quantity: String
  package let fee: String
  @Nullable package var role: String?
  @Nullable package var order: String?
  @Nullable package var clientId: String?
  @Nullable package var trade: UInt64?
  @Nullable package var combo: String?
  package let position: String
  package let realised: String
  package let height: UInt64
  package let time: String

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
package struct CoverageDocument: Codable, Sendable {
  /// Whether they go back to the market's genesis.
  package let complete: Bool
  package let fromHeight: UInt64
  package let fromTime: String
}

package struct OrderHistoryDocument: Codable, Sendable {
  package let account: String
  package var orders: [AccountOrderDocument]
  @Nullable package var next: String?
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: String
  package let consistency: String
}

package struct OrderLookupDocument: Codable, Sendable {
  package let order: AccountOrderDocument
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: String
  package let consistency: String
}

package struct HeightDocument: Codable, Sendable {
  package let time: String
  /// The first block at or after `time`; null if there is none yet.
  @Nullable package var found: UInt64?
  package let first: UInt64
  @Nullable package var firstTime: String?
  /// An earlier block at or after `time` may have existed.
  package let mayBePruned: Bool
  package let height: UInt64
  package let stateRoot: String
  package let consistency: String
}
