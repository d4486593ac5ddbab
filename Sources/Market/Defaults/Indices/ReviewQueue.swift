// The accounts that may be waiting for a review, in the two orders in which a block takes them (WATCH-3).
//
// It has every account that waits, and perhaps others. Which others differs between nodes, so whoever takes an account from it
// has to find out whether that account really waits.

import Ledger
import Primitives

struct ReviewQueue: Sendable {
  private var byCover: AccountOrder = AccountOrder()
  /// The same accounts, all with the rank zero.
  private var byAge: AccountOrder = AccountOrder()
  /// By account: its rank in `byCover`. It means nothing for an account that is not in the queue.
  private var ranks: [UInt32] = []

  var isEmpty: Bool { byAge.isEmpty }

  /// The candidates must be ascending by account.
  mutating func replaceAll(by candidates: [RankedAccount]) {
    byAge = AccountOrder(sorted: candidates.map { RankedAccount(rank: 0, account: $0.account) })
    byCover = AccountOrder(sorted: candidates.sorted())
    for candidate in candidates { noteRank(of: candidate) }
  }

  /// The account must not be in the queue.
  mutating func insert(_ candidate: RankedAccount) {
    byAge.insert(RankedAccount(rank: 0, account: candidate.account))
    byCover.insert(candidate)
    noteRank(of: candidate)
  }

  /// Returns whether the account was in the queue.
  @discardableResult mutating func remove(_ account: AccountIndex) -> Bool {
    guard byAge.remove(RankedAccount(rank: 0, account: account)) else { return false }
    byCover.remove(RankedAccount(rank: UInt64(ranks[account.offset]), account: account))
    return true
  }

  mutating func takeWorstCovered() -> AccountIndex? {
    guard let account = byCover.first()?.account else { return nil }
    remove(account)
    return account
  }

  /// Takes the oldest account that is not older than `start`, or else the oldest of all.
  mutating func takeNext(from start: AccountIndex) -> AccountIndex? {
    let next = byAge.first(from: RankedAccount(rank: 0, account: start)) ?? byAge.first()
    guard let account = next?.account else { return nil }
    remove(account)
    return account
  }

  private mutating func noteRank(of candidate: RankedAccount) {
    ranks += repeatElement(0, count: max(0, candidate.account.offset + 1 - ranks.count))
    ranks[candidate.account.offset] = UInt32(candidate.rank)
  }
}
