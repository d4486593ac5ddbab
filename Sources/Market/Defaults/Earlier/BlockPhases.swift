// The duties of default management that differ between protocol versions. Each one goes to the rules in force.

import Ledger
import Primitives
public import Trading

extension DefaultManagement {
  // MARK: The phases of a block, in their order

  /// Runs at the start of a block, on the prices of the block before. Versions 1 to 3 take their turns here. Version 4 only
  /// winds up what those versions have left behind.
  public mutating func liquidate(trading: inout Trading, in market: inout MarketState) {
    if StopRules.areInForce(in: market) {
      StopRules.windUpEarlierVersions(defaults: &self, in: &market)
    } else {
      ReleasedRules.liquidate(defaults: &self, trading: &trading, in: &market)
    }
  }

  /// Runs before a block's prices. Version 3 ends the relief of accounts that have restored their margin.
  public func prepareForPrices(in market: inout MarketState) {
    guard !StopRules.areInForce(in: market) else { return }
    ReleasedRules.endReliefOfCovered(in: &market)
  }

  /// Decides, after new prices, whether an account is warned, enters liquidation or leaves it.
  mutating func review(
    _ account: AccountIndex, _ state: Requirement, trading: Trading, in market: inout MarketState
  ) {
    if StopRules.areInForce(in: market) {
      StopRules.review(account, defaults: &self, trading: trading, in: &market)
    } else {
      ReleasedRules.review(account, state, defaults: &self, in: &market)
    }
  }

  /// From version 4, acts on the accounts in liquidation: before a block's takers, and on pools at the end of the block,
  /// after their books could close.
  public mutating func takeTurns(ofPools: Bool, trading: inout Trading, in market: inout MarketState) {
    guard StopRules.areInForce(in: market) else { return }
    StopRules.takeTurns(ofPools: ofPools, defaults: &self, trading: &trading, in: &market)
  }

  // MARK: Actions

  /// Executes a bid to take over a share of the positions of an account in liquidation (LIQ-7).
  public mutating func bid(
    _ bid: LiquidationBid, by bidder: AccountIndex, trading: inout Trading, in market: inout MarketState
  ) throws(Rejection) {
    if StopRules.areInForce(in: market) {
      try StopRules.bid(bid, by: bidder, defaults: &self, trading: &trading, in: &market)
    } else {
      try ReleasedRules.bid(bid, account: bidder, defaults: &self, trading: &trading, in: &market)
    }
  }

  // MARK: Queries

  /// Returns nil unless the account is warned, in liquidation or a pool on sale.
  public func view(of account: AccountIndex, trading: Trading, in market: inout MarketState) -> LiquidationView? {
    if StopRules.areInForce(in: market) {
      return StopRules.view(of: account, defaults: self, trading: trading, in: &market)
    }
    return ReleasedRules.view(of: account, defaults: self, in: &market)
  }

  /// Whether an account's shortfall is confirmed (LIQ-1), on prices that the house may act on (DOUBT-6).
  public func isShortfallCertain(of account: AccountIndex, trading: Trading, in market: inout MarketState) -> Bool {
    if StopRules.areInForce(in: market) {
      return StopRules.isShortfallCertain(account, defaults: self, trading: trading, in: &market)
    }
    return ReleasedRules.isShortfallCertain(account, defaults: self, trading: trading, in: &market)
  }
}
