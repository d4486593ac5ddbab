// How memory follows the tables. A start-up, a block's rollback and a savepoint's are the same three steps: unload the records in
// a scope, let the tables go back, and load what their slots hold then. So only the tables keep an undo log.

import Governance
public import Ledger
import Primitives

/// The slots in a scope, for each table that is indexed outside `Portfolios`.
private struct Slots {
  let instruments: [Int32], combos: [Int32], history: [Int32], commands: [Int32], orders: [Int32], triggers: [Int32]
  let volatilities: [Int32], leases: [Int32], acceptances: [Int32], withdrawals: [Int32]

  /// The tables are `inout` only so that they are not copied.
  init(_ scope: TableScope, of tables: inout ClearingTables) {
    (instruments, combos) = (tables.instruments.slots(in: scope), tables.combos.slots(in: scope))
    (history, commands) = (tables.history.slots(in: scope), tables.commands.slots(in: scope))
    (orders, triggers) = (tables.orders.slots(in: scope), tables.triggers.slots(in: scope))
    (volatilities, leases) = (tables.volatilities.slots(in: scope), tables.leases.slots(in: scope))
    (acceptances, withdrawals) = (tables.acceptances.slots(in: scope), tables.withdrawals.slots(in: scope))
  }
}

extension ClearingHouse {
  /// Derives everything from the tables. The recent trades are no state, and are lost.
  public mutating func rebuildIndices() { rebuildIndices(reusing: nil) }

  /// `other`: the marks of another engine, which are taken where the prices are the same.
  mutating func rebuildIndices(reusing other: Marks?) {
    let (unstored, touched) = (live.commands.unstored, portfolios.touched.count)
    let accounts = portfolios.unload(.everything)
    (live, orderBooks) = (LiveState(), OrderBooks())
    loadTerms()
    load(Slots(.everything, of: &tables), accounts)
    for (account, command) in unstored { live.commands.use(command, by: account) }
    followQueuedClientIDs(areLoaded: true)
    portfolios.forgetTouches(after: touched)
    refreshMarks(reusing: other)
  }

  /// Takes the newest applied block back and reports the changes that undo it. The work follows what the block changed.
  public mutating func rollbackBlock(into changes: inout [RecordChange]) {
    invariant(!block.isOpen, "a block rolled back while another is open")
    followQueuedClientIDs(areLoaded: false)
    reload(.newestBlock) {
      $0.tables.rollbackBlock(into: &changes)
      $0.loadTerms()
    }
    followQueuedClientIDs(areLoaded: true)
    refreshMarks()
  }

  mutating func reload(_ scope: TableScope, after rollBack: (inout ClearingHouse) -> Void) {
    let slots = Slots(scope, of: &tables)
    let listed = tables.instruments.records(at: slots.instruments)
    for (key, order) in orders(at: slots).reversed() { unindexOrder(key.id, order) }
    for (key, trigger) in tables.triggers.records(at: slots.triggers) { unindexTrigger(key.id, trigger) }
    for (key, _) in tables.history.records(at: slots.history) {
      live.history[key.underlying]?.removeAll { $0 == key.round }
    }
    live.commands.unload(slots.commands, of: &tables)
    countPlaces(slots, by: -1)
    let accounts = portfolios.unload(scope)
    rollBack(&self)
    for (id, _) in listed where !tables.instruments.contains(id) { marks.drop(id) }
    load(slots, accounts)
  }

  /// The totals, rules, terms and rates, which are small enough to be read whole.
  private mutating func loadTerms() {
    if !block.isOpen { totals = tables.totals[SingletonKey()] ?? TotalsRecord() }
    tables.governance.rebuild()
    terms = termsInForce
    refreshRates()
  }

  private mutating func load(_ slots: Slots, _ accounts: Portfolios.Unloaded) {
    let listed = tables.instruments.records(at: slots.instruments).map(\.key)
    for id in listed.sorted(by: { $0.isCombo == $1.isCombo ? $0 < $1 : $1.isCombo }) {
      if let number = marks.numbers[id] { orderBooks.dropTrades(of: number, from: totals.nextTrade) } else { index(id) }
    }
    let settled = accounts.isWithinBlock ? [] : settledPayoffs
    portfolios.load(accounts, accounts: Int(totals.nextAccount), settled: settled)
    countPlaces(slots, by: 1)
    live.commands.load(slots.commands, of: &tables)
    for (key, _) in tables.history.records(at: slots.history) {
      live.history[key.underlying, default: []].append(key.round)
    }
    if !slots.history.isEmpty { live.history = live.history.mapValues { $0.sorted() } }
    loadOrders(orders(at: slots))
    for (key, trigger) in tables.triggers.records(at: slots.triggers).sorted(by: { $0.key.id < $1.key.id }) {
      indexTrigger(key.id, trigger)
      keep(trigger.order.clientID, for: key.id, of: trigger.account)
    }
    loadEnds(slots)
  }

  private func orders(at slots: Slots) -> [(key: OrderKey, record: OrderRecord)] {
    var orders = tables.orders.records(at: slots.orders)
    orders.sort { $0.record.priority < $1.record.priority }
    return orders
  }

  /// Filled orders return to the front of their queue, where the newest has to go first or each would move all others.
  private mutating func loadOrders(_ oldestFirst: [(key: OrderKey, record: OrderRecord)]) {
    var ahead: [(id: OrderID, order: OrderRecord, numbers: OrderPlace)] = []
    for (key, order) in oldestFirst {
      guard let numbers = numbers(of: order) else { continue }
      keep(order.clientID, for: key.id, of: order.account)
      if orderBooks[numbers.instrument, order.side].wouldBeLast(order) {
        indexOrder(key.id, order, at: numbers)
      } else {
        portfolios.reserve(order.remaining, for: key.id, order, at: numbers)
        ahead.append((key.id, order, numbers))
      }
    }
    for (id, order, numbers) in ahead.reversed() { indexOrder(id, order, at: numbers) }
  }

  private mutating func keep(_ client: UInt64?, for id: OrderID, of owner: AccountID) {
    if let client, let account = portfolios.find(owner) { live.commands.remember(.order(client, id), of: account) }
  }

  private mutating func countPlaces(_ slots: Slots, by sign: Int) {
    for (_, combo) in tables.combos.records(at: slots.combos) {
      if let maker = portfolios.find(combo.maker) { live.comboPlaces.change(maker, by: sign) }
    }
    for (key, record) in tables.volatilities.records(at: slots.volatilities) {
      if let owner = portfolios.find(key.id) { live.followerPlaces.change(owner, by: sign * record.entries.count) }
    }
  }

  private mutating func loadEnds(_ slots: Slots) {
    for slot in slots.orders where tables.orders.isLive(slot: slot) {
      let (key, order) = (tables.orders.key(at: slot), tables.orders[slot: slot])
      live.ends.insert(key.id, order.timeInForce, order.goodTill)
    }
    for (key, trigger) in tables.triggers.records(at: slots.triggers) {
      live.ends.insert(key.id, trigger.order.timeInForce, trigger.order.goodTill)
    }
    for (key, lease) in tables.leases.records(at: slots.leases) { live.ends.leases.insert(key.id, at: lease.until) }
    for (key, record) in tables.acceptances.records(at: slots.acceptances) {
      for terms in record.acceptances { live.ends.acceptances.insert(key.id, at: terms.until) }
    }
    for (key, record) in tables.withdrawals.records(at: slots.withdrawals) {
      if !record.isAuthorised(at: totals.timestamp) { live.ends.withdrawals.insert(key.number, at: record.payableFrom) }
    }
  }

  /// At the end of a block: loads the deadlines again once most of them must be outdated.
  mutating func compactEnds() {
    let single =
      tables.orders.slotLimit + tables.triggers.slotLimit + tables.leases.slotLimit + tables.withdrawals.slotLimit
    let most = Int(single) + Limits.maxAcceptances * Int(tables.acceptances.slotLimit)
    guard live.ends.count > 2 * most + 1_024 else { return }
    live.ends = Ends()
    loadEnds(Slots(.everything, of: &tables))
  }
}
