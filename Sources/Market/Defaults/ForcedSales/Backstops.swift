// Backstop providers: accounts that offer to take over positions in liquidation, and how much each can take (LIQ-8).

import Ledger
public import Primitives

extension DefaultManagement {
  /// Limits and capacities are measured in the maintenance margin of the positions that are taken over.
  typealias BackstopOffer = (account: AccountIndex, limit: Amount)
  typealias BackstopCapacity = (account: AccountIndex, capacity: Amount)

  /// Registers an account as a backstop provider, or changes its limit. A limit of zero ends the offer.
  public mutating func setBackstop(_ limit: Amount, account: AccountIndex, in market: MarketState) throws(Rejection) {
    guard limit >= 0, limit <= Limits.maxTransfer else { throw Rejection(.badAmount) }
    let key = market.portfolios[account].key
    guard limit > 0 else {
      backstops.remove(key)
      return
    }
    if !backstops.contains(key), backstops.count >= Limits.maxBackstops { try evictBackstop(for: key, in: market) }
    backstops.put(BackstopRecord(limit: limit), for: key)
  }

  /// Frees the slot of the provider with the least cash, if the newcomer has more. An offer costs nothing, so its limit
  /// cannot decide.
  private mutating func evictBackstop(for newcomer: AccountKey, in market: MarketState) throws(Rejection) {
    var poorest: (cash: Amount, id: AccountID)?
    backstops.forEach { key, _, _ in
      let provider = (cash: market.portfolios.cash(of: key.id), id: key.id)
      if poorest.map({ provider < $0 }) ?? true { poorest = provider }
    }
    guard let poorest, poorest.cash < market.portfolios.cash(of: newcomer.id) else { throw Rejection(.limitReached) }
    backstops.remove(AccountKey(poorest.id))
  }

  /// The offers of the providers whose own positions all have fresh prices, oldest account first.
  func backstopOffers(in market: MarketState) -> [BackstopOffer] {
    var offers: [BackstopOffer] = []
    backstops.forEach { key, _, record in
      guard let account = market.portfolios.find(key.id), market.hasFreshPrices(account) else { return }
      offers.append((account, record.limit))
    }
    return offers.sorted { $0.account < $1.account }
  }

  /// What each provider can take now: the least of its limit, a share of its equity and its excess margin. Those that can
  /// take nothing or are in a margin call are left out.
  static func capacities(of offers: [BackstopOffer], in market: inout MarketState) -> [BackstopCapacity] {
    var capacities: [BackstopCapacity] = []
    for (account, limit) in offers {
      let state = market.portfolios.requirement(account)
      let isCalled = market.portfolios.record(account).marginCall
      let shareOfEquity = Int128(state.equity) * Int128(market.terms.liquidation.backstopShare) / Ppm.million
      let capacity = min(Int128(limit), shareOfEquity, Int128(state.base.excess))
      if !isCalled, capacity > 0 { capacities.append((account, Amount(clamping: capacity))) }
    }
    return capacities
  }
}
