// How large the default fund should be (LIQ-12). A view: nothing in the engine follows from it.

public import Primitives

extension ClearingHouse {
  /// LIQ-12: what the two owners who are hit hardest would leave unpaid in the worst tail. It goes through all
  /// holdings.
  public func stressLoss() -> Amount {
    let none = ExpiryMarket.tails.map { _ in Int128(0) }
    var (first, second) = (none, none)
    for unpaid in unpaidAfterStress().values {
      for (tail, amount) in unpaid.enumerated() {
        second[tail] = max(second[tail], min(first[tail], amount))
        first[tail] = max(first[tail], amount)
      }
    }
    return Int64(clamping: zip(first, second).map { $0 + $1 }.max() ?? 0)
  }

  /// By owner, what its accounts would owe after each tail: none of them pays for another (U3).
  private func unpaidAfterStress() -> [Int32: [Int128]] {
    var unpaid: [Int32: [Int128]] = [:]
    var equity = ExpiryMarket.tails.map { _ in Int128(0) }
    let shares = genesis.underlyings.indices.map {
      ExpiryMarket.stressShares(range: priceRange(UnderlyingID(truncatingIfNeeded: $0)))
    }
    // `live.accounts` also keeps places of accounts whose opening was undone.
    for number in (0..<Int(totals.nextAccount)).dropFirst(SystemAccount.allCases.count)
    where !live.accounts[number].holdings.isEmpty || cash(Int32(truncatingIfNeeded: number)) < 0 {
      let account = Int32(truncatingIfNeeded: number)
      stress(account, by: shares, &equity)
      guard equity.contains(where: { $0 < 0 }) else { continue }
      let sums = unpaid[owner(account)] ?? equity.map { _ in 0 }
      unpaid[owner(account)] = zip(sums, equity).map { $0 - min(0, $1) }
    }
    return unpaid
  }

  /// The account's equity after each tail.
  private func stress(_ account: Int32, by shares: [[Int64]], _ equity: inout [Int128]) {
    var now = Int128(cash(account))
    for tail in equity.indices { equity[tail] = 0 }
    for place in live.accounts[Int(account)].holdings {
      let (instrument, lots) = (Int(live.holdings[Int(place)].instrument), live.holdings[Int(place)].quantity)
      guard lots != 0 else { continue }
      now += Int128(value(instrument, lots: lots, paid: live.holdings[Int(place)].entry))
      let from = instrument * LiveState.slots + ExpiryMarket.firstTail
      let share = shares[live.instruments[instrument].underlying]
      for tail in equity.indices { equity[tail] += Int128(lots &* live.scenarios[from + tail]) * Int128(share[tail]) }
    }
    for tail in equity.indices { equity[tail] = now + equity[tail] / 1_000_000 }
  }
}
