// The one allowance that all withdrawals without a delay share, across the whole network (OUTFLOW-1).
//
// The engine cannot tell who is behind a key, and value moves between keys by any trade. A limit per owner therefore binds nobody
// who opens more accounts. The shared allowance itself refuses no withdrawal: one that does not fit waits like a large one.

import Governance
import Ledger
import MarketState
import Primitives

extension Custody {
  private static let wholePercent: Int128 = 100

  /// Takes `amount` from the allowance if it fits. Otherwise nothing changes, and the withdrawal has to wait. A used
  /// allowance comes back in the delay of a large withdrawal (CUSTODY-6).
  mutating func takeInstantOutflow(_ amount: Amount, under terms: CustodyTerms, in market: MarketState) -> Bool {
    invariant(terms.delay > 0, "a market without a delay has no allowance")
    let percent = Int128(market.parameter(.instantOutflowPercent))
    let allowance = Int128(terms.largeFrom) * percent / Self.wholePercent
    let capacity = Amount(min(allowance, Int128(Limits.maxTransfer)))
    let now = market.now
    let level = tables.instantOutflow[SingletonKey()]?.level(at: now, capacity: capacity, drainTime: terms.delay) ?? 0
    guard level + amount < capacity || Mutant.has(.outflowCountedPerAccount) else { return false }
    tables.instantOutflow.put(LeakyBucket(amount: level + amount, time: now), for: SingletonKey())
    return true
  }
}
