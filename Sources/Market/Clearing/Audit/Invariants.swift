// What must hold after every block (section 3.5 of the clearing rules). Each part checks its own tables, in other ways
// than it uses to keep them. Tests/Lab/Audits has the checks that need only what the engine shows.

public import Primitives

extension ClearingHouse {
  /// The invariants that are sums over accounts and positions (INV-1 to 3, 5, 15 to 17 and 26): cheap enough for every node to look at
  /// now and then.
  public func checkSums() -> [Violation] {
    var found = market.checkMoney()
    found += trading.checkPositionTotals(in: market)
    found += custody.checkWithdrawals(in: market)
    found += defaults.checkFunds(in: market)
    found += market.checkSeals()
    return found
  }

  /// The invariants of margin (INV-4, 9, 12 and 22). Mutating because it may bring the risk arrays up to date.
  public mutating func checkMargins() -> [Violation] {
    let ofCaches = market.portfolios.faults().map(Violation.init)
    return ofCaches + defaults.checkDebtors(trading: trading, in: &market)
  }

  /// For the audit of withdrawals (INV-17). Mutating because it may bring the risk arrays up to date.
  public mutating func lacksInitialMargin(_ id: AccountID) -> Bool {
    guard let account = market.portfolios.find(id) else { return false }
    return market.portfolios.requirement(account).base.excess < 0
  }
}
