// Finds the stops and take-profits that the network accepts, but that cannot do their job. It reads nothing.
//
// Such a trigger fails in silence, and just when it is needed. Its level may lack a digit, so that it never fires. Its limit may
// be its level, so that it fires and trades nothing. Or it is an exit of a bracket whose level is reached already, so that it
// closes the position as soon as that opens. The Python package has a twin of this file.

import ClearingModel
import Primitives

struct ExitRule {
  /// An order that cannot rest must get across the spread, so its limit lies at least this many millionths beyond its level.
  private static let limitRoomMinPpm: Int128 = 1_000

  private let prices: MarkedPrices
  private let index: Price
  private let bestBid: Price?
  private let bestAsk: Price?

  /// Nil while the contract has no mark, since the network then takes no trigger.
  init?(_ listing: MarketMemory.Listing) {
    guard let prices = listing.prices, let index = listing.index else { return nil }
    self.prices = prices
    self.index = index
    bestBid = listing.bestBid
    bestAsk = listing.bestAsk
  }

  /// `entry` is the order whose fills the trigger closes, if they form a bracket.
  func objection(to trigger: TriggerOrder, after entry: PlaceOrder?) -> PriceRule.Objection? {
    entry.flatMap { firesAtOnce(trigger, after: $0) } ?? slippedLevel(of: trigger, after: entry)
      ?? unfillableLimit(of: trigger)
  }

  private func firesAtOnce(_ exit: TriggerOrder, after entry: PlaceOrder) -> PriceRule.Objection? {
    let advice = "check that the stop and the take-profit are not swapped"
    let demand = "would close the position at once: it must lie \(exit.firesOnFall ? "below" : "above")"
    if let price = watchedPrice(of: exit, atFillOf: entry), exit.isReached(by: price) {
      let remark = "\(exit.title) \(demand) \(price.usdText), where the entry fills"
      return PriceRule.Objection(remark: remark, advice: advice)
    }
    // An entry that rests fills only after the price has come towards its stop, and so away from its take-profit.
    guard exit.isStop || priceNow(for: entry) != nil, exit.isReached(by: watchedPrice(of: exit)) else { return nil }
    let remark = "\(exit.title) \(demand) the \(exit.source), which is \(watchedPrice(of: exit).usdText)"
    return PriceRule.Objection(remark: remark, advice: advice)
  }

  private func slippedLevel(of trigger: TriggerOrder, after entry: PlaceOrder?) -> PriceRule.Objection? {
    // An option's premium often does grow or shrink fivefold, and traders wait for that to take their profit.
    if !trigger.isStop, trigger.source == .mark, trigger.order.instrument.kind?.isOption == true { return nil }
    var start = prices
    start.mark = entry.flatMap { watchedPrice(of: trigger, atFillOf: $0) } ?? watchedPrice(of: trigger)
    guard start.isSlip(trigger.level, for: trigger.firesOnFall ? .sell : .buy) else { return nil }
    return PriceRule.Objection(
      remark: "\(trigger.title) is so far from \(start.mark.usdText) that it would hardly ever fire",
      advice: "check its digits")
  }

  private func unfillableLimit(of trigger: TriggerOrder) -> PriceRule.Objection? {
    let order = trigger.order
    let canRest = order.timeInForce != .ioc && order.timeInForce != .fok
    // A take-profit that is not immediate waits for its price, which is what its owner wants.
    guard !trigger.isMarket, trigger.isStop || !canRest, let basis = basis(of: trigger) else { return nil }
    guard !order.postOnly else {
      return PriceRule.Objection(
        remark: "\(trigger.title) is post-only, so it could hardly ever fill", advice: "let it take liquidity")
    }
    let mark = Int128(trigger.level) + Int128(basis)
    let room = (Int128(order.price) - mark) * Int128(order.side.sign)
    guard room <= 0 || !canRest && room * 1_000_000 < mark * Self.limitRoomMinPpm else { return nil }
    let beyond = "\(order.side == .buy ? "above" : "below") \(Price(clamping: mark).usdText)"
    return PriceRule.Objection(
      remark: "\(trigger.title) could hardly ever fill at its limit of \(order.price.usdText)",
      advice: "let it trade at the market, give it a limit well \(beyond)")
  }

  private func watchedPrice(of trigger: TriggerOrder) -> Price { trigger.source == .mark ? prices.mark : index }

  /// What the trigger's source shows if the contract is worth the price at which the entry fills.
  private func watchedPrice(of trigger: TriggerOrder, atFillOf entry: PlaceOrder) -> Price? {
    basis(of: trigger).flatMap { (priceNow(for: entry) ?? entry.price).subtracting($0) }
  }

  /// The mark minus the price that the trigger watches. Nil for an option on the index, which says nothing about its price.
  private func basis(of trigger: TriggerOrder) -> Price? {
    guard trigger.hasLevelOfContract else { return nil }
    return prices.mark.subtracting(watchedPrice(of: trigger))
  }

  /// The best price of the other side, if the order reaches it.
  private func priceNow(for order: PlaceOrder) -> Price? {
    guard let best = order.side == .buy ? bestAsk : bestBid else { return nil }
    return (order.side == .buy ? best <= order.price : best >= order.price) ? best : nil
  }
}

extension TriggerOrder {
  fileprivate var firesOnFall: Bool { condition == .atOrBelow }

  /// A stop sells when its contract falls, or buys when it rises. A put falls as the index rises.
  fileprivate var isStop: Bool {
    let isInverse = source == .index && order.instrument.kind == .put
    return (firesOnFall != isInverse) == (order.side == .sell)
  }

  fileprivate var title: String { "the \(isStop ? "stop" : "take-profit") at \(level.usdText)" }

  fileprivate func isReached(by price: Price) -> Bool { firesOnFall ? price <= level : price >= level }
}
