// The settlement of a large expiry, whose payments are spread over many blocks (SETTLE-2).
//
// Purpose. Rewriting the records of very many positions would make one block too slow. So in memory a large expiry
// settles at once, and margin and payouts need no special case. Only its records and events wait. The module
// `Settlement` decides the price and the pace, and this file moves the positions and the cash.
//
// Terms. To *fix* an expiry is to turn its positions into cash in memory. Each is then *unpaid*: its record is still
// stored, and the account's record does not show its payment yet. To *book* an unpaid position is to remove its record
// and to move its payment in the records. The system account `variation` is the other side of every payment.
//
// Invariants. An account's `unpaid` is the sum of the payments of its unpaid positions, and that of `variation` is
// minus the sum of all of them. Its `cash` is that of its record plus `unpaid`, so booking does not change it.
//
// Example. Alice has 5,000 and a call that pays 1,000. Once the expiry is fixed she holds no call and has 6,000, while
// the records still show 5,000 and the call. Some blocks later she is booked, and the records show 6,000 too.

import Ledger
public import Primitives

/// For each instrument number, what one lot pays, or nil if the instrument does not settle.
public typealias Payoffs = [BookedPrice?]

extension Portfolios {
  /// How many accounts ahead a pass over all of them prefetches.
  private static let accountsAhead: Int = 8
  /// While balances and totals stay within this, no order of booking can take a balance to the limit on cash.
  private static var spreadAmountMax: Amount { Limits.maxCash / 4 }

  /// The number of unpaid positions of all accounts.
  public var unpaidCount: Int { unpaid.count }

  /// Whether anybody has an unpaid position in a contract.
  public func isUnpaid(_ number: InstrumentIndex) -> Bool {
    number.offset < unpaid.counts.count && unpaid.counts[number.offset] > 0
  }

  /// An account's unpaid positions, as their records still show them.
  public func unpaidPositions(of account: AccountIndex) -> [Holding] {
    unpaid[account].map {
      let record = tables.positions[slot: $0.slot]
      return Holding(account: account, instrument: $0.instrument, quantity: record.quantity, entry: record.entry)
    }
  }

  /// The oldest account that has an unpaid position, which is the next to be booked.
  public mutating func oldestUnpaid() -> AccountIndex? { unpaid.oldestHolder() }

  // MARK: Fixing

  /// Turns all positions that settle into cash, and returns their number and the sum that their winners get.
  ///
  /// It does nothing and returns nil unless there are more than `threshold` of them, and every balance stays far from
  /// its limit in any order of payment. The caller then books the expiry at once.
  public mutating func fix(_ payoffs: Payoffs, in underlying: Int, ifMoreThan threshold: Int) -> (
    positions: Int, won: Amount
  )? {
    guard tables.positions.count > threshold else { return nil }
    let (count, won) = winnings(at: payoffs)
    guard count > threshold, let won, holdersHaveRoom(payoffs) else { return nil }

    unpaid.reserve(count, accounts: accounts.count, instruments: payoffs.count)
    store.reserveRoomToRemove(count)
    for number in accounts.indices {
      if number + Self.accountsAhead < accounts.count { accounts[number + Self.accountsAhead].holdings.prefetch() }
      fix(payoffs, of: AccountIndex(number))
    }

    // If only long options are left, a margin can fall by more than any drift (MARGIN-4), which may end a margin call.
    for account in accountsWithRecord(where: { $0.marginCall }) { watch.markDue(account) }
    // The holdings have changed without the operations that keep the caches right, so all of those are outdated.
    recent = nil
    marks.beginEpoch()
    watch.settle(payoffs, in: underlying)
    positionChanges = nil
    return (count, won)
  }

  /// The number of positions that settle, and the sum that their winners get. The sum is nil if the payments could take
  /// a balance near its limit.
  private func winnings(at payoffs: Payoffs) -> (positions: Int, won: Amount?) {
    var won: Int128 = 0
    var lost: Int128 = 0
    var count = 0
    for held in store.all where held.quantity != 0 && payoffs[held.instrument.offset] != nil {
      count += 1
      let amount = Int128(payment(for: held, payoffs))
      if amount > 0 { won += amount } else { lost -= amount }
    }
    let fits = hasRoom(.variation) && max(won, lost) <= Self.spreadAmountMax
    return (count, fits ? Amount(won) : nil)
  }

  /// Whether every account with a position that settles has a balance far from the limit.
  private func holdersHaveRoom(_ payoffs: Payoffs) -> Bool {
    // A record shows all of an account's cash, unless an earlier expiry has left the account unpaid.
    var suspects = accountsWithRecord { $0.cash.magnitude > UInt64(Self.spreadAmountMax) }
    for number in accounts.indices where accounts[number].unpaid != 0 { suspects.append(AccountIndex(number)) }
    return suspects.allSatisfy { account in
      hasRoom(account) || positions(of: account).allSatisfy { payoffs[$0.instrument.offset] == nil }
    }
  }

  /// Finds accounts by their records. It reads those in the order in which they lie in memory, which is many times
  /// quicker than going account by account.
  private func accountsWithRecord(where isWanted: (AccountRecord) -> Bool) -> [AccountIndex] {
    var found: [AccountIndex] = []
    tables.accounts.forEach { _, _, record in
      if isWanted(record), record.number < accounts.count { found.append(AccountIndex(Int(record.number))) }
    }
    return found
  }

  /// Turns one account's positions into cash. Going account by account reads each one's memory only once.
  private mutating func fix(_ payoffs: Payoffs, of account: AccountIndex) {
    // The list is taken out of the account while it is filtered, because the filter changes the account too.
    var places = HoldingPlaces()
    swap(&places, &accounts[account.offset].holdings)
    var settledLots: Quantity = 0
    places.removeAll { instrument, place in
      guard payoffs[instrument.offset] != nil, store[place].quantity != 0 else { return false }
      let held = store[place]
      owe(for: held, payoffs)
      settledLots &+= abs(held.quantity)
      // The record now belongs to the unpaid position. The holding stays only if it still has orders.
      store[place].quantity = 0
      store[place].entry = 0
      store[place].slot = -1
      if !held.hasOrders { store.remove(place) }
      return !held.hasOrders
    }
    swap(&places, &accounts[account.offset].holdings)
    accounts[account.offset].grossLots &-= settledLots
  }

  /// What a position receives at settlement, or pays if the result is negative. A future pays only the difference from
  /// the value at which it was entered.
  private func payment(for held: Holding, _ payoffs: Payoffs) -> Amount {
    let payoff = payoffs[held.instrument.offset]?.value(of: held.quantity) ?? 0
    return marks.lots[held.instrument].isOption ? payoff : payoff &- held.entry
  }

  /// Notes a position as unpaid, and counts its payment as the account's cash from now on.
  mutating func owe(for held: Holding, _ payoffs: Payoffs) {
    let amount = payment(for: held, payoffs)
    unpaid.add(UnpaidPositions.Item(amount: amount, instrument: held.instrument, slot: held.slot), to: held.account)
    credit(amount, to: held.account)
  }

  private mutating func credit(_ amount: Amount, to account: AccountIndex) {
    accounts[account.offset].unpaid &+= amount
    accounts[AccountIndex.variation.offset].unpaid &-= amount
  }

  // MARK: Booking

  /// Books all unpaid positions of an account, and returns the payments in the order of their instruments.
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

  /// Undoes `owe` for some of an account's unpaid positions, and returns them. Their records stay as they are.
  mutating func takeUnpaid(
    of account: AccountIndex, where isWanted: (UnpaidPositions.Item) -> Bool
  ) -> [UnpaidPositions.Item] {
    let items = unpaid.remove(of: account, where: isWanted)
    for item in items { credit(0 &- item.amount, to: account) }
    return items
  }

  // MARK: Rollback

  /// Follows a rollback that has undone the fixing of an expiry. The unpaid positions in contracts that are no longer
  /// `settled` become ordinary positions again.
  mutating func reopenPositions(but settled: Payoffs) {
    let hasAnyToReopen = zip(unpaid.counts, settled).contains { count, payoff in count > 0 && payoff == nil }
    guard hasAnyToReopen else { return }
    marks.beginEpoch()
    for account in all {
      for item in takeUnpaid(of: account, where: { settled[$0.instrument.offset] == nil }) {
        let place = makeHolding(account, item.instrument)
        hold(tables.positions[slot: item.slot], slot: item.slot, at: place)
      }
    }
  }
}
