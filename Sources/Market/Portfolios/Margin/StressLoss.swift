// How large the default fund should be (LIQ-12). Only payouts of fees depend on it (GOV-7).

public import Primitives

extension Portfolios {
  /// LIQ-12: what the two owners who are hit hardest would leave unpaid in the worst tail, or within the price range
  /// (MARGIN-7). It goes through all holdings. Cushions differ between nodes, so a rule must do without them.
  public func stressLoss(ranges: [Int64], usingCushions: Bool) -> Amount {
    let none = [Int128](repeating: 0, count: ExpiryMarket.tails.count + 1)
    var (first, second) = (none, none)
    for unpaid in unpaidAfterStress(ranges, usingCushions: usingCushions).values {
      for (tail, amount) in unpaid.enumerated() {
        second[tail] = max(second[tail], min(first[tail], amount))
        first[tail] = max(first[tail], amount)
      }
    }
    return Int64(clamping: zip(first, second).map { $0 + $1 }.max() ?? 0)
  }

  /// By owner, what its accounts would owe after each tail and within the range: none of them pays for another (U3).
  private func unpaidAfterStress(_ ranges: [Int64], usingCushions: Bool) -> [AccountIndex: [Int128]] {
    var unpaid: [AccountIndex: [Int128]] = [:]
    var equity = [Int128](repeating: 0, count: ExpiryMarket.tails.count + 1)
    var (margin, marks) = (PortfolioMargin(), marks)
    let shares = ranges.map(ExpiryMarket.stressShares)
    for account in traders where self[account].holdingCount > 0 || cash(account) < 0 {
      let present = stress(account, by: shares, &equity)
      if marks.stage != .scenarios, !isCollateralised(account), !(usingCushions && hasCushion(account)) {
        equity[ExpiryMarket.tails.count] = present - worstLoss(account, &margin, &marks)
      }
      guard equity.contains(where: { $0 < 0 }) else { continue }
      let sums = unpaid[self[account].owner] ?? equity.map { _ in 0 }
      unpaid[self[account].owner] = zip(sums, equity).map { $0 - min(0, $1) }
    }
    return unpaid
  }

  /// Whether the account is known to cover its initial margin, and so its worst loss within the range.
  private func hasCushion(_ account: AccountIndex) -> Bool {
    var left = Int128(cash(account))
    for underlying in marks.rates.indices {
      guard let entry = cache.entry(account, underlying) else { continue }
      guard let cushion = cache.cushion(of: entry, marks) else { return false }
      left += cushion
    }
    return left >= 0
  }

  private func worstLoss(_ account: AccountIndex, _ margin: inout PortfolioMargin, _ marks: inout Marks) -> Int128 {
    var loss: Int128 = 0
    for underlying in marks.rates.indices where cache.entry(account, underlying) != nil {
      let lines = marginLines(account, in: underlying, withOrders: false)
      loss += Int128(margin.worstLoss(in: underlying, self[account].holdings, of: store, lines: lines, &marks))
    }
    return loss
  }

  /// The account's equity after each tail. Returns its present equity.
  private func stress(_ account: AccountIndex, by shares: [[Int64]], _ equity: inout [Int128]) -> Int128 {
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
