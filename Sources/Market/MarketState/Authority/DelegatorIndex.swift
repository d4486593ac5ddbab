// An index that finds the accounts which have delegated to a key, without looking at the others.
//
// It is derived from the table of delegations, and is never stored. No rule reads it: it lets a node tell a key that has
// signed for itself by mistake for whom it can sign.

import Primitives

struct DelegatorIndex: Sendable {
  /// By the identifier that the key's own account would have. No set is empty.
  private var delegators: [AccountID: Set<AccountID>] = [:]

  mutating func insert(_ delegations: [Delegation], of id: AccountID) {
    for delegation in delegations { delegators[AccountID(delegation.key), default: []].insert(id) }
  }

  mutating func remove(_ delegations: [Delegation], of id: AccountID) {
    for delegation in delegations {
      let delegate = AccountID(delegation.key)
      delegators[delegate]?.remove(id)
      if delegators[delegate]?.isEmpty == true { delegators[delegate] = nil }
    }
  }

  /// Ascending. Of more than `limit` accounts, an arbitrary selection.
  func accounts(delegatingTo delegate: AccountID, limit: Int) -> [AccountID] {
    delegators[delegate]?.prefix(limit).sorted() ?? []
  }
}
