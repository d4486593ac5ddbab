// A trigger that has not fired, or a stop that is still trying, as the API shows it.

public import ClearingModel
import Platform
import Primitives

public struct TriggerDocument: Codable, Sendable {
  /// The id that its order will have.
  public var id: IntegerText
  public var instrument: String
  public var side: SideText
  public var price: DecimalText
  /// The quantity that it would place now; 0 until its parent order has a fill.
  public var quantity: DecimalText
  public var timeInForce: String
  public var reduceOnly: Bool
  /// Either mark or index.
  public var source: String
  /// Either atOrAbove or atOrBelow.
  public var when: String
  public var level: DecimalText
  /// Present, and true, if it has no limit (REDUCE-2). Its price then binds only an entry, or an option's take-profit on
  /// the index.
  public var market: Bool?
  /// Present while a stop that has fired is still trying to trade its quantity: the time of its firing, in ISO 8601.
  public var firedAt: TimeText?
  /// The other trigger of its pair, which shrinks by what this one trades.
  @Nullable public var partner: IntegerText?
  /// The open order that it is linked to.
  @Nullable public var parent: IntegerText?
  @Nullable public var clientId: IntegerText?
  /// A number that the trader chooses to group orders.
  @Nullable public var label: UInt32?
}

extension TriggerDocument {
  public init(_ view: TriggerView, underlyings: [UnderlyingTerms]) {
    self.init(
      id: String(view.id), instrument: InstrumentName.format(view.order.instrument, underlyings: underlyings),
      side: view.order.side == .buy ? "buy" : "sell", price: money(view.order.price),
      quantity: lots(view.order.quantity), timeInForce: view.order.timeInForce.name,
      reduceOnly: view.order.reduceOnly, source: String(describing: view.source),
      when: String(describing: view.condition),
      level: money(view.level), market: view.isMarket ? true : nil, firedAt: view.fired.map { ISO8601.format($0) },
      partner: view.partner.map(String.init), parent: view.parent.map(String.init),
      clientId: view.order.clientID.map(String.init), label: view.order.label == 0 ? nil : view.order.label)
  }
}
