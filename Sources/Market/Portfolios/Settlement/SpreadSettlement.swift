// SETTLE-2: in memory a large expiry settles at once, so that margin and payouts need no special case. Only its records and events wait.

import Ledger
public import Primitives

/// By instrument: what a lot pays, or nil unless it settles.
public typealias Payoffs = [Amount?]

extension Portfolios {
  /// How far ahead a pass over all accounts prefetches.
  private static let accountsAhead: Int = 8

  public var unpaidCount: Int { unpaid.count }

  public func isUnpaid(_ number: InstrumentIndex) -> Bool {
    number.offset < unpaid.counts.count && unpaid.counts[number.offset] > 0
  }

  public func unpaidPositions(of account: AccountIndex) -> [Holding] {
    unpaid[account].map {
      let record = tables.positions[slot: $0.slot]
      return Holding(account: account, instrument: $0.instrument, quantity: record.quantity, entry: record.entry)
    }
  }

  public mutating func oldestUnpaid() -> AccountIndex? { unpaid.oldestHolder() }

  /// Turns the positions into cash, and returns their number and what their winners get. Does nothing unless there are more
  /// than `least`, and every balance stays far from its limit in any order of payment.
  public mutating func fix(_ payoffs: Payoffs, in underlying: Int, ifMoreThan least: Int) -> (
    positions: Int, won: Amount
  )? {
    guard tables.positions.count > least else { return nil }
    let (count, won) = winnings(at: payoffs)
    guard count > least, let won, holdersHaveRoom(payoffs) else { return nil }
    unpaid.reserve(count, accounts: accounts.count, instruments: payoffs.count)
    store.reserveRoomToRemove(count)
    for number in accounts.indices {
      if number + Self.accountsAhead < accounts.count { accounts[number + Self.accountsAhead].holdings.prefetch() }
      fix(payoffs, of: AccountIndex(number))
    }
    // If only long options are left, the margin can fall by more than any drift (MARGIN-4), which may end a margin call.
    for account in numbers(where: { $0.marginCall }) { watch.markDue(account) }
    recent = nil
    marks.beginEpoch()
    watch.settle(payoffs, in: underlying)
    return (count, won)
  }

  /// The number of positions that settle, and what their winners get. That is nil if they could take a balance near its limit.
  private func winnings(at payoffs: Payoffs) -> (positions: Int, won: Amount?) {
    var (won, lost): (Int128, Int128) = (0, 0)
    var count = 0
    for held in store.all where held.quantity != 0 && payoffs[held.instrument.offset] != nil {
      count += 1
      let amount = Int128(payment(for: held, payoffs))
      if amount > 0 { won += amount } else { lost -= amount }
    }
    return (count, hasRoom(.variation) && max(won, lost) <= Limits.maxCash / 4 ? Amount(won) : nil)
  }

  private func holdersHaveRoom(_ payoffs: Payoffs) -> Bool {
    // A record shows all of an account's cash unless an earlier expiry has left it unpaid.
    var doubtful = numbers { $0.cash.magnitude > UInt64(Limits.maxCash / 4) }
    for number in accounts.indices where accounts[number].unpaid != 0 { doubtful.append(AccountIndex(number)) }
    return doubtful.allSatisfy { account in
      hasRoom(account) || positions(of: account).allSatisfy { payoffs[$0.instrument.offset] == nil }
    }
  }

  /// Reads the records in the order in which they lie in memory, which is many times quicker than account by account.
  private func numbers(where isWanted: (AccountRecord) -> Bool) -> [AccountIndex] {
    var found: [AccountIndex] = []
    tables.accounts.forEach { _, _, record in
      if isWanted(record), record.number < accounts.count { found.append(AccountIndex(Int(record.number))) }
    }
    return found
  }

  /// Turns one account's positions into cash. Going account by account reads each one's memory only once.
  private mutating func fix(_ payoffs: Payoffs, of account: AccountIndex) {
    var places = HoldingPlaces()
    swap(&places, &accounts[account.offset].holdings)
    var lots: Quantity = 0
    places.removeAll { instrument, place in
      guard payoffs[instrument.offset] != nil, store[place].quantity != 0 else { return false }
      let held = store[place]
      owe(for: held, payoffs)
      lots &+= abs(held.quantity)
      (store[place].quantity, store[place].entry, store[place].slot) = (0, 0, -1)
      if !held.hasOrders { store.remove(place) }
      return !held.hasOrders
    }
    swap(&places, &accounts[account.offset].holdings)
    accounts[account.offset].grossLots &-= lots
  }

  /// Brings the account's records up to its cash. Returns the payments, ascending.
  public mutating func bookPayoffs(of account: AccountIndex) -> [(id: InstrumentID, lots: Quantity, amount: Amount)] {
    var payments: [(id: InstrumentID, lots: Quantity, amount: Amount)] = []
    let items = takeUnpaid(of: account) { _ in true }
    // Its margin has counted this cash all along, so the booking is no reason to check it again.
    let wasExcused = watch.isExcused(account)
    defer { if wasExcused { watch.excuse(account) } }
    for item in items {
      let lots = tables.positions.remove(slot: item.slot).quantity
      payments.append((marks[item.instrument].id, lots, item.amount))
      move(item.amount, from: .variation, to: account)
      outdateGapDebts(of: account)
    }
    return payments.sorted { $0.id < $1.id }
  }

  private func payment(for held: Holding, _ payoffs: Payoffs) -> Amount {
    held.quantity &* (payoffs[held.instrument.offset] ?? 0) &- (marks.lots[held.instrument].isOption ? 0 : held.entry)
  }

  mutating func owe(for held: Holding, _ payoffs: Payoffs) {
    let amount = payment(for: held, payoffs)
    unpaid.add(UnpaidPositions.Item(amount: amount, instrument: held.instrument, slot: held.slot), to: held.account)
    credit(amount, to: held.account)
  }

  mutating func takeUnpaid(of account: AccountIndex, where isWanted: (UnpaidPositions.Item) -> Bool) -> [UnpaidPositions
    .Item]
  {
    let items = unpaid.remove(of: account, where: isWanted)
    for item in items { credit(0 &- item.amount, to: account) }
    return items
  }

  private mutating func credit(_ amount: Amount, to account: AccountIndex) {
    accounts[account.offset].unpaid &+= amount
    accounts[AccountIndex.variation.offset].unpaid &-= amount
  }

  /// After a rollback: the positions in contracts that are no longer `settled` are held again.
  mutating func reopenPositions(but settled: Payoffs) {
    guard zip(unpaid.counts, settled).contains(where: { $0 > 0 && $1 == nil }) else { return }
    marks.beginEpoch()
    for account in all {
      for item in takeUnpaid(of: account, where: { settled[$0.instrument.offset] == nil }) {
        let place = makeHolding(account, item.instrument)
        hold(tables.positions[slot: item.slot], slot: item.slot, at: place)
      }
    }
  }
}
