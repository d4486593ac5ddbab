// Checks of the stored state against this part's invariants. They report violations and never trap, since a state may be damaged.

import Ledger
public import Trading

extension DefaultManagement {
  /// The default fund holds what its members own, and no fund is negative (INV-15).
  public func checkFunds(in market: MarketState) -> [Violation] {
    var violations: [Violation] = []
    var shareTotal: Int128 = 0
    fundShares.forEach { _, _, record in shareTotal += Int128(record.amount) }
    let fundCash = market.portfolios.cash(.defaultFund)
    if shareTotal != Int128(fundCash) {
      violations.append(Violation(invariant: 15, detail: "shares of \(shareTotal) in a fund of \(fundCash)"))
    }

    for fund in [SystemAccount.insurance, .houseCapital, .defaultFund] {
      let cash = market.portfolios.cash(AccountIndex(fund))
      if cash < 0 { violations.append(Violation(invariant: 15, detail: "\(fund) is \(cash)")) }
    }

    // Today's rules create no claims, but an upgraded chain may still hold some.
    EarlierRules.checkClaims(defaults: self, into: &violations, in: market)
    return violations
  }

  /// The house acts on every account on which it has to (INV-4).
  public func checkDebtors(trading: Trading, in market: inout MarketState) -> [Violation] {
    guard market.era.checksSolvency else { return EarlierRules.checkDebtors(defaults: self, in: &market) }
    guard market.terms.liquidation.isOn else { return [] }
    return checkStops(trading: trading, in: &market)
  }

  /// An account below its stop level on usable prices waits for a cure (INV-4), has a relief (STOP-9), or holds an option
  /// that cannot be closed until its smile is confirmed (STOP-12).
  private func checkStops(trading: Trading, in market: inout MarketState) -> [Violation] {
    var violations: [Violation] = []
    for account in market.portfolios.traders where market.portfolios.sufficientRequirement(account).excess < 0 {
      let key = market.portfolios[account].key
      guard market.portfolios.cover(account).isBelowStop, market.portfolios.openGain(account) == 0,
        liquidations[key]?.isUrgent != true, !Self.holdsOpenStep(account, trading: trading, in: market),
        !market.reliefs.contains(key), !Self.holdsPendingSmile(account, in: market)
      else { continue }
      violations.append(Violation(invariant: 4, detail: "account \(account.offset) is below its stop level"))
    }
    return violations
  }

  private static func holdsOpenStep(_ account: AccountIndex, trading: Trading, in market: MarketState) -> Bool {
    market.portfolios.positions(of: account).contains { trading.isStepOpen($0.instrument, in: market) }
  }

  private static func holdsPendingSmile(_ account: AccountIndex, in market: MarketState) -> Bool {
    market.portfolios.positions(of: account).contains { market.awaitsSmile($0.instrument) }
  }
}
