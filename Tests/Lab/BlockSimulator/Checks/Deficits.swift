// How much of each account's deficit the rules explain. Only prices and one close-out budget (DEFAULT-1) can take equity below
// zero, and every payment of the waterfall lowers the deficit.

import Clearing
import Primitives

struct Deficits {
  private struct Deficit {
    var explained: Amount = 0
    var peakMargin: Amount = 0
    var budgetSpent: Amount = 0
  }

  private var deficits: [AccountID: Deficit] = [:]
  private var marks: LatestMarks = LatestMarks()
  /// Of all accounts together, after the latest block.
  private(set) var unexplained: Amount = 0
  private(set) var total: Amount = 0

  func explained(of account: AccountID) -> Amount { deficits[account]?.explained ?? 0 }

  mutating func follow(_ events: [Event], from before: ClearingHouse, to house: ClearingHouse) {
    let (holdings, oldMarks) = (Holdings.read(house.market.portfolios), marks.all)
    marks.update(Set(holdings.values.flatMap(\.lots.keys)).union(oldMarks.keys), after: events, in: house)
    lazy var former = Holdings.read(before.market.portfolios)
    var next: [AccountID: Deficit] = [:]
    (unexplained, total) = (0, 0)
    for (account, held) in holdings where !account.isReserved || account.isPool {
      let actual = -held.lots.reduce(held.cash) { $0 + $1.value * marks[$1.key] }
      guard actual > 0 else { continue }
      total += actual
      var deficit = deficits[account] ?? Deficit()
      for (series, mark) in marks.all {
        // Lots that change in the block may do so before its prices or after them.
        let fall = oldMarks[series, default: mark] - mark
        deficit.explained += max(fall * (former[account]?.lots[series] ?? 0), fall * (held.lots[series] ?? 0))
      }
      for event in events {
        switch event.kind {
        case .waterfall(account, _, _, let amount): deficit.explained -= amount
        case .liquidation(let turn) where turn.account == account:
          deficit.peakMargin = max(deficit.peakMargin, turn.maintenance)
        default: break
        }
      }
      let cost = min(max(0, actual - deficit.explained), deficit.peakMargin / 10 - deficit.budgetSpent)
      deficit.budgetSpent += cost
      deficit.explained = max(0, min(actual, deficit.explained + cost))
      unexplained += actual - deficit.explained
      next[account] = held.lots.isEmpty ? Deficit(explained: deficit.explained) : deficit
    }
    deficits = next
  }
}
