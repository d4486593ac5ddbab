// The stress test that says how large the default fund should be: it must cover the two owners whose default would cost
// most, which is known as Cover 2 (LIQ-12). No margin depends on it, only the payouts of fees (GOV-7).

public import Primitives

/// Finds what the two owners who are hit hardest would leave unpaid, in the worst of nine cases (LIQ-12).
///
/// Eight cases are the tail scenarios. In the ninth, each account has its own worst loss in the scenarios or between them
/// (MARGIN-7). The accounts can be added a few at a time.
public struct StressPass: Sendable {
  private typealias Debtor = (owner: AccountIndex?, amount: Int128)

  /// What each owner's accounts would owe in each case. None of them pays for another, so only debts are summed (U3).
  private var unpaid: [AccountIndex: InlineArray<9, Int128>] = [:]
  /// The two largest debtors in each case.
  private var worst: InlineArray<9, (first: Debtor, second: Debtor)> = InlineArray(repeating: ((nil, 0), (nil, 0)))
  /// The number of the next account to add.
  private var next: Int = SystemAccount.allCases.count

  public init() {}

  /// The result for the accounts that have been added so far.
  public var loss: Amount {
    Amount(clamping: worst.indices.map { worst[$0].first.amount + worst[$0].second.amount }.max() ?? 0)
  }

  /// Adds the next accounts, and returns whether that was all. `ranges` has each underlying's price range in ppm.
  public mutating func add(_ count: Int, of portfolios: Portfolios, ranges: [Int64]) -> Bool {
    var equities = [Int128](repeating: 0, count: ExpiryMarket.tails.count + 1)
    // The pass may not change the portfolios, so it fills caches of its own.
    var margin = PortfolioMargin()
    var marks = portfolios.marks
    let shares = ranges.map(ExpiryMarket.stressShares)
    let end = next + min(count, portfolios.accounts.count - next)
    while next < end {
      let account = AccountIndex(next)
      next += 1
      guard portfolios[account].holdingCount > 0 || portfolios.cash(account) < 0 else { continue }
      let present = portfolios.stress(account, by: shares, &equities)
      if let equity = portfolios.equityAfterWorstLoss(account, from: present, &margin, &marks) {
        equities[ExpiryMarket.tails.count] = equity
      }
      if equities.contains(where: { $0 < 0 }) { addDebts(equities, to: portfolios[account].owner) }
    }
    return next >= portfolios.accounts.count
  }

  /// Adds an account's debt in each case to its owner's, and keeps the two largest debtors.
  private mutating func addDebts(_ equities: [Int128], to owner: AccountIndex) {
    var debts = unpaid[owner] ?? InlineArray(repeating: 0)
    for stress in equities.indices where equities[stress] < 0 {
      debts[stress] -= equities[stress]
      if worst[stress].first.owner == owner {
        worst[stress].first.amount = debts[stress]
      } else if debts[stress] > worst[stress].first.amount {
        worst[stress].second = worst[stress].first
        worst[stress].first = (owner, debts[stress])
      } else if debts[stress] > worst[stress].second.amount {
        worst[stress].second = (owner, debts[stress])
      }
      let isRanked = worst[stress].first.amount >= worst[stress].second.amount
      invariant(isRanked, "the second largest debtor owes more than the largest")
    }
    unpaid[owner] = debts
  }
}

extension Portfolios {
  /// An account's equity after its worst loss in the scenarios or between them (MARGIN-7).
  ///
  /// It is nil for a fully collateralised account, and for one whose `present` equity would be enough even if none of its
  /// positions hedged another. Neither counts in this case.
  fileprivate func equityAfterWorstLoss(
    _ account: AccountIndex, from present: Int128, _ margin: inout PortfolioMargin, _ marks: inout Marks
  ) -> Int128? {
    guard marks.era.hasMarginFloor else { return nil }
    guard !isCollateralised(account), present < Self.grossMargin(of: self[account].holdings, in: store, &marks) else {
      return nil
    }
    var loss: Int128 = 0
    for underlying in marks.rates.indices where cache.entry(account, underlying) != nil {
      let lines = marginLines(account, in: underlying, withOrders: false)
      loss += Int128(margin.worstLoss(in: underlying, self[account].holdings, of: store, lines: lines, &marks))
    }
    return present - loss
  }

  /// Writes the account's equity after each tail into `equities`, and zero for the last case. Returns its present equity.
  ///
  /// - Parameter shares: For each underlying and tail, the factor in ppm by which the margin's weighted change counts here.
  fileprivate func stress(_ account: AccountIndex, by shares: [[Int64]], _ equities: inout [Int128]) -> Int128 {
    var present = Int128(cash(account))
    for tail in equities.indices { equities[tail] = 0 }
    for place in self[account].holdings {
      let instrument = store[place].instrument
      let lots = store[place].quantity
      guard lots != 0 else { continue }
      present += Int128(marks.lots[instrument].value(of: lots, paid: store[place].entry))
      let share = shares[marks[instrument].underlying]
      for tail in share.indices {
        let change = marks.lots.change(of: instrument, in: ExpiryMarket.firstTail + tail)
        equities[tail] += Int128(lots &* change) * Int128(share[tail])
      }
    }
    for tail in ExpiryMarket.tails.indices { equities[tail] = present + equities[tail] / 1_000_000 }
    return present
  }
}
