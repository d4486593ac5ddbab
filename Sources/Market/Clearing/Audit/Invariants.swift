// What must hold after every block (section 3.5 of the clearing rules). Each part checks its own tables, in other ways
// than it uses to keep them. Tests/Lab/Audits has the checks that need only what the engine shows.

import Primitives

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
  package mutating func checkMargins() -> [Violation] {
    let ofCaches = market.portfolios.faults().map(Violation.init)
    return ofCaches + defaults.checkDebtors(trading: trading, in: &market)
  }

  /// Broken invariants of what happened. Right after the block, while the combos that it names exist. `reducing`: orders that
  /// may only reduce, as far as the caller knows them. Mutating because it may bring the risk arrays up to date.
  public mutating func checkEvents(_ events: [Event], reducing: Set<OrderID> = []) -> [Violation] {
    // This one changes caches, so it runs before the audit holds the parts: otherwise they would be copied.
    let ofWithdrawals = BlockAudit.checkWithdrawn(events, trading: trading, in: &market)
    let audit = BlockAudit(market: market, trading: trading, defaults: defaults, progress: progress)
    var found = audit.checkMoves(events, reducing: reducing)
    found += trading.checkFills(events, isForced: progress.isForced, in: market)
    found += ofWithdrawals
    found += audit.checkLossSharing(events)
    found += audit.checkSingleEvents(events)
    return found
  }
}
