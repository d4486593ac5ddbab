// What one account would lose and owe in a gap, and whether a change makes it safer (GAP-1, GAP-4, GAP-5).
//
// Coins fall together, so the same equity cannot stand behind each of them. For example, an account has an equity of 300, and
// would lose 400 in a fall of BTC and 200 in a fall of ETH. Two thirds of its equity count for BTC and one third for ETH, which
// leaves gap debts of 200 and 100. Their sum is what it owes if both fall.

public import Primitives

/// How an account's equity is divided among the underlyings in which it can lose.
struct GapCover {
  private let equity: Amount
  /// The sum of its worst losses in all underlyings.
  private let jointLoss: Int128

  /// Negative equity counts as none.
  init(equity: Amount, jointLoss: Int128) {
    self.equity = max(0, equity)
    self.jointLoss = jointLoss
  }

  /// The debts that the losses in one underlying would leave. Its share of the equity is its share of the joint loss.
  func debts(after losses: GapAmounts) -> GapAmounts {
    guard jointLoss > losses.worst else { return losses.beyond(equity) }
    let share = Int128(equity) * Int128(losses.worst) / jointLoss
    invariant(share >= 0 && share <= Int128(equity), "an underlying's share is no part of the equity")
    return losses.beyond(Amount(clamping: share))
  }
}

/// One account's gap losses and gap debts in all underlyings, before or after a change.
struct GapRisk {
  /// A change may cost this percentage of the gap loss that it removes, so that closing and hedging can pay a spread.
  private static let closingCostPercent: Int128 = 3

  /// The worst losses in each underlying, now or once earlier expiries are gone.
  let losses: [GapAmounts]
  /// What the worst gap of all underlyings would cost now, with every hedge still in place.
  private let presentLoss: Int128
  private let cover: GapCover

  init(losses: [GapAmounts], presentLoss: Int128, cover: GapCover) {
    self.losses = losses
    self.presentLoss = presentLoss
    self.cover = cover
  }

  func debts(_ underlying: Int) -> GapAmounts { cover.debts(after: losses[underlying]) }

  /// Whether the account is at least as safe as `before`, so that no allowance stands in its way (GAP-5).
  ///
  /// What it would owe in the worst gap, plus 3 % of its present gap loss, must not have risen. Both are functions of the account
  /// alone, so no sequence of such changes returns to the same positions with less equity.
  func isSafer(than before: GapRisk) -> Bool {
    // A change in several underlyings could otherwise move debt from one that has room into one that has none.
    let mayOffset = losses.indices.count { losses[$0] != before.losses[$0] } <= 1
    var growth: Int128 = 0
    for underlying in losses.indices {
      let change = Int128(debts(underlying).worst) - Int128(before.debts(underlying).worst)
      growth += mayOffset ? change : max(0, change)
    }
    return growth * 100 <= credit(since: before) && !Mutant.has(.allowanceBlocksHedges)
  }

  /// The directions in which a change that is not safer needs room: those whose debt has risen, or has not fallen by 3 % of what
  /// the change adds to the present gap loss. Giving up a hedge thus takes back what buying it was allowed to cost (GAP-5).
  func directionsNeedingRoom(_ underlying: Int, since before: GapRisk) -> GapDirections {
    let old = before.debts(underlying)
    let new = debts(underlying)
    let changeMax = min(0, credit(since: before))
    return (fall: Int128(new.fall - old.fall) * 100 > changeMax, rise: Int128(new.rise - old.rise) * 100 > changeMax)
  }

  /// What a change may cost for the present gap loss that it removes, in hundredths of a unit. It is negative if that loss has risen.
  private func credit(since before: GapRisk) -> Int128 { (before.presentLoss - presentLoss) * Self.closingCostPercent }
}

extension Portfolios {
  /// An account's risk with the given equity, as its positions are or after the fills.
  mutating func gapRisk(of account: AccountIndex, equity: Amount, after fills: [Hypothesis] = []) -> GapRisk {
    var losses: [GapAmounts] = []
    losses.reserveCapacity(marks.rates.count)
    var presentLoss: Int128 = 0
    for underlying in marks.rates.indices {
      let ladder = gapLadder(account, underlying, after: fills)
      losses.append(ladder.worst)
      presentLoss += Int128(ladder.present.worst)
    }
    return GapRisk(losses: losses, presentLoss: presentLoss, cover: divide(equity, among: losses))
  }

  /// Divides an equity among the underlyings, given the losses in each (GAP-4).
  private func divide(_ equity: Amount, among losses: [GapAmounts]) -> GapCover {
    guard marks.era.protectsBystanders, !Mutant.has(.equityCountsForEachCoin) else {
      return EarlierRules.undividedGapCover(equity: equity)
    }
    return GapCover(equity: equity, jointLoss: losses.reduce(Int128(0)) { $0 + Int128($1.worst) })
  }

  /// The same for an account's positions as they are. It reads their cached losses, and allocates no list of them.
  mutating func divide(_ equity: Amount, amongLossesOf account: AccountIndex) -> GapCover {
    guard marks.era.protectsBystanders, !Mutant.has(.equityCountsForEachCoin) else {
      return EarlierRules.undividedGapCover(equity: equity)
    }
    return GapCover(equity: equity, jointLoss: Int128(worstGapLoss(account)))
  }

  /// An account's gap debts at the present marks, by underlying. It is empty unless gaps are counted, and stores nothing.
  public mutating func gapDebts(of account: AccountIndex) -> [(fall: Amount, rise: Amount)] {
    guard marks.countsGaps else { return [] }
    let risk = gapRisk(of: account, equity: equity(account))
    return risk.losses.indices.map {
      let debts = risk.debts($0)
      return (debts.fall, debts.rise)
    }
  }
}
