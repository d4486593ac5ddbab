// The prices in an action, each with what decides how much a typing error in it can cost.

import ClearingModel
import Primitives

struct PriceLimit {
  enum Use: Equatable {
    /// It trades at the prices of others, or not at all.
    case immediate
    /// It first takes up to this quantity from the book, and then waits there for anybody to take it.
    case resting(taking: Quantity)
    /// It trades at an auction's price, so an extreme limit is a market order.
    case auction
    /// It becomes an order later. `level` is the mark at that time, if that is known.
    case triggered(level: Price?, canRest: Bool)
    /// A firm quote, which binds its maker at exactly this price.
    case firm
  }

  /// One leg with the ratio 1, except in a firm quote. That leg can be a combo.
  let legs: [ComboLeg]
  let side: Side
  let price: Price
  let use: Use
  let isReduceOnly: Bool

  /// The contract or combo, unless there are several legs.
  var instrument: InstrumentID? { legs.count == 1 ? legs.first?.instrument : nil }

  /// Whether somebody else can take it at this very price.
  var canBeTaken: Bool {
    if case .triggered(_, let canRest) = use { canRest } else { use != .immediate }
  }

  init(_ instrument: InstrumentID, _ side: Side, _ price: Price, _ use: Use, isReduceOnly: Bool = false) {
    legs = [ComboLeg(instrument: instrument, ratio: 1)]
    self.side = side
    self.price = price
    self.use = use
    self.isReduceOnly = isReduceOnly
  }

  init(_ quote: FirmQuote, isTaken: Bool) {
    legs = quote.legs
    side = isTaken ? quote.side.opposite : quote.side
    price = quote.price
    use = isTaken ? .immediate : .firm
    isReduceOnly = false
  }

  /// An amendment has none here, because it does not name its instrument or its side.
  static func all(in action: Action) -> [PriceLimit] {
    switch action {
    case .place(let order): [limit(of: order)]
    case .trigger(let trigger): [limit(of: trigger)]
    case .linked(let linked): (linked.order.map { [limit(of: $0)] } ?? []) + linked.triggers.map { limit(of: $0) }
    case .quote(let quotes): quotes.flatMap(limits)
    case .negotiate(let uses): uses.map { PriceLimit($0.quote, isTaken: true) }
    default: []
    }
  }

  private static func limit(of order: PlaceOrder) -> PriceLimit {
    let use: Use =
      switch order.timeInForce {
      case .ioc, .fok: .immediate
      case .auctionOnly: .auction
      default: .resting(taking: order.postOnly ? 0 : order.quantity)
      }
    return PriceLimit(order.instrument, order.side, order.price, use, isReduceOnly: order.reduceOnly)
  }

  private static func limit(of trigger: TriggerOrder) -> PriceLimit {
    let order = trigger.order
    let use = Use.triggered(level: trigger.source == .mark ? trigger.level : nil, canRest: limit(of: order).canBeTaken)
    return PriceLimit(order.instrument, order.side, order.price, use, isReduceOnly: order.reduceOnly)
  }

  private static func limits(of quote: Quote) -> [PriceLimit] {
    let bid = PriceLimit(quote.instrument, .buy, quote.bidPrice, .resting(taking: 0))
    let ask = PriceLimit(quote.instrument, .sell, quote.askPrice, .resting(taking: 0))
    return (quote.bidQuantity > 0 ? [bid] : []) + (quote.askQuantity > 0 ? [ask] : [])
  }
}
