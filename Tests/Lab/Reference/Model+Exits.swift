// Orders that come before their account's resting ones (REDUCE-1), and the market stops of version 6.

import Clearing
import Primitives

extension Trigger {
  /// The order that it sends.
  var sent: PlaceOrder {
    var sent = order
    if isMarket { (sent.timeInForce, sent.goodTill, sent.selfTrade) = (.ioc, 0, .cancelMaker) }
    return sent
  }
}

extension Model {
  // MARK: REDUCE-1

  /// The whole lots of the account's position that the order's side closes.
  func closable(_ order: PlaceOrder, by account: AccountID) -> Quantity {
    let held = state.position(account, order.instrument).quantity
    let lot = state.instruments[order.instrument]?.lot ?? 1
    return max(0, order.side == .buy ? -held : held) / lot * lot
  }

  func isExit(_ order: PlaceOrder, by account: AccountID, isFired: Bool) -> Bool {
    guard order.reduceOnly, !order.postOnly, closable(order, by: account) > 0 else { return false }
    if isFired || order.timeInForce == .ioc || order.timeInForce == .fok { return true }
    guard let best = state.best(order.instrument, against: order.side) else { return false }
    return order.side == .buy ? order.price >= best.price : order.price <= best.price
  }

  /// Whether the positions alone have their initial margin, before the exit and after all of it.
  func isCoveredWithoutOrders(_ exit: Order) -> Bool {
    var fill = exit
    if edge(exit) > 0 { fill.price = Int64(mark(exit.instrument)) * 1_000 }
    let before = held(by: exit.account)
    var after = cover(before, after: fill).paying(cost(fill))
    if after.collateral != nil {
      var paid = filled(before, fill, fill.remaining)
      paid.cash += Int128(fill.remaining) * feePerLot(fill.instrument.underlying) - cost(fill) - edge(fill)
      after.collateral = cover(paid).collateral
    }
    let gain = max(0, openGain(exit.account))
    guard gain == 0 || min(cover(before).equity, after.equity) >= gain else { return false }
    return [cover(before), after].allSatisfy {
      $0.collateral == nil ? $0.equity - gain >= $0.initial + $0.raise : $0.uncovered == 0
    }
  }

  /// The resting orders lose what the exit has taken of the position, as far as they had counted on it.
  mutating func makeWay(for exit: inout Placed, as role: Party.Role, replacing replaced: Quantity, alternative: OrderID)
  {
    let own = exit.order
    let taken = exit.filled + (exit.rests ? own.remaining : 0)
    guard taken > 0 else { return }
    var owed = min(taken - replaced, -stillClosable(own.side, own.instrument, portfolio(own.account)))
    let rivals = state.ordersOf(own.account)
      .filter { $0.instrument == own.instrument && $0.side == own.side && $0.id != own.id }
      .sorted { $0.id > $1.id }
    func rank(_ place: Int) -> (Int, Int, Price, Int) {
      let order = rivals[place]
      return (
        place / 64, order.id == alternative ? -1 : order.reduceOnly ? 0 : 1,
        own.side == .buy ? order.price : -order.price, place
      )
    }
    for place in rivals.indices.sorted(by: { rank($0) < rank($1) }) where owed > 0 {
      let order = rivals[place]
      let hasAlternative = state.triggers.values.contains { $0.parent == order.id && $0.kind == .oneCancelsOther }
      let lots = exit.rests && hasAlternative ? order.remaining : min(owed, order.remaining)
      owed -= lots
      if lots < order.remaining {
        shrink(order, to: order.remaining - lots)
      } else {
        remove(order, .reduceOnly)
        exit.displaced.append((order, .notReducing))
      }
    }
    guard role == .covered, !isCovered(own.account) else { return }
    for order in state.ordersOf(own.account).sorted(by: { $0.id < $1.id }) where order.id != own.id {
      remove(order, .margin)
      exit.displaced.append((order, .insufficientMargin))
    }
  }

  // MARK: Market stops before version 7

  /// A market stop has fired, and has a position to close.
  mutating func start(_ id: OrderID, _ trigger: Trigger) {
    var stop = trigger
    (stop.fired, stop.partner, stop.parent) = (state.timestamp, 0, 0)
    let position = closable(stop.order, by: stop.account)
    if stop.order.reduceOnly || stop.order.quantity <= position {
      (stop.order.reduceOnly, stop.order.quantity) = (true, min(stop.order.quantity, position))
    }
    let left = stop.order.quantity - sweep(id, stop)
    (stop.order.reduceOnly, stop.order.quantity) = (true, min(left, closable(stop.order, by: stop.account)))
    if stop.order.quantity > 0 { return keep(id, stop) }
    guard left > 0 else { return }
    state.emit(
      .orderCancelled(id, account: stop.account, instrument: stop.order.instrument, remaining: left, .timeInForce))
  }

  /// The fired stops that can trade, or have nothing left to close. (The generator never has a thousand of them.)
  func readyStops() -> [OrderID] {
    state.triggers.filter { _, stop in
      let instrument = stop.order.instrument
      guard stop.fired != nil, hasFiringPrice(instrument), !isHalted(instrument.underlying),
        state.instruments[instrument]?.state.isTrading == true
      else { return false }
      return closable(stop.order, by: stop.account) == 0 || canFire(stop) && nextPrice(for: stop) != nil
    }.keys.sorted()
  }

  mutating func retry(_ id: OrderID) {
    guard var stop = state.triggers[id] else { return }
    stop.order.quantity = min(stop.order.quantity, closable(stop.order, by: stop.account))
    guard stop.order.quantity > 0 else { return drop(id, .reduceOnly) }
    let traded = sweep(id, stop)
    guard traded > 0 else { return }
    stop.order.quantity -= traded
    if stop.order.quantity > 0 { keep(id, stop) } else { state.triggers[id] = nil }
  }

  private mutating func keep(_ id: OrderID, _ stop: Trigger) {
    state.triggers[id] = stop
    state.emit(
      .triggerRetrying(id, account: stop.account, instrument: stop.order.instrument, remaining: stop.order.quantity))
  }

  /// One order for each price, from the best. Returns the lots that have traded. (The generator has no 500 fills.)
  private mutating func sweep(_ id: OrderID, _ stop: Trigger) -> Quantity {
    var traded: Quantity = 0
    var tried: Set<Price> = []
    while traded < stop.order.quantity, let price = nextPrice(for: stop), tried.insert(price).inserted {
      var order = stop.sent
      (order.price, order.quantity) = (price, stop.order.quantity - traded)
      let saved = state
      do throws(Rejection) {
        traded += try submit(order, id: id, stop.account, placed: stop.placed, path: .firedTrigger, keepsRest: true)
          .filled
      } catch {
        state = saved
        break
      }
    }
    return traded
  }

  /// The best price of the book, if it is within 1 % of a future's mark or 5 % of an option's. That grows by as much every
  /// five seconds, four times.
  private func nextPrice(for stop: Trigger) -> Price? {
    let id = stop.order.instrument
    guard let price = state.best(id, against: stop.order.side)?.price, let fired = stop.fired else { return nil }
    let widenings = (1...4).count { state.timestamp - fired >= Int64($0) * 5 * Self.second }
    let percent = Int128((id.kind == .future ? 1 : 5) * (1 + widenings))
    let loss = (stop.order.side == .buy ? 1 : -1) * (Int128(price) - mark(id) * 1_000)
    return loss <= state.instruments[id]?.tick ?? 0 || loss * 100 <= mark(id) * 1_000 * percent ? price : nil
  }
}
