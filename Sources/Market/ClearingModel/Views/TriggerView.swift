// A waiting trigger order, as the API shows it.

public import Primitives

/// A trigger that waits for its level, or a stop that has fired and is still trying.
public struct TriggerView: Hashable, Sendable {
  public var id: OrderID
  public var account: AccountID
  /// What it places; with quantity 0 it waits for the order that it guards.
  public var order: PlaceOrder
  public var source: TriggerSource
  public var condition: TriggerCondition
  public var level: Price
  /// The trigger, and the open order, that it is linked to.
  public var partner: OrderID?
  public var parent: OrderID?
  /// REDUCE-3: whether the trader has given no limit, and the real time at which a stop has fired.
  public var isMarket: Bool = false
  public var fired: Timestamp?
}

extension TriggerView {
  public init(_ id: OrderID, _ record: TriggerRecord) {
    self.init(
      id: id, account: record.account, order: record.order, source: record.source, condition: record.condition,
      level: record.level, partner: record.partner == 0 ? nil : record.partner,
      parent: record.parent == 0 ? nil : record.parent)
    isMarket = record.isMarket
    fired = record.fired
  }
}
