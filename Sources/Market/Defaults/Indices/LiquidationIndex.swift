// The accounts that are warned or in liquidation, arranged by what is due to them.
//
// A crash can leave a hundred thousand records, and a block acts on a few hundred. The index lets it find those without reading
// the others. It is derived from the table, and is as new as the last call of `follow`.

import Ledger

struct LiquidationIndex: Sendable {
  typealias Entry = (account: AccountIndex, record: LiquidationRecord)

  /// By slot of the table.
  private var entries: [Entry?] = []
  /// By account: the slot of its record, or -1.
  private var slots: [Int32] = []
  /// The pools in liquidation, and the traders whose cure is due.
  private(set) var pools: Set<AccountIndex> = []
  private(set) var cures: Set<AccountIndex> = []
  /// The other traders in liquidation, ranked by the round in which the house last acted on them.
  private(set) var slices: AccountOrder = AccountOrder()
  /// The accounts that may yet repay what others have paid for them, all with the rank zero.
  private(set) var debtors: AccountOrder = AccountOrder()

  subscript(account: AccountIndex) -> LiquidationRecord? {
    guard account.offset < slots.count, slots[account.offset] >= 0 else { return nil }
    return entries[Int(slots[account.offset])]?.record
  }

  /// Every account that has a record. Their order differs between nodes.
  var accounts: [AccountIndex] { entries.compactMap { $0?.account } }

  /// Reads these slots of the table again, and has the accounts whose records have changed checked at the next prices.
  mutating func follow(
    _ changed: [Int32], of table: Table<AccountKey, LiquidationRecord>, in portfolios: inout Portfolios
  ) {
    // A record can move to another slot, so all that are outdated leave before any enters.
    var arrivals: [Int32] = []
    for slot in changed {
      while entries.count <= slot { entries.append(nil) }
      let isLive = table.isLive(slot: slot)
      if let (account, record) = entries[Int(slot)] {
        let exists = account.offset < portfolios.accounts.count
        if isLive, exists, table[slot: slot] == record, table.key(at: slot) == portfolios[account].key { continue }
        remove(at: slot)
        portfolios.markDue(account)
      }
      if isLive { arrivals.append(slot) }
    }
    for slot in arrivals {
      let id = table.key(at: slot).id
      guard let account = portfolios.find(id) else { continue }
      insert((account, table[slot: slot]), isPool: id.isPool, at: slot)
      portfolios.markDue(account)
    }
    if table.count == 0 { entries.removeAll(keepingCapacity: true) }
  }

  private mutating func insert(_ entry: Entry, isPool: Bool, at slot: Int32) {
    let (account, record) = entry
    entries[Int(slot)] = entry
    slots += repeatElement(-1, count: max(0, account.offset + 1 - slots.count))
    slots[account.offset] = slot
    if record.mayRepay { debtors.insert(RankedAccount(rank: 0, account: account)) }
    guard record.stage != .warned else { return }
    if isPool {
      pools.insert(account)
    } else if record.isUrgent {
      cures.insert(account)
    } else {
      slices.insert(RankedAccount(rank: record.acted, account: account))
    }
  }

  private mutating func remove(at slot: Int32) {
    guard let (account, record) = entries[Int(slot)] else { return }
    entries[Int(slot)] = nil
    slots[account.offset] = -1
    if record.mayRepay { debtors.remove(RankedAccount(rank: 0, account: account)) }
    guard record.stage != .warned else { return }
    pools.remove(account)
    cures.remove(account)
    slices.remove(RankedAccount(rank: record.acted, account: account))
  }
}
