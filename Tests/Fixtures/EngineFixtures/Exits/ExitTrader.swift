// A trader of `ExitTrial`. She holds one instrument, long or short, and guards it in every way that the market offers.

import Clearing
import Primitives

struct ExitTrader {
  /// An action, with the meaning of each line of its receipt.
  struct Request {
    let action: Action
    let intents: [ExitIntent]
  }

  let owner: PublicKey
  /// Her delegated key, which quotes under a lease and sometimes places her exits.
  let bot: PublicKey
  let instrument: InstrumentID

  var account: AccountID { AccountID(owner) }
  private var isFuture: Bool { instrument.kind == .future }

  /// A price `permille` thousandths away from another, on a grid that suits every tick.
  static func price(_ base: Price, moved permille: Int64) -> Price {
    max(usd(1), base * (1_000 + permille) / 1_000 / usd(1) * usd(1))
  }

  /// A stop, a take-profit, a pair of them, or a resting order with a stop, for the whole position or a part.
  func protection(of held: Quantity, mark: Price, index: Price, _ random: inout SeededRandom) -> Request {
    let lots = random.chance(75) ? abs(held) : max(100, abs(held) / 200 * 100)
    let close = PlaceOrder(
      instrument: instrument, side: held > 0 ? .sell : .buy, quantity: lots, price: mark,
      reduceOnly: random.chance(75))
    let (stop, target) = exits(close, mark: mark, index: index, &random)
    switch random.below(6) {
    case 0, 1:
      return Request(action: .trigger(stop.trigger), intents: [stop.intent])
    case 2:
      return Request(action: .trigger(target.trigger), intents: [target.intent])
    case 3:
      var offer = close
      offer.price = Self.price(mark, moved: -close.side.sign * (isFuture ? 15 : 150))
      let linked = LinkedOrders(kind: .oneCancelsOther, order: offer, triggers: [stop.trigger])
      let resting = ExitIntent(purpose: .target(price: offer.price), order: offer)
      return Request(action: .linked(linked), intents: [resting, stop.intent])
    default:
      let linked = LinkedOrders(kind: .oneCancelsOther, order: nil, triggers: [stop.trigger, target.trigger])
      return Request(action: .linked(linked), intents: [stop.intent, target.intent])
    }
  }

  /// An entry at the mark, with a stop and a take-profit for what it fills.
  func bracket(_ side: Side, _ lots: Quantity, mark: Price, index: Price, _ random: inout SeededRandom) -> Request {
    let entry = PlaceOrder(instrument: instrument, side: side, quantity: lots, price: Self.price(mark, moved: 0))
    var close = entry
    close.side = side.opposite
    close.reduceOnly = random.chance(50)
    let (stop, target) = exits(close, mark: mark, index: index, &random)
    let linked = LinkedOrders(kind: .oneTriggersOther, order: entry, triggers: [stop.trigger, target.trigger])
    return Request(
      action: .linked(linked), intents: [ExitIntent(purpose: .entry, order: entry), stop.intent, target.intent])
  }

  private typealias Exit = (trigger: TriggerOrder, intent: ExitIntent)

  private func exits(_ close: PlaceOrder, mark: Price, index: Price, _ random: inout SeededRandom) -> (
    stop: Exit, target: Exit
  ) {
    let source: TriggerSource = random.chance(30) ? .index : .mark
    let hasOwnLevel = source == .mark || isFuture
    let reference = source == .mark ? mark : index
    let distance = random.between(5, 25) * (source == .mark && !isFuture ? 10 : 1)
    // The direction in which the watched price moves when the position loses.
    let loss = close.side.sign * (source == .index && instrument.kind == .put ? -1 : 1)
    let stopLevel = Self.price(reference, moved: loss * distance)
    let targetLevel = Self.price(reference, moved: -loss * distance)

    var order = close
    order.timeInForce = random.chance(50) ? .ioc : .gtc
    order.price = Self.price(hasOwnLevel ? stopLevel : mark, moved: close.side.sign * (isFuture ? 20 : 300))
    let isMarket = random.chance(50)
    let stop = TriggerOrder(
      order: order, source: source, condition: loss > 0 ? .atOrAbove : .atOrBelow, level: stopLevel, isMarket: isMarket)

    // Often the take-profit has the stop's limit, as when a trader gives one price for both.
    if hasOwnLevel, random.chance(40) { order.price = Self.price(targetLevel, moved: close.side.sign * 5) }
    let target = TriggerOrder(
      order: order, source: source, condition: loss > 0 ? .atOrBelow : .atOrAbove, level: targetLevel,
      isMarket: isMarket)
    let purpose = ExitIntent.Purpose.target(price: hasOwnLevel ? targetLevel : order.price)
    return ((stop, ExitIntent(purpose: .stop, order: stop.order)), (target, ExitIntent(purpose: purpose, order: order)))
  }
}

extension SeededRandom {
  mutating func chance(_ percent: UInt64) -> Bool { below(100) < percent }
  mutating func between(_ low: Int64, _ high: Int64) -> Int64 { low + Int64(below(UInt64(high - low + 1))) }
  mutating func side() -> Side { chance(50) ? .buy : .sell }
}
