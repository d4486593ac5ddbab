// How Trading's indices follow its tables through a start-up, the rollback of a block and the rollback to a savepoint.
//
// All three take the same steps: unload the records in a scope from the indices, let the tables go back, and load what
// the same slots hold then. Only the tables therefore need an undo log, and the work is in proportion to what has
// changed.

public import Ledger
public import MarketState
import Primitives

extension Trading {
  /// The records that are missing from the indices between `unload` and `loadOrders`.
  public struct Unloaded {
    fileprivate let slots: Slots
    /// The instruments in those slots before the rollback. Some of them may not exist after it.
    fileprivate let formerInstruments: [(key: InstrumentID, record: InstrumentRecord)]
  }

  /// The slots in a scope, for each table that has an index.
  fileprivate struct Slots {
    let instruments: [Int32]
    let combos: [Int32]
    let orders: [Int32]
    let triggers: [Int32]
    let volatilities: [Int32]
    let leases: [Int32]
    let keyLeases: [Int32]
    let acceptances: [Int32]

    /// The tables are `inout` only so that they are not copied.
    init(_ scope: TableScope, of tables: inout Tables) {
      instruments = tables.instruments.slots(in: scope)
      combos = tables.combos.slots(in: scope)
      orders = tables.orders.slots(in: scope)
      triggers = tables.triggers.slots(in: scope)
      volatilities = tables.volatilities.slots(in: scope)
      leases = tables.leases.slots(in: scope)
      keyLeases = tables.keyLeases.slots(in: scope)
      acceptances = tables.acceptances.slots(in: scope)
    }
  }

  // MARK: Unloading

  /// Drops the records in a scope from the indices. Call it before the portfolios are unloaded and the tables rolled
  /// back.
  ///
  /// With `.everything` the indices start empty and the market is left alone. The recent trades, which are not
  /// replicated state, are then lost.
  public mutating func unload(_ scope: TableScope, in market: inout MarketState) -> Unloaded {
    let slots = Slots(scope, of: &tables)
    if case .everything = scope {
      clearIndices()
      return Unloaded(slots: slots, formerInstruments: [])
    }
    let instruments = tables.instruments.records(at: slots.instruments)
    // The newest orders are at the back of their queues, where removing one moves no other.
    for (key, order) in ordersByPriority(at: slots).reversed() { unindexOrder(key.id, order, in: &market) }
    for (key, trigger) in tables.triggers.records(at: slots.triggers) { unindexTrigger(key.id, trigger, in: market) }
    countPlaces(slots, by: -1, in: market)
    return Unloaded(slots: slots, formerInstruments: instruments)
  }

  private mutating func clearIndices() {
    orderBooks = OrderBooks()
    triggerQueues = TriggerQueues()
    reducingOrders = ReducingOrders()
    deadlines = TradingDeadlines()
    comboPlaces = Places()
    volatilityPlaces = Places()
    triggerPlaces = Places()
  }

  // MARK: Loading

  /// Brings the marks' list of instruments up to date. Call it after the tables and the totals have gone back, and
  /// before the portfolios are loaded.
  public mutating func loadInstruments(_ unloaded: Unloaded, in market: inout MarketState) {
    for (id, _) in unloaded.formerInstruments where !tables.instruments.contains(id) { market.marks.drop(id) }
    let listed = tables.instruments.records(at: unloaded.slots.instruments).map(\.key)
    for id in listed.sorted(by: Self.loadsBefore) {
      if let number = market.marks.numbers[id] {
        orderBooks.dropTrades(of: number, from: market.totals.nextTrade)
      } else {
        indexInstrument(id, in: &market)
      }
    }
  }

  /// A combo refers to its legs, so all single instruments come before all combos.
  private static func loadsBefore(_ first: InstrumentID, _ second: InstrumentID) -> Bool {
    if first.isCombo == second.isCombo { return first < second }
    return second.isCombo
  }

  /// Fills all other indices. Call it after the portfolios and the memory of commands are loaded.
  public mutating func loadOrders(_ unloaded: Unloaded, in market: inout MarketState) {
    let slots = unloaded.slots
    countPlaces(slots, by: 1, in: market)
    loadBooks(ordersByPriority(at: slots), in: &market)
    let triggers = tables.triggers.records(at: slots.triggers).sorted { $0.key.id < $1.key.id }
    for (key, trigger) in triggers {
      indexTrigger(key.id, trigger, in: market)
      Self.rememberClientID(trigger.order.clientID, for: key.id, of: trigger.account, in: &market)
    }
    loadDeadlines(slots)
  }

  private func ordersByPriority(at slots: Slots) -> [(key: OrderKey, record: OrderRecord)] {
    var orders = tables.orders.records(at: slots.orders)
    orders.sort { $0.record.priority < $1.record.priority }
    return orders
  }

  /// Orders whose fills were undone return to the front of their queues. There the newest has to be inserted first, or
  /// each insertion would move all other orders. Margin is still reserved oldest first.
  private mutating func loadBooks(_ oldestFirst: [(key: OrderKey, record: OrderRecord)], in market: inout MarketState) {
    var atFront: [(id: OrderID, order: OrderRecord, numbers: OrderPlace)] = []
    for (key, order) in oldestFirst {
      guard let numbers = numbers(of: order, in: market) else { continue }
      Self.rememberClientID(order.clientID, for: key.id, of: order.account, in: &market)
      if orderBooks[numbers.instrument, order.side].wouldBeLast(order) {
        indexOrder(key.id, order, at: numbers, in: &market)
      } else {
        market.portfolios.reserve(order.remaining, for: key.id, order, at: numbers)
        atFront.append((key.id, order, numbers))
      }
    }
    for (id, order, numbers) in atFront.reversed() { indexOrder(id, order, at: numbers, in: &market) }
  }

  /// The client id of an open order stays taken, even after the record of the command that placed it has expired.
  private static func rememberClientID(
    _ clientID: UInt64?, for id: OrderID, of owner: AccountID, in market: inout MarketState
  ) {
    guard let clientID, let account = market.portfolios.find(owner) else { return }
    market.commands.remember(.order(clientID, id), of: account)
  }

  /// Adds the combos and volatility orders in the slots to their owners' counts, or with a `sign` of -1 subtracts them.
  private mutating func countPlaces(_ slots: Slots, by sign: Int, in market: MarketState) {
    for (_, combo) in tables.combos.records(at: slots.combos) {
      guard let creator = market.portfolios.find(combo.maker) else { continue }
      comboPlaces.change(creator, by: sign)
    }
    for (key, record) in tables.volatilities.records(at: slots.volatilities) {
      guard let owner = market.portfolios.find(key.id) else { continue }
      volatilityPlaces.change(owner, by: sign * record.entries.count)
    }
  }

  // MARK: Deadlines

  /// So many outdated deadlines are always tolerated, so that a small market does not rebuild them in every block.
  private static var deadlinesSlack: Int { 1_024 }

  /// Rebuilds the deadlines once more than half of them must be outdated. Call it at the end of a block.
  public mutating func compactDeadlines() {
    let leases = tables.leases.slotLimit + tables.keyLeases.slotLimit
    let withOneDeadline = tables.orders.slotLimit + tables.triggers.slotLimit + leases
    let currentMax = Int(withOneDeadline) + Limits.maxAcceptances * Int(tables.acceptances.slotLimit)
    guard deadlines.count > 2 * currentMax + Self.deadlinesSlack else { return }
    deadlines = TradingDeadlines()
    loadDeadlines(Slots(.everything, of: &tables))
  }

  private mutating func loadDeadlines(_ slots: Slots) {
    for slot in slots.orders where tables.orders.isLive(slot: slot) {
      let id = tables.orders.key(at: slot).id
      let order = tables.orders[slot: slot]
      deadlines.insert(id, order.timeInForce, order.goodTill)
    }
    for (key, trigger) in tables.triggers.records(at: slots.triggers) {
      deadlines.insert(key.id, trigger.order.timeInForce, trigger.order.goodTill)
    }
    for (key, lease) in tables.leases.records(at: slots.leases) { deadlines.leases.insert(key.id, at: lease.until) }
    for (key, record) in tables.keyLeases.records(at: slots.keyLeases) {
      if let next = record.next { deadlines.leases.insert(key.id, at: next.until) }
    }
    for (key, record) in tables.acceptances.records(at: slots.acceptances) {
      for acceptance in record.acceptances { deadlines.acceptances.insert(key.id, at: acceptance.until) }
    }
  }
}
