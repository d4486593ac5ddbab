// Placing and dropping triggers (TRIG-1 to TRIG-3, TRIG-6, TRIG-7). What a trigger will place is no order yet: it costs
// no margin, stands in no book and counts for no limit but its own.

import Ledger
import Primitives

extension ClearingHouse {
  // MARK: Place

  mutating func placeTrigger(_ trigger: TriggerOrder, at place: UInt16, account: AccountIndex) throws(Rejection) {
    try checkTrigger(trigger, account, mayBeMet: false)
    addTrigger(TriggerRecord(trigger, account: portfolios[account].id, placed: totals.timestamp), at: place)
  }

  /// TRIG-6, TRIG-7. All parts or none.
  mutating func placeLinked(_ linked: LinkedOrders, at place: UInt16, account: AccountIndex) throws(Rejection) {
    guard linked.isWellFormed else { throw Rejection(.badTrigger) }
    let clients = linked.triggers.compactMap(\.order.clientID) + [linked.order?.clientID].compactMap { $0 }
    guard Set(clients).count == clients.count else { throw Rejection(.duplicateClientId) }
    for trigger in linked.triggers {
      try checkTrigger(trigger, account, mayBeMet: linked.kind == .oneTriggersOther, beside: linked.triggers.count - 1)
    }
    guard let order = linked.order else {
      addPair(linked.triggers, at: place, account: account)
      return
    }
    let taker = try self.place(order, at: place, account: account)
    let filled = order.quantity - taker.remaining - taker.decremented
    let lots = linked.kind == .oneCancelsOther ? taker.remaining : filled
    // What is over before it began leaves nothing to cancel or to guard.
    guard taker.rests || lots > 0 else { return }
    let ids = addPair(linked.triggers, lots: lots, parent: taker.rests ? taker.id : 0, at: place, account: account)
    if taker.rests { tables.links.put(LinkRecord(kind: linked.kind, triggers: ids), for: OrderKey(taker.id)) }
  }

  @discardableResult private mutating func addPair(
    _ triggers: [TriggerOrder], lots: Quantity? = nil, parent: OrderID = 0, at place: UInt16, account: AccountIndex
  ) -> [OrderID] {
    let ids = triggers.indices.map { totals.nextOrder &+ UInt64($0) }
    for (number, trigger) in triggers.enumerated() {
      var record = TriggerRecord(trigger, account: portfolios[account].id, placed: totals.timestamp)
      record.order.quantity = lots ?? record.order.quantity
      record.parent = parent
      record.partner = ids.first { $0 != ids[number] } ?? 0
      addTrigger(record, at: place)
    }
    return ids
  }

  /// What the order's state, price and risk do not decide; they are looked at when it is placed.
  private func checkTrigger(
    _ trigger: TriggerOrder, _ account: AccountIndex, mayBeMet: Bool, beside others: Int = 0
  ) throws(Rejection) {
    let order = trigger.order
    guard let number = marks.numbers[order.instrument], let record = tables.instruments[order.instrument]
    else { throw Rejection(.unknownInstrument) }
    guard !record.state.hasExpired else { throw Rejection(.instrumentNotOpen) }
    guard !order.instrument.isCombo, order.timeInForce != .auctionOnly, (1...Limits.maxPrice).contains(trigger.level)
    else { throw Rejection(.badTrigger) }
    guard order.price > 0, order.price <= Limits.maxPrice, order.price.isMultiple(of: record.tick) else {
      throw Rejection(.badPrice)
    }
    guard order.quantity > 0, order.quantity <= Limits.maxOrderQuantity, order.quantity.isMultiple(of: record.lot)
    else { throw Rejection(.badQuantity) }
    try checkDisplay(order, lot: record.lot)
    guard !isOver(order.timeInForce, order.goodTill) else { throw Rejection(.badTime) }
    try checkClientID(of: order, account)
    let owner = portfolios[account].owner
    guard live.triggerPlaces.count(owner) + others < Limits.maxTriggersOfAccount,
      live.triggers.count + others < Limits.maxTriggers
        // Each of them takes one, and then the owner has one more.
        || live.triggerPlaces.giver(to: owner, wanting: 1 + 2 * others) != nil
    else { throw Rejection(.limitReached) }
    // TRIG-2: one that would fire at once is most likely a slip.
    guard let price = triggerPrice(number, trigger.source) else { throw Rejection(.noMark) }
    guard mayBeMet || !trigger.condition.isMet(by: price, level: trigger.level) else { throw Rejection(.wouldTrigger) }
  }

  private mutating func addTrigger(_ record: TriggerRecord, at place: UInt16) {
    if live.triggers.count >= Limits.maxTriggers, let account = portfolios.find(record.account),
      let giver = live.triggerPlaces.giver(to: portfolios[account].owner)
    {
      dropYoungestTrigger(of: giver)
    }
    let id = totals.nextOrder
    totals.nextOrder &+= 1
    tables.triggers.put(record, for: OrderKey(id))
    indexTrigger(id, record)
    live.ends.insert(id, record.order.timeInForce, record.order.goodTill)
    if let client = record.order.clientID, let account = portfolios.find(record.account) {
      live.commands.use(.order(client, id), by: account)
    }
    report(record, id, .waiting, at: place)
  }

  /// Rule 30: the youngest of all accounts of an owner.
  private mutating func dropYoungestTrigger(of owner: AccountIndex) {
    let id = portfolios[owner].id
    let accounts = [id] + subAccounts(of: id).map { AccountID(subAccount: $0, of: id) }
    if let youngest = accounts.compactMap({ live.triggers.owned[$0]?.max() }).max(),
      let record = tables.triggers[OrderKey(youngest)]
    {
      cancelTrigger(youngest, record, .limit)
    }
  }

  mutating func indexTrigger(_ id: OrderID, _ record: TriggerRecord) {
    live.triggers.insert(id, record)
    countTrigger(1, of: record.account)
  }

  mutating func unindexTrigger(_ id: OrderID, _ record: TriggerRecord) {
    live.triggers.remove(id, record)
    countTrigger(-1, of: record.account)
  }

  private mutating func countTrigger(_ change: Int, of id: AccountID) {
    guard let account = portfolios.find(id) else { return }
    live.triggerPlaces.change(portfolios[account].owner, by: change)
  }

  /// What the trigger watches, per contract; nil before the first price.
  func triggerPrice(_ number: InstrumentIndex, _ source: TriggerSource) -> Price? {
    switch source {
    case .mark: marks[number].price
    case .index: marks.index(under: number) > 0 ? marks.index(under: number) : nil
    }
  }

  // MARK: Drop

  /// A trigger goes without firing; what it was linked to stays.
  mutating func cancelTrigger(_ id: OrderID, _ record: TriggerRecord, _ reason: CancelReason) {
    removeTrigger(id, record)
    tables.signers.forget(id)
    release(record.order.clientID, of: id, by: record.account, placed: record.placed)
    emit(.triggerCancelled(id, account: record.account, instrument: record.order.instrument, reason))
  }

  /// Takes it out of table, queues and links. Its client id stays taken.
  mutating func removeTrigger(_ id: OrderID, _ record: TriggerRecord) {
    tables.triggers.remove(OrderKey(id))
    unindexTrigger(id, record)
    tables.triggers.update(OrderKey(record.partner)) { $0.partner = 0 }
    guard record.parent != 0, var link = tables.links[OrderKey(record.parent)] else { return }
    link.triggers.removeAll { $0 == id }
    if link.triggers.isEmpty {
      tables.links.remove(OrderKey(record.parent))
    } else {
      tables.links.put(link, for: OrderKey(record.parent))
    }
  }

  /// All triggers of an account that `matches` picks, ascending.
  func triggers(of account: AccountIndex, where matches: (TriggerRecord) -> Bool) -> [OrderID] {
    guard tables.triggers.count > 0 else { return [] }
    return live.triggers.owned[portfolios[account].id, default: []].sorted().filter {
      tables.triggers[OrderKey($0)].map(matches) ?? false
    }
  }

  mutating func cancelTriggers(_ ids: [OrderID], _ reason: CancelReason) {
    for id in ids {
      if let record = tables.triggers[OrderKey(id)] { cancelTrigger(id, record, reason) }
    }
  }

  /// Those that a cancel of many means, beside the orders.
  func triggers(of account: AccountIndex, _ selector: CancelSelector) -> [OrderID] {
    triggers(of: account) { record in
      let id = record.order.instrument
      switch selector {
      case .order, .client, .quotes: return false
      case .instrument(let instrument): return id == instrument
      case .underlying(let underlying): return id.underlying == underlying
      case .expiry(let underlying, let expiry): return id.underlying == underlying && id.expiry == expiry
      case .side(let side): return record.order.side == side
      case .label(let label): return record.order.label == label
      case .all, .triggers: return true
      }
    }
  }

  mutating func report(_ record: TriggerRecord, _ id: OrderID, _ state: OrderOutcomeState, at place: UInt16) {
    transaction.outcome.orders.append(
      OrderOutcome(
        action: place, id: id, clientID: record.order.clientID, instrument: record.order.instrument, filled: 0,
        remaining: record.order.quantity, state: state, error: nil))
  }
}

extension TriggerCondition {
  func isMet(by price: Price, level: Price) -> Bool { self == .atOrAbove ? price >= level : price <= level }
}
