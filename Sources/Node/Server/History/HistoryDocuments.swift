// The JSON documents of an account's orders and fills.

package import APIModel
import Clearing
import History
import Primitives

extension AccountOrderDocument {
  private static let changeNames: [(change: OrderChanges, name: String)] = [
    (.placed, "placed"), (.triggered, "triggered"), (.amended, "amended"), (.filled, "filled"), (.closed, "closed"),
  ]

  init(_ order: OrderEntry, changes: OrderChanges? = nil, underlyings: [UnderlyingTerms]) {
    self.init()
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

extension AccountFillDocument {
  init(_ fill: Fill, of account: AccountID, height: Height, time: Timestamp, underlyings: [UnderlyingTerms]) {
    self.init()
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

extension CoverageDocument {
  /// For what pruning does not touch.
  init(sinceStartOf covered: HistoryCoverage) {
    self.init(
      complete: covered.isFromGenesis, fromHeight: covered.start + 1, fromTime: ISO8601.format(covered.startTime))
  }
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
