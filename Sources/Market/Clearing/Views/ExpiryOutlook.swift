// What its next expiry does to an account, if prices and volatilities stay as they are.
//
// Example. Five long calls hedge five short futures of a later expiry. With the calls gone, the futures alone need a maintenance
// margin of 75,125 at a price of 100,000. An account can thus be far above every level, and be liquidated without any move.
//
// No rule is repeated here. The engine of an `AccountExcerpt` lets the time pass as for a what-if query, and then settles the
// expiry as the house will.

import MarketState
import Oracle
import Primitives
import Settlement

public struct ExpiryOutlook: Sendable {
  public let expiry: NextExpiry
  /// In the last moment before the expiry. The margins can be higher than afterwards: expiring options hedge nothing any more,
  /// but short ones still bear their charge, and long ones their haircut.
  public let lastMoment: Portfolio.Levels
  /// With the payoffs in cash, and without the positions and orders that have expired.
  public let after: Portfolio.Levels
  /// The sums over the positions that remain. An underlying without any is left out.
  public let greeksAfter: [PortfolioGreeks]

  /// How long before the expiry its last moment is.
  private static let lastMomentLead: Int64 = Duration64.millisecond

  /// Nil if the account has no position, or a price is missing. It takes about as long as two what-if queries.
  public init?(_ portfolio: Portfolio) {
    var house = portfolio.house
    let account = portfolio.account
    guard let expiry = NextExpiry(of: account, in: house.market), house.hasAllMarks(of: account) else { return nil }
    self.expiry = expiry

    for exposure in portfolio.underlyings {
      house.supposeTime(expiry.time - Self.lastMomentLead, in: exposure.underlying)
    }
    house.market.refreshMarks()
    // The account may have orders in expiries that come before those of its positions.
    house.supposeSettlements { $0 < expiry.time }
    lastMoment = Portfolio.Levels(house.market.portfolios.statement(account))

    house.supposeSettlements { $0 == expiry.time }
    guard NextExpiry(of: account, in: house.market) != expiry else { return nil }
    after = Portfolio.Levels(house.market.portfolios.statement(account))
    greeksAfter = GreeksInputs(of: account, in: house).greeks.totals
  }
}

// These bypass the validators and the clock, so they must never be applied to the replicated state.
extension ClearingHouse {
  fileprivate func hasAllMarks(of account: AccountIndex) -> Bool {
    market.portfolios.positions(of: account).allSatisfy { market.marks[$0.instrument].mark != nil }
  }

  /// Keeps one underlying's prices until a market time. Does nothing if they are later already.
  fileprivate mutating func supposeTime(_ time: Timestamp, in underlying: UnderlyingID) {
    let expiries = market.listedExpiries
    while let index = market.feed(FeedKey(underlying)), index.marketTime < time {
      let move = WhatIf.Move(underlying: underlying, time: min(time - index.marketTime, WhatIf.timeMax))
      market.oracle.suppose(move, expiries: expiries, under: market.rulebook)
    }
  }

  /// Settles the expiries that are due in every underlying, which also cancels the orders in their contracts and combos.
  fileprivate mutating func supposeSettlements(where isDue: (Timestamp) -> Bool) {
    for key in market.listedExpiries where isDue(key.expiry) {
      guard let price = expectedSettlementPrice(of: key) else { continue }
      settlement.settle(key, at: price, trading: &trading, in: &market)
    }
    market.refreshMarks()
  }

  /// The price at which an expiry settles if the index stays where it is. Nil without an index.
  private func expectedSettlementPrice(of key: FeedKey) -> Price? {
    guard let index = market.feed(FeedKey(key.underlying)) else { return nil }
    guard index.marketTime >= key.expiry else { return market.expiryMarket(key)?.forecast?.price ?? index.price }
    // The whole mean is known, and the expiry only waits to be paid (CLOCK-2).
    let mean = market.oracle.settlementPrice(key, roundsMin: market.settlementRounds, under: market.era.rules)
    return mean?.price ?? index.price
  }
}
