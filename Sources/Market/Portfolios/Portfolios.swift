// Every account's cash, positions and open-order exposure, and all that is cached about them.
//
// Other modules can read them, and change them only through Operations.swift. Each operation keeps the caches right itself, and
// prices outdate them through the epoch of `marks`. It judges no action and emits no event.

@_exported public import ClearingModel
public import Ledger
public import Primitives

public struct LiveAccount: Sendable {
  public let id: AccountID
  /// Of its record; -1 only in a damaged state.
  let slot: Int32
  /// The account whose key commands it: itself, or a sub-account's main account.
  public var owner: AccountIndex
  public var openOrders: Int = 0
  /// Lots held and lots in open orders, over all instruments.
  public var grossLots: Quantity = 0
  /// SETTLE-2: the cash that its record has yet to show.
  var unpaid: Amount = 0
  var holdings: HoldingPlaces = HoldingPlaces()
  /// The epoch in which equity is known to cover the initial margin; 0: none.
  var coveredEpoch: UInt64 = 0
  /// `isCovered` relies on it only in this step.
  var coveredStep: UInt64 = 0
  var isGapOutdated: Bool = false

  public var holdingCount: Int { holdings.count }
  @inlinable public var key: AccountKey { AccountKey(id) }
}

/// A nonce, client id or label, which each account chooses for itself.
public struct AccountWord: WordHashable, Sendable {
  public let account: AccountIndex
  public let word: UInt64

  @inlinable public init(_ account: AccountIndex, _ word: UInt64) { (self.account, self.word) = (account, word) }
  @inlinable public var wordHash: UInt64 { WordHash.hash(word, UInt64(truncatingIfNeeded: account.offset)) }
}

public struct Portfolios: Sendable {
  /// An account was opened, or its positions or orders changed.
  public typealias Touch = (account: AccountIndex, isNewHolding: Bool)

  public internal(set) var tables: Tables
  /// The prices that they are valued at.
  public var marks: Marks = Marks()
  /// Oldest first, since the block began.
  public internal(set) var touched: [Touch] = []
  public internal(set) var accounts: [LiveAccount] = []
  var step: UInt64 = 0
  var store: HoldingStore
  /// The holding that changed last: mostly the next question is about it.
  var recent: HoldingIndex?
  var labels: [AccountWord: Set<OrderID>] = [:]
  var cache: PortfolioMargin = PortfolioMargin()
  var positionCache: PositionCache = PositionCache()
  var watch: MarginWatch = MarginWatch()
  var scenarioSums: ScenarioSums = ScenarioSums()
  var unpaid: UnpaidPositions = UnpaidPositions()
  /// Accounts that have changed since their gap debts were recorded. Empty between blocks.
  var gapOutdated: [AccountIndex] = []
  /// Empty until somebody asks. It has yet to learn of the accounts that were rolled back.
  var balances: SumTree = SumTree()
  var rolledBack: [Int] = []
  /// Never read. An existential makes the compiler pass this large struct by address instead of copying it.
  private let byAddress: any Sendable = 0

  public init() { (tables, store) = (Tables(), HoldingStore(capacity: 0)) }

  // MARK: Accounts

  @inlinable public subscript(account: AccountIndex) -> LiveAccount { _read { yield accounts[account.offset] } }

  public var all: [AccountIndex] { accounts.indices.map { AccountIndex($0) } }
  /// Without the `SystemAccount`s.
  public var traders: ArraySlice<AccountIndex> { all.dropFirst(SystemAccount.allCases.count) }

  public func find(_ id: AccountID) -> AccountIndex? {
    guard let slot = tables.accounts.slot(of: AccountKey(id)) else { return nil }
    let number = Int(tables.accounts[slot: slot].number)
    // Another one only in a stored state that is damaged.
    return number < accounts.count && accounts[number].slot == slot ? AccountIndex(number) : nil
  }

  /// An empty one if a damaged state lacks it.
  @inline(__always) public func record(_ account: AccountIndex) -> AccountRecord {
    let slot = account.offset < accounts.count ? self[account].slot : -1
    return slot >= 0 ? tables.accounts[slot: slot] : AccountRecord(number: 0)
  }

  /// With the payoffs that are fixed and not yet booked (SETTLE-2).
  public func cash(_ account: AccountIndex) -> Amount {
    account.offset < accounts.count ? record(account).cash &+ self[account].unpaid : 0
  }

  public func cash(of id: AccountID) -> Amount { if let account = find(id) { cash(account) } else { 0 } }

  /// Whether a balance is so far from the limit that any one fill leaves it within: a fill moves at most 1e17 of premium
  /// and realises at most 2e18 of a future.
  public func hasRoom(_ account: AccountIndex) -> Bool { cash(account).magnitude <= UInt64(Limits.maxCash / 4) }

  // MARK: Holdings

  @inline(__always) func place(_ account: AccountIndex, _ instrument: InstrumentIndex) -> HoldingIndex? {
    if let recent, store[recent].account == account, store[recent].instrument == instrument { return recent }
    return self[account].holdings.place(in: instrument)
  }

  public func holding(_ account: AccountIndex, _ instrument: InstrumentIndex) -> Holding? {
    guard let place = place(account, instrument) else { return nil }
    return store[place]
  }

  public func lots(_ account: AccountIndex, _ instrument: InstrumentIndex) -> HeldLots {
    guard let place = place(account, instrument) else { return HeldLots() }
    return store.lots(at: place)
  }

  public func orders(_ account: AccountIndex, _ instrument: InstrumentIndex) -> OpenOrders {
    guard let place = place(account, instrument) else { return OpenOrders() }
    return store[ordersAt: place]
  }

  /// Signed lots.
  public func held(_ account: AccountIndex, _ number: InstrumentIndex) -> Quantity { lots(account, number).quantity }
  public func isFlat(_ account: AccountIndex) -> Bool { !self[account].holdings.contains { store[$0].quantity != 0 } }

  /// `isWanted` is by instrument.
  public func holdsAny(_ account: AccountIndex, of isWanted: [Bool]) -> Bool {
    self[account].holdings.contains { store[$0].quantity != 0 && isWanted[store[$0].instrument.offset] }
  }

  public func holdsDegraded(_ account: AccountIndex) -> Bool {
    self[account].holdings.contains { marks[store[$0].instrument].isDegraded }
  }

  // The order of the following lists differs between nodes.

  public func holdings(of account: AccountIndex) -> [Holding] { self[account].holdings.map { store[$0] } }
  public func positions(of account: AccountIndex) -> [Holding] {
    var all = holdings(of: account)
    all.removeAll { $0.quantity == 0 }
    return all
  }

  /// Everybody's, by one pass over all holdings.
  public func positions(in instruments: [InstrumentIndex]) -> [Holding] {
    var isWanted = [Bool](repeating: false, count: marks.instruments.count)
    for number in instruments { isWanted[number.offset] = true }
    return store.all.filter { $0.quantity != 0 && isWanted[$0.instrument.offset] }
  }

  /// By instrument: the short and then the long holders, with their lots.
  public var holders: [[(lots: Quantity, account: AccountIndex)]] {
    var lists = [[(lots: Quantity, account: AccountIndex)]](repeating: [], count: 2 * marks.instruments.count)
    for held in store.all where held.quantity != 0 {
      lists[2 * held.instrument.offset + (held.quantity > 0 ? 1 : 0)].append((abs(held.quantity), held.account))
    }
    return lists
  }

  public func orders(of account: AccountIndex, where isWanted: (InstrumentID) -> Bool = { _ in true }) -> [OpenOrders] {
    self[account].holdings.compactMap {
      store[$0].hasOrders && isWanted(marks[store[$0].instrument].id) ? store[ordersAt: $0] : nil
    }
  }

  public func orders(of account: AccountIndex, labelled label: UInt32) -> [OrderID] {
    Array(labels[AccountWord(account, UInt64(label))] ?? [])
  }
}
