// LIQ-8: who offers to take over positions, and how much each can take.

import Ledger
import Primitives

extension DefaultRules {
  /// An account offers to take over positions in liquidation; a limit of zero ends the offer.
  func setBackstop(_ limit: Amount, account: AccountIndex) throws(Rejection) {
    guard limit >= 0, limit <= Limits.maxTransfer else { throw Rejection(.badAmount) }
    let key = self[account].key
    guard limit > 0 else {
      tables.backstops.remove(key)
      return
    }
    if !tables.backstops.contains(key), tables.backstops.count >= Limits.maxBackstops { try makeRoom(for: key) }
    tables.backstops.put(BackstopRecord(limit: limit), for: key)
  }

  /// LIQ-8: an offer costs nothing, so the places are for those with the most cash.
  private func makeRoom(for key: AccountKey) throws(Rejection) {
    var least: (cash: Amount, id: AccountID)?
    tables.backstops.forEach { other, _, _ in
      let offer = (cash: read { $0.cash(of: other.id) }, id: other.id)
      if least.map({ offer < $0 }) ?? true { least = offer }
    }
    guard let least, least.cash < read({ $0.cash(of: key.id) }) else { throw Rejection(.limitReached) }
    tables.backstops.remove(AccountKey(least.id))
  }

  func backstop() -> [(account: AccountIndex, limit: Amount)] {
    var limits: [(account: AccountIndex, limit: Amount)] = []
    tables.backstops.forEach { key, _, record in
      if let number = find(key.id), isFresh(number) { limits.append((number, record.limit)) }
    }
    return limits.sorted { $0.account < $1.account }
  }

  /// What each of them can take now.
  func capacities(
    of backstop: [(account: AccountIndex, limit: Amount)]
  ) -> [(account: AccountIndex, capacity: Amount)] {
    var found: [(account: AccountIndex, capacity: Amount)] = []
    for (account, limit) in backstop {
      let state = portfolios.requirement(account)
      let called = read({ $0.record(account) }).marginCall
      let share = Int128(state.equity) * Int128(terms.liquidation.backstopShare) / Self.million
      let capacity = min(Int128(limit), share, Int128(state.base.excess))
      if !called, capacity > 0 { found.append((account, Int64(clamping: capacity))) }
    }
    return found
  }
}
