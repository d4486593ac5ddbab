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
}
