// Leaving the default fund (LIQ-13): dust in liquidation keeps nobody in it, and nobody flees a loss that may reach its
// members.

import Ledger
import Primitives

extension ReleasedRules {
  /// Part of the default fund that the others can do without.
  private static let slight: Int128 = 100

  /// LIQ-13: at the prices of the block, before anybody takes a share out in it. What accounts in liquidation lack to
  /// their initial margins is what they leave unpaid in their worst scenarios; the house's capital and the insurance
  /// fund pay first.
  func judgeFund() {
    var left = [AccountIndex.houseCapital, .insurance].reduce(Int128(cash(.defaultFund)) / Self.slight) {
      $0 + Int128(max(0, cash($1)))
    }
    var debtors: [AccountIndex] = []
    tables.liquidations.forEach { key, _, _ in if let number = find(key.id) { debtors.append(number) } }
    for debtor in debtors where left >= 0 { left += Int128(min(0, portfolios.requirement(debtor).excess)) }
    budget.isFundHeld = left < 0
  }
}
