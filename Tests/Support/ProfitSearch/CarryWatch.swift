// What the house owes its traders while it carries a surface: prices that follow the index (CARRY-2), and no tear-up of a carried
// option that could have waited (CARRY-5). This also tells promise 2 in which steps the surfaces come back.

import Clearing
import Primitives

struct CarryWatch {
  /// The expiries whose surfaces have come back, and whose jump still awaits its confirmation (SURF-4).
  private var unconfirmed: Set<Int> = []
  /// The accounts that have been below their stop level since their latest turn of this block began.
  private var stopped: Set<Party> = []

  /// Checks that the carried prices follow the index. Returns the expiries whose marks take up, in this step, what their
  /// volatilities and bases did unseen.
  mutating func step(from old: Prices, to new: Prices, _ card: Scorecard) -> Set<Int> {
    var returning = unconfirmed
    for future in old.futures where old.origin(of: future).isCarried {
      if new.feedLog.isUpToDate(Venue.expiry(of: future)) { returning.insert(Venue.expiry(of: future)) }
      guard new.origin(of: future).isCarried, !old.isCarriedOn(future, to: new) else { continue }
      card.breach("CARRY-2: a carried surface does not follow the index", "that of \(name(old.contracts[future]))")
    }
    unconfirmed = returning.filter { new.feedLog.isUpToDate($0) && new.hasPendingSmile(inExpiry: $0) }
    return returning
  }

  mutating func beginCure(of party: Party) { stopped.remove(party) }
  mutating func endBlock() { stopped = [] }

  /// Call it when a turn begins, and after each sale until its first tear-up. A cure chooses its package below the stop level, and
  /// then closes all of it. `unsure` is the account's gain in steps that have not ended, which the house does not count (STOP-2).
  mutating func observe(_ party: Party, _ holdings: Holdings, unsure: Amount, isCollateralised: Bool, _ prices: Prices)
  {
    let equity = prices.equity(holdings) - unsure
    let isBelowStop = isCollateralised ? prices.uncoveredAmount(holdings) > 0 : equity < prices.margin(holdings).stop
    // A pool whose member has no share left counts as below its stop level, even if that is zero (POOL-6).
    if isBelowStop || party == .pool && equity <= 0 { stopped.insert(party) }
  }

  /// CARRY-5, for the tear-up of one contract on behalf of an account that owes nothing.
  func checkTearUp(of contract: Int, for party: Party, _ holdings: Holdings, _ prices: Prices, _ card: Scorecard) {
    guard prices.isCarriedOption(contract), !stopped.contains(party) else { return }
    card.breach(
      "CARRY-5: a carried option is torn up for \(party == .pool ? "a pool" : "an account") above its stop level",
      """
      \(party) lost \(name(prices.contracts[contract])) with an equity of \(dollars(prices.equity(holdings))) and a stop level \
      of \(dollars(prices.margin(holdings).stop))
      """)
  }
}
