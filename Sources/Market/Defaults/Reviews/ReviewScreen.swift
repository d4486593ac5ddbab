// Whether a review would change anything for an account, and how urgent it is (WATCH-2, WATCH-3). Nothing here changes the state.
//
// There are two steps. `standing` is cheap, and sorts out most accounts by bounds on their margins. `cannotWait` and `isWaiting`
// are exact, and are asked only about the accounts that a block is about to take.

import Ledger
import Primitives
import Trading

struct ReviewScreen {
  enum Standing {
    /// A review at these prices would change nothing. With a headroom, that lasts until prices could have used it up.
    case unchanged(headroom: Int128?)
    /// It is above its stop level and owes nothing, so it can wait.
    case aboveStop(RankedAccount)
    /// Bounds tell nothing.
    case doubtful
  }

  /// A rank is equity in thousandths of the maintenance margin, up to `rankMax`.
  private static let rankScale: Int128 = 1_000
  private static let rankMax: Int128 = 1_000_000

  /// The round of the last block with new prices.
  let priced: Round
  private let usesBounds: Bool
  private let contracts: ClosableContracts

  init(priced: Round, usesBounds: Bool, trading: borrowing Trading, in market: borrowing MarketState) {
    self.priced = priced
    self.usesBounds = usesBounds && !Mutant.has(.marginCallTooEarly)
    contracts = ClosableContracts(trading: trading, in: market)
  }

  // MARK: By bounds

  func standing(of account: AccountIndex, record: LiquidationRecord?, in market: inout MarketState) -> Standing {
    let isCalled = market.portfolios.record(account).marginCall
    guard usesBounds, record?.covered ?? 0 == 0, !market.reliefs.contains(market.portfolios[account].key),
      let bounds = market.portfolios.bounds(of: account, isClose: isCalled || record != nil)
    else { return .doubtful }

    if let headroom = bounds.headroomToChange(isCalled: isCalled, record, buffer: market.terms.liquidation.buffer) {
      return .unchanged(headroom: headroom)
    }
    guard bounds.sureEquity >= bounds.stopMax else { return .doubtful }
    if isCalled, let record, record.stage == .warned, keepsWarning(account, since: record.found, bounds, in: market) {
      return .unchanged(headroom: nil)
    }
    // The bounds of a fully collateralised account have no margin.
    if bounds.scenarioMaintenance == 0 { return .aboveStop(Self.ranked(account, record, in: &market)) }
    return .aboveStop(Self.ranked(account, record, by: bounds))
  }

  /// Whether a warning surely neither ends nor is confirmed, because it is too new or the house may act on none of the account's
  /// prices. Without this, every round of a grace would review all warned accounts exactly.
  private func keepsWarning(_ account: AccountIndex, since found: Round, _ bounds: MarginBounds, in market: MarketState)
    -> Bool
  {
    guard bounds.equity < bounds.maintenanceMin else { return false }
    let certainLevel = MarginRates.share(bounds.maintenanceMax, market.terms.liquidation.certainBelow)
    if found >= priced, bounds.sureEquity >= certainLevel { return true }
    return !contracts.hasPricePastGrace(account, in: market)
  }

  /// Whether bounds show that the account waits for nothing but a margin call, a warning or its confirmation. That is nearly every
  /// review in a crash, and one valuation is then enough for it.
  func isPlainBreach(_ account: AccountIndex, record: LiquidationRecord?, in market: inout MarketState) -> Bool {
    if let record, record.stage != .warned || record.covered > 0 || record.hasBegun || record.found >= priced {
      return false
    }
    guard usesBounds, market.terms.liquidation.isOn, !market.reliefs.contains(market.portfolios[account].key),
      contracts.hasOnlyPricesPastGrace(account, in: market),
      let bounds = market.portfolios.bounds(of: account, isClose: true)
    else { return false }
    return bounds.sureEquity >= bounds.stopMax && bounds.equity < bounds.maintenanceMin
  }

  /// Whether bounds show that a review would change nothing for a debtor that waits for its cure: it has nothing to repay from, and
  /// still needs margin. After a gap that holds for most accounts in every round.
  func isIdleDebtor(_ account: AccountIndex, record: LiquidationRecord?, in market: inout MarketState) -> Bool {
    guard usesBounds, let record, record.isUrgent, record.covered > 0, market.portfolios.record(account).marginCall,
      !market.reliefs.contains(market.portfolios[account].key),
      let bounds = market.portfolios.bounds(of: account, isClose: true)
    else { return false }
    return bounds.equity <= 0 && bounds.maintenanceMin > 0
  }

  // MARK: The order

  static func ranked(_ account: AccountIndex, _ record: LiquidationRecord?, in market: inout MarketState)
    -> RankedAccount
  {
    ranked(account, record, by: market.portfolios.scenarioFigures(of: account))
  }

  private static func ranked(_ account: AccountIndex, _ record: LiquidationRecord?, by figures: MarginBounds)
    -> RankedAccount
  {
    // A warning that outlived its breach would let the next dip begin a liquidation without notice, so its end comes first.
    if record?.stage == .warned, figures.equity >= figures.scenarioMaintenance {
      return RankedAccount(rank: 0, account: account)
    }
    let rank = min(rankMax, max(0, figures.equity) * rankScale / max(1, figures.scenarioMaintenance))
    return RankedAccount(rank: Mutant.has(.reviewsIgnoreCover) ? 0 : UInt64(rank), account: account)
  }

  // MARK: Exactly

  /// Whether the account is reviewed in the block with the prices, whatever the limit (WATCH-2).
  static func cannotWait(
    _ account: AccountIndex, defaults: DefaultManagement, trading: Trading, in market: inout MarketState
  ) -> Bool {
    if neverWaits(market.portfolios[account].key, defaults: defaults, in: market) { return true }
    let firm = FirmAccount(account, trading: trading, defaults: defaults, in: &market)
    return firm.cover(in: &market).isBelowStop && !Mutant.has(.stopAwaitsReview)
  }

  /// Pools, debtors and accounts with a relief are reviewed in every block with prices, and in no other.
  private static func neverWaits(_ key: AccountKey, defaults: DefaultManagement, in market: MarketState)
    -> Bool
  {
    key.id.isPool || defaults.owesWaterfall(key) || market.reliefs.contains(key)
  }

  /// Whether a review would end the account's margin call, its warning or its liquidation.
  static func hasRecovered(
    _ account: AccountIndex, defaults: DefaultManagement, trading: Trading, in market: inout MarketState
  ) -> Bool {
    if market.portfolios.record(account).marginCall {
      let state = market.portfolios.statement(account, .maintenance).base
      if DefaultManagement.changesMarginCall(of: account, state, in: &market) { return true }
    }
    guard market.terms.liquidation.isOn, let record = defaults.worklists.liquidations[account] else { return false }
    let firm = FirmAccount(account, trading: trading, defaults: defaults, in: &market)
    return StopRules.reachesExit(firm, record, in: &market)
  }

  /// Whether a review would begin or end the account's margin call, or change its liquidation record.
  func isWaiting(
    _ account: AccountIndex, defaults: DefaultManagement, trading: Trading, in market: inout MarketState
  ) -> Bool {
    let key = market.portfolios[account].key
    guard !Self.neverWaits(key, defaults: defaults, in: market) else { return false }
    let state = market.portfolios.statement(account, .maintenance).base
    if DefaultManagement.changesMarginCall(of: account, state, in: &market) { return true }
    guard market.terms.liquidation.isOn else { return false }
    let firm = FirmAccount(account, trading: trading, defaults: defaults, in: &market)
    return StopRules.changesRecord(of: firm, defaults: defaults, in: &market)
  }
}
