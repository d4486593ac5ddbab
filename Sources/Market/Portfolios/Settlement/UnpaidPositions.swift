// SETTLE-2: the positions whose payoff is fixed and whose records are still stored, in a list for each account.

import Primitives

struct UnpaidPositions: Sendable {
  struct Item: Sendable {
    let amount: Amount
    let instrument: InstrumentIndex
    /// Of its position record.
    let slot: Int32
  }

  /// Links are one more than a place in `items`, and 0 ends a list.
  private var items: [(item: Item, next: Int32)] = []
  private var firsts: [Int32] = []
  /// No older account has any.
  private var oldest: Int = .max
  /// By instrument.
  private(set) var counts: [Int] = []
  private(set) var count: Int = 0

  subscript(account: AccountIndex) -> [Item] {
    var (found, link) = ([Item](), account.offset < firsts.count ? Int(firsts[account.offset]) : 0)
    while link > 0 {
      found.append(items[link - 1].item)
      link = Int(items[link - 1].next)
    }
    return found
  }

  /// Makes room for so many more positions, so that a large expiry does not copy the lists again and again.
  mutating func reserve(_ positions: Int, accounts: Int, instruments: Int) {
    items.reserveCapacity(items.count + positions)
    firsts += repeatElement(0, count: max(0, accounts - firsts.count))
    counts += repeatElement(0, count: max(0, instruments - counts.count))
  }

  mutating func add(_ item: Item, to account: AccountIndex) {
    while firsts.count <= account.offset { firsts.append(0) }
    while counts.count <= item.instrument.offset { counts.append(0) }
    items.append((item, firsts[account.offset]))
    firsts[account.offset] = Int32(truncatingIfNeeded: items.count)
    counts[item.instrument.offset] += 1
    (count, oldest) = (count + 1, min(oldest, account.offset))
  }

  mutating func remove(of account: AccountIndex, where isWanted: (Item) -> Bool) -> [Item] {
    var (removed, previous) = ([Item](), 0)
    var link = account.offset < firsts.count ? Int(firsts[account.offset]) : 0
    while link > 0 {
      let (item, next) = items[link - 1]
      if isWanted(item) {
        if previous == 0 { firsts[account.offset] = next } else { items[previous - 1].next = next }
        counts[item.instrument.offset] -= 1
        removed.append(item)
      } else {
        previous = link
      }
      link = Int(next)
    }
    count -= removed.count
    if count == 0 { self = UnpaidPositions() }
    return removed
  }

  mutating func oldestHolder() -> AccountIndex? {
    guard count > 0 else { return nil }
    while firsts[oldest] == 0 { oldest += 1 }
    return AccountIndex(oldest)
  }
}
