// The market stops of version 6: triggers without a limit of the trader's own, which keep trying until their position is
// closed. A take-profit does so too.
//
// A limit that was fixed when the stop was placed is of no use after a gap. So a market stop that has fired takes the best
// prices of the book, as long as they are near the present mark. What it cannot trade stays in the table of triggers, and
// tries again after each round of prices.
//
// For example, a stop at 98,000 is to sell one future, and the mark gaps to 97,000. The stop accepts 96,030 or more, and
// finds a bid of 96,900 for 0.4. Three seconds later the mark is back at 99,000, and it sells the other 0.6 at 98,950.
//
// An attempt that trades nothing leaves no event, and does not change the stop's record.

import Ledger
import MarketState
import Primitives

/// How far from the mark a market stop may trade. The distance starts small, so that makers have time to outbid a lone low
/// bid, and grows in steps, so that a wide spread does not hold the stop up for ever. The trading band applies as well.
private struct StopSlippage {
  private static var futureStepPpm: Int128 { 10_000 }
  /// Options have wider spreads, for their price.
  private static var optionStepPpm: Int128 { 50_000 }
  private static var stepsMax: Int64 { 5 }
  private static var stepLength: Timestamp { 5 * Duration64.second }
  private static var ppmPerWhole: Int128 { 1_000_000 }

  let mark: Price
  let tick: Price
  let isOption: Bool

  /// Whether a stop that fired so long ago may trade at the price. One tick from the mark is always near enough.
  func allows(_ side: Side, at price: Price, after elapsed: Timestamp) -> Bool {
    let steps = min(Self.stepsMax, 1 + max(0, elapsed) / Self.stepLength)
    let stepPpm = isOption ? Self.optionStepPpm : Self.futureStepPpm
    let distanceMax = max(Int128(tick), Int128(mark) * stepPpm * Int128(steps) / Self.ppmPerWhole)
    return Int128(side.sign) * (Int128(price) - Int128(mark)) <= distanceMax
  }
}

extension Trading {
  // MARK: Firing

  /// Whether a trigger that fires is a market stop with a position to close. Any other places its order once (TRIG-5).
  func keepsTrying(_ record: TriggerRecord, at place: OrderPlace, in market: MarketState) -> Bool {
    guard market.era.retriesStops, !Mutant.has(.unfilledStopVanishes) else { return false }
    return record.isMarket && exitLots(record.order.side, at: place, in: market) > 0
  }

  /// Makes the first attempt of a stop that has just left the table, and stores it again if it is not done.
  ///
  /// A stop that is larger than its position and not reduce-only may reverse the position, but only in this attempt.
  /// Nobody should find a position opened long after the price was at their level.
  mutating func startMarketStop(
    _ id: OrderID, _ trigger: TriggerRecord, at place: OrderPlace, in market: inout MarketState
  ) {
    var stop = trigger
    stop.fired = market.now
    stop.partner = 0
    stop.parent = 0
    let side = stop.order.side
    if stop.order.quantity <= exitLots(side, at: place, in: market) { stop.order.reduceOnly = true }
    let unfilled = attempt(id, stop, at: place, in: &market).unfilled

    stop.order.reduceOnly = true
    stop.order.quantity = min(unfilled, exitLots(side, at: place, in: market))
    if stop.order.quantity > 0 {
      tables.triggers.put(stop, for: OrderKey(id))
      indexTrigger(id, stop, in: market)
      Self.announceRetry(of: id, stop, in: &market)
      return
    }
    if unfilled > 0 {
      market.emit(
        .orderCancelled(id, account: stop.account, instrument: stop.order.instrument, remaining: unfilled, .timeInForce)
      )
    }
    releaseNames(of: id, stop, in: &market)
  }

  // MARK: Trying again

  /// The fired stops that have something to do, ascending by number. There are none in a block without new prices.
  ///
  /// This reads each fired stop once. If more are ready than a block may serve, the owners share the turns, and their queue
  /// starts at another stop in each second. So stops that are refused again and again cannot keep the others waiting.
  func stopsToRetry(in market: MarketState) -> [OrderID] {
    guard !triggerQueues.fired.isEmpty, market.totals.rounds != market.block.roundsBefore else { return [] }
    var ready: [(id: OrderID, account: AccountID)] = []
    for (instrument, ids) in triggerQueues.fired {
      guard let number = market.marks.numbers[instrument], mayFireTriggers(of: number, in: market) else { continue }
      for id in ids {
        guard let stop = tables.triggers[OrderKey(id)], isReady(stop, number, in: market) else { continue }
        ready.append((id, stop.account))
      }
    }
    // Numbers are unique, so the dictionary's arbitrary order does not show in the result.
    ready.sort { $0.id < $1.id }
    return Self.takeTurnsInCycle(among: ready, in: market).sorted()
  }

  /// Whether a fired stop has lost its position, or the book has a price that it accepts.
  private func isReady(_ stop: TriggerRecord, _ number: InstrumentIndex, in market: MarketState) -> Bool {
    guard let account = market.portfolios.find(stop.account) else { return false }
    if exitLots(stop.order.side, at: (account, number), in: market) == 0 { return true }
    return acceptablePrice(for: stop, number, in: market) != nil && takesOrder(of: stop)
  }

  /// Makes another attempt, or ends the stop if its position has been closed in another way.
  mutating func retryStop(_ id: OrderID, in market: inout MarketState) {
    guard var stop = tables.triggers[OrderKey(id)], let account = market.portfolios.find(stop.account),
      let number = market.marks.numbers[stop.order.instrument]
    else { return }
    guard exitLots(stop.order.side, at: (account, number), in: market) > 0 else {
      cancelTrigger(id, stop, .reduceOnly, in: &market)
      return
    }
    let (filled, unfilled) = attempt(id, stop, at: (account, number), in: &market)
    guard filled > 0 else { return }
    guard unfilled > 0 else {
      removeTrigger(id, stop, in: market)
      releaseNames(of: id, stop, in: &market)
      return
    }
    stop.order.quantity = unfilled
    tables.triggers.put(stop, for: OrderKey(id))
    Self.announceRetry(of: id, stop, in: &market)
  }

  // MARK: One attempt

  /// Sends an immediate order to each acceptable price in turn, until one of them is refused or leaves its price in the book.
  ///
  /// Margin judges an order at its limit. A single order at the worst acceptable price could thus be refused, although the
  /// account can afford the prices that it would get.
  private mutating func attempt(
    _ id: OrderID, _ stop: TriggerRecord, at place: OrderPlace, in market: inout MarketState
  ) -> (filled: Quantity, unfilled: Quantity) {
    var order = stop.firedOrder
    if order.reduceOnly { order.quantity = min(order.quantity, exitLots(order.side, at: place, in: market)) }
    let wanted = order.quantity
    var fillsLeft = Limits.maxFillsPerOrder
    var lastPrice: Price?
    while order.quantity > 0, fillsLeft > 0, let price = acceptablePrice(for: stop, place.instrument, in: market),
      price != lastPrice
    {
      order.price = price
      lastPrice = price
      // An order that is refused, or finds its maker unable to trade, has cost work that no event shows.
      market.block.charge(work: 1)
      guard
        let taker = try? admitAndMatch(order, id: id, at: place, placed: stop.placed, origin: .attempt, in: &market)
      else { break }
      order.quantity = taker.remaining
      fillsLeft -= max(1, taker.fills)
    }
    return (wanted - order.quantity, order.quantity)
  }

  /// The best price of the other side, if a fired stop may trade there now.
  private func acceptablePrice(for stop: TriggerRecord, _ number: InstrumentIndex, in market: MarketState) -> Price? {
    guard let best = orderBooks[number, stop.order.side.opposite].best, let mark = market.marks[number].price,
      let fired = stop.fired
    else { return nil }
    let slippage = StopSlippage(
      mark: mark, tick: record(of: number, in: market).tick, isOption: market.marks[number].kind.isOption)
    return slippage.allows(stop.order.side, at: best, after: market.now &- fired) ? best : nil
  }
}
