// The derived state, from the tables alone: after a restart and after a block was taken back.

import Governance
import Ledger
import Primitives

extension ClearingHouse {
  public mutating func rebuildIndices() { rebuildIndices(marks: nil) }

  /// `marks`: of another engine, which are taken where the prices are the same.
  mutating func rebuildIndices(marks: LiveState?) {
    invariant(!block.isOpen, "indices rebuilt inside a block")
    let trades = keptTrades()
    terms = termsInForce
    live = LiveState(terms, epoch: live.epoch + 1)
    live.reserve(instruments: tables.instruments.count, holdings: tables.positions.count)
    totals = tables.totals[SingletonKey()] ?? TotalsRecord()
    tables.governance.rebuild()
    refreshOutageRates()
    refreshMarginStage()
    rebuildAccounts()
    indexOwners()
    rebuildInstruments(trades)
    rebuildCombos()
    rebuildPositions()
    rebuildCommands()
    indexQueuedClientIDs()
    rebuildOrders()
    rebuildTriggers()
    tables.volatilities.forEach { key, _, record in
      if let owner = accountNumber(key.id) { live.followerPlaces.change(owner, by: record.entries.count) }
    }
    indexLeases()
    indexHistory()
    indexAcceptances()
    indexWithdrawals()
    live.undo.removeAll()
    if let marks { takeMarks(from: marks) }
    refreshMarks()
  }

  private mutating func takeMarks(from other: LiveState) {
    for place in live.groups.indices {
      let key = live.groups[place].key
      guard let group = other.groups.firstIndex(where: { $0.key == key }) else { continue }
      live.groups[place].source = other.groups[group].source
      live.groups[place].range = other.groups[group].range
      live.groups[place].isSmooth = other.groups[group].isSmooth
      live.groups[place].forecast = other.groups[group].forecast
      live.groups[place].forecastIndex = other.groups[group].forecastIndex
      for number in live.groups[place].instruments {
        guard let from = other.instrumentNumbers[live.instruments[Int(number)].id] else { continue }
        live.instruments[Int(number)].mark = other.instruments[Int(from)].mark
        live.instruments[Int(number)].forecast = other.instruments[Int(from)].forecast
        live.instruments[Int(number)].delta = other.instruments[Int(from)].delta
        live.instruments[Int(number)].vega = other.instruments[Int(from)].vega
        live.instruments[Int(number)].isDegraded = other.instruments[Int(from)].isDegraded
        live.margin.lots.copy(Int(from), of: other.margin.lots, to: Int(number))
      }
    }
  }

  /// Trades for display, without those of blocks that were taken back. They are not state: a restart begins empty.
  private func keptTrades() -> [InstrumentID: [TradeView]] {
    let height = tables.totals[SingletonKey()]?.height ?? 0
    var kept: [InstrumentID: [TradeView]] = [:]
    for (id, number) in live.instrumentNumbers {
      let trades = live.instruments[Int(number)].trades.filter { $0.height <= height }
      if !trades.isEmpty { kept[id] = trades }
    }
    return kept
  }

  private mutating func rebuildAccounts() {
    let empty = LiveAccount(id: .zero, slot: -1)
    live.accounts = Array(repeating: empty, count: Int(totals.nextAccount))
    live.margin.addAccounts(Int(totals.nextAccount))
    tables.accounts.forEach { key, slot, record in
      // In range in every state that this engine wrote; a stored one may be damaged, and is found out by its root.
      guard Int(record.number) < live.accounts.count else { return }
      live.accounts[Int(record.number)] = LiveAccount(id: key.id, slot: slot)
    }
  }

  private mutating func rebuildInstruments(_ trades: [InstrumentID: [TradeView]]) {
    var listed: [(InstrumentID, Int32)] = []
    listed.reserveCapacity(tables.instruments.count)
    tables.instruments.forEach { id, slot, _ in listed.append((id, slot)) }
    listed.sort { $0.0 < $1.0 }
    for (id, slot) in listed {
      guard let kind = id.kind, Int(id.underlying) < terms.underlyings.count else { continue }
      indexInstrument(id, kind: kind, slot: slot)
      live.instruments[live.instruments.count - 1].trades = trades[id] ?? []
    }
  }

  private mutating func rebuildCombos() {
    for id in tables.combos.sortedKeys() {
      guard let record = tables.combos[id], let slot = tables.instruments.slot(of: id) else { continue }
      indexCombo(id, record, slot: slot)
    }
  }

  private mutating func rebuildPositions() {
    for slot in 0..<tables.positions.slotLimit where tables.positions.isLive(slot: slot) {
      let key = tables.positions.key(at: slot)
      guard let account = accountNumber(key.account), let number = live.instrumentNumbers[key.instrument] else {
        continue
      }
      let place = holdingPlace(account, number)
      let (quantity, entry) = tables.positions.read(slot: slot) { ($0.quantity, $0.entry) }
      (live.holdings[place].quantity, live.holdings[place].entry) = (quantity, entry)
      live.holdings[place].positionSlot = slot
      live.accounts[Int(account)].grossLots &+= abs(quantity)
    }
  }

  private mutating func indexHistory() {
    tables.history.forEach { key, _, _ in
      if live.history.indices.contains(Int(key.underlying)) { live.history[Int(key.underlying)].append(key.round) }
    }
    for place in live.history.indices { live.history[place].sort() }
  }

  private mutating func rebuildCommands() {
    var slots: [(height: Height, slot: Int32)] = []
    tables.commands.forEach { key, slot, _ in slots.append((key.height, slot)) }
    slots.sort { $0 < $1 }
    for (_, slot) in slots {
      live.commandQueue.append(slot)
      let (id, used) = (tables.commands.key(at: slot).account, tables.commands[slot: slot].used)
      guard let account = accountNumber(id) else { continue }
      for nonce in used.nonces { live.nonces.insert(AccountNumberAndClient(account: account, client: nonce)) }
      for entry in used.orders {
        live.clients[AccountNumberAndClient(account: account, client: entry.clientID)] = entry.order
      }
      for entry in used.transactions {
        live.transactions[AccountNumberAndClient(account: account, client: entry.clientID)] = entry.transaction
      }
    }
  }

  private mutating func rebuildOrders() {
    var open: [(OrderID, OrderRecord)] = []
    tables.orders.forEach { key, _, record in open.append((key.id, record)) }
    open.sort { $0.0 < $1.0 }
    for (id, record) in open {
      indexOrder(id, record, undoing: true)
      guard let client = record.clientID, let account = accountNumber(record.account) else { continue }
      live.clients[AccountNumberAndClient(account: account, client: client)] = id
    }
  }
}
