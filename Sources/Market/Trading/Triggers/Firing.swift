// Firing the triggers whose levels have been reached, once in each block (TRIG-4, TRIG-5).
//
// Triggers fire after the block's prices, cancels and post-only orders, and before every order that takes liquidity. A
// cancel in the same block is therefore in time, makers have had their chance to follow the new price, and nobody who
// sees that price can get ahead of a stop that was there before.

import Ledger
public import MarketState
import Primitives

/// A trigger whose level has been reached.
private struct DueTrigger {
  let id: OrderID
  let account: AccountID
  /// The reference price that reached the level.
  let price: Price
}

extension Trading {
  /// Fires the due triggers in the order of their numbers. Those beyond the block's limit wait for the next block.
  /// The market stops that fired earlier then try again, under a limit of their own (REDUCE-2).
  ///
  /// The caller has opened an internal transaction.
  public mutating func fireTriggers(in market: inout MarketState) {
    let due = dueTriggers(in: market)
    let selected = Self.shareTurns(Limits.maxTriggersFired, among: due.map(\.account), in: market).map { due[$0] }
    invariant(selected.count <= Limits.maxTriggersFired, "a block fires too many triggers")
    let retries = stopsToRetry(in: market)
    for trigger in selected { fire(trigger.id, at: trigger.price, in: &market) }
    for id in retries { retryStop(id, in: &market) }
  }

  // MARK: Selection

  /// Every trigger that could fire now, ascending by number.
  private func dueTriggers(in market: MarketState) -> [DueTrigger] {
    var due: [DueTrigger] = []
    for (key, queue) in triggerQueues.queues {
      guard let number = market.marks.numbers[key.instrument], mayFireTriggers(of: number, in: market),
        let price = market.referencePrice(of: number, key.source)
      else { continue }
      for entry in TriggerQueues.reached(queue, key.condition, price) {
        guard let record = tables.triggers[OrderKey(entry.id)], canFire(record) else { continue }
        due.append(DueTrigger(id: entry.id, account: record.account, price: price))
      }
    }
    // Numbers are unique, so the dictionary's arbitrary order does not show in the result.
    due.sort { $0.id < $1.id }
    return due
  }

  /// Gives a block's turns to a queue of triggers, which is given by their accounts. Every owner's first comes before any
  /// owner's second, so that one owner's many triggers cannot keep the others waiting (TRIG-4, REDUCE-2).
  ///
  /// - Returns: The places in the queue that have a turn, ascending.
  static func shareTurns(_ turns: Int, among queue: [AccountID], in market: MarketState) -> [Int] {
    guard queue.count > turns else { return Array(queue.indices) }
    // A trigger's rank is the number of the same owner's triggers ahead of it.
    var ranked = queue.indices.map { (rank: 0, place: $0) }
    var countsByOwner: [AccountIndex: Int] = [:]
    for place in queue.indices {
      guard let account = market.portfolios.find(queue[place]) else { continue }
      let owner = market.portfolios[account].owner
      ranked[place].rank = countsByOwner[owner, default: 0]
      countsByOwner[owner, default: 0] += 1
    }
    ranked.sort { $0 < $1 }
    return ranked.prefix(turns).map(\.place).sorted()
  }

  /// The instrument must take orders, and its prices must be good enough for a liquidation: at most 3 seconds old, and
  /// not within the grace period after an outage (TRIG-4, LIQ-2).
  func mayFireTriggers(of number: InstrumentIndex, in market: MarketState) -> Bool {
    guard record(of: number, in: market).state.takesOrders else { return false }
    let standing = market.priceStanding(of: number)
    return market.permits(.liquidation, standing)
  }

  /// Whether the trigger has a quantity yet, and its instrument's state admits this kind of order.
  func canFire(_ record: TriggerRecord) -> Bool {
    record.order.quantity > 0 && tables.instruments[record.order.instrument]?.state.takes(record.firedOrder) == true
  }

  // MARK: Firing

  private mutating func fire(_ id: OrderID, at price: Price, in market: inout MarketState) {
    // A trigger that fired earlier in this block may have cancelled this one, or stopped trading in its instrument.
    guard let record = tables.triggers[OrderKey(id)], canFire(record),
      let account = market.portfolios.find(record.account), let number = market.marks.numbers[record.order.instrument]
    else { return }
    removeTrigger(id, record, in: market)
    market.emit(.triggerFired(id, account: record.account, instrument: record.order.instrument, price: price))
    cancelAlternatives(to: record, in: &market)
    if keepsTrying(record, at: (account, number), in: market) {
      startMarketStop(id, record, at: (account, number), in: &market)
      return
    }
    do throws(Rejection) {
      try placeFiredOrder(id, record, account, number, in: &market)
    } catch {
      market.emit(.triggerRejected(id, account: record.account, instrument: record.order.instrument, error.code))
      releaseClientID(record.order.clientID, of: id, by: record.account, placed: record.placed, in: &market)
    }
    if !tables.orders.contains(OrderKey(id)) { tables.signers.forget(id) }
  }

  /// Cancels the partner trigger and the parent order. They go first, so that the new order's margin check does not
  /// count them (TRIG-6).
  private mutating func cancelAlternatives(to record: TriggerRecord, in market: inout MarketState) {
    if let partner = tables.triggers[OrderKey(record.partner)] {
      cancelTrigger(record.partner, partner, .linked, in: &market)
    }
    if let parent = tables.orders[OrderKey(record.parent)] {
      cancelOrder(record.parent, parent, .linked, in: &market)
    }
  }

  /// Submits the trigger's order, which is validated like any other (TRIG-5).
  private mutating func placeFiredOrder(
    _ id: OrderID, _ trigger: TriggerRecord, _ account: AccountIndex, _ number: InstrumentIndex,
    in market: inout MarketState
  ) throws(Rejection) {
    var order = trigger.firedOrder
    if order.reduceOnly, !isExit(order, at: (account, number), origin: .trigger, in: market) {
      // The position may have shrunk since the trigger was placed, and the order must not reverse it (INV-10). An exit is
      // cut when it is admitted. Any other order gets what the resting orders leave.
      let closable = market.portfolios.lots(account, number).closable(order.side)
      order.quantity = min(order.quantity, closable)
      guard order.quantity > 0 else { throw Rejection(.notReducing) }
    }
    // Triggers, positions and resting orders are in whole lots unless a stored record is damaged.
    let lot = max(1, record(of: number, in: market).lot)
    order.quantity -= order.quantity % lot
    // An iceberg that has shrunk to its display size is an ordinary order.
    if order.display >= order.quantity { order.display = 0 }

    let taker = try submit(order, id: id, account: account, placed: trigger.placed, origin: .trigger, in: &market)
    if !taker.rests {
      releaseClientID(trigger.order.clientID, of: id, by: trigger.account, placed: trigger.placed, in: &market)
    }
  }
}

extension TriggerRecord {
  /// The order that it places. A market stop's time in force is that of the stop, and its orders are always immediate. The
  /// account's own orders give way to them, or one of those could block the stop for ever (REDUCE-2).
  var firedOrder: PlaceOrder {
    guard isMarket else { return order }
    var immediate = order
    immediate.timeInForce = .ioc
    immediate.goodTill = 0
    immediate.selfTrade = .cancelMaker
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
