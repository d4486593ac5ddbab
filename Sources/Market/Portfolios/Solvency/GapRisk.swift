// What one account would lose and owe in a gap (GAP-1, GAP-4).
//
// Coins fall together, so the same equity cannot stand behind each of them. For example, an account has an equity of 300, and
// would lose 400 in a fall of BTC and 200 in a fall of ETH. Two thirds of its equity count for BTC and one third for ETH, which
// leaves gap debts of 200 and 100. Their sum is what it owes if both fall.
//
// A seller of straddles can owe in both directions, and buying back one side raises her loss in the other. If she would owe 30
// after a fall and 20 after a rise, her gap debt is therefore 50 in each direction. She has then reserved the room that she
// needs to close one side at a time, however full the allowance becomes.

public import Primitives

/// How an account's equity is divided among the underlyings in which it can lose.
struct GapCover {
  /// It may be negative, and then counts as none.
  fileprivate var equity: Amount
  /// The sum of its worst losses in all underlyings.
  private let jointLoss: Int128

  init(equity: Amount, jointLoss: Int128) {
    self.equity = equity
    self.jointLoss = jointLoss
  }

  /// The further equity with which the account would have no gap debt at all.
  fileprivate var shortfall: Amount { Amount(clamping: max(0, jointLoss - Int128(equity))) }

  /// The debts that the losses in one underlying would leave. The two-way loss is that of two gaps, so the equity counts
  /// twice against it.
  func debts(after losses: GapAmounts, twoWayLoss: Amount) -> GapAmounts {
    let share = share(forLoss: losses.worst)
    let twoWayDebt = max(0, max(0, twoWayLoss - share) - share)
    return GapAmounts(fall: max(twoWayDebt, losses.fall - share), rise: max(twoWayDebt, losses.rise - share))
  }

  /// An underlying's share of the equity is its share of the joint loss.
  private func share(forLoss loss: Amount) -> Amount {
    let equity = max(0, equity)
    guard jointLoss > loss else { return equity }
    let share = Int128(equity) * Int128(loss) / jointLoss
    invariant(share >= 0 && share <= Int128(equity), "an underlying's share is no part of the equity")
    return Amount(clamping: share)
  }
}

/// One account's gap losses and gap debts in all underlyings, before or after a change.
struct GapRisk {
  /// The account's positions in one underlying.
  struct Part {
    let ladder: GapLadder
    /// The worst losses, now or once earlier expiries are gone.
    let losses: GapAmounts
    fileprivate let twoWayLoss: Amount
  }

  let parts: [Part]
  fileprivate let cover: GapCover

  /// The deposit with which the account would have no gap debt at all.
  var shortfall: Amount { cover.shortfall }

  func debts(_ underlying: Int, afterDeposit deposit: Amount = 0) -> GapAmounts {
    var cover = cover
    cover.equity = cover.equity.saturatingAdding(deposit)
    return cover.debts(after: parts[underlying].losses, twoWayLoss: parts[underlying].twoWayLoss)
  }
}

extension Portfolios {
  /// An account's risk with the given equity, as its positions are or after the fills.
  mutating func gapRisk(of account: AccountIndex, equity: Amount, after fills: [Hypothesis] = []) -> GapRisk {
    var parts: [GapRisk.Part] = []
    parts.reserveCapacity(marks.rates.count)
    var jointLoss: Int128 = 0
    for underlying in marks.rates.indices {
      let ladder = gapLadder(account, underlying, after: fills)
      let part = GapRisk.Part(ladder: ladder, losses: ladder.worst, twoWayLoss: twoWayLoss(of: ladder))
      jointLoss += Int128(part.losses.worst)
      parts.append(part)
    }
    return GapRisk(parts: parts, cover: divide(equity, amongLossesOf: jointLoss))
  }

  /// What positions lose in a fall and in the opposite rise together (GAP-1).
  func twoWayLoss(of ladder: GapLadder) -> Amount {
    guard marks.era.boundsExposureByFees, !Mutant.has(.noRoomToCloseOneSide) else { return 0 }
    return ladder.twoWay
  }

  /// Divides an equity among the underlyings, given the sum of the worst losses in each (GAP-4).
  func divide(_ equity: Amount, amongLossesOf jointLoss: Int128) -> GapCover {
    guard marks.era.protectsBystanders, !Mutant.has(.equityCountsForEachCoin) else {
      return EarlierRules.undividedGapCover(equity: equity)
    }
    return GapCover(equity: equity, jointLoss: jointLoss)
  }

  /// An account's gap debts at the present marks, by underlying. It is empty unless gaps are counted, and stores nothing.
  public mutating func gapDebts(of account: AccountIndex) -> [(fall: Amount, rise: Amount)] {
    guard marks.countsGaps else { return [] }
    let risk = gapRisk(of: account, equity: equity(account))
    return risk.parts.indices.map {
      let debts = risk.debts($0)
      return (debts.fall, debts.rise)
    }
  }
}
