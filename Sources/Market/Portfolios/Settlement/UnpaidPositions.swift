// The unpaid positions: those whose payment is fixed, and whose records are still stored (SETTLE-2).
//
// Each account has a linked list of them, and all lists share one array, so that a large expiry needs no allocation for
// each account. A removed entry is only unlinked, and the memory is freed when the last position has gone.
//
// Invariants. `count` is the number of linked entries, and the sum of `counts`. No account before `searchStart` has
// any.

import Primitives

struct UnpaidPositions: Sendable {
  struct Item: Sendable {
    /// What the account receives, or pays if it is negative.
    let amount: Amount
    let instrument: InstrumentIndex
    /// Where the position's record lies in its table.
    let slot: Int32
  }

  /// The entries of all lists. A *link* is one more than an index in this array, and the link 0 ends a list.
  private var entries: [(item: Item, next: Int32)] = []
  /// For each account, the link to its first entry.
  private var firstLinks: [Int32] = []
  /// The account number from which `oldestHolder` searches.
  private var searchStart: Int = .max
  /// The number of unpaid positions in each instrument. Instruments beyond the end have none.
  private(set) var counts: [Int] = []
  /// The number of all unpaid positions.
  private(set) var count: Int = 0

  /// An account's unpaid positions, beginning with the one that was added last.
  subscript(account: AccountIndex) -> [Item] {
    var found: [Item] = []
    var link = firstLink(of: account)
    while link > 0 {
      found.append(entries[link - 1].item)
      link = Int(entries[link - 1].next)
    }
    return found
  }

  private func firstLink(of account: AccountIndex) -> Int {
    account.offset < firstLinks.count ? Int(firstLinks[account.offset]) : 0
  }

  /// Makes room for so many more positions, so that a large expiry does not copy the arrays again and again.
  mutating func reserve(_ positions: Int, accounts: Int, instruments: Int) {
    entries.reserveCapacity(entries.count + positions)
    firstLinks += repeatElement(0, count: max(0, accounts - firstLinks.count))
    counts += repeatElement(0, count: max(0, instruments - counts.count))
  }

  mutating func add(_ item: Item, to account: AccountIndex) {
    while firstLinks.count <= account.offset { firstLinks.append(0) }
    while counts.count <= item.instrument.offset { counts.append(0) }
    entries.append((item, firstLinks[account.offset]))
    firstLinks[account.offset] = Int32(truncatingIfNeeded: entries.count)
    counts[item.instrument.offset] += 1
    count += 1
    searchStart = min(searchStart, account.offset)
  }

  /// Removes some of an account's positions, and returns them.
  mutating func remove(of account: AccountIndex, where isWanted: (Item) -> Bool) -> [Item] {
    var removed: [Item] = []
    var lastKept = 0
    var link = firstLink(of: account)
    while link > 0 {
      let (item, next) = entries[link - 1]
      if isWanted(item) {
        if lastKept == 0 { firstLinks[account.offset] = next } else { entries[lastKept - 1].next = next }
        invariant(counts[item.instrument.offset] > 0, "an unpaid position was not counted for its instrument")
        counts[item.instrument.offset] -= 1
        removed.append(item)
      } else {
        lastKept = link
      }
      link = Int(next)
    }
    invariant(removed.count <= count, "more positions are removed than were unpaid")
    count -= removed.count
    if count == 0 { self = UnpaidPositions() }
    return removed
  }

  /// The account with the lowest number that has an unpaid position. Each search goes on where the last one ended.
  mutating func oldestHolder() -> AccountIndex? {
    guard count > 0 else { return nil }
    while firstLinks[searchStart] == 0 { searchStart += 1 }
    return AccountIndex(searchStart)
  }
}
