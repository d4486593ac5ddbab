// Relief for an account that another's default has left short of margin: it gets time to hedge again (DEFAULT-7), and its own
// liquidation is free of charge (DEFAULT-8).
//
// Relief excuses only the amount that the default took away, so having a single lot torn up protects nobody.

import Ledger
import Primitives

extension EarlierRules {
  private static func relief(of account: AccountIndex, in market: MarketState) -> ReliefRecord? {
    let key = market.portfolios[account].key
    return market.reliefs[key]
  }

  /// Call this after a tear-up or a haircut has changed the account. If it now lacks initial margin, it is excused for the fall
  /// of its equity less its maintenance margin.
  static func grantRelief(to account: AccountIndex, since before: Requirement, in market: inout MarketState) {
    let after = market.portfolios.requirement(account)
    let surplusBefore = Int128(before.equity) - Int128(before.maintenance)
    let surplusAfter = Int128(after.equity) - Int128(after.maintenance)
    let lost = surplusBefore - surplusAfter
    guard lost > 0, after.excess < 0 else { return }
    let key = market.portfolios[account].key
    let now = market.now
    market.reliefs.grant(Amount(clamping: lost), to: key, at: now)
  }

  /// Relief ends once the account covers its initial margin, or its maintenance margin after the time is over.
  static func reviewRelief(
    of account: AccountIndex, _ state: Requirement, defaults: DefaultManagement, in market: inout MarketState
  ) {
    guard let record = relief(of: account, in: market), state.equity >= state.maintenance,
      !holdsPriceInDoubt(account, in: market)
    else { return }
    let key = market.portfolios[account].key
    let isTimeOver = record.until <= market.now
    if state.excess >= 0 || (isTimeOver && !defaults.isInLiquidation(key)) { market.reliefs.end(key) }
  }

  /// Runs before new prices, so that relief cannot outlast a new hedge and excuse risk that was taken afterwards.
  static func endReliefOfCovered(in market: inout MarketState) {
    for key in market.reliefs.keys {
      guard let account = market.portfolios.find(key.id), !holdsPriceInDoubt(account, in: market) else { continue }
      if market.portfolios.requirement(account).excess >= 0 { market.reliefs.end(key) }
    }
  }

  /// While this is true, the account's liquidation does not begin (DEFAULT-7).
  static func hasTimeToHedge(_ account: AccountIndex, _ state: Requirement, in market: MarketState) -> Bool {
    guard let record = relief(of: account, in: market) else { return false }
    return market.now < record.until && record.excuses(state)
  }

  /// While this is true, the account's liquidation pays no fee and no reward (DEFAULT-8).
  static func isExcused(_ account: AccountIndex, _ state: Requirement, in market: MarketState) -> Bool {
    guard !state.isOnSale, let record = relief(of: account, in: market) else { return false }
    return record.excuses(state)
  }

  /// The maintenance margin that the account's own trades have brought about.
  static func ownMargin(of account: AccountIndex, _ state: Requirement, in market: MarketState) -> Amount {
    let excused = relief(of: account, in: market)?.amount ?? 0
    return max(0, state.maintenance - excused)
  }
}
