// Triggers and linked orders: rules TRIG-1 to TRIG-7.

import Clearing
import Primitives

extension Model {
  // MARK: Place

  mutating func placeTrigger(_ trigger: TriggerOrder, _ place: UInt16, _ account: AccountID) throws(Rejection) {
    try check(trigger, account, beside: 0)
    guard let price = watched(trigger.order.instrument, trigger.source),
      !isReached(trigger.condition, trigger.level, price)
    else { throw Rejection(.wouldTrigger) }
    add([trigger], account, place)
  }

  /// TRIG-6 and TRIG-7.
  mutating func placeLinked(_ linked: LinkedOrders, _ place: UInt16, _ account: AccountID) throws(Rejection) {
    let isGuarded = linked.kind == .oneTriggersOther
    var triggers = linked.triggers
    for place in triggers.indices where isGuarded && state.hasExitRules { triggers[place].order.reduceOnly = true }
    let orders = triggers.map(\.order) + [linked.order].compactMap { $0 }
    guard Set(orders.map(\.instrument)).count == 1, Set(orders.map(\.quantity)).count == 1, orders.count >= 2,
      triggers.count <= 2, !isGuarded || linked.order != nil, isGuarded || orders.count == 2
    else { throw Rejection(.badTrigger) }
    if let order = linked.order {
      let mayStay = [.gtc, .gtt, .gth].contains(order.timeInForce)
      guard triggers.allSatisfy({ ($0.order.side == order.side) != isGuarded }), mayStay || isGuarded else {
        throw Rejection(.badTrigger)
      }
    }
    let clients = orders.compactMap(\.clientID)
    guard Set(clients).count == clients.count else { throw Rejection(.duplicateClientId) }
    for trigger in triggers {
      try check(trigger, account, beside: triggers.count - 1)
      guard let price = watched(trigger.order.instrument, trigger.source) else { throw Rejection(.noMark) }
      if !isGuarded, isReached(trigger.condition, trigger.level, price) { throw Rejection(.wouldTrigger) }
    }
    guard let order = linked.order else { return add(triggers, account, place) }
    let placed = try self.place(order, place, account, path: .linkedOrder)
    var lots = isGuarded ? placed.filled : placed.order.remaining
    if isGuarded, state.hasExitRules { lots = min(lots, closable(triggers[0].order, by: account)) }
    // What is over before it began leaves nothing to cancel, or to guard.
    guard placed.rests || lots > 0 else { return }
    add(triggers, account, place, lots: lots, parent: placed.rests ? placed.order.id : 0, linked.kind)
    for id in self.triggers(of: placed.order.id) { announce(id) }
  }

  /// TRIG-2. The order's state, price and risk are looked at when it is placed.
  private func check(_ trigger: TriggerOrder, _ account: AccountID, beside others: Int) throws(Rejection) {
    let order = trigger.order
    guard let instrument = state.instruments[order.instrument] else { throw Rejection(.unknownInstrument) }
    guard !instrument.state.isOver else { throw Rejection(.instrumentNotOpen) }
    guard state.combos[order.instrument] == nil, order.timeInForce != .auctionOnly,
      (1...Self.maxPrice).contains(trigger.level)
    else { throw Rejection(.badTrigger) }
    try requireMayHold(order.instrument, account)
    let isImmediate = trigger.isMarket || state.hasExitRules && order.reduceOnly
    if isImmediate, order.timeInForce == .fok || order.postOnly || order.display != 0 {
      throw Rejection(.badTrigger)
    }
    guard (1...Self.maxPrice).contains(order.price), order.price % instrument.tick == 0 else {
      throw Rejection(.badPrice)
    }
    try checkQuantity(order, instrument)
    if isOver(order.timeInForce, order.goodTill) { throw Rejection(.badTime) }
    if let client = order.clientID, isTaken(client, account) { throw Rejection(.duplicateClientId) }
    let own = state.triggers.values.count { owner($0.account) == owner(account) }
    guard own + others < 256 else { throw Rejection(.limitReached) }
    guard watched(order.instrument, trigger.source) != nil else { throw Rejection(.noMark) }
  }

  /// Two of them cancel each other.
  private mutating func add(
    _ triggers: [TriggerOrder], _ account: AccountID, _ place: UInt16, lots: Quantity? = nil, parent: OrderID = 0,
    _ kind: LinkKind = .oneCancelsOther
  ) {
    let first = state.nextOrder
    for (number, trigger) in triggers.enumerated() {
      let id = first + UInt64(number)
      var entry = Trigger(
        account: account, order: trigger.order, source: trigger.source, condition: trigger.condition,
        level: trigger.level, placed: placingTime(of: trigger.order), parent: parent, kind: kind,
        isMarket: trigger.isMarket)
      entry.order.quantity = lots ?? entry.order.quantity
      if triggers.count == 2 { entry.partner = first + UInt64(1 - number) }
      state.triggers[id] = entry
      state.nextOrder += 1
      take(trigger.order.clientID, by: id, account)
      report(id, entry, .waiting, place)
    }
  }

  mutating func report(_ id: OrderID, _ trigger: Trigger, _ now: OrderOutcomeState, _ place: UInt16) {
    let order = trigger.order
    state.outcome.orders.append(
      OrderOutcome(
        action: place, id: id, clientID: order.clientID, instrument: order.instrument, filled: 0,
        remaining: order.quantity, state: now, error: nil))
  }

  /// The mark of the instrument, or the index; nil before the first.
  func watched(_ id: InstrumentID, _ source: TriggerSource) -> Price? {
    if source == .mark { return state.values[id].map { $0.mark * 1_000 } }
    let index = index(underlying(id))
    return index > 0 ? index : nil
  }

  func isReached(_ condition: TriggerCondition, _ level: Price, _ price: Price) -> Bool {
    condition == .atOrAbove ? price >= level : price <= level
  }

  // MARK: Drop

  /// Those that hang on an order.
  func triggers(of order: OrderID) -> [OrderID] {
    state.triggers.filter { $0.value.parent == order && order != 0 }.keys.sorted()
  }

  mutating func drop(_ id: OrderID, _ reason: CancelReason) {
    guard let trigger = state.triggers[id] else { return }
    forget(id)
    state.emit(.triggerCancelled(id, account: trigger.account, instrument: trigger.order.instrument, reason))
  }

  mutating func forget(_ id: OrderID) {
    guard let trigger = state.triggers.removeValue(forKey: id) else { return }
    state.triggers[trigger.partner]?.partner = 0
  }

  mutating func dropTriggers(_ reason: CancelReason, where isMeant: (Trigger) -> Bool) {
    for id in state.triggers.filter({ isMeant($0.value) }).keys.sorted() { drop(id, reason) }
  }

  /// An order in the book traded: what cancels it does that no more, and what guards it has more to guard.
  mutating func followFill(_ order: OrderID, _ lots: Quantity) {
    for id in triggers(of: order) {
      guard let trigger = state.triggers[id] else { continue }
      guard trigger.kind == .oneTriggersOther else {
        shrinkTrigger(id, by: lots)
        continue
      }
      // What closes an opposite position needs no guard.
      var entry = trigger.order
      entry.side = entry.side.opposite
      let closed = state.hasExitRules ? closable(entry, by: trigger.account) : 0
      state.triggers[id]?.order.quantity += max(0, lots - closed)
      announce(id)
    }
    if state.orders[order] == nil { unlink(order) }
  }

  /// An order is no longer in the book: its triggers stand by themselves, but for those that guard nothing.
  mutating func unlink(_ order: OrderID) {
    for id in triggers(of: order) {
      state.triggers[id]?.parent = 0
      if state.triggers[id]?.order.quantity == 0 { drop(id, .linked) } else { announce(id) }
    }
  }

  // MARK: Fire

  /// TRIG-4 before version 7. (The generator never has a thousand due at once.)
  mutating func fireTriggers(hasNewRounds: Bool) {
    guard !state.hasExitRules else { return fireAndAttempt(hasNewRounds: hasNewRounds) }
    let retries = hasNewRounds ? readyStops() : []
    var due: [(id: OrderID, price: Price)] = []
    for (id, trigger) in state.triggers.sorted(by: { $0.key < $1.key }) where canFire(trigger) {
      let instrument = trigger.order.instrument
      guard trigger.fired == nil, hasFiringPrice(instrument), let price = watched(instrument, trigger.source),
        isReached(trigger.condition, trigger.level, price)
      else { continue }
      due.append((id, price))
    }
    for (id, price) in due {
      // What fired before can have taken it along, or closed the instrument.
      guard let trigger = state.triggers[id], canFire(trigger) else { continue }
      fire(id, trigger, price)
    }
    for id in retries { retry(id) }
  }

  func hasFiringPrice(_ instrument: InstrumentID) -> Bool {
    guard let age = priceAge(instrument), mayChangeHands(instrument) else { return false }
    return age <= 3 * Self.second && state.graces[underlying(instrument)] ?? .min <= state.timestamp
  }

  func canFire(_ trigger: Trigger) -> Bool {
    trigger.order.quantity > 0 && state.instruments[trigger.order.instrument]?.state.takes(trigger.sent) == true
      && !isHalted(trigger.order.instrument.underlying)
  }

  private mutating func fire(_ id: OrderID, _ trigger: Trigger, _ price: Price) {
    let (account, instrument) = (trigger.account, trigger.order.instrument)
    forget(id)
    state.emit(.triggerFired(id, account: account, instrument: instrument, price: price))
    drop(trigger.partner, .linked)
    if let order = state.orders[trigger.parent] { remove(order, .linked) }
    if trigger.isMarket, closable(trigger.order, by: account) > 0 { return start(id, trigger) }
    placeOrder(of: id, trigger)
  }

  /// TRIG-5.
  mutating func placeOrder(of id: OrderID, _ trigger: Trigger) {
    let (account, instrument) = (trigger.account, trigger.order.instrument)
    let saved = state
    do throws(Rejection) {
      var order = trigger.sent
      if order.reduceOnly, !isExit(order, by: account, isFired: true) {
        order.quantity = min(order.quantity, stillClosable(order.side, instrument, portfolio(account)))
        guard order.quantity > 0 else { throw Rejection(.notReducing) }
      }
      order.quantity -= order.quantity % (state.instruments[instrument]?.lot ?? 1)
      if order.display >= order.quantity { order.display = 0 }
      _ = try submit(order, id: id, account, placed: trigger.placed, path: .firedTrigger)
    } catch {
      state = saved
      state.emit(.triggerRejected(id, account: account, instrument: instrument, error.code))
    }
  }
}
