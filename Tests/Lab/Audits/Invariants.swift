// What must hold after every block (section 3.5 of the clearing rules). These checks walk everything, so only tests and
// simulations run them. Those that a node runs too, and those that need a part's private indices, stand with the parts.

public import Clearing
import Primitives

extension ClearingHouse {
  /// Every broken invariant of the state; none in a state that this engine made. Mutating because it may bring the risk
  /// arrays up to date.
  public mutating func checkInvariants() -> [Violation] {
    let tradingHeight = market.tradingHeight
    var found = checkSums()
    found += trading.checkOrders(at: tradingHeight, in: market)
    found += trading.checkBooks(in: market)
    found += checkMargins()
    found += trading.checkTriggers(at: tradingHeight, in: market)
    found += market.checkBonds()
    found += market.checkOwners()
    found += custody.checkSolvency(in: market)
    found += custody.checkCustody(in: market)
    return found
  }

  /// Broken invariants of what happened. Right after the block, while the combos that it names exist. `reducing`: orders that
  /// may only reduce, as far as the caller knows them. Mutating because it may bring the risk arrays up to date.
  public mutating func checkEvents(_ events: [Event], reducing: Set<OrderID> = []) -> [Violation] {
    // This one changes caches, so it runs before the audit holds the parts: otherwise they would be copied.
    let ofWithdrawals = BlockAudit.checkWithdrawn(events, in: &self)
    let audit = BlockAudit(market: market, trading: trading, defaults: defaults, progress: progress)
    var found = audit.checkMoves(events, reducing: reducing)
    found += trading.checkFills(events, isForced: progress.isForced, in: market)
    found += ofWithdrawals
    found += audit.checkLossSharing(events)
    found += audit.checkSingleEvents(events)
    return found
  }
}
