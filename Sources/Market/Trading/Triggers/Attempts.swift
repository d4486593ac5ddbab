// How stops and take-profits trade: in attempts, until they are done (REDUCE-2 to REDUCE-5).
//
// An exit never rests in the book, where it would be taken at a price that was chosen long ago. It takes the best prices of
// the other side as long as ExitPrices.swift allows them. What it cannot trade stays in the table of triggers, and tries
// again after each round of prices: a stop wherever the price goes, and a take-profit only while its level is reached.
//
// For example, a stop at 98,000 is to sell one future, and the mark gaps to 97,000. The stop finds a bid of 96,900 for 0.4,
// and its partner, a take-profit, shrinks to 0.6. Three seconds later the mark is back at 99,000. The stop sells the other
// 0.6 at 98,950, and the take-profit is cancelled.
//
// An attempt that does nothing leaves no event.

import Ledger
import MarketState
import Primitives

/// What one attempt has come to.
private struct Attempt {
  var filled: Quantity = 0
  /// The work that it cost, if it was refused and traded nothing. Otherwise 0.
  var wastedWork: Int = 0
  /// Whether the exit has lost lots or has become reduce-only.
  var hasNewTerms: Bool = false
}

extension Trading {
  // MARK: Choosing

  /// The exits that make an attempt after this round, in their order: first those whose last attempt was not refused.
  ///
  /// - Parameter takeProfits: Those whose levels are reached, and that have a position to close.
  func exitsToAttempt(takeProfits: [OrderID], in market: inout MarketState) -> [OrderID] {
    var candidates = takeProfits
    for (instrument, ids) in triggerQueues.fired {
      guard let number = market.marks.numbers[instrument], mayFireTriggers(of: number, in: market) else { continue }
      candidates += ids
    }
    market.block.charge(work: candidates.count)

    var ready: [(id: OrderID, account: AccountID)] = []
    for id in candidates {
      guard let exit = tables.triggers[OrderKey(id)], exit.attempts.pausedUntil <= market.now,
        let number = market.marks.numbers[exit.order.instrument], acceptablePrice(of: exit, number, in: market) != nil
      else { continue }
      ready.append((id, exit.account))
    }
    // Numbers are unique, so the dictionary's arbitrary order does not show in the result.
    ready.sort { $0.id < $1.id }
    let chosen = Self.takeTurnsInCycle(among: ready, in: market)
    return chosen.filter { !wasRefused($0) }.sorted() + chosen.filter(wasRefused)
  }

  private func wasRefused(_ id: OrderID) -> Bool { tables.triggers[OrderKey(id)]?.attempts.refusals ?? 0 > 0 }

  /// The best price of the other side, if the exit may trade there now.
  private func acceptablePrice(of exit: TriggerRecord, _ number: InstrumentIndex, in market: MarketState) -> Price? {
    guard let best = orderBooks[number, exit.order.side.opposite].best else { return nil }
    let instrument = record(of: number, in: market)
    guard instrument.state.takes(exit.immediateOrder),
      ExitPrices(exit, number, tick: instrument.tick, in: market)?.allow(best) == true
    else { return nil }
    // An order beyond the band would be refused, and anybody could so make the exit pause.
    guard let band = matchingBand(number, in: market) else { return best }
    let isInReach = exit.order.side == .sell ? best >= band.lowerBound : best <= band.upperBound
    return isInReach ? best : nil
  }

  // MARK: Stops and take-profits

  /// Makes the first attempt of a stop that has just fired.
  mutating func startStop(_ id: OrderID, at place: OrderPlace, in market: inout MarketState) {
    _ = attempt(id, at: place, in: &market)
    if let stop = tables.triggers[OrderKey(id)] { Self.announceRetry(of: id, stop, in: &market) }
  }

  /// Lets each exit make an attempt. Refused attempts pay no fee, so a block repeats only so many of them.
  mutating func attemptExits(_ ids: [OrderID], in market: inout MarketState) {
    var wastedWork = 0
    for id in ids where wastedWork < Limits.maxRefusedExitWork || !wasRefused(id) {
      // An earlier exit may have ended this one, or closed its position.
      guard let exit = tables.triggers[OrderKey(id)], let place = Self.place(of: exit, in: market),
        closesPosition(exit, at: place, in: market)
      else { continue }
      let result =
        exit.isTakeProfit
        ? attemptTakeProfit(id, exit, at: place, in: &market) : attemptStop(id, at: place, in: &market)
      wastedWork += result.wastedWork
      endExitsOfClosedPositions(in: &market)
    }
  }

  private mutating func attemptStop(_ id: OrderID, at place: OrderPlace, in market: inout MarketState) -> Attempt {
    let result = attempt(id, at: place, in: &market)
    if result.hasNewTerms, let stop = tables.triggers[OrderKey(id)] { Self.announceRetry(of: id, stop, in: &market) }
    return result
  }

  /// A take-profit fires anew for each attempt, and then waits again.
  private mutating func attemptTakeProfit(
    _ id: OrderID, _ exit: TriggerRecord, at place: OrderPlace, in market: inout MarketState
  ) -> Attempt {
    let logPosition = market.log.position
    let price = market.referencePrice(of: place.instrument, exit.source) ?? exit.level
    market.emit(.triggerFired(id, account: exit.account, instrument: exit.order.instrument, price: price))
    let afterFiring = market.totals.nextEvent
    let result = attempt(id, at: place, in: &market)
    let hasActed = market.totals.nextEvent != afterFiring
    if !hasActed { market.log.discardEvents(after: logPosition) }
    if hasActed || result.hasNewTerms { announceTerms(of: id, in: &market) }
    return result
  }

  // MARK: One attempt

  /// Trades as much of an exit as it may, and then stores what remains or ends it.
  private mutating func attempt(_ id: OrderID, at place: OrderPlace, in market: inout MarketState) -> Attempt {
    // The exit is out of its table meanwhile, so that what it does to its linked order does not act back on it.
    guard let stored = tables.triggers.remove(OrderKey(id)) else { return Attempt() }
    var exit = stored
    let side = exit.order.side
    if exit.order.quantity <= exitLots(side, at: place, in: market) { exit.order.reduceOnly = true }
    let alternativeLots = tables.orders[OrderKey(exit.parent)]?.remaining ?? 0
    var result = sendOrders(of: id, exit, at: place, in: &market)
    let mayReverse = !exit.order.reduceOnly

    exit.order.quantity -= result.filled
    let unfilled = exit.order.quantity
    let closable = exitLots(side, at: place, in: market)
    if result.filled > 0 { exit.attempts.noteTrade(of: result.filled) }
    if result.wastedWork > 0 { exit.attempts.noteRefusal(at: market.now) }
    if !tables.orders.contains(OrderKey(exit.parent)) { exit.parent = 0 }
    if !exit.isTakeProfit { exit.fired = exit.fired ?? market.now }
    // Later attempts can come long after the price was first at the level, and must not open a position then.
    exit.order.reduceOnly = true
    exit.order.quantity = min(unfilled, closable)
    result.hasNewTerms = exit.order != stored.order

    if exit.order.quantity == 0 {
      removeTrigger(id, stored, in: market)
      releaseNames(of: id, exit, in: &market)
      if mayReverse, unfilled > 0 {
        let instrument = exit.order.instrument
        market.emit(
          .orderCancelled(id, account: exit.account, instrument: instrument, remaining: unfilled, .timeInForce))
      }
    } else {
      replaceTrigger(id, stored, with: exit)
    }
    let isClosed = closable == 0 || Mutant.has(.attemptCancelsPartner)
    if result.filled > 0 || isClosed {
      shrinkPartners(of: exit, by: isClosed ? .max : result.filled, orderLots: alternativeLots, in: &market)
    }
    return result
  }

  /// Sends an immediate order to each acceptable price in turn, until one of them is refused or leaves its price in the book.
  ///
  /// Margin judges an order at its limit. A single order at the worst acceptable price could thus be refused, although the
  /// account can afford the prices that it would get.
  private mutating func sendOrders(
    of id: OrderID, _ exit: TriggerRecord, at place: OrderPlace, in market: inout MarketState
  ) -> Attempt {
    var order = exit.immediateOrder
    if order.reduceOnly { order.quantity = min(order.quantity, exitLots(order.side, at: place, in: market)) }
    // A quantity is in whole lots unless a stored record is damaged.
    order.quantity -= order.quantity % max(1, record(of: place.instrument, in: market).lot)
    var result = Attempt()
    var work = 0
    var fillsLeft = Limits.maxFillsPerOrder
    var isRefused = false
    while order.quantity > 0, fillsLeft > 0, !isRefused,
      let price = acceptablePrice(of: exit, place.instrument, in: market)
    {
      order.price = price
      work += orderWork(against: order.side.opposite, at: place, in: market)
      let taker = try? admitAndMatch(order, id: id, at: place, placed: exit.placed, origin: .attempt, in: &market)
      result.filled += taker?.filled ?? 0
      order.quantity = taker?.remaining ?? order.quantity
      fillsLeft -= max(1, taker?.fills ?? 0)
      isRefused = orderBooks[place.instrument, order.side.opposite].best == price
    }
    market.block.charge(work: work)
    if isRefused, result.filled == 0 { result.wastedWork = work }
    return result
  }

  /// What one order of an attempt costs beside its events. Its margin check reads the account's holdings, and a pro-rata
  /// allocation the orders at the best price.
  private func orderWork(against side: Side, at place: OrderPlace, in market: MarketState) -> Int {
    let makers = orderBooks[place.instrument, side].levels.last?.queue.count ?? 0
    return Limits.eventWork + market.portfolios[place.account].holdingCount + min(makers, Limits.maxFillsPerOrder)
  }
}
