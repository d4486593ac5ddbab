// The stored records of portfolios, and how memory follows them through a start-up, a rollback and a new block.
//
// A rollback has three steps. `unload` takes the affected records out of memory, the ledger restores the tables, and
// `load` puts back whatever is in the same slots afterwards. A start-up does the same for all records.

public import Ledger
import Primitives

extension Portfolios: StateTables {
  public struct Tables: StateTables {
    public var accounts: Table<AccountKey, AccountRecord> = Table(id: ClearingTable.accounts)
    public var positions: Table<PositionKey, PositionRecord> = Table(id: ClearingTable.positions)
    public var subAccounts: Table<AccountKey, SubAccountRecord> = Table(id: SubAccountRecord.table)
    public var steps: OpenSteps = OpenSteps()
    var gaps: GapDebts = GapDebts()

    /// The number of records of open gains and gap debts. Traders can multiply them, so they count towards the size of
    /// a shard (SHARD-5).
    public var riskRecords: Int { steps.traders + gaps.count }

    public mutating func list(_ visitor: inout some TableVisitor) {
      let listed = (
        visitor.list(busy: &accounts), visitor.list(busy: &positions), visitor.list(&subAccounts), visitor.list(&steps),
        visitor.list(&gaps)
      )
      _ = { Self.requireEveryTable(of: Self.init, in: listed) }
    }
  }

  /// The slots of the records that are out of memory between `unload` and `load`.
  public struct Unloaded {
    fileprivate let accounts: [Int32]
    fileprivate let positions: [Int32]
    fileprivate let subAccounts: [Int32]
    /// Whether the rollback stays within the open block. The marks and rates then stay as they are, so the cells can
    /// follow the rollback as they follow a trade.
    public let isWithinBlock: Bool
  }

  /// A list of touches that has grown this long gives its memory back when the next block begins.
  private static var keptTouchesLimit: Int { 1 << 16 }

  public mutating func list(_ visitor: inout some TableVisitor) { tables.list(&visitor) }

  /// Drops the records in a scope from memory, before they are rolled back. With `everything`, the marks and the orders
  /// go too.
  public mutating func unload(_ scope: TableScope) -> Unloaded {
    let isWithinBlock = if case .since = scope { true } else { false }
    let slots = Unloaded(
      accounts: tables.accounts.slots(in: scope), positions: tables.positions.slots(in: scope),
      subAccounts: tables.subAccounts.slots(in: scope), isWithinBlock: isWithinBlock)
    if case .everything = scope {
      var empty = Portfolios()
      empty.tables = tables
      empty.touched = touched
      empty.gapOutdated = gapOutdated
      self = empty
      store = HoldingStore(capacity: tables.positions.count)
      return slots
    }
    if case .newestBlock = scope { rolledBack += tables.accounts.records(at: slots.accounts).map { Int($1.number) } }
    while let account = gapOutdated.popLast() { accounts[account.offset].isGapOutdated = false }
    // The cached open gains depend on the firm marks.
    if tables.steps.changesMarks(in: scope) { marks.beginEpoch() }
    follow(slots, areLoaded: false)
    return slots
  }

  /// Puts the records that are now in the unloaded slots into memory. The instruments must be in `marks` already.
  ///
  /// - Parameters:
  ///   - count: The number of accounts in the state.
  ///   - settled: The payoffs of the expiries that are still being paid. It is empty where no position can be unpaid.
  public mutating func load(_ slots: Unloaded, accounts count: Int, settled: Payoffs) {
    accounts.removeLast(max(0, accounts.count - count))
    accounts += (accounts.count..<count).lazy.map { LiveAccount(id: .zero, slot: -1, owner: AccountIndex($0)) }
    for slot in slots.accounts where tables.accounts.isLive(slot: slot) {
      let id = tables.accounts.key(at: slot).id
      let number = Int(tables.accounts[slot: slot].number)
      // The number is in range in every state that this engine wrote. A damaged state is found out later, by its root.
      guard number < count else { continue }
      if accounts[number].slot < 0 { accounts[number] = LiveAccount(id: id, slot: slot, owner: AccountIndex(number)) }
      accounts[number].coveredEpoch = 0
      watch.markDue(AccountIndex(number))
    }
    reopenPositions(but: settled)
    follow(slots, areLoaded: true, settled: settled)
  }

  /// Puts the sub-accounts and positions in some slots into memory if `areLoaded`, and otherwise takes them out.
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
      // A position in a settled expiry is no holding any more. Memory has it as a payoff that is still owed.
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

  // MARK: Blocks and steps

  public mutating func beginBlock() { touched.removeAll(keepingCapacity: touched.count < Self.keptTouchesLimit) }

  /// Begins a transaction, a block's auctions, or its sweep of combos. No account is remembered as covered beyond one.
  public mutating func beginStep() { step += 1 }

  /// Keeps only the first `count` touches, because what caused the later ones has been rolled back.
  public mutating func forgetTouches(after count: Int) { touched.removeSubrange(count...) }
}
