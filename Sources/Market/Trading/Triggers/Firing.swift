// Firing the triggers whose levels have been reached, once in each block (TRIG-4, TRIG-5).
//
// Triggers fire after the block's prices, cancels and post-only orders, and before every order that takes liquidity. A
// cancel in the same block is therefore in time, makers have had their chance to follow the new price, and nobody who
// sees that price can get ahead of a stop that was there before.
//
// A trigger that has a position to close is an exit, and Attempts.swift trades it. Any other is an entry, which places one
// ordinary order here and is gone.

import Ledger
public import MarketState
import Primitives

/// A trigger whose level has been reached.
struct ReachedTrigger {
  let id: OrderID
  let account: AccountID
  /// The reference price that reached the level.
  let price: Price
}

extension Trading {
  /// Fires the stops and entries that are due, in the order of their numbers. Those beyond the block's limit wait for the
  /// next block. After a round of prices, take-profits and the stops that fired earlier then make their attempts.
  ///
  /// The caller has opened an internal transaction.
  public mutating func fireTriggers(in market: inout MarketState) {
    guard market.era.guardsPositions else { return EarlierRules.fireTriggers(of: &self, in: &market) }
    // Some triggers stay at their levels for long. Looking at them in every block would cost work that nobody pays for.
    let hasNewPrices = market.totals.rounds != market.block.roundsBefore
    let reached = reachedTriggers(withLingering: hasNewPrices, in: market)
    market.block.charge(work: reached.count)

    var due: [ReachedTrigger] = []
    var takeProfits: [OrderID] = []
    for trigger in reached {
      guard let record = tables.triggers[OrderKey(trigger.id)], let place = Self.place(of: record, in: market) else {
        continue
      }
      if record.isTakeProfit, closesPosition(record, at: place, in: market) {
        takeProfits.append(trigger.id)
      } else if canFire(record, at: place, in: market) {
        due.append(trigger)
      }
    }
    let attempts = hasNewPrices ? exitsToAttempt(takeProfits: takeProfits, in: &market) : []
    for turn in Self.shareTurns(Limits.maxTriggersFired, among: due.map(\.account), in: market) {
      fire(due[turn].id, at: due[turn].price, in: &market)
      endExitsOfClosedPositions(in: &market)
    }
    attemptExits(attempts, in: &market)
  }

  // MARK: Selection

  /// The waiting triggers whose levels have been reached on good prices, ascending by number.
  func reachedTriggers(withLingering: Bool, in market: MarketState) -> [ReachedTrigger] {
    var reached: [ReachedTrigger] = []
    for (key, queue) in triggerQueues.queues where withLingering || !key.canLinger {
      guard let number = market.marks.numbers[key.instrument], mayFireTriggers(of: number, in: market),
        let price = market.referencePrice(of: number, key.source)
      else { continue }
      for entry in TriggerQueues.reached(queue, key.condition, price) {
        guard let record = tables.triggers[OrderKey(entry.id)] else { continue }
        reached.append(ReachedTrigger(id: entry.id, account: record.account, price: price))
      }
    }
    // Numbers are unique, so the dictionary's arbitrary order does not show in the result.
    reached.sort { $0.id < $1.id }
    return reached
  }

  /// The instrument must take orders, and its prices must be good enough for a liquidation: at most 3 seconds old, and
  /// not within the grace period after an outage (TRIG-4, LIQ-2).
  func mayFireTriggers(of number: InstrumentIndex, in market: MarketState) -> Bool {
    guard record(of: number, in: market).state.takesOrders, market.mayChangeHands(number) else { return false }
    let standing = market.priceStanding(of: number)
    return market.permits(.liquidation, standing)
  }

  /// Whether the trigger has a quantity, and its instrument's state admits the kind of order that it would send.
  private func canFire(_ trigger: TriggerRecord, at place: OrderPlace, in market: MarketState) -> Bool {
    let isSetAside = trigger.isTakeProfit || trigger.attempts.refusals > 0
    if isSetAside, awaitsPosition(trigger, at: place, in: market) { return false }
    let order = closesPosition(trigger, at: place, in: market) ? trigger.immediateOrder : trigger.firedOrder
    return order.quantity > 0 && record(of: place.instrument, in: market).state.takes(order)
  }

  /// Whether the trigger would act as an exit now. One that is not reduce-only, and asks for a kind of order that an exit
  /// cannot send, stays an entry (REDUCE-2).
  func closesPosition(_ trigger: TriggerRecord, at place: OrderPlace, in market: MarketState) -> Bool {
    (trigger.order.reduceOnly || trigger.order.suitsExit) && exitLots(trigger.order.side, at: place, in: market) > 0
  }

  /// Whether a reduce-only trigger has nothing to close yet, but its account has an order that would open the position. In a
  /// gap the stop's level is reached before anybody has taken that order, and the stop must still be there afterwards (TRIG-5).
  func awaitsPosition(_ trigger: TriggerRecord, at place: OrderPlace, in market: MarketState) -> Bool {
    trigger.order.reduceOnly && exitLots(trigger.order.side, at: place, in: market) == 0
      && market.portfolios.orders(place.account, place.instrument).has(trigger.order.side.opposite)
  }

  // MARK: Firing

  private mutating func fire(_ id: OrderID, at price: Price, in market: inout MarketState) {
    // A trigger that fired earlier in this block may have cancelled this one, or stopped trading in its instrument.
    guard let record = tables.triggers[OrderKey(id)], let place = Self.place(of: record, in: market),
      canFire(record, at: place, in: market)
    else { return }
    if awaitsPosition(record, at: place, in: market) {
      // As a refused stop, it is looked at only after rounds from now on.
      var waiting = record
      waiting.attempts.noteRefusal(at: market.now)
      return replaceTrigger(id, record, with: waiting)
    }
    let isExit = closesPosition(record, at: place, in: market)
    // An earlier trigger has given this take-profit a position, so it takes its turn after the next round.
    if isExit, record.isTakeProfit { return }
    if isExit { cancelEntry(guardedBy: id, in: &market) }
    market.emit(.triggerFired(id, account: record.account, instrument: record.order.instrument, price: price))
    if isExit { return startStop(id, at: place, in: &market) }

    removeTrigger(id, record, in: market)
    // It has nothing to close, so it cannot have traded in its partner's place (REDUCE-5).
    guard !record.order.reduceOnly else { return reject(id, record, .notReducing, in: &market) }
    cancelPartners(ofEntry: record, in: &market)
    placeOrder(of: id, record, at: place, in: &market)
  }

  /// Submits the order of a trigger that has left the table. It is validated like any other (TRIG-5).
  mutating func placeOrder(of id: OrderID, _ trigger: TriggerRecord, at place: OrderPlace, in market: inout MarketState)
  {
    var order = trigger.firedOrder
    // Triggers, positions and resting orders are in whole lots unless a stored record is damaged.
    let lot = max(1, record(of: place.instrument, in: market).lot)
    order.quantity -= order.quantity % lot
    // An iceberg that has shrunk to its display size is an ordinary order.
    if order.display >= order.quantity { order.display = 0 }

    do throws(Rejection) {
      let taker = try submit(
        order, id: id, account: place.account, placed: trigger.placed, origin: .trigger, in: &market)
      if !taker.rests { releaseNames(of: id, trigger, in: &market) }
    } catch {
      reject(id, trigger, error.code, in: &market)
    }
  }

  /// Says why a trigger that has left the table placed no order.
  mutating func reject(_ id: OrderID, _ trigger: TriggerRecord, _ code: RejectionCode, in market: inout MarketState) {
    market.emit(.triggerRejected(id, account: trigger.account, instrument: trigger.order.instrument, code))
    releaseNames(of: id, trigger, in: &market)
  }

  /// The price at which the remainder of a trigger's order rests: its limit, or the mark if the limit lies beyond it. The
  /// limit was chosen for another market, and in the book it would be a gift to the first taker (TRIG-5).
  func restingPrice(ofTriggered order: PlaceOrder, _ number: InstrumentIndex, in market: MarketState) -> Price {
    guard market.era.guardsPositions, !Mutant.has(.triggeredOrderRestsThroughMark) else { return order.price }
    guard let mark = market.marks[number].price else { return order.price }
    let tick = max(1, record(of: number, in: market).tick)
    switch order.side {
    case .buy: return min(order.price, max(1, mark / tick) * tick)
    case .sell: return max(order.price, (mark + tick - 1) / tick * tick)
    }
  }
}

extension TriggerRecord {
  /// The one order that an entry places. Without a limit of the trader's own it does not rest.
  var firedOrder: PlaceOrder { isMarket ? immediateOrder : order }

  /// The kind of order that an exit sends. The trigger's time in force says only how long the trigger lasts. The account's
  /// own orders give way, or one of them could block the exit for ever (REDUCE-2).
  var immediateOrder: PlaceOrder {
    var immediate = order
    immediate.timeInForce = .ioc
    immediate.goodTill = 0
    immediate.selfTrade = .cancelMaker
    immediate.postOnly = false
    immediate.slides = false
    immediate.display = 0
    return immediate
  }
}

extension MarketState {
  /// The price of one contract that a trigger watches. Nil before the first price.
  func referencePrice(of number: InstrumentIndex, _ source: TriggerSource) -> Price? {
    switch source {
    case .mark:
      return marks[number].price
    case .index:
      let index = marks.index(under: number)
      return index > 0 ? index : nil
    }
  }
}
