// How large the default fund should be (LIQ-12). Only payouts of fees depend on it (GOV-7).

public import Primitives

/// LIQ-12: what the two owners who are hit hardest would leave unpaid in the worst tail, or within the price range (MARGIN-7).
/// The accounts can be added a few at a time.
public struct StressPass: Sendable {
  private typealias Debtor = (owner: AccountIndex?, amount: Int128)

  /// By owner, what its accounts would owe in each case: none of them pays for another (U3).
  private var unpaid: [AccountIndex: InlineArray<9, Int128>] = [:]
  private var worst: InlineArray<9, (first: Debtor, second: Debtor)> = InlineArray(repeating: ((nil, 0), (nil, 0)))
  private var next: Int = SystemAccount.allCases.count

  public init() {}

  /// Of the accounts so far.
  public var loss: Amount {
    Amount(clamping: worst.indices.map { worst[$0].first.amount + worst[$0].second.amount }.max() ?? 0)
  }

  /// Adds the next accounts, and returns whether that was all. `ranges` are the price ranges by underlying.
  public mutating func add(_ count: Int, of portfolios: Portfolios, ranges: [Int64]) -> Bool {
    var equity = [Int128](repeating: 0, count: ExpiryMarket.tails.count + 1)
    var (margin, marks) = (PortfolioMargin(), portfolios.marks)
    let (shares, end) = (ranges.map(ExpiryMarket.stressShares), next + min(count, portfolios.accounts.count - next))
    while next < end {
      let account = AccountIndex(next)
      next += 1
      guard portfolios[account].holdingCount > 0 || portfolios.cash(account) < 0 else { continue }
      let present = portfolios.stress(account, by: shares, &equity)
      if marks.era.hasMarginFloor, !portfolios.isCollateralised(account),
        present < Portfolios.grossMargin(of: portfolios[account].holdings, in: portfolios.store, &marks)
      {
        equity[ExpiryMarket.tails.count] = present - portfolios.worstLoss(account, &margin, &marks)
      }
      if equity.contains(where: { $0 < 0 }) { add(equity, to: portfolios[account].owner) }
    }
    return next >= portfolios.accounts.count
  }

  private mutating func add(_ equity: [Int128], to owner: AccountIndex) {
    var sums = unpaid[owner] ?? InlineArray(repeating: 0)
    for tail in equity.indices where equity[tail] < 0 {
      sums[tail] -= equity[tail]
      if worst[tail].first.owner == owner {
        worst[tail].first.amount = sums[tail]
      } else if sums[tail] > worst[tail].first.amount {
        worst[tail] = ((owner, sums[tail]), worst[tail].first)
      } else if sums[tail] > worst[tail].second.amount {
        worst[tail].second = (owner, sums[tail])
      }
    }
    unpaid[owner] = sums
  }
}

extension Portfolios {
  fileprivate func worstLoss(_ account: AccountIndex, _ margin: inout PortfolioMargin, _ marks: inout Marks) -> Int128 {
    var loss: Int128 = 0
    for underlying in marks.rates.indices where cache.entry(account, underlying) != nil {
      let lines = marginLines(account, in: underlying, withOrders: false)
      loss += Int128(margin.worstLoss(in: underlying, self[account].holdings, of: store, lines: lines, &marks))
    }
    return loss
  }

  /// The account's equity after each tail. Returns its present equity.
  fileprivate func stress(_ account: AccountIndex, by shares: [[Int64]], _ equity: inout [Int128]) -> Int128 {
    var now = Int128(cash(account))
    for tail in equity.indices { equity[tail] = 0 }
    for place in self[account].holdings {
      let (instrument, lots) = (store[place].instrument, store[place].quantity)
      guard lots != 0 else { continue }
      now += Int128(marks.lots[instrument].value(of: lots, paid: store[place].entry))
      let share = shares[marks[instrument].underlying]
      for tail in share.indices {
        let change = marks.lots.change(of: instrument, in: ExpiryMarket.firstTail + tail)
        equity[tail] += Int128(lots &* change) * Int128(share[tail])
      }
    }
    for tail in ExpiryMarket.tails.indices { equity[tail] = now + equity[tail] / 1_000_000 }
    return now
  }
}
