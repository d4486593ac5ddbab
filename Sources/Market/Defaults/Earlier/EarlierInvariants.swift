// Checks of the stored state against the invariants that only versions 1 to 3 have, and of what those versions leave behind.

import Ledger

extension EarlierRules {
  /// Before version 4, a liquidation has ended after so many turns. That is far more than all its stages take.
  private static let liquidationTurnsMax: UInt64 = 10_000

  /// The open claims add up to the total that is booked (INV-5).
  static func checkClaims(defaults: DefaultManagement, into violations: inout [Violation], in market: MarketState) {
    var claimTotal: Int128 = 0
    defaults.claims.forEach { _, _, record in claimTotal += Int128(record.amount) }
    if claimTotal != Int128(market.totals.claims) {
      violations.append(Violation(invariant: 5, detail: "claims of \(claimTotal) booked as \(market.totals.claims)"))
    }
  }

  /// Before version 4, the house acts on every debtor (INV-4), and comes to an end with each (INV-22).
  static func checkDebtors(defaults: DefaultManagement, in market: inout MarketState) -> [Violation] {
    guard market.terms.liquidation.isOn else { return [] }
    return checkTurnCounts(defaults: defaults) + checkNegativeEquity(defaults: defaults, in: &market)
  }

  /// Nobody stays in liquidation for ever (INV-22), except an account that holds nothing and owes what nobody can pay (STAGE-9).
  private static func checkTurnCounts(defaults: DefaultManagement) -> [Violation] {
    var violations: [Violation] = []
    defaults.liquidations.forEach { key, _, record in
      let turns = UInt64(record.turns) + UInt64(record.insolventTurns)
      if turns > Self.liquidationTurnsMax, record.stage != .debt {
        violations.append(Violation(invariant: 22, detail: "\(key.id) is in liquidation for \(turns) turns"))
      }
    }
    return violations
  }

  /// Whoever owes is in liquidation (INV-4).
  private static func checkNegativeEquity(defaults: DefaultManagement, in market: inout MarketState) -> [Violation] {
    var violations: [Violation] = []
    for account in market.portfolios.traders where market.portfolios.requirement(account).equity < 0 {
      guard !defaults.isInLiquidation(market.portfolios[account].key) else { continue }
      violations.append(Violation(invariant: 4, detail: "account \(account.offset) owes and is not in liquidation"))
    }
    return violations
  }
}
