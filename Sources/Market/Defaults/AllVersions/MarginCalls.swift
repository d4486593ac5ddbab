// Margin calls: after new prices, every account that may be in breach is checked (rule 25).
//
// Below its maintenance margin an account may only reduce its risk (STAGE-1), and liquidation begins to watch it. The call ends
// when it covers its initial margin again. Exact margins are costly, so cheap bounds decide wherever they can (WATCH-1).

import Ledger
import Primitives
public import Trading

extension DefaultManagement {
  /// Makes and ends margin calls, has the doubtful accounts reviewed, and returns those that are not clearly covered.
  ///
  /// - Parameter everyAccount: Whether to check each candidate exactly. The outcome must be the same as with the bounds.
  @discardableResult public mutating func checkMargins(
    everyAccount: Bool, trading: inout Trading, in market: inout MarketState
  ) -> [AccountIndex] {
    let held = trading.heldContracts(in: market)
    let watched = watchedAccounts(in: market)
    var isUnusable = [Bool](repeating: true, count: market.marks.instruments.count)
    // A warning is not confirmed during a grace, which only the full review knows (STOP-10).
    for number in held {
      isUnusable[number.offset] = trading.isStepOpen(number, in: market) || market.waitsForGrace(number)
    }

    let withDebtors = market.terms.liquidation.isOn
    var uncovered: [AccountIndex] = []
    for account in market.portfolios.mayBeInBreach(held: held, watched: watched, withDebtors: withDebtors) {
      let isDecided = !everyAccount && checkBounds(account, isUnusable: isUnusable, in: &market)
      if !isDecided, !checkMargin(account, trading: &trading, in: &market) { uncovered.append(account) }
      market.portfolios.leaveCells(of: account)
    }
    return uncovered
  }

  /// Whether new prices may change an account's liquidation or relief, however well it is covered.
  private func watches(_ key: AccountKey, in market: MarketState) -> Bool {
    liquidations.contains(key) || market.reliefs.contains(key)
  }

  /// All accounts of which `watches` is true. Their order differs between nodes.
  private func watchedAccounts(in market: MarketState) -> [AccountKey] {
    var keys: [AccountKey] = []
    liquidations.forEach { key, _, _ in keys.append(key) }
    keys += market.reliefs.keys
    return keys
  }

  // MARK: The exact check

  /// Returns whether the account is clearly covered.
  private mutating func checkMargin(_ account: AccountIndex, trading: inout Trading, in market: inout MarketState)
    -> Bool
  {
    let key = market.portfolios[account].key
    let isCalled = market.portfolios.record(account).marginCall
    let isWatched = watches(key, in: market) || Mutant.has(.liquidationSpreadsToPools)
    let checksSolvency = market.checksSolvency

    // The bounded margins are upper bounds (MARGIN-2), and neither the maintenance margin nor the stop level exceeds the
    // initial margin. So an account that covers them needs no closer look.
    var state = market.portfolios.requirement(account, .bounded).base
    let isClear: Bool
    if checksSolvency {
      isClear = state.excess >= max(0, market.portfolios.openGain(account))
    } else {
      isClear = state.equity >= state.maintenance
    }
    if isCalled || isWatched || !isClear {
      let precision: Precision = checksSolvency ? .maintenance : .exact
      state = market.portfolios.statement(account, precision).base
    }

    let callLevel = Mutant.has(.marginCallTooEarly) ? state.initial : state.maintenance
    if !isCalled, state.equity < callLevel {
      Self.callMargin(of: account, equity: state.equity, maintenance: state.maintenance, in: &market)
    } else if isCalled, state.excess >= 0, market.portfolios.sufficientRequirement(account).base.excess >= 0 {
      market.endMarginCall(of: account)
    }

    // Missing collateral (W2) and open gains can put an account in breach that its statement shows as covered (STOP-1, STOP-2).
    let mayHideBreach =
      checksSolvency && !isClear
      && (market.portfolios.isCollateralised(account) || market.portfolios.openGain(account) > 0)
    if isWatched || state.equity < state.maintenance || mayHideBreach {
      review(account, state, trading: trading, in: &market)
    }
    return isClear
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

  /// Does what `checkMargin` would, where bounds show that no debt arises and no cure falls due. Returns false if the account
  /// needs the exact check after all.
  private mutating func checkBounds(_ account: AccountIndex, isUnusable: [Bool], in market: inout MarketState) -> Bool {
    let key = market.portfolios[account].key
    let isCalled = market.portfolios.record(account).marginCall
    guard !Mutant.has(.marginCallTooEarly), let bounds = market.portfolios.bounds(of: account, isClose: isCalled),
      bounds.sureEquity >= bounds.stopMax
    else { return false }

    if isInLiquidation(key) {
      let buffer = market.terms.liquidation.buffer
      guard isCalled, liquidationGoesOn(key, within: bounds, buffer: buffer) else { return false }
    } else if bounds.headroom < 0 {
      guard market.terms.liquidation.isOn, !market.portfolios.holdsAny(account, of: isUnusable) else { return false }
      let cover = market.portfolios.cover(account, .maintenance, findsStop: false)
      guard warn(key, of: cover, in: &market) else { return false }
      if !isCalled { Self.callMargin(of: account, equity: cover.equity, maintenance: cover.maintenance, in: &market) }
      return true
    } else if watches(key, in: market) {
      return false
    }

    guard isCalled else {
      market.portfolios.excuse(account, within: bounds)
      return true
    }
    // Ending a call is left to the exact check, so the bounds decide only if the call surely stands.
    return bounds.equity < bounds.maintenanceMin || market.portfolios.sufficientRequirement(account).base.excess < 0
  }

  /// Whether the liquidation of an account above its stop level surely goes on, so that a review would change nothing (STOP-3).
  private func liquidationGoesOn(_ key: AccountKey, within bounds: MarginBounds, buffer: Int64) -> Bool {
    guard let record = liquidations[key], record.covered == 0 else { return false }
    return bounds.equity < MarginRates.share(bounds.maintenanceMin, record.exitLevelPpm(buffer: buffer))
  }

  /// Warns an account, or confirms its warning. It must be above its stop level at usable prices, and not in liquidation.
  /// Returns false if it needs a full review instead (STOP-3).
  private mutating func warn(_ key: AccountKey, of cover: Cover, in market: inout MarketState) -> Bool {
    let round = market.currentRound
    let known = liquidations[key]
    var record = known ?? LiquidationRecord(found: round)
    guard cover.isBelowMaintenance, record.covered == 0, !record.hasBegun, !market.reliefs.contains(key) else {
      return false
    }
    record.confirm(cover, in: round, certainBelow: market.terms.liquidation.certainBelow)
    if record != known { liquidations.put(record, for: key) }
    return true
  }
}
