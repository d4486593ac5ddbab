// Bids: anybody with enough free margin may take over a share of an account in the stage `auction` (STOP-7, LIQ-7).

import Ledger
import Primitives
public import Trading

extension DefaultManagement {
  /// Executes a bid to take over a share of the positions of an account in liquidation (LIQ-7).
  public mutating func bid(
    _ bid: LiquidationBid, by bidder: AccountIndex, trading: inout Trading, in market: inout MarketState
  ) throws(Rejection) {
    guard market.era.checksSolvency else {
      return try EarlierRules.bid(bid, account: bidder, defaults: &self, trading: &trading, in: &market)
    }
    try StopRules.bid(bid, by: bidder, defaults: &self, trading: &trading, in: &market)
  }
}

extension StopRules {
  fileprivate static func bid(
    _ bid: LiquidationBid, by bidder: AccountIndex, defaults: inout DefaultManagement, trading: inout Trading,
    in market: inout MarketState
  ) throws(Rejection) {
    guard let debtor = market.portfolios.find(bid.account), debtor != bidder,
      let record = defaults.liquidations[market.portfolios[debtor].key], record.stage == .auction,
      !market.portfolios.isFlat(debtor)
    else { throw Rejection(.notInLiquidation) }
    guard bid.share >= 1, bid.share <= Ppm.whole else { throw Rejection(.badQuantity) }

    // What follows values two portfolios, so it counts against the owner even if the bid fails.
    let owner = market.portfolios[bidder].owner
    guard defaults.budget.bidAttempts[owner, default: 0] < Limits.maxBidsOfOwner else { throw Rejection(.limitReached) }
    defaults.budget.bidAttempts[owner, default: 0] += 1

    let firm = FirmAccount(debtor, trading: trading, defaults: defaults, in: &market).outsideGraces(in: market)
    let isPriced = !firm.usable.isEmpty && !firm.awaitsSmile
    guard isPriced, market.hasFreshPrices(bidder) else { throw Rejection(.stalePrice) }
    var sale = ForcedSale(of: firm, .gradual(turns: record.turns), defaults: defaults, in: &market)
    let cover = firm.cover(in: &market)
    // A bidder gets no more than ends the shortfall.
    let sharePpm = min(Int128(bid.share), sale.curingSharePpm(paying: sale.offer, in: &market))
    guard sale.goal.shortfall(cover) > 0 else { throw Rejection(.notInLiquidation) }
    guard sale.offer >= bid.leastReward else { throw Rejection(.badPrice) }

    let marginTaken = Int128(cover.maintenance) * sharePpm / Ppm.million
    guard market.portfolios.requirement(bidder).base.excess >= marginTaken || Mutant.has(.bidderUnchecked) else {
      throw Rejection(.insufficientMargin)
    }
    guard defaults.budget.bids > 0 else { throw Rejection(.limitReached) }
    defaults.budget.bids -= 1
    let takeover = ForcedSale.Takeover(taker: bidder, sharePpm: sharePpm, leastReward: bid.leastReward)
    try sale.transfer(takeover, budget: &defaults.budget, trading: &trading, in: &market)
  }
}
