// Pairs the order outcomes of a receipt with the actions of its transaction. A receipt does not record an order's side,
// limit or time in force; only the transaction does.

import Primitives

/// Reads one transaction's order outcomes in receipt order.
public struct RequestedOrders {
  /// How the transaction asked for an order.
  public enum Request {
    case order(PlaceOrder)
    /// The order's `price` has no meaning.
    case volatility(PlaceOrder)
    case quote(PlaceOrder)
    case trigger(PlaceOrder)
    case amendment(AmendOrder)

    /// Nil for an amendment.
    public var order: PlaceOrder? {
      switch self {
      case .order(let order), .volatility(let order), .quote(let order), .trigger(let order): order
      case .amendment: nil
      }
    }
  }

  private let actions: [Action]
  /// The action of the previous outcome.
  private var current: Int = -1
  /// The next part of that action: a side of a quote, or an order or trigger of linked orders.
  private var part: Int = 0

  /// Without a transaction, or with a sealed one, no outcome has a request.
  public init(_ transaction: Transaction?) { actions = transaction?.actions ?? [] }

  /// Call once for each outcome. Nil for an order that the action cancelled, directly or by self-trade prevention.
  public mutating func next(_ outcome: OrderOutcome) -> Request? {
    guard Int(outcome.action) < actions.count else { return nil }
    if Int(outcome.action) != current { (current, part) = (Int(outcome.action), 0) }
    defer { part += 1 }
    switch actions[current] {
    case .place(let order): return part == 0 ? .order(order) : nil
    case .amend(let amendment): return part == 0 ? .amendment(amendment) : nil
    case .placeInVolatility(let wanted): return part == 0 ? .volatility(wanted.order) : nil
    case .trigger(let trigger): return part == 0 ? .trigger(trigger.order) : nil
    case .quote(let quotes): return nextSide(of: quotes)
    case .linked(let linked): return next(outcome, of: linked)
    default: return nil
    }
  }

  /// The side of the next outcome: the one requested, or else that of its fills. Nil for a cancel, and for an amendment or
  /// a sealed order that did not trade.
  public mutating func side(of outcome: OrderOutcome, fills: [FillOutcome]) -> Side? {
    let request: Request? = next(outcome)
    if let order = request?.order { return order.side }
    // The first leg of a combo is always on the combo's side.
    guard outcome.filled > 0, outcome.id != 0 else { return nil }
    return fills.first { $0.order == outcome.id }?.side
  }

  /// A side with quantity zero has no outcome.
  private mutating func nextSide(of quotes: [Quote]) -> Request? {
    while part / 2 < quotes.count {
      let quote: Quote = quotes[part / 2]
      let isBid: Bool = part.isMultiple(of: 2)
      let quantity: Quantity = isBid ? quote.bidQuantity : quote.askQuantity
      if quantity != 0 {
        return .quote(
          PlaceOrder(
            instrument: quote.instrument, side: isBid ? .buy : .sell, quantity: quantity,
            price: isBid ? quote.bidPrice : quote.askPrice, postOnly: true))
      }
      part += 1
    }
    return nil
  }

  /// The order comes first, then the orders that it cancelled, then the triggers.
  private mutating func next(_ outcome: OrderOutcome, of linked: LinkedOrders) -> Request? {
    if part == 0, let order = linked.order { return .order(order) }
    guard outcome.state == .waiting else {
      part -= 1
      return nil
    }
    let place: Int = linked.order == nil ? part : part - 1
    return linked.triggers.indices.contains(place) ? .trigger(linked.triggers[place].order) : nil
  }
}
