// Stops, take-profits, linked orders and icebergs of `novation order place`.

import ArgumentParser
import Clearing
import Client
import CommandKit
import Platform
import Primitives

struct TriggerOptions: ParsableArguments {
  enum SourceArgument: String, WordArgument { case mark, index }

  @Option(help: "Stop price in USD: place the order when the price falls to it (sell) or rises to it (buy).")
  var stop: MoneyArgument?
  @Option(help: "Take-profit price in USD: place the order when the price rises to it (sell) or falls to it (buy).")
  var takeProfit: MoneyArgument?
  @Option(
    help:
      "Price that triggers watch: mark, or the underlying's index (directions reverse for a put)."
  )
  var trigger = SourceArgument.mark
  @Flag(
    help:
      "One-cancels-other: place the order now, with a --stop or --take-profit that shares its quantity."
  )
  var oco = false
  @Flag(
    help:
      "One-triggers-other (bracket): place the order now; --stop and --take-profit close what it fills."
  )
  var oto = false
  @Option(
    help: "With --oco or --oto: limit price, in USD per contract, of the triggered ioc orders. (default: at market)"
  )
  var triggerPrice: MoneyArgument?
  @Option(help: "Iceberg order: display only this many contracts at a time.") var iceberg: QuantityArgument?

  var isWaiting: Bool { stop != nil || takeProfit != nil }
  var isLinked: Bool { oco || oto }
  var source: TriggerSource { trigger == .mark ? .mark : .index }

  func validate() throws {
    let triggers = [stop, takeProfit].compactMap { $0 }.count
    if oco, oto { throw ValidationError("--oco and --oto cannot be used together.") }
    if oco, triggers != 1 { throw ValidationError("--oco needs exactly one of --stop and --take-profit.") }
    if oto, triggers == 0 { throw ValidationError("--oto needs --stop or --take-profit.") }
    if !isLinked, triggerPrice != nil { throw ValidationError("--trigger-price needs --oco or --oto.") }
    if trigger == .index, triggers == 0 { throw ValidationError("--trigger needs --stop or --take-profit.") }
    if let iceberg, iceberg.value <= 0 { throw ValidationError("--iceberg is \(iceberg), but must be above zero.") }
  }

  /// Without --oto the two levels are those of the order itself. In a bracket's order, one of them has always been reached.
  func requireOTOForBracket(_ side: Side) throws {
    guard !isLinked, trigger == .mark, let stop, let takeProfit else { return }
    guard side == .buy ? stop.value < takeProfit.value : stop.value > takeProfit.value else { return }
    throw ValidationError(
      """
      To \(side == .buy ? "buy" : "sell") now and close at --stop or --take-profit, add --oto. Without it the order itself \
      waits for these levels, and one has been reached already: check the side and the levels, or add --no-strict.
      """)
  }

  /// Tells the sender of a stop-market order what it will do, and its worst prices where it has fixed ones.
  func note(_ orderSide: Side, _ limits: StopMarketLimits, keepsTrying: Bool, isReduceOnly: Bool) -> String {
    let side = oto ? orderSide.opposite : orderSide
    let limited = fixedLimits(side, limits)
    guard keepsTrying else { return limited }
    let trying = "once triggered, it \(side == .buy ? "buys" : "sells") near the mark until the position is closed"
    return isReduceOnly ? trying : "\(trying). If there is no position to close, \(limited)"
  }

  private func fixedLimits(_ side: Side, _ limits: StopMarketLimits) -> String {
    let parts = [("stop", stop), ("take-profit", takeProfit)].compactMap { name, level -> String? in
      guard let level else { return nil }
      let limit = HumanText.decimal(Decimal.format(limits.limit(side, at: level.value), scale: Decimal.moneyScale))
      return "the \(name) \(side == .buy ? "buys" : "sells") at \(limit) or better"
    }
    return parts.joined(separator: ", and ") + "; any rest is cancelled"
  }

  /// The order itself, or what waits to place it. `limits` replace the price of what waits, and `keepsTrying` makes it a
  /// market stop (REDUCE-2). `onlyCloses` says whether what waits is reduce-only.
  func action(_ order: PlaceOrder, limits: StopMarketLimits?, keepsTrying: Bool, onlyCloses: Bool) -> Action {
    var order = order
    order.display = iceberg?.value ?? 0
    var exit = order
    exit.reduceOnly = onlyCloses
    if oco || oto {
      exit.price = triggerPrice?.value ?? 0
      (exit.timeInForce, exit.goodTill, exit.postOnly, exit.slides) = (.ioc, 0, false, false)
      (exit.clientID, exit.display) = (nil, 0)
    }
    if oto { exit.side = order.side.opposite }
    var triggers: [TriggerOrder] = []
    if let stop { triggers.append(make(exit, at: stop.value, isStop: true)) }
    if let takeProfit { triggers.append(make(exit, at: takeProfit.value, isStop: false)) }
    if let limits {
      for index in triggers.indices {
        triggers[index].order.price = limits.limit(exit.side, at: triggers[index].level)
        triggers[index].isMarket = keepsTrying
      }
    }
    if oco { return .linked(LinkedOrders(kind: .oneCancelsOther, order: order, triggers: triggers)) }
    if oto { return .linked(LinkedOrders(kind: .oneTriggersOther, order: order, triggers: triggers)) }
    guard let first = triggers.first else { return .place(order) }
    guard triggers.count == 2 else { return .trigger(first) }
    // One client id is for one order.
    triggers[1].order.clientID = nil
    return .linked(LinkedOrders(kind: .oneCancelsOther, order: nil, triggers: triggers))
  }

  /// A stop to sell watches for a fall, one to buy for a rise. A put gains when the index falls.
  private func make(_ order: PlaceOrder, at level: Price, isStop: Bool) -> TriggerOrder {
    let isInverse = trigger == .index && order.instrument.kind == .put
    let rises = (order.side == .buy) == (isStop != isInverse)
    return TriggerOrder(
      order: order, source: source, condition: rises ? .atOrAbove : .atOrBelow, level: level)
  }
}
