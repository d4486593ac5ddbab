// A price that somebody is about to sign, with what decides how much a typing error in it can cost.

public import ClearingModel
public import Primitives

public struct PriceLimit: Sendable {
  enum Use: Equatable {
    /// It trades at once, and the rest is cancelled.
    case immediate
    /// It may wait in the book for anybody to take it.
    case resting
    /// It becomes an order later. `level` is about the contract's mark at that time, if that is known.
    case triggered(level: Price?)
    /// It binds its signer at exactly this price, as a firm quote does.
    case binding
    /// Positions move at their marks, and the signer pays the price on top of that. The ratios are the quantities that it gets.
    case besidePositions
  }

  /// One leg with the ratio 1, except in a firm quote or a position transfer. That leg can be a combo.
  let legs: [ComboLeg]
  let side: Side
  let price: Price
  let use: Use
  let isReduceOnly: Bool
  /// For an amendment, the price that its order has so far.
  var formerPrice: Price?
  /// For a volatility order, the volatility in 1e-6 that gives the price.
  var volatility: Int64?
  /// For an option's trigger on the index, its level.
  var indexLevel: Price?

  /// The contract or combo, unless there are several legs.
  var instrument: InstrumentID? { legs.count == 1 ? legs.first?.instrument : nil }

  /// A trigger, and an exit that trades at once, are needed just when the book is far from the mark.
  var isUrgent: Bool {
    switch use {
    case .triggered: true
    case .immediate: isReduceOnly
    case .resting, .binding, .besidePositions: false
    }
  }

  init(_ order: PlaceOrder, at price: Price) {
    let use: Use = [.ioc, .fok].contains(order.timeInForce) ? .immediate : .resting
    self.init(order.instrument, order.side, price, use, isReduceOnly: order.reduceOnly)
  }

  /// `linked` are the triggers of its pair. A stop and a take-profit can share one limit, which then lies beyond the stop.
  init(_ trigger: TriggerOrder, beside linked: [TriggerOrder] = []) {
    let order = trigger.order
    let sharing = linked.filter { $0.order.price == order.price && $0.order.instrument == order.instrument }
      .filter { $0.source == trigger.source || order.instrument.kind == .future }
    let level = sharing.map(\.level).reduce(trigger.level, order.side == .buy ? max : min)
    let use = Use.triggered(level: trigger.hasLevelOfContract ? level : nil)
    self.init(order.instrument, order.side, order.price, use, isReduceOnly: order.reduceOnly)
    indexLevel = trigger.hasLevelOfContract ? nil : level
  }

  init(_ instrument: InstrumentID, _ side: Side, _ price: Price, _ use: Use, isReduceOnly: Bool = false) {
    legs = [ComboLeg(instrument: instrument, ratio: 1)]
    self.side = side
    self.price = price
    self.use = use
    self.isReduceOnly = isReduceOnly
  }

  /// `sign` is 1 for the receiver of the positions, and -1 for their sender.
  init(paying cash: Amount, beside positions: [MovedPosition], sign: Int64) {
    legs = positions.map { ComboLeg(instrument: $0.instrument, ratio: max($0.quantity, -.max) * sign) }
    side = .buy
    price = cash
    use = .besidePositions
    isReduceOnly = false
  }

  /// A trade outside the books, in which the signer has this side.
  public init(binding side: Side, legs: [ComboLeg], at price: Price) {
    self.legs = legs
    self.side = side
    self.price = price
    use = .binding
    isReduceOnly = false
  }
}
