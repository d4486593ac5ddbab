// The options of `novation order place` for stops, take-profits, linked orders and icebergs. `ExitPlan` makes the action.

import ArgumentParser
import Clearing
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
    help: "With --oco or --oto: limit, in USD per contract, of the stop, or of a lone take-profit. (default: at market)"
  )
  var triggerPrice: MoneyArgument?
  @Option(help: "Limit of the take-profit, in USD per contract. (default: near its level)")
  var takeProfitLimit: MoneyArgument?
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
    if takeProfitLimit != nil, takeProfit == nil { throw ValidationError("--take-profit-limit needs --take-profit.") }
    if takeProfitLimit != nil, stop == nil, triggerPrice != nil {
      throw ValidationError("Give either --trigger-price or --take-profit-limit.")
    }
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
}
