// The last layer of the waterfall: how debts are shared among those who gained in the steps that have just ended (CHARGE-4).
//
// A debt falls first on the gains in the underlyings in which the debtor lost, since that is where its money went. What those
// cannot bear falls on all net gains. Nobody pays more than its net gain or its firm equity.

import Primitives

struct Winners {
  /// One winner's part of one debt.
  struct Charge {
    let payment: Allocation.Payment
    /// The underlying whose gain bears it, or nil if the net gain does.
    let underlying: Int?
  }

  private struct Winner {
    let account: AccountIndex
    /// What is left of its gain in each underlying.
    var gains: [Amount]
    /// What it can still be charged in all.
    var limit: Amount
  }

  /// Oldest account first.
  private var winners: [Winner] = []

  /// Reads every account.
  init(of steps: StepGains, in market: inout MarketState) {
    for account in market.portfolios.traders {
      var gains = market.portfolios.gains(of: account, in: steps)
      if Mutant.has(.chargeIgnoresGain) { gains = gains.map(abs) }
      let netGain = gains.reduce(Amount(0)) { $0.saturatingAdding($1) }
      guard netGain > 0, market.portfolios.hasRoom(account) else { continue }
      let limit = min(netGain, market.portfolios.stepEquity(account))
      winners.append(Winner(account: account, gains: gains, limit: limit))
    }
  }

  /// Shares debts out as far as the gains reach, and uses those gains up. The caller pays or defers the charges.
  mutating func share(_ debts: [AccountAmount], of steps: StepGains, in market: MarketState) -> [Charge] {
    guard !debts.isEmpty else { return [] }
    // A debt belongs to the underlyings in proportion to the losses in them, and never beyond those.
    let partsByUnderlying = debts.map { debt in
      let losses = market.portfolios.gains(of: debt.account, in: steps).map { 0 &- $0 }
      return ProRata.split(Mutant.has(.chargeIgnoresUnderlying) ? 0 : debt.amount, over: losses)
    }

    var charges: [Charge] = []
    var remainders: [AccountAmount] = []
    for underlying in market.marks.rates.indices {
      let parts: [AccountAmount] = zip(debts, partsByUnderlying).map { debt, parts in (debt.account, parts[underlying])
      }
      remainders += charge(parts, toGainsIn: underlying, into: &charges)
    }
    for (debt, parts) in zip(debts, partsByUnderlying) {
      let unattributed = debt.amount - parts.reduce(0, +)
      remainders.append((debt.account, unattributed))
    }
    _ = charge(remainders, toGainsIn: nil, into: &charges)
    return charges
  }

  /// Charges debts to the gains in one underlying, or to the net gains. Returns what they could not bear.
  private mutating func charge(_ debts: [AccountAmount], toGainsIn underlying: Int?, into charges: inout [Charge])
    -> [AccountAmount]
  {
    let payers: [AccountAmount] = winners.map { winner in
      guard let underlying else { return (winner.account, winner.limit) }
      return (winner.account, min(winner.limit, winner.gains[underlying]))
    }
    let allocation = Allocation(of: debts, among: payers)
    for payment in allocation.payments { charges.append(Charge(payment: payment, underlying: underlying)) }
    for (index, paid) in allocation.paid.enumerated() where paid > 0 {
      winners[index].limit -= paid
      invariant(winners[index].limit >= 0, "a winner is charged beyond its gain or its equity")
      if let underlying { winners[index].gains[underlying] -= paid }
    }
    return allocation.unpaid
  }
}
