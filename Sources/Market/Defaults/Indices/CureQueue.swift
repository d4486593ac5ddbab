// The traders whose cures are due, in the order in which blocks take them (STOP-8).
//
// A gap can make a hundred thousand cures due, and a block has work for about a thousand. So the order is kept from one block to
// the next. New prices make it void, and otherwise only the accounts that have changed get new places.

import Primitives

/// A cure that is due. The least comes first.
struct DueCure: Comparable, Sendable {
  /// The account's firm equity less its stop level.
  let aboveStop: Int128
  /// Debtors lead, so that a winner has its refund before it is judged (CHARGE-8).
  let isLeading: Bool
  let account: AccountIndex

  static func < (a: Self, b: Self) -> Bool {
    if a.isLeading != b.isLeading { return a.isLeading }
    return a.aboveStop != b.aboveStop ? a.aboveStop < b.aboveStop : a.account < b.account
  }
}

struct CureQueue: Sendable {
  private(set) var order: SortedSet<DueCure> = SortedSet()
  /// By account: its element of `order`.
  private var cures: [DueCure?] = []
  /// The accounts that have changed since they got their places. Nil if the queue has to be listed anew.
  private var changed: [AccountIndex]?
  /// The round until whose end some account is left out, because its cure can do nothing more in it (STOP-12).
  private var exhaustedIn: Round?

  mutating func noteChanges(of accounts: [AccountIndex]) { changed?.append(contentsOf: accounts) }

  mutating func noteExhaustedCure(in round: Round) { exhaustedIn = round }

  /// Removes the accounts that have changed, and returns them without repeats. Returns nil if all have to be listed anew.
  mutating func removeChanged(in round: Round) -> Set<AccountIndex>? {
    guard let accounts = changed.map(Set.init), exhaustedIn ?? round == round else {
      self = CureQueue()
      return nil
    }
    changed = []
    for account in accounts where account.offset < cures.count {
      if let cure = cures[account.offset].take() { order.remove(cure) }
    }
    return accounts
  }

  /// None of the accounts may be in the queue.
  mutating func insert(_ due: [DueCure]) {
    if order.isEmpty {
      order = SortedSet(sorted: due.sorted())
    } else {
      for cure in due { order.insert(cure) }
    }
    let accountsNeeded = due.reduce(0) { max($0, $1.account.offset + 1) }
    cures += repeatElement(nil, count: max(0, accountsNeeded - cures.count))
    for cure in due { cures[cure.account.offset] = cure }
    changed = []
  }
}
