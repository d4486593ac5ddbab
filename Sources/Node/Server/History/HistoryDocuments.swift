// The JSON documents of an account's orders, fills and P&L.

package import APIModel
import Clearing
import History
import Primitives

/// An order over its whole life. docs/spec/market/history.md says when a field is null.
package struct AccountOrderDocument: Codable, Sendable {
  private static let changeNames: [(change: OrderChanges, name: String)] = [
    (.placed, "placed"), (.triggered, "triggered"), (.amended, "amended"), (.filled, "filled"), (.closed, "closed"),
  ]

  package let account: HashText
  package let id: IntegerText
  @Nullable package var clientId: IntegerText?
  package let instrument: String
  @Nullable package var side: SideText?
  /// The latest limit.
  @Nullable package var price: DecimalText?
  /// Filled plus remaining.
  package let quantity: DecimalText
  /// Over all amendments.
  package let filled: DecimalText
  /// For a closed order, what was left unfilled.
  package let remaining: DecimalText
  @Nullable package var averagePrice: DecimalText?
  @Nullable package var fee: DecimalText?
  /// One of waiting, open, filled, cancelled, expired or rejected.
  package let state: String
  /// For a cancelled or expired order: requested, `timeInForce`, selfTrade, margin, expiry, reduceOnly, limit,
  /// liquidation, protection, lease, band, bookFull or linked. For a rejected trigger: the rejection code.
  @Nullable package var reason: String?
  @Nullable package var timeInForce: String?
  /// One of order, quote, trigger, sealed, liquidation or forced.
  package let origin: String
  package let placed: TimeText
  /// The block of its latest change.
  package let height: UInt64
  package let time: TimeText
  /// Only in a stream: one or more of placed, triggered, amended, filled and closed.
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

/// A change of one position.
package struct AccountFillDocument: Codable, Sendable {
  package let account: HashText
  /// One of trade, comboLeg, negotiated, liquidation, transfer or settlement.
  package let kind: String
  package let instrument: String
  package let side: SideText
  /// For a settlement, the payoff of an option or the final price of a future.
  package let price: DecimalText
  package let quantity: DecimalText
  package let fee: DecimalText
  /// maker or taker; null without a trade.
  @Nullable package var role: String?
  @Nullable package var order: IntegerText?
  @Nullable package var clientId: IntegerText?
  @Nullable package var trade: UInt64?
  /// The combo that the order was for.
  @Nullable package var combo: String?
  /// After the fill; negative if short.
  package let position: DecimalText
  /// Before fees.
  package let realised: DecimalText
  package let height: UInt64
  package let time: TimeText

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
  /// False if this node lacks earlier blocks.
  package let complete: Bool
  package let fromHeight: UInt64
  package let fromTime: TimeText
}

/// One page of orders, newest first. It includes every block up to height, and may include later ones.
package struct OrderHistoryDocument: Codable, Sendable {
  package let account: HashText
  package var orders: [AccountOrderDocument]
  /// The cursor of the next page; null on the last. A page can be empty and still have one.
  @Nullable package var next: String?
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText
}

/// It includes every block up to height, and may include later ones.
package struct OrderLookupDocument: Codable, Sendable {
  package let order: AccountOrderDocument
  package let coverage: CoverageDocument
  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText
}

/// Where a time lies in the ledger.
package struct HeightDocument: Codable, Sendable {
  package let time: TimeText
  /// The first block at or after `time`; null if there is none yet.
  @Nullable package var found: UInt64?
  /// The oldest block with events.
  package let first: UInt64
  @Nullable package var firstTime: TimeText?
  /// An earlier block at or after `time` may have existed.
  package let mayBePruned: Bool
  package let height: UInt64
  package let stateRoot: HashText
  package let consistency: ConsistencyText
}
