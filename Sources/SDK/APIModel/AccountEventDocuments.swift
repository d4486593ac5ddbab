// An account's orders and fills, as its history and its stream give them.

/// An order over its whole life. docs/spec/market/history.md says when a field is null.
package struct AccountOrderDocument: Codable, Sendable {
  package var account: HashText = ""
  package var id: IntegerText = ""
  @Nullable package var clientId: IntegerText?
  package var instrument: String = ""
  @Nullable package var side: SideText?
  /// The latest limit.
  @Nullable package var price: DecimalText?
  /// Filled plus remaining.
  package var quantity: DecimalText = ""
  /// Over all amendments.
  package var filled: DecimalText = ""
  /// For a closed order, what was left unfilled.
  package var remaining: DecimalText = ""
  @Nullable package var averagePrice: DecimalText?
  @Nullable package var fee: DecimalText?
  /// One of waiting, open, filled, cancelled, expired or rejected.
  package var state: String = ""
  /// For a cancelled or expired order: requested, `timeInForce`, selfTrade, margin, expiry, reduceOnly, limit,
  /// liquidation, protection, lease, band, bookFull or linked. For a rejected trigger: the rejection code.
  @Nullable package var reason: String?
  @Nullable package var timeInForce: String?
  /// One of order, quote, trigger, sealed, liquidation or forced.
  package var origin: String = ""
  package var placed: TimeText = ""
  /// The block of its latest change.
  package var height: UInt64 = 0
  package var time: TimeText = ""
  /// Only in a stream: one or more of placed, triggered, amended, filled and closed.
  package var changes: [String]?

  /// Empty, for the node to fill from its history, which a client does not link.
  package init() {}
}

/// A change of one position.
package struct AccountFillDocument: Codable, Sendable {
  package var account: HashText = ""
  /// One of trade, comboLeg, negotiated, liquidation, transfer or settlement.
  package var kind: String = ""
  package var instrument: String = ""
  package var side: SideText = ""
  /// For a settlement, the payoff of an option or the final price of a future.
  package var price: DecimalText = ""
  package var quantity: DecimalText = ""
  package var fee: DecimalText = ""
  /// maker or taker; null without a trade.
  @Nullable package var role: String?
  @Nullable package var order: IntegerText?
  @Nullable package var clientId: IntegerText?
  @Nullable package var trade: UInt64?
  /// The combo that the order was for.
  @Nullable package var combo: String?
  /// After the fill; negative if short.
  package var position: DecimalText = ""
  /// Before fees. For a perpetual it includes the funding of the closed contracts.
  package var realised: DecimalText = ""
  package var height: UInt64 = 0
  package var time: TimeText = ""

  /// Empty, for the node to fill from its history, which a client does not link.
  package init() {}
}
