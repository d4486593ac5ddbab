// The derived view of who holds and orders what, and the one set of functions that changes it. Each change is noted so
// that a transaction can be undone: first the tables go back, then these.

import Ledger
import Primitives

extension ClearingHouse {
  func holding(_ account: Int32, _ instrument: Int32) -> Holding? {
    findHolding(account, instrument).map { live.holdings[$0] }
  }

  /// Signed lots held.
  func heldLots(_ account: Int32, _ instrument: Int32) -> Quantity {
    findHolding(account, instrument).map { live.holdings[$0].quantity } ?? 0
  }

  /// The place of a holding, if there is one.
  func findHolding(_ account: Int32, _ instrument: Int32) -> Int? {
    let recent = live.recentHolding
    if recent < live.holdings.count, live.holdings[recent].account == account,
      live.holdings[recent].instrument == instrument
    {
      return recent
    }
    return live.accounts[Int(account)].holdings.place(in: instrument).map { Int($0) }
  }

  /// The place of a holding, made if absent.
  mutating func holdingPlace(_ account: Int32, _ instrument: Int32) -> Int {
    if let place = findHolding(account, instrument) {
      live.recentHolding = place
      return place
    }
    let holding = Holding(account: account, instrument: instrument)
    let place: Int32
    if let free = live.freeHoldings.popLast() {
      live.holdings[Int(free)] = holding
      place = free
    } else {
      place = Int32(truncatingIfNeeded: live.holdings.count)
      live.holdings.append(holding)
    }
    live.margin.makeEntry(account, live.instruments[Int(instrument)].underlying)
    live.accounts[Int(account)].holdings.insert(place, in: instrument)
    (live.accounts[Int(account)].soundAt, live.accounts[Int(account)].freshUse) = (.max, .trade)
    return Int(place)
  }

  /// Frees a holding of nothing.
  private mutating func dropIfEmpty(_ place: Int) {
    guard live.holdings[place].isEmpty else { return }
    let (account, instrument) = (Int(live.holdings[place].account), live.holdings[place].instrument)
    live.accounts[account].holdings.remove(in: instrument)
    // Nobody's, so that it is not found any more.
    live.holdings[place].account = -1
    live.freeHoldings.append(Int32(truncatingIfNeeded: place))
  }

  // MARK: Orders

  /// Numbers of the account and the instrument of an order.
  typealias OrderPlace = (account: Int32, instrument: Int32)

  /// Not inlined, because the compiler then copies the whole engine around the two look-ups.
  @inline(never) private func numbers(of order: OrderRecord) -> OrderPlace? {
    guard let account = accountNumber(order.account), let number = live.instrumentNumbers[order.instrument] else {
      return nil
    }
    return (account, number)
  }

  /// Puts an order into book, holding and risk. Returns what the level shows.
  @discardableResult mutating func indexOrder(
    _ id: OrderID, _ order: OrderRecord, at numbers: OrderPlace? = nil, undoing: Bool = false
  ) -> Quantity {
    // Not with `??`, whose closure would take a copy of the whole engine along.
    guard let (account, number) = numbers == nil ? self.numbers(of: order) : numbers else { return 0 }
    let place = holdingPlace(account, number)
    live.holdings[place].add(id, order, &live.spareOrders)
    if order.label != 0 {
      live.labels[AccountNumberAndLabel(account: account, label: order.label), default: []].insert(id)
    }
    live.accounts[Int(account)].openOrders += 1
    changeOpenLots(place, order, from: 0, to: order.remaining, undoing)
    let entry = BookOrder(
      id: id, priority: order.priority, remaining: order.remaining, shown: shownLots(id, of: order.remaining),
      account: account)
    if order.timeInForce.hasEnd { noteEnd(of: id, order.timeInForce, order.goodTill) }
    if !undoing { live.note(.added(id, order)) }
    return order.side == .buy
      ? live.instruments[Int(number)].bids.insert(entry, at: order.price)
      : live.instruments[Int(number)].asks.insert(entry, at: order.price)
  }

  /// Takes an order out. `order` is its record as it stands. Returns what the level shows.
  @discardableResult mutating func unindexOrder(
    _ id: OrderID, _ order: OrderRecord, at numbers: OrderPlace? = nil, undoing: Bool = false
  ) -> Quantity {
    // Not `??`: its closure would copy the whole engine.
    var known: OrderPlace? = numbers
    if known == nil { known = self.numbers(of: order) }
    guard let (account, number) = known else { return 0 }
    let place = holdingPlace(account, number)
    let leavesGap = live.holdings[place].orders.count >= live.gaps?.least ?? .max
    if leavesGap {
      live.gaps?.holdings.append(Int32(truncatingIfNeeded: place))
    } else {
      live.holdings[place].remove(id, order, &live.spareOrders)
    }
    if order.label != 0 { forgetLabel(AccountNumberAndLabel(account: account, label: order.label), of: id) }
    live.accounts[Int(account)].openOrders -= 1
    changeOpenLots(place, order, from: order.remaining, to: 0, undoing)
    if !leavesGap { dropIfEmpty(place) }
    if !undoing { live.note(.removed(id, order)) }
    if leavesGap {
      return order.side == .buy
        ? live.instruments[Int(number)].bids.leaveGap(priority: order.priority, at: order.price)
        : live.instruments[Int(number)].asks.leaveGap(priority: order.priority, at: order.price)
    }
    return order.side == .buy
      ? live.instruments[Int(number)].bids.remove(priority: order.priority, at: order.price)
      : live.instruments[Int(number)].asks.remove(priority: order.priority, at: order.price)
  }

  mutating func closeGaps() {
    guard let places = live.gaps?.holdings.sorted() else { return }
    live.gaps = nil
    for (index, place) in places.enumerated() where index == 0 || places[index - 1] != place {
      let number = Int(live.holdings[Int(place)].instrument)
      live.instruments[number].bids.closeGaps()
      live.instruments[number].asks.closeGaps()
      let left = openOrders(at: Int(place))
      live.holdings[Int(place)].keep(left)
      dropIfEmpty(Int(place))
    }
  }

  private func openOrders(at place: Int) -> [OrderID] {
    live.holdings[place].orders.filter { tables.orders.contains(OrderKey($0)) }
  }

  private mutating func forgetLabel(_ key: AccountNumberAndLabel, of id: OrderID) {
    live.labels[key]?.remove(id)
    if live.labels[key]?.isEmpty == true { live.labels[key] = nil }
  }

  /// An order has `remaining` lots from now on; `order` is its record before. Returns what the level shows.
  @discardableResult mutating func resizeOrder(
    _ id: OrderID, _ order: OrderRecord, to remaining: Quantity, at numbers: OrderPlace? = nil, undoing: Bool = false
  ) -> Quantity {
    // Not `??`: its closure would copy the whole engine.
    var known: OrderPlace? = numbers
    if known == nil { known = self.numbers(of: order) }
    guard let (account, number) = known else { return 0 }
    changeOpenLots(holdingPlace(account, number), order, from: order.remaining, to: remaining, undoing)
    if !undoing { live.note(.resized(id, order, now: remaining)) }
    let lots = (remaining: remaining, shown: shownLots(id, of: remaining))
    return order.side == .buy
      ? live.instruments[Int(number)].bids.resize(priority: order.priority, at: order.price, to: lots)
      : live.instruments[Int(number)].asks.resize(priority: order.priority, at: order.price, to: lots)
  }

  private mutating func changeOpenLots(
    _ place: Int, _ order: OrderRecord, from: Quantity, to: Quantity, _ undoing: Bool
  ) {
    let (account, instrument) = (live.holdings[place].account, Int(live.holdings[place].instrument))
    let more = to &- from
    let held = live.holdings[place].lots
    live.holdings[place].open(more, order.side)
    live.accounts[Int(account)].grossLots &+= more &* live.instruments[instrument].weight
    if undoing { return invalidateRisk(account) }
    guard more != 0 else { return }
    let lots = order.side.sign &* abs(more)
    live.margin.apply(
      CellChange(instrument: instrument, held: held, ordered: lots, price: order.price, sign: more.signum()),
      to: account)
  }

  mutating func invalidateRisk(_ account: Int32) {
    live.margin.leaveCells(of: account, keepingCushions: false)
    live.accounts[Int(account)].coveredEpoch = 0
    live.accounts[Int(account)].freshAt = .max
    live.accounts[Int(account)].soundAt = .max
  }

  // MARK: Positions

  /// A position is `quantity` with entry value `entry` from now on.
  mutating func setPosition(
    _ account: Int32, _ instrument: Int32, quantity: Quantity, entry: Amount, undoing: Bool = false
  ) {
    setPosition(at: holdingPlace(account, instrument), quantity: quantity, entry: entry, undoing: undoing)
  }

  /// The same for a holding that exists; it does not afterwards if nothing is left in it.
  mutating func setPosition(at place: Int, quantity: Quantity, entry: Amount, undoing: Bool = false) {
    let (account, instrument) = (live.holdings[place].account, live.holdings[place].instrument)
    let (oldQuantity, oldEntry) = (live.holdings[place].quantity, live.holdings[place].entry)
    let held = live.holdings[place].lots
    live.holdings[place].quantity = quantity
    live.holdings[place].entry = entry
    live.accounts[Int(account)].grossLots &+= abs(quantity) &- abs(oldQuantity)
    if undoing {
      // The tables went back before.
      live.holdings[place].positionSlot = tables.positions.slot(of: positionKey(place)) ?? -1
      invalidateRisk(account)
      return dropIfEmpty(place)
    }
    live.note(.position(account: account, instrument: instrument, quantity: oldQuantity, entry: oldEntry))
    let (lots, paid) = (quantity &- oldQuantity, entry &- oldEntry)
    live.margin.apply(CellChange(instrument: Int(instrument), held: held, filled: lots, paid: paid), to: account)
    storePosition(place, PositionRecord(quantity: quantity, entry: entry))
    dropIfEmpty(place)
  }

  private func positionKey(_ place: Int) -> PositionKey {
    PositionKey(
      live.accounts[Int(live.holdings[place].account)].id, live.instruments[Int(live.holdings[place].instrument)].id)
  }

  private mutating func storePosition(_ place: Int, _ record: PositionRecord) {
    let slot = live.holdings[place].positionSlot
    if slot < 0 {
      guard record.quantity != 0 else { return }
      live.holdings[place].positionSlot = tables.positions.put(record, for: positionKey(place))
    } else if record.quantity == 0 {
      tables.positions.remove(slot: slot)
      live.holdings[place].positionSlot = -1
    } else {
      tables.positions.update(slot: slot) { $0 = record }
    }
  }

  /// Takes the derived state back to where the log had `count` entries.
  mutating func undoLive(to count: Int) {
    while live.undo.count > count {
      switch live.undo.removeLast() {
      case .added(let id, let order): unindexOrder(id, order, undoing: true)
      case .removed(let id, let order):
        indexOrder(id, order, undoing: true)
        if let client = order.clientID, let account = accountNumber(order.account) {
          live.clients[AccountNumberAndClient(account: account, client: client)] = id
        }
      case .resized(let id, var order, let now):
        let before = order.remaining
        order.remaining = now
        resizeOrder(id, order, to: before, undoing: true)
      case .position(let account, let instrument, let quantity, let entry):
        setPosition(account, instrument, quantity: quantity, entry: entry, undoing: true)
      case .client(let key): live.clients[key] = nil
      case .nonce(let key): live.nonces.remove(key)
      case .traded(let instrument): _ = live.instruments[Int(instrument)].trades.popLast()
      case .listed(let id): dropInstrument(id)
      case .retired(let id):
        if let record = tables.combos[id], let slot = tables.instruments.slot(of: id) {
          indexCombo(id, record, slot: slot)
        }
      case .followed(let owner, let change): live.followerPlaces.change(owner, by: -change)
      case .triggerAdded(let id, let record): unindexTrigger(id, record)
      case .triggerRemoved(let id, let record):
        indexTrigger(id, record)
        if let client = record.order.clientID, let account = accountNumber(record.account) {
          live.clients[AccountNumberAndClient(account: account, client: client)] = id
        }
      case .owned(let account): live.accounts[Int(account)].owner = -1
      case .covered(let account): live.accounts[Int(account)].coveredEpoch = 0
      }
    }
  }
}
