// How large the default fund should be (LIQ-12). Only payouts of fees depend on it (GOV-7).

public import Primitives

extension ClearingHouse {
  /// LIQ-12: what the two owners who are hit hardest would leave unpaid in the worst tail, or within the price range
  /// (MARGIN-7). It goes through all holdings. Cushions differ between nodes, so a rule must do without them.
  public func stressLoss(usingCushions: Bool = true) -> Amount {
    let none = [Int128](repeating: 0, count: ExpiryMarket.tails.count + 1)
    var (first, second) = (none, none)
    for unpaid in unpaidAfterStress(usingCushions: usingCushions).values {
      for (tail, amount) in unpaid.enumerated() {
        second[tail] = max(second[tail], min(first[tail], amount))
        first[tail] = max(first[tail], amount)
      }
    }
    return Int64(clamping: zip(first, second).map { $0 + $1 }.max() ?? 0)
  }

  /// By owner, what its accounts would owe after each tail and within the range: none of them pays for another (U3).
  private func unpaidAfterStress(usingCushions: Bool) -> [Int32: [Int128]] {
    var unpaid: [Int32: [Int128]] = [:]
    var equity = [Int128](repeating: 0, count: ExpiryMarket.tails.count + 1)
    var margin = live.margin
    let shares = terms.underlyings.indices.map {
      ExpiryMarket.stressShares(range: priceRange(UnderlyingID(truncatingIfNeeded: $0)))
    }
    // `live.accounts` also keeps places of accounts whose opening was undone.
    for number in (0..<Int(totals.nextAccount)).dropFirst(SystemAccount.allCases.count)
    where !live.accounts[number].holdings.isEmpty || cash(Int32(truncatingIfNeeded: number)) < 0 {
      let account = Int32(truncatingIfNeeded: number)
      let present = stress(account, by: shares, &equity)
      if margin.stage != .scenarios, !isCollateralised(account), !(usingCushions && hasCushion(account)) {
        equity[ExpiryMarket.tails.count] = present - worstLoss(account, &margin)
      }
      guard equity.contains(where: { $0 < 0 }) else { continue }
      let sums = unpaid[owner(account)] ?? equity.map { _ in 0 }
      unpaid[owner(account)] = zip(sums, equity).map { $0 - min(0, $1) }
    }
    return unpaid
  }

  /// Whether the account is known to cover its initial margin, and so its worst loss within the range.
  private func hasCushion(_ account: Int32) -> Bool {
    var left = Int128(cash(account))
    for underlying in live.index.indices {
      guard let entry = live.margin.entry(account, underlying) else { continue }
      guard let cushion = live.margin.cushion(of: entry) else { return false }
      left += cushion
    }
    return left >= 0
  }

  private func worstLoss(_ account: Int32, _ margin: inout PortfolioMargin) -> Int128 {
    var loss: Int128 = 0
    for underlying in live.index.indices where margin.entry(account, underlying) != nil {
      let lines = marginLines(account, in: underlying, withOrders: false)
      loss += Int128(
        margin.worstLoss(in: underlying, live.accounts[Int(account)].holdings, of: live.holdings, lines: lines))
    }
    return loss
  }

  /// The account's equity after each tail. Returns its present equity.
  private func stress(_ account: Int32, by shares: [[Int64]], _ equity: inout [Int128]) -> Int128 {
    var now = Int128(cash(account))
    for tail in equity.indices { equity[tail] = 0 }
    for place in live.accounts[Int(account)].holdings {
      let (instrument, lots) = (Int(live.holdings[Int(place)].instrument), live.holdings[Int(place)].quantity)
      guard lots != 0 else { continue }
      now += Int128(value(instrument, lots: lots, paid: live.holdings[Int(place)].entry))
      let share = shares[live.instruments[instrument].underlying]
      for tail in share.indices {
        let change = live.margin.lots.change(of: instrument, in: ExpiryMarket.firstTail + tail)
        equity[tail] += Int128(lots &* change) * Int128(share[tail])
      }
    }
    for tail in ExpiryMarket.tails.indices { equity[tail] = now + equity[tail] / 1_000_000 }
    return now
  }
}
