// Margin calls: after new prices, every account that may be in breach is checked (rule 25).
//
// Below its maintenance margin an account may only reduce its risk (rule 25), and liquidation begins to watch it. The call ends
// when it covers its initial margin again. Exact margins are costly, so cheap bounds decide wherever they can (WATCH-1).
// `SpreadReviews` chooses which accounts each block checks.

import Ledger
import Primitives
public import Trading

extension DefaultManagement {
  /// Makes and ends margin calls, has the doubtful accounts reviewed, and returns those that are not clearly covered.
  @discardableResult public mutating func checkMargins(
    _ scope: ReviewScope, trading: inout Trading, in market: inout MarketState
  ) -> [AccountIndex] {
    guard market.era.protectsBystanders else {
      return EarlierRules.checkAllAtOnce(scope, defaults: &self, trading: &trading, in: &market)
    }
    indexLiquidations(in: &market)
    return SpreadReviews.followPrices(scope, defaults: &self, trading: &trading, in: &market)
  }

  /// In a block without new prices, reviews the next share of the accounts that earlier blocks have left (WATCH-3).
  public mutating func workOffReviews(_ scope: ReviewScope, trading: inout Trading, in market: inout MarketState) {
    SpreadReviews.workOffBacklog(scope, defaults: &self, trading: &trading, in: &market)
  }

  /// The accounts that the present marks may have changed something for, ascending.
  func accountsDueForCheck(trading: Trading, in market: inout MarketState) -> [AccountIndex] {
    let held = trading.heldContracts(in: market)
    let withDebtors = market.terms.liquidation.isOn
    return market.portfolios.mayBeInBreach(held: held, watched: market.reliefs.keys, withDebtors: withDebtors)
  }

  /// Whether new prices may change an account's liquidation or relief, however well it is covered.
  func watches(_ key: AccountKey, in market: MarketState) -> Bool {
    liquidations.contains(key) || market.reliefs.contains(key)
  }

  /// The round of the last block with new prices. Only prices of a later round than its own confirm a warning (STOP-3).
  func roundOfPrices(in market: MarketState) -> Round { budget.earlierPrices ?? market.currentRound }

  /// The record of an account that is found below its margin now. A warning that comes late in a round counts from the next one,
  /// so that the account still has a whole round before it is confirmed (WATCH-4).
  func newWarning(in market: MarketState) -> LiquidationRecord {
    var record = LiquidationRecord(found: market.currentRound)
    if budget.earlierPrices != nil, !Mutant.has(.lateWarningCountsAtOnce) { record.found += 1 }
    return record
  }

  // MARK: The exact check

  /// Returns whether the account is clearly covered.
  @discardableResult mutating func checkMargin(
    _ account: AccountIndex, trading: inout Trading, in market: inout MarketState
  )
    -> Bool
  {
    guard market.era.checksSolvency else { return EarlierRules.checkMargin(account, defaults: &self, in: &market) }
    let key = market.portfolios[account].key
    let isCalled = market.portfolios.record(account).marginCall
    let isWatched = watches(key, in: market)

    // The bounded margins are upper bounds (MARGIN-2), and neither the maintenance margin nor the stop level exceeds the
    // initial margin. So an account that covers them needs no closer look.
    var state = market.portfolios.requirement(account, .bounded).base
    let isClear = state.excess >= max(0, market.portfolios.openGain(account))
    if isCalled || isWatched || !isClear { state = market.portfolios.statement(account, .maintenance).base }
    Self.updateMarginCall(of: account, state, isCalled: isCalled, in: &market)

    // Missing collateral (W2) and open gains can put an account in breach that its statement shows as covered (STOP-1, STOP-2).
    let mayHideBreach =
      !isClear && (market.portfolios.isCollateralised(account) || market.portfolios.openGain(account) > 0)
    if isWatched || state.equity < state.maintenance || mayHideBreach {
      StopRules.review(account, defaults: &self, trading: trading, in: &market)
    }
    return isClear
  }

  /// Makes or ends the account's margin call, if its statement asks for that.
  static func updateMarginCall(
    of account: AccountIndex, _ state: Requirement, isCalled: Bool, in market: inout MarketState
  ) {
    guard changesMarginCall(of: account, state, in: &market) else { return }
    if isCalled {
      market.endMarginCall(of: account)
    } else {
      callMargin(of: account, equity: state.equity, maintenance: state.maintenance, in: &market)
    }
  }

  /// Whether an account with this statement gets a margin call, or has one that ends.
  static func changesMarginCall(of account: AccountIndex, _ state: Requirement, in market: inout MarketState) -> Bool {
    guard market.portfolios.record(account).marginCall else {
      return state.equity < (Mutant.has(.marginCallTooEarly) ? state.initial : state.maintenance)
    }
    return state.excess >= 0 && market.portfolios.sufficientRequirement(account).base.excess >= 0
  }

  private static func callMargin(
    of account: AccountIndex, equity: Amount, maintenance: Amount, in market: inout MarketState
  ) {
    let id = market.portfolios[account].id
    market.portfolios.setMarginCall(true, of: account)
    market.log.countMarginCall()
    market.emit(.marginCall(account: id, equity: equity, maintenance: maintenance))
  }

  // MARK: The check by bounds (WATCH-1)

  /// Calls and warns an account, or confirms its warning. It must be above its stop level at usable prices, and neither in
  /// liquidation nor in a grace. Returns false if it needs a full review instead (STOP-3).
  mutating func callAndWarn(_ account: AccountIndex, in market: inout MarketState) -> Bool {
    let key = market.portfolios[account].key
    let cover = market.portfolios.cover(account, .maintenance, findsStop: false)
    let known = liquidations[key]
    var record = newWarning(in: market)
    if let known { record = known }
    guard cover.isBelowMaintenance, record.covered == 0, !record.hasBegun else { return false }
    record.confirm(cover, in: roundOfPrices(in: market), certainBelow: market.terms.liquidation.certainBelow)
    if record != known { liquidations.put(record, for: key) }
    if !market.portfolios.record(account).marginCall {
      Self.callMargin(of: account, equity: cover.equity, maintenance: cover.maintenance, in: &market)
    }
    return true
  }
}

extension MarginBounds {
  /// How much drift it takes at least until a review changes anything, or nil if one may do so now (WATCH-1). The account must
  /// have no relief.
  ///
  /// An account in order can only fall into breach. One in a margin call or in liquidation lies between two levels, because it can
  /// also recover.
  func headroomToChange(isCalled: Bool, _ record: LiquidationRecord?, buffer: Int64) -> Int128? {
    guard isCalled else { return record == nil && headroom >= 0 ? headroom : nil }
    var below = headroom
    var recovery = max(initialMin, maintenanceMin)
    if let record {
      guard record.stage != .warned, record.covered == 0 else { return nil }
      // A cure that is due stays due, so for such an account only a debt is news.
      below = record.isUrgent ? sureEquity : sureEquity - stopMax
      recovery = min(recovery, MarginRates.share(maintenanceMin, record.exitLevelPpm(buffer: buffer)))
    }
    guard below >= 0, equity < recovery else { return nil }
    if Mutant.has(.watchKeepsCallOpen) { return below }
    // The upper levels are multiples of what the drift bounds.
    let multiple = max(2, buffer / Ppm.whole + 1)
    return min(below, (recovery - equity - 1) / Int128(multiple))
  }
}
