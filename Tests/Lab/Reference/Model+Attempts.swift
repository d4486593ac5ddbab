// Stops and take-profits that guard a position: rules REDUCE-2 to REDUCE-6, TRIG-4 and TRIG-5.

import Clearing
import Primitives

/// A position that has reached zero or changed side, named by the side of the orders that closed it.
struct ClosedPosition {
  var account: AccountID
  var instrument: InstrumentID
  var side: Side
}

extension Trigger {
  var isTakeProfit: Bool {
    let isInverted = source == .index && order.instrument.kind == .put
    let isAbove = condition == .atOrAbove
    return order.side == .sell ? isAbove != isInverted : isAbove == isInverted
  }

  /// The order of an attempt.
  var immediate: PlaceOrder {
    var sent = order
    (sent.timeInForce, sent.goodTill, sent.selfTrade) = (.ioc, 0, .cancelMaker)
    (sent.postOnly, sent.slides, sent.display) = (false, false, 0)
    return sent
  }

  /// Whether it is looked at only after a round of prices.
  var lingers: Bool { isTakeProfit || refusals > 0 }

  mutating func pause(at time: Timestamp) {
    refusals = min(6, refusals + 1)
    pausedUntil = time + [1, 2, 4, 8, 16, 32][refusals - 1] * Model.second
  }

  var suitsExit: Bool { order.timeInForce != .fok && !order.postOnly && order.display == 0 }
}

extension Model {
  // MARK: TRIG-4

  /// Stops and entries fire first. Then come the attempts that were possible before any of them traded. (The generator never
  /// has a thousand at once.)
  mutating func fireAndAttempt(hasNewRounds: Bool) {
    var due: [OrderID] = []
    var ready: [OrderID] = []
    for (id, trigger) in state.triggers.sorted(by: { $0.key < $1.key }) where mayAct(trigger) {
      let makesAttempts = trigger.fired != nil || trigger.isTakeProfit && closesPosition(trigger)
      if !makesAttempts {
        if hasNewRounds || !trigger.lingers, isAccepted(trigger) { due.append(id) }
      } else if hasNewRounds, trigger.pausedUntil <= state.timestamp, acceptablePrice(for: trigger) != nil {
        ready.append(id)
      }
    }
    let attempts = inTurn(ready)
    for id in due {
      fireStopOrEntry(id)
      endExitsOfClosedPositions()
    }
    for id in attempts {
      attemptAfterRound(id)
      endExitsOfClosedPositions()
    }
  }

  /// It has a quantity and good prices, and has fired or reached its level.
  private func mayAct(_ trigger: Trigger) -> Bool {
    let id = trigger.order.instrument
    guard trigger.order.quantity > 0, hasFiringPrice(id), !isHalted(id.underlying),
      state.instruments[id]?.state.isTrading == true, let price = watched(id, trigger.source)
    else { return false }
    return trigger.fired != nil || isReached(trigger.condition, trigger.level, price)
  }

  private func closesPosition(_ trigger: Trigger) -> Bool {
    (trigger.order.reduceOnly || trigger.suitsExit) && closable(trigger.order, by: trigger.account) > 0
  }

  /// TRIG-5: it has nothing to close, but an order of its account would open the position.
  func awaitsPosition(_ trigger: Trigger) -> Bool {
    let order = trigger.order
    return order.reduceOnly && closable(order, by: trigger.account) == 0
      && state.ordersOf(trigger.account).contains { $0.instrument == order.instrument && $0.side != order.side }
  }

  private func isAccepted(_ trigger: Trigger) -> Bool {
    if trigger.lingers, awaitsPosition(trigger) { return false }
    let order = closesPosition(trigger) ? trigger.immediate : trigger.sent
    return order.quantity > 0 && state.instruments[order.instrument]?.state.takes(order) == true
  }

  /// Those that were refused last time go last, in a cycle that starts at another place in each second.
  private func inTurn(_ ids: [OrderID]) -> [OrderID] {
    let fraction = UInt64(state.timestamp / Self.second) &* 0x9E37_79B9_7F4A_7C15
    let start = Int((Int128(fraction) * Int128(ids.count)) >> 64)
    let cycle = ids[start...] + ids[..<start]
    return ids.filter { state.triggers[$0]?.refusals == 0 } + cycle.filter { state.triggers[$0]?.refusals != 0 }
  }

  private mutating func emitFiring(_ id: OrderID, _ trigger: Trigger) {
    let instrument = trigger.order.instrument
    let price = watched(instrument, trigger.source) ?? trigger.level
    state.emit(.triggerFired(id, account: trigger.account, instrument: instrument, price: price))
  }

  private mutating func fireStopOrEntry(_ id: OrderID) {
    guard let trigger = state.triggers[id], isAccepted(trigger) else { return }
    if awaitsPosition(trigger) {
      let time = state.timestamp
      state.triggers[id]?.pause(at: time)
      return
    }
    if closesPosition(trigger) {
      guard !trigger.isTakeProfit else { return }
      if trigger.kind == .oneTriggersOther, let entry = state.orders[trigger.parent] { remove(entry, .linked) }
      emitFiring(id, trigger)
      attempt(id)
      return announceRetry(id)
    }
    emitFiring(id, trigger)
    forget(id)
    guard !trigger.order.reduceOnly else {
      return state.emit(
        .triggerRejected(id, account: trigger.account, instrument: trigger.order.instrument, .notReducing))
    }
    if state.triggers[trigger.partner]?.order.reduceOnly == false { drop(trigger.partner, .linked) }
    if let order = state.orders[trigger.parent] { remove(order, .linked) }
    placeOrder(of: id, trigger)
  }

  /// TRIG-5: the limit, or the mark on the tick if that is better for the order.
  func restingPrice(ofTriggered order: Order) -> Price {
    guard state.hasExitRules, let tick = state.instruments[order.instrument]?.tick else { return order.price }
    let mark = Price(mark(order.instrument)) * 1_000
    let below = mark - mark % tick
    return order.side == .buy
      ? min(order.price, max(tick, below)) : max(order.price, below == mark ? mark : below + tick)
  }

  // MARK: REDUCE-2

  private mutating func attemptAfterRound(_ id: OrderID) {
    guard let exit = state.triggers[id], closesPosition(exit) else { return }
    if exit.isTakeProfit { emitFiring(id, exit) }
    let count = state.events.count
    attempt(id)
    let hasActed = state.events.count > count
    let hasNewTerms = state.triggers[id]?.order != exit.order
    guard exit.isTakeProfit else {
      if hasNewTerms { announceRetry(id) }
      return
    }
    if !hasActed {
      // An attempt that does nothing does not count as a firing.
      state.events.removeLast()
      state.nextEvent -= 1
    }
    if hasActed || hasNewTerms { announce(id) }
  }

  private mutating func attempt(_ id: OrderID) {
    // Its linked order may shrink or go meanwhile, which must not change the exit.
    guard var exit = state.triggers.removeValue(forKey: id) else { return }
    if exit.order.quantity <= closable(exit.order, by: exit.account) {
      exit.order.reduceOnly = true
    }
    let mayReverse = !exit.order.reduceOnly
    let offered = state.orders[exit.parent]?.remaining ?? 0
    let (traded, isRefused) = sendOrders(id, exit)
    let left = exit.order.quantity - traded
    let position = closable(exit.order, by: exit.account)

    exit.filled += traded
    if traded > 0 {
      (exit.refusals, exit.pausedUntil) = (0, 0)
    } else if isRefused {
      exit.pause(at: state.timestamp)
    }
    if state.orders[exit.parent] == nil { exit.parent = 0 }
    exit.order.reduceOnly = true
    exit.order.quantity = min(left, position)
    if !exit.isTakeProfit { exit.fired = exit.fired ?? state.timestamp }

    state.triggers[id] = exit
    if left == 0 || position == 0 { forget(id) }
    if position == 0, mayReverse, left > 0 {
      state.emit(
        .orderCancelled(id, account: exit.account, instrument: exit.order.instrument, remaining: left, .timeInForce))
    }
    if position == 0 || traded > 0 { shrinkPartners(of: exit, by: position == 0 ? .max : traded, offered: offered) }
  }

  /// One order for each acceptable price, until one leaves its price in the book. (The generator has no 500 fills.)
  private mutating func sendOrders(_ id: OrderID, _ exit: Trigger) -> (traded: Quantity, isRefused: Bool) {
    var order = exit.immediate
    let wanted = order.reduceOnly ? min(order.quantity, closable(order, by: exit.account)) : order.quantity
    var traded: Quantity = 0
    while traded < wanted, let price = acceptablePrice(for: exit) {
      (order.price, order.quantity) = (price, wanted - traded)
      let saved = state
      do throws(Rejection) {
        traded += try submit(
          order, id: id, exit.account, placed: exit.placed, path: .firedTrigger, keepsRest: true,
          alternative: exit.parent
        ).filled
      } catch {
        state = saved
      }
      if state.best(order.instrument, against: order.side)?.price == price { return (traded, true) }
    }
    return (traded, false)
  }

  // MARK: REDUCE-3, REDUCE-4

  /// The best price of the book, if the exit may trade there.
  private func acceptablePrice(for exit: Trigger) -> Price? {
    let (id, side) = (exit.order.instrument, exit.order.side)
    guard let instrument = state.instruments[id], instrument.state.takes(exit.immediate),
      let price = state.best(id, against: side)?.price
    else { return nil }
    if let band = band(id), side == .buy ? price > band.high : price < band.low { return nil }

    let mark = Price(mark(id)) * 1_000
    func isWithin(steps: Int, of reference: Price) -> Bool {
      let loss = Int128(side == .buy ? price - reference : reference - price)
      return loss <= instrument.tick || loss * 100 <= Int128(reference) * Int128(steps) * (id.kind == .future ? 1 : 5)
    }
    let isInLimit = side == .buy ? price <= exit.order.price : price >= exit.order.price
    let hasNoLevel = exit.isTakeProfit && exit.source == .index && id.kind != .future
    guard isInLimit || exit.isMarket && !hasNoLevel else { return nil }
    if exit.isTakeProfit {
      let level = exit.source == .mark ? exit.level : exit.level + mark - index(underlying(id))
      return isWithin(steps: 5, of: mark) && (hasNoLevel || isWithin(steps: 1, of: level)) ? price : nil
    }
    guard let fired = exit.fired else { return !exit.isMarket || isWithin(steps: 1, of: mark) ? price : nil }
    let widenings = (1...4).count { state.timestamp - fired >= Int64($0) * 5 * Self.second }
    return isWithin(steps: 1 + widenings, of: mark) ? price : nil
  }

  // MARK: REDUCE-5

  /// `offered` is what the linked order had open before the attempt.
  private mutating func shrinkPartners(of exit: Trigger, by lots: Quantity, offered: Quantity) {
    shrinkTrigger(exit.partner, by: lots)
    guard let order = state.orders[exit.parent] else { return }
    if exit.kind == .oneTriggersOther || lots >= offered {
      remove(order, .linked)
    } else if offered - lots < order.remaining {
      shrink(order, to: offered - lots)
    }
  }

  // MARK: REDUCE-6

  /// The account has just taken these signed lots.
  mutating func noteMove(of lots: Quantity, _ id: InstrumentID, to account: AccountID) {
    let now = state.position(account, id).quantity
    let before = now - lots
    guard state.hasExitRules, before > 0 && now <= 0 || before < 0 && now >= 0 else { return }
    state.closedPositions.append(ClosedPosition(account: account, instrument: id, side: before > 0 ? .sell : .buy))
  }

  mutating func endExitsOfClosedPositions() {
    let inOrder = state.closedPositions.sorted {
      ($0.account, $0.instrument, $0.side.sign) < ($1.account, $1.instrument, $1.side.sign)
    }
    for closed in inOrder { endExits(of: closed) }
    state.closedPositions = []
  }

  private mutating func endExits(of closed: ClosedPosition) {
    let held = state.position(closed.account, closed.instrument).quantity
    guard closed.side == .sell ? held <= 0 : held >= 0 else { return }
    var orders = state.ordersOf(closed.account)
      .filter { $0.reduceOnly && $0.instrument == closed.instrument && $0.side == closed.side }.map(\.id)
    for (id, exit) in state.triggers.sorted(by: { $0.key < $1.key }) where exit.account == closed.account {
      let order = exit.order
      guard order.reduceOnly, order.instrument == closed.instrument, order.side == closed.side, order.quantity > 0
      else { continue }
      if exit.parent != 0, exit.kind == .oneTriggersOther {
        state.triggers[id]?.order.quantity = 0
        announce(id)
      } else {
        orders.append(exit.parent)
        drop(id, .reduceOnly)
      }
    }
    for id in orders.sorted() {
      if let order = state.orders[id] { remove(order, .reduceOnly) }
    }
  }

  /// TRIG-3: what would close a position stays, as reduce-only.
  mutating func keepOnlyExits(among ids: [OrderID], _ reason: CancelReason) {
    for id in ids.sorted() {
      guard let trigger = state.triggers[id], !trigger.order.reduceOnly else { continue }
      if closable(trigger.order, by: trigger.account) > 0 {
        state.triggers[id]?.order.reduceOnly = true
        announce(id)
      } else {
        drop(id, reason)
      }
    }
  }
}
