// Makes the action of `novation order place`, and gives its stop and its take-profit each a limit of its own.
//
// Take `--price 88000 --stop 90000 --take-profit 110000`. The price limits the stop. As the take-profit's limit it would allow a
// sale 22,000 below the level, so the take-profit is a market one, which trades near its level (REDUCE-4).

import Clearing
import Client
import CommandKit
import Platform
import Primitives

struct ExitPlan {
  private struct Exit {
    let isStop: Bool
    let level: Price
    /// Nil if the trader has given none.
    let limit: Price?

    var name: String { isStop ? "the stop" : "the take-profit" }
  }

  /// The prices for the exits without a limit. The caller reads them if the plan `needsMarketLimits`.
  var marketLimits: StopMarketLimits?
  /// Whether what waits is reduce-only.
  var onlyCloses: Bool = false

  private let options: TriggerOptions
  private let rules: ProtocolRules
  private var exits: [Exit] = []
  /// Whether an exit without a limit is a market one (REDUCE-2). Otherwise its price from `marketLimits` is its limit.
  private let isAtMarket: Bool
  /// Whether --time-in-force concerns what waits. Otherwise the command has chosen ioc for it.
  private let hasOwnTimeInForce: Bool

  /// `limit` is the command's --price, and `hasProtection` says whether it has --protection.
  init(_ options: TriggerOptions, limit: Price?, hasProtection: Bool, rules: ProtocolRules) {
    self.options = options
    self.rules = rules
    // In linked orders, --price and --protection belong to the order that is placed now.
    isAtMarket = rules.retriesStops && (options.isLinked || !hasProtection)
    hasOwnTimeInForce = !options.isLinked && limit != nil
    let given = options.isLinked ? options.triggerPrice?.value : limit
    if let stop = options.stop { exits.append(Exit(isStop: true, level: stop.value, limit: given)) }
    if let takeProfit = options.takeProfit {
      let own = options.takeProfitLimit?.value ?? (options.stop == nil ? given : nil)
      exits.append(Exit(isStop: false, level: takeProfit.value, limit: own))
    }
  }

  var needsMarketLimits: Bool { exits.contains { $0.limit == nil } }

  /// The order itself, or what waits to place it.
  func action(_ order: PlaceOrder) -> Action {
    var waiting = order
    waiting.reduceOnly = onlyCloses
    if options.isLinked {
      waiting = PlaceOrder(
        instrument: order.instrument, side: exitSide(order.side), quantity: order.quantity, price: 0, timeInForce: .ioc,
        reduceOnly: onlyCloses, selfTrade: order.selfTrade, label: order.label)
    }
    var triggers = exits.map { trigger(for: $0, placing: waiting) }
    if options.oco { return .linked(LinkedOrders(kind: .oneCancelsOther, order: order, triggers: triggers)) }
    if options.oto { return .linked(LinkedOrders(kind: .oneTriggersOther, order: order, triggers: triggers)) }
    guard let first = triggers.first else { return .place(order) }
    guard triggers.count == 2 else { return .trigger(first) }
    // One client id is for one order.
    triggers[1].order.clientID = nil
    return .linked(LinkedOrders(kind: .oneCancelsOther, order: nil, triggers: triggers))
  }

  /// Tells the sender what the exits without a limit will do. Nil if there are none.
  func note(_ orderSide: Side) -> String? {
    guard let marketLimits else { return nil }
    let side = exitSide(orderSide)
    let trades = side == .buy ? "buys" : "sells"
    let unlimited = exits.filter { $0.limit == nil }
    let limited = unlimited.map { exit in
      "\(exit.name) \(trades) at \(marketLimits.limit(side, at: exit.level).usdText) or better"
    }.joined(separator: ", and ")
    guard isAtMarket else {
      guard rules.guardsPositions else { return "\(limited); any rest is cancelled" }
      return "\(limited). An exit keeps trying at its limit, and the rest of an entry is cancelled"
    }
    let trying = unlimited.map { exit in
      let followsMark = exit.isStop || !rules.guardsPositions
      let place = followsMark ? "the mark until the position is closed" : "its level, or waits again"
      return "\(exit.name) \(trades) near \(place)"
    }.joined(separator: ", and ")
    if onlyCloses { return "once triggered, \(trying)" }
    return "once triggered, \(trying). If there is no position to close, \(limited); any rest is cancelled"
  }

  private func exitSide(_ orderSide: Side) -> Side { options.oto ? orderSide.opposite : orderSide }

  private func trigger(for exit: Exit, placing waiting: PlaceOrder) -> TriggerOrder {
    var order = waiting
    order.price = exit.limit ?? marketLimits?.limit(order.side, at: exit.level) ?? 0
    // A take-profit that is given a limit waits for that price, even if it is the level itself.
    if !exit.isStop, options.takeProfitLimit != nil, !hasOwnTimeInForce, order.timeInForce == .ioc {
      order.timeInForce = .gtc
    }
    // A market order can neither rest nor insist on its whole quantity, so any other keeps its price as a limit.
    let isPlain = order.timeInForce != .fok && !order.postOnly && order.display == 0
    let isMarket = exit.limit == nil && isAtMarket && isPlain
    // A stop to sell watches for a fall, one to buy for a rise. A put gains when the index falls.
    let isInverse = options.source == .index && order.instrument.kind == .put
    let rises = (order.side == .buy) == (exit.isStop != isInverse)
    return TriggerOrder(
      order: order, source: options.source, condition: rises ? .atOrAbove : .atOrBelow, level: exit.level,
      isMarket: isMarket)
  }
}
