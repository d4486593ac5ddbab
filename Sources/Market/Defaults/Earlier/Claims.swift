// Claims: what the house owes to accounts whose gains it cut before version 4 (LIQ-11).

import Ledger

extension DefaultManagement {
  /// Pays a block's quota of claims from the insurance fund, oldest first. The fund keeps nothing while a claim is open.
  mutating func payClaims(in market: inout MarketState) {
    for _ in 0..<Limits.maxClaimsPaid {
      let fund = market.portfolios.cash(.insurance)
      guard fund > 0, market.totals.oldestClaim < market.totals.nextClaim else { return }
      let key = ClaimKey(market.totals.oldestClaim)
      guard let claim = claims[key], let account = market.portfolios.find(claim.account),
        market.portfolios.hasRoom(account)
      else {
        market.log.passOldestClaim()
        continue
      }
      let paid = min(fund, claim.amount)
      market.portfolios.move(paid, from: .insurance, to: account)
      market.log.countClaimPayment(paid)
      market.emit(.claimPaid(account: claim.account, amount: paid))
      guard paid == claim.amount else {
        claims.update(key) { $0.amount &-= paid }
        return
      }
      claims.remove(key)
      market.log.passOldestClaim()
    }
  }
}
