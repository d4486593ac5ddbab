// Checks of the stored state against this part's invariants. They report violations and never trap, since a state may be damaged.

import Ledger
import Primitives
public import Trading

extension DefaultManagement {
  /// Before version 4, a liquidation has ended after so many turns. That is far more than all its stages take.
  private static let liquidationTurnsMax: UInt64 = 10_000

  /// The default fund holds what its members own, and no fund is negative (INV-15). The claims add up to their total (INV-5).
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

    var claimTotal: Int128 = 0
    claims.forEach { _, _, record in claimTotal += Int128(record.amount) }
    if claimTotal != Int128(market.totals.claims) {
      violations.append(Violation(invariant: 5, detail: "claims of \(claimTotal) booked as \(market.totals.claims)"))
    }
    return violations
  }

  /// The house acts on every account on which it has to (INV-4). Before version 4, it also comes to an end with each (INV-22).
  public func checkDebtors(trading: Trading, in market: inout MarketState) -> [Violation] {
    guard market.terms.liquidation.isOn else { return [] }
    if market.era.checksSolvency { return checkStops(trading: trading, in: &market) }
    return checkTurnCounts() + checkNegativeEquity(in: &market)
  }

  /// An account below its stop level on usable prices waits for a cure (INV-4), has time to hedge (STOP-9), or holds an option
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

  /// Nobody stays in liquidation for ever (INV-22), except an account that holds nothing and owes what nobody can pay (STAGE-9).
  private func checkTurnCounts() -> [Violation] {
    var violations: [Violation] = []
    liquidations.forEach { key, _, record in
      let turns = UInt64(record.turns) + UInt64(record.insolventTurns)
      if turns > Self.liquidationTurnsMax, record.stage != .debt {
        violations.append(Violation(invariant: 22, detail: "\(key.id) is in liquidation for \(turns) turns"))
      }
    }
    return violations
  }

  /// Whoever owes is in liquidation (INV-4).
  private func checkNegativeEquity(in market: inout MarketState) -> [Violation] {
    var violations: [Violation] = []
    for account in market.portfolios.traders where market.portfolios.requirement(account).equity < 0 {
      guard !isInLiquidation(market.portfolios[account].key) else { continue }
      violations.append(Violation(invariant: 4, detail: "account \(account.offset) owes and is not in liquidation"))
    }
    return violations
  }
}
