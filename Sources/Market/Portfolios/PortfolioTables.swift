// The records of portfolios, and how their memory follows them through a start-up, a rollback and the end of a block.

public import Ledger
public import Primitives

extension Portfolios: StateTables {
  public struct Tables: StateTables {
    public var accounts: Table<AccountKey, AccountRecord> = Table(id: ClearingTable.accounts)
    public var positions: Table<PositionKey, PositionRecord> = Table(id: ClearingTable.positions)
    public var subAccounts: Table<AccountKey, SubAccountRecord> = Table(id: SubAccountRecord.table)
    public var steps: OpenSteps = OpenSteps()
    var gaps: GapDebts = GapDebts()

    /// SHARD-5: the records of steps and gaps that traders can multiply.
    public var riskRecords: Int { steps.traders + gaps.count }

    public mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (
        visitor.list(busy: &accounts), visitor.list(busy: &positions), visitor.list(&subAccounts), visitor.list(&steps),
        visitor.list(&gaps)
      )
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  /// The slots of records that are not in memory, between `unload` and `load`.
  public struct Unloaded {
    fileprivate let accounts: [Int32], positions: [Int32], subAccounts: [Int32]
    /// Marks and rates stay as they are, so margins follow the rollback as they follow a trade.
    public let isWithinBlock: Bool
  }

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  /// Drops the records in a scope from memory, before they are rolled back. With `everything`, the marks and orders go too.
  public mutating func unload(_ scope: TableScope) -> Unloaded {
    let isWithinBlock = if case .since = scope { true } else { false }
    let slots = Unloaded(
      accounts: tables.accounts.slots(in: scope), positions: tables.positions.slots(in: scope),
      subAccounts: tables.subAccounts.slots(in: scope), isWithinBlock: isWithinBlock)
    if case .everything = scope {
      (self, tables, touched, gapOutdated) = (Portfolios(), tables, touched, gapOutdated)
      store = HoldingStore(capacity: tables.positions.count)
      return slots
    }
    if case .newestBlock = scope { rolledBack += tables.accounts.records(at: slots.accounts).map { Int($1.number) } }
    while let account = gapOutdated.popLast() { accounts[account.offset].isGapOutdated = false }
    if tables.steps.changesMarks(in: scope) { marks.beginEpoch() }
    follow(slots, areLoaded: false)
    return slots
  }

  /// After the instruments are in `marks`. `count`: the number of accounts. `settled` is empty where no position can be unpaid.
  public mutating func load(_ slots: Unloaded, accounts count: Int, settled: Payoffs) {
    accounts.removeLast(max(0, accounts.count - count))
    accounts += (accounts.count..<count).lazy.map { LiveAccount(id: .zero, slot: -1, owner: AccountIndex($0)) }
    for slot in slots.accounts where tables.accounts.isLive(slot: slot) {
      let (id, number) = (tables.accounts.key(at: slot).id, Int(tables.accounts[slot: slot].number))
      // In range in every state that this engine wrote; a stored one may be damaged, and is found out by its root.
      guard number < count else { continue }
      if accounts[number].slot < 0 { accounts[number] = LiveAccount(id: id, slot: slot, owner: AccountIndex(number)) }
      accounts[number].coveredEpoch = 0
      watch.markDue(AccountIndex(number))
    }
    reopenPositions(but: settled)
    follow(slots, areLoaded: true, settled: settled)
  }

  private mutating func follow(_ slots: Unloaded, areLoaded: Bool, settled: Payoffs = []) {
    for (key, record) in tables.subAccounts.records(at: slots.subAccounts) {
      guard let account = find(key.id), let owner = find(record.owner) else { continue }
      accounts[account.offset].owner = areLoaded ? owner : account
    }
    let positions =
      areLoaded && !slots.isWithinBlock ? prepareHoldings(forPositionsAt: slots.positions) : slots.positions
    for slot in positions where tables.positions.isLive(slot: slot) {
      let key = tables.positions.key(at: slot)
      guard let account = find(key.account), let instrument = marks.numbers[key.instrument] else { continue }
      let record = areLoaded ? tables.positions[slot: slot] : PositionRecord(quantity: 0, entry: 0)
      if !areLoaded, isUnpaid(instrument) {
        _ = takeUnpaid(of: account) { $0.slot == slot }
        continue
      }
      if !settled.isEmpty, settled[instrument.offset] != nil, accounts.count > AccountIndex.variation.offset {
        owe(
          for: Holding(
            account: account, instrument: instrument, quantity: record.quantity, entry: record.entry, slot: slot),
          settled)
        continue
      }
      let place = if let known = place(account, instrument) { known } else { makeHolding(account, instrument) }
      if slots.isWithinBlock {
        changeMargin(at: place, to: record)
      } else {
        cache.leaveCells(of: account, keepingCushions: false)
      }
      hold(record, slot: areLoaded ? slot : -1, at: place)
    }
  }

  public mutating func beginBlock() { touched.removeAll(keepingCapacity: touched.count < 1 << 16) }
  /// A step is a transaction, a block's auctions, or its sweep of combos.
  public mutating func beginStep() { step += 1 }

  public mutating func forgetTouches(after count: Int) { touched.removeSubrange(count...) }

  /// The records of the house's accounts and one other, which becomes its own owner. Nothing is loaded yet.
  public func excerpt(of account: AccountIndex) -> Portfolios {
    var part = Portfolios()
    for (number, account) in (SystemAccount.allCases.map { AccountIndex($0) } + [account]).enumerated() {
      var (copy, owner) = (record(account), record(self[account].owner))
      (copy.tradingDay, copy.turnover, copy.feeTier) = (owner.tradingDay, owner.turnover, owner.feeTier)
      (copy.number, copy.cash) = (UInt32(number), cash(account))
      part.tables.accounts.load(copy, for: self[account].key)
    }
    for held in positions(of: account) {
      part.tables.positions.load(tables.positions[slot: held.slot], for: tables.positions.key(at: held.slot))
    }
    return part
  }

  /// Gives an excerpt that is not in memory yet the house's open steps, from which its account's open gain follows
  /// (CHARGE-1). The two share the tables until one of them writes.
  public mutating func shareOpenSteps(of house: borrowing Portfolios) { tables.steps = house.tables.steps }

  /// Adds an account's records to tables that are not in memory yet.
  public mutating func load(_ record: AccountRecord, of id: AccountID, positions: [(InstrumentID, PositionRecord)]) {
    tables.accounts.load(record, for: AccountKey(id))
    for (instrument, position) in positions { tables.positions.load(position, for: PositionKey(id, instrument)) }
  }

  // MARK: Proof of solvency

  /// INV-20: the tree of all balances. Call it before each block is sealed, because it follows the open block's changes.
  public mutating func sumBalances() -> SumTree {
    var (tree, numbers) = (SumTree(), rolledBack.filter { $0 < accounts.count })
    swap(&tree, &balances)
    tables.accounts.forEachChange { numbers.append(Int($0.number)) }
    tree.truncate(to: accounts.count)
    update(&tree, changed: numbers)
    (balances, rolledBack) = (tree, [])
    return tree
  }

  /// An empty tree gets all balances.
  public func update(_ tree: inout SumTree, changed: [Int] = []) {
    tree.update(tree.isEmpty ? Array(accounts.indices) : changed) {
      SumTree.Node(name: Digest(words: accounts[$0].id.words), sum: max(0, record(AccountIndex($0)).cash))
    }
  }
}
