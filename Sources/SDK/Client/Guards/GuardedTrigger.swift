// A stop or a take-profit as the guards see it: as it is placed, or as an amendment would leave it.

import APIModel
import ClearingModel
import Primitives

struct GuardedTrigger: Sendable {
  var trigger: TriggerOrder
  /// The order whose fills it closes, if they form a bracket.
  var entry: PlaceOrder?

  /// An exit keeps trying whatever its time in force. A trigger without a limit still carries a price, which the network
  /// moves with its level (AMEND-2).
  func amended(by amendment: AmendOrder) -> GuardedTrigger {
    var changed = trigger
    changed.level = amendment.level ?? trigger.level
    changed.isMarket = trigger.isMarket && amendment.price == nil
    if trigger.order.reduceOnly { changed.order.timeInForce = .gtc }
    if let price = amendment.price {
      changed.order.price = price
    } else if changed.isMarket, changed.hasLevelOfContract {
      changed.order.price = changed.level
    }
    return GuardedTrigger(trigger: changed, entry: entry)
  }
}

extension GuardedTrigger {
  /// One of an account's triggers. Its bracket's entry counts only while that has not filled at all.
  init?(_ document: TriggerDocument, beside orders: [OrderDocument], underlyings: [UnderlyingTerms]) {
    guard let instrument = InstrumentName.parse(document.instrument, underlyings: underlyings),
      let side = Side(name: document.side), let price = Price(usd: document.price),
      let level = Price(usd: document.level), let source = TriggerSource(name: document.source),
      let condition = TriggerCondition(name: document.when)
    else { return nil }
    let quantity = Decimal.parse(document.quantity, scale: Decimal.quantityScale) ?? 0
    let order = PlaceOrder(
      instrument: instrument, side: side, quantity: quantity, price: price,
      timeInForce: TimeInForce(name: document.timeInForce) ?? .gtc, reduceOnly: document.reduceOnly)
    trigger = TriggerOrder(
      order: order, source: source, condition: condition, level: level, isMarket: document.market == true)
    guard quantity == 0, let entryPrice = Price(usd: orders.first { $0.id == document.parent }?.price) else { return }
    entry = PlaceOrder(instrument: instrument, side: side.opposite, quantity: 0, price: entryPrice)
  }
}

extension TriggerOrder {
  /// False for an option on the index, whose level says nothing about its price.
  var hasLevelOfContract: Bool { source == .mark || order.instrument.kind == .future }
}
