// The plain questions about accounts, cash, positions and open orders. None of them computes a margin or fills a cache.

import Ledger
public import Primitives

extension Portfolios {
  // MARK: Accounts

  @inlinable public subscript(account: AccountIndex) -> LiveAccount { _read { yield accounts[account.offset] } }

  public var all: [AccountIndex] { accounts.indices.map { AccountIndex($0) } }
  /// All accounts except the house's own, which are the `SystemAccount`s.
  public var traders: ArraySlice<AccountIndex> { all.dropFirst(SystemAccount.allCases.count) }

  public func find(_ id: AccountID) -> AccountIndex? {
    guard let slot = tables.accounts.slot(of: AccountKey(id)) else { return nil }
    let number = Int(tables.accounts[slot: slot].number)
    // Only in a damaged state can the number belong to another account, or to none.
    return number < accounts.count && accounts[number].slot == slot ? AccountIndex(number) : nil
  }

  /// The account's stored record, or an empty one if a damaged state lacks it.
  @inline(__always) public func record(_ account: AccountIndex) -> AccountRecord {
    let slot = account.offset < accounts.count ? self[account].slot : -1
    return slot >= 0 ? tables.accounts[slot: slot] : AccountRecord(number: 0)
  }

  /// The account's balance, including the payoffs of an expiry that are fixed and not yet booked (SETTLE-2).
  public func cash(_ account: AccountIndex) -> Amount {
    account.offset < accounts.count ? record(account).cash &+ self[account].unpaid : 0
  }

  /// The same by the account's identity. It is zero if there is no such account.
  public func cash(of id: AccountID) -> Amount { if let account = find(id) { cash(account) } else { 0 } }

  /// Whether a balance is so far from its limit that no single fill can take it beyond. A fill moves at most 1e17 of
  /// premium, and realises at most 2e18 on a future.
  public func hasRoom(_ account: AccountIndex) -> Bool { cash(account).magnitude <= UInt64(Limits.maxCash / 4) }

  // MARK: Holdings

  /// Where the store keeps a holding. It is nil if the account neither holds nor orders the instrument.
  @inline(__always) func place(_ account: AccountIndex, _ instrument: InstrumentIndex) -> HoldingIndex? {
    if let recent, store[recent].account == account, store[recent].instrument == instrument { return recent }
    return self[account].holdings.place(in: instrument)
  }

  public func holding(_ account: AccountIndex, _ instrument: InstrumentIndex) -> Holding? {
    guard let place = place(account, instrument) else { return nil }
    return store[place]
  }

  /// The lots that an account holds, bids for and offers in one instrument.
  public func lots(_ account: AccountIndex, _ instrument: InstrumentIndex) -> HeldLots {
    guard let place = place(account, instrument) else { return HeldLots() }
    return store.lots(at: place)
  }

  public func orders(_ account: AccountIndex, _ instrument: InstrumentIndex) -> OpenOrders {
    guard let place = place(account, instrument) else { return OpenOrders() }
    return store[ordersAt: place]
  }

  /// The lots of a position, which are negative if it is short.
  public func held(_ account: AccountIndex, _ number: InstrumentIndex) -> Quantity { lots(account, number).quantity }

  /// Whether the account has no position. It may have open orders.
  public func isFlat(_ account: AccountIndex) -> Bool { !self[account].holdings.contains { store[$0].quantity != 0 } }

  /// Whether the account has a position in any of some instruments. `isWanted` has a flag for each instrument number.
  public func holdsAny(_ account: AccountIndex, of isWanted: [Bool]) -> Bool {
    self[account].holdings.contains { store[$0].quantity != 0 && isWanted[store[$0].instrument.offset] }
  }

  /// Whether the account holds or orders anything that is marked on a degraded volatility surface.
  public func holdsDegraded(_ account: AccountIndex) -> Bool {
    self[account].holdings.contains { marks[store[$0].instrument].isDegraded }
  }

  // MARK: Lists

  // The order of these lists differs between nodes, so a caller must sort one before an outcome depends on its order.

  public func holdings(of account: AccountIndex) -> [Holding] { self[account].holdings.map { store[$0] } }

  /// The holdings that have a position, and not only open orders.
  public func positions(of account: AccountIndex) -> [Holding] {
    var positions = holdings(of: account)
    positions.removeAll { $0.quantity == 0 }
    return positions
  }

  /// Everybody's positions in some instruments. It takes one pass over all holdings.
  public func positions(in instruments: [InstrumentIndex]) -> [Holding] {
    var isWanted = [Bool](repeating: false, count: marks.instruments.count)
    for number in instruments { isWanted[number.offset] = true }
    return store.all.filter { $0.quantity != 0 && isWanted[$0.instrument.offset] }
  }

  /// An account's open orders, with one element for each wanted instrument in which it has any.
  public func orders(of account: AccountIndex, where isWanted: (InstrumentID) -> Bool = { _ in true }) -> [OpenOrders] {
    self[account].holdings.compactMap {
      store[$0].hasOrders && isWanted(marks[store[$0].instrument].id) ? store[ordersAt: $0] : nil
    }
  }

  public func orders(of account: AccountIndex, labelled label: UInt32) -> [OrderID] {
    Array(labels[AccountWord(account, UInt64(label))] ?? [])
  }
}
