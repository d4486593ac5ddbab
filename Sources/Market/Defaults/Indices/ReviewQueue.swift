// The accounts that may be waiting for a review, in the two orders in which a block takes them (WATCH-3).
//
// It has every account that waits, and perhaps others. Which others differs between nodes, so whoever takes an account from it
// has to find out whether that account really waits.

struct ReviewQueue: Sendable {
  private var byCover: AccountOrder = AccountOrder()
  /// The same accounts, all with the rank zero.
  private var byAge: AccountOrder = AccountOrder()
  /// By account: its rank in `byCover`. It means nothing for an account that is not in the queue.
  private var ranks: [UInt32] = []

  var isEmpty: Bool { byAge.isEmpty }

  func contains(_ account: AccountIndex) -> Bool {
    byAge.first(from: RankedAccount(rank: 0, account: account))?.account == account
  }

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

  /// Does nothing unless the account is in the queue.
  mutating func remove(_ account: AccountIndex) {
    guard byAge.remove(RankedAccount(rank: 0, account: account)) else { return }
    byCover.remove(RankedAccount(rank: UInt64(ranks[account.offset]), account: account))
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
