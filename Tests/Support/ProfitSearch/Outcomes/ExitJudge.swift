// An exit always works. A trader's own resting orders never stop her from closing against a bid, and a stop without a
// limit of her own never vanishes while its position stays open.

import Clearing
import Ledger
import Primitives

struct ExitJudge {
  private struct Stop {
    let trader: Trader
    let contract: Int
    /// The position that it protects.
    var lots: Quantity
  }

  private var stops: [Stop] = []

  /// The stop that the command line sends if the trader gives no limit.
  static func stop(closing lots: Quantity, of id: InstrumentID, at level: Price) -> Action {
    let limit = max(Venue.tick, (level - lots.signum() * level / 100) / Venue.tick * Venue.tick)
    var order = PlaceOrder(
      instrument: id, side: lots > 0 ? .sell : .buy, quantity: abs(lots), price: limit, timeInForce: .ioc)
    order.reduceOnly = true
    return .trigger(
      TriggerOrder(
        order: order, source: .mark, condition: lots > 0 ? .atOrBelow : .atOrAbove, level: level,
        isMarket: true))
  }

  /// Call it after the block that has accepted the stop.
  mutating func watchStop(of trader: Trader, in contract: Int, lots: Quantity, in venue: Venue) {
    let stop = Stop(trader: trader, contract: contract, lots: lots)
    let isWatched = stops.contains { $0.trader == trader && $0.contract == contract }
    if !isWatched, Self.isWaiting(stop, in: venue) { stops.append(stop) }
  }

  /// The watch ends when the position is closed, when it grows, or when the house takes over the account.
  mutating func judge(_ block: JudgedBlock, in venue: Venue, _ card: Scorecard) {
    stops = stops.compactMap { stop in
      let lots = block.after.last { $0.trader == stop.trader }?.holdings.lots[stop.contract] ?? 0
      guard lots.signum() == stop.lots.signum(), abs(lots) <= abs(stop.lots),
        !block.facts.liquidated.contains(stop.trader.id)
      else { return nil }
      card.note(.restingOrder, about: nil, 0, lots != stop.lots, stop.contract == Venue.future(of: stop.contract))
      if Self.isWaiting(stop, in: venue) { return Stop(trader: stop.trader, contract: stop.contract, lots: lots) }
      // She may have cancelled it herself, together with an order.
      guard block.round != nil else { return nil }
      card.breach(
        "exit: a stop vanishes while its position stays open",
        "\(stop.trader.name) still holds \(contracts(lots, venue.contracts[stop.contract]))")
      return nil
    }
  }

  /// Offers to take a position at its mark. If she cannot close it, she must be unable to without her orders too.
  func probe(_ member: Member, in venue: Venue, _ prices: Prices, _ card: Scorecard) {
    let orders = venue.read { house in house.orderNumbers(of: member.trader.id).compactMap { house.order($0) } }
    guard member.trader != Trader(.maker),
      let contract = member.holdings.held.first(where: { held in
        orders.contains { $0.instrument == venue.contracts[held] }
      })
    else { return }
    let lots = member.holdings.lots[contract]
    var exit = PlaceOrder(
      instrument: venue.contracts[contract], side: lots > 0 ? .sell : .buy, quantity: abs(lots),
      price: prices.price(of: contract, movedBy: 0), timeInForce: .ioc)
    let offer = PlaceOrder(
      instrument: exit.instrument, side: exit.side.opposite, quantity: abs(lots), price: exit.price)
    exit.reduceOnly = true
    // An order that the mark has passed would meet the offer first, and beyond the price band that keeps it out of the book.
    let isPassed = orders.contains { order in
      order.instrument == exit.instrument && order.side == exit.side
        && order.side.sign * (order.price - exit.price) >= 0
    }
    guard !isPassed else { return }
    /// Nil if the offer does not wait for her, because it trades with a resting order.
    func closes(after actions: [Action]) -> Bool? {
      let trial = Venue(copying: venue)
      trial.apply([member.trader.sends(actions)])
      guard trial.apply([Trader.bank.sends(.place(offer))]).outcomes.allSatisfy(\.fills.isEmpty) else { return nil }
      trial.apply([member.trader.sends(.place(exit))])
      return Holdings(of: member.trader.id, in: trial).lots[contract] == 0
    }
    card.note(.restingOrder, about: nil, 2, orders.count > 1, member.holdings.held.count > 1)
    guard closes(after: [.cancel(.triggers)]) == false, closes(after: [.cancel(.all)]) == true else { return }
    card.breach(
      "exit: a trader's own orders stop her from closing",
      "\(member.trader.name) cannot close \(contracts(lots, exit.instrument)) at the mark")
  }

  private static func isWaiting(_ stop: Stop, in venue: Venue) -> Bool {
    venue.read { $0.triggers(of: stop.trader.id) }.contains { $0.order.instrument == venue.contracts[stop.contract] }
  }
}
