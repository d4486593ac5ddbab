// Which accounts lacked maintenance margin before another's default reached them (WATCH-4).
//
// A victim of a tear-up or a charge is cured at once, without a fee, and at the expense of further holders' positions. During a backlog
// of reviews, many accounts in breach are not in liquidation yet. One lot torn up would give each of them that cure for a shortfall
// of its own making.

import Primitives

struct PriorBreaches {
  /// Whether the open block has left a backlog. Without one, nothing is noted.
  var hasBacklog: Bool = false
  private var accounts: Set<AccountIndex> = []

  /// Call it just before the account loses lots or is charged. A pool never waits for a review.
  mutating func note(_ account: AccountIndex, in market: inout MarketState) {
    guard hasBacklog, !market.portfolios[account].id.isPool, !Mutant.has(.waitingAccountIsVictim) else { return }
    if market.portfolios.cover(account, findsStop: false).isBelowMaintenance {
      accounts.insert(account)
    } else {
      accounts.remove(account)
    }
    market.portfolios.leaveCells(of: account)
  }

  func contains(_ account: AccountIndex) -> Bool { accounts.contains(account) }
}
