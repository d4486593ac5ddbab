// Who enters liquidation, and who leaves it (STOP-3).
//
// After a block's prices, every doubtful account is reviewed (this file) and the debts are paid (Waterfall/StopRules+Debts.swift).
// Later in the block the accounts take their turns (Turns/StopRules+Turns.swift), and anybody may bid for their positions
// (ForcedSales/StopRules+Bids.swift).
//
// Between those moments, the stage in an account's `LiquidationRecord` says what is due:
//
//   warned            Nothing. The next round confirms the breach or clears it.
//   book, auction     One turn in each round. In `auction`, bids are accepted too.
//   backstop          A cure, because it has fallen below its stop level.
//   tearUp            A cure, because another's default has taken its hedge or its gain.
//   insolvent, debt   A cure, because the waterfall has had to pay for it. In `debt` it has no positions.

import Ledger
import Primitives
import Trading

enum StopRules {
  // MARK: Entry

  /// Judges an account at new prices: ends its liquidation, warns it, confirms its warning, or makes a cure due.
  static func review(
    _ account: AccountIndex, defaults: inout DefaultManagement, trading: Trading, in market: inout MarketState
  ) {
    guard market.terms.liquidation.isOn else { return }
    let firm = FirmAccount(account, trading: trading, defaults: defaults, in: &market)
    if releaseIfCovered(firm, defaults: &defaults, in: &market) { return }
    let record = recordAfterReview(of: firm, defaults: defaults, in: &market)
    if record != defaults.liquidations[firm.key] { defaults.liquidations.put(record, for: firm.key) }
  }

  /// Whether `review` would change the record of a trader that owes the waterfall nothing.
  static func changesRecord(of firm: FirmAccount, defaults: DefaultManagement, in market: inout MarketState)
    -> Bool
  {
    let known = defaults.liquidations[firm.key]
    if let known, isLeftWithDebt(firm, known, in: &market) { return true }
    if reachesExit(firm, known, in: &market) { return known != nil }
    return recordAfterReview(of: firm, defaults: defaults, in: &market) != known
  }

  /// The record of an account that lacks margin.
  private static func recordAfterReview(
    of firm: FirmAccount, defaults: DefaultManagement, in market: inout MarketState
  ) -> LiquidationRecord {
    let cover = firm.cover(in: &market)
    var record = defaults.newWarning(in: market)
    if let known = defaults.liquidations[firm.key] { record = known }
    if record.stage == .warned, isExcusedByRelief(firm, in: &market) { return record }
    if firm.mustStop(cover) {
      if !record.isUrgent { record.stage = .backstop }
    } else if record.stage == .warned {
      let gradual = firm.isInGrace ? firm.outsideGraces(in: market).cover(in: &market) : cover
      let round = defaults.roundOfPrices(in: market)
      record.confirm(gradual, in: round, certainBelow: market.terms.liquidation.certainBelow)
    }
    return record
  }

  /// Whether a relief is running, and accounts for all that the account lacks (STOP-9).
  private static func isExcusedByRelief(_ firm: FirmAccount, in market: inout MarketState) -> Bool {
    guard let relief = market.reliefs[firm.key] else { return false }
    return relief.excuses(market.portfolios.statement(firm.account))
  }

  /// Judges an account that has just lost lots in a tear-up or paid a charge, and makes a cure due if it needs one. Returns
  /// whether it did so (STOP-6).
  @discardableResult static func reviewVictim(
    _ account: AccountIndex, defaults: inout DefaultManagement, trading: Trading, in market: inout MarketState
  ) -> Bool {
    defer { market.portfolios.leaveCells(of: account) }
    let firm = FirmAccount(account, trading: trading, defaults: defaults, in: &market)
    var record = defaults.liquidations[firm.key] ?? LiquidationRecord(found: market.currentRound)
    guard !record.isUrgent, !Mutant.has(.tornHolderUncured) else { return false }

    // An account that is in liquidation already lacks maintenance margin anyway, so only the stop level tells. The same holds
    // where only a backlog of reviews or a grace may have kept it out of liquidation (WATCH-4, STOP-10).
    let cover = firm.cover(in: &market)
    let isBystander = record.stage == .warned && !defaults.budget.priorBreaches.contains(account)
    var needsCure = isBystander ? cover.isBelowMaintenance : firm.mustStop(cover)
    if needsCure, firm.isInGrace, !firm.mustStop(cover) {
      needsCure = firm.outsideGraces(in: market).cover(in: &market).isBelowMaintenance
    }
    guard needsCure else { return false }
    record.stage = .tearUp
    defaults.liquidations.put(record, for: firm.key)
    return true
  }

  // MARK: Exit

  /// Recovers what others paid for an account, and ends its warning or liquidation unless it still lacks margin. Returns
  /// whether the account is free.
  @discardableResult static func releaseIfCovered(
    _ firm: FirmAccount, defaults: inout DefaultManagement, in market: inout MarketState
  ) -> Bool {
    let record = defaults.liquidations[firm.key]
    if let owed = record?.covered, owed > 0, market.portfolios.hasRoom(.insurance) {
      let repaid = recover(upTo: owed, from: firm, defaults: &defaults, in: &market)
      // An open step may yet bring the account a gain, from which it has to repay the rest.
      guard repaid == owed || !firm.mayRecover else { return false }
    }
    if let record, isLeftWithDebt(firm, record, in: &market) {
      defaults.liquidations.update(firm.key) { $0.stage = .debt }
    }

    guard !firm.isOnSale, reachesExit(firm, record, in: &market) else { return false }
    if defaults.isInLiquidation(firm.key) { market.emit(.liquidationEnded(account: firm.key.id)) }
    Refunds.setOffDebt(of: firm.key, defaults: &defaults)
    defaults.forgetLiquidation(firm.key)
    defaults.poolSales.remove(firm.key)
    return true
  }

  /// Moves a debtor's equity to the insurance fund, up to what others paid for it, and returns the amount (CHARGE-5).
  /// `Refunds` passes it on.
  private static func recover(
    upTo owed: Amount, from firm: FirmAccount, defaults: inout DefaultManagement, in market: inout MarketState
  ) -> Amount {
    let repaid = min(owed, firm.sureEquity(in: &market))
    invariant(repaid >= 0, "a recovery pays the debtor")
    market.moveInLiquidation(repaid, from: firm.account, to: .insurance)
    Refunds.noteRecovery(of: repaid, defaults: &defaults, in: market)
    if repaid > 0 { defaults.liquidations.update(firm.key) { $0.covered -= repaid } }
    return repaid
  }

  /// Whether an account has a debt and no positions, and its record does not say so yet.
  private static func isLeftWithDebt(_ firm: FirmAccount, _ record: LiquidationRecord, in market: inout MarketState)
    -> Bool
  {
    record.stage != .debt && market.portfolios.isFlat(firm.account) && firm.cover(in: &market).debt > 0
  }

  /// Whether equity reaches the level at which the record ends, both at the usable prices and at the present marks.
  static func reachesExit(_ firm: FirmAccount, _ record: LiquidationRecord?, in market: inout MarketState)
    -> Bool
  {
    let levelPpm = record?.exitLevelPpm(buffer: market.terms.liquidation.buffer) ?? Ppm.whole
    guard firm.cover(findsStop: false, in: &market).shortfall(to: levelPpm) == 0 else { return false }
    return firm.isComplete || market.portfolios.cover(firm.account).shortfall(to: levelPpm) == 0
  }

  // MARK: Reports

  /// Emits a decision about an account, with all that is needed to check it (LIQ-3).
  static func announce(_ stage: LiquidationStage, of firm: FirmAccount, reward: Amount, in market: inout MarketState) {
    let cover = firm.cover(in: &market)
    let prices = market.priceReferences(of: firm.account)
    let event = LiquidationEvent(
      account: firm.key.id, stage: stage, equity: cover.equity, maintenance: cover.maintenance, reward: reward,
      height: market.height, prices: prices)
    market.emit(.liquidation(event))
  }
}

extension LiquidationRecord {
  /// Whether a cure is due.
  var isUrgent: Bool { stage.rawValue >= LiquidationStage.backstop.rawValue }

  /// Whether others have paid for the account, and it may yet recover something for them. One in the stage `debt` has neither
  /// positions nor money, and can stay for ever.
  var mayRepay: Bool { covered > 0 && stage != .debt }

  /// Whether a turn has been counted. The cure of a victim of another's default does not count.
  var hasBegun: Bool { turns != 0 || insolventTurns != 0 }

  /// The share of its maintenance margin at which the account leaves liquidation. Once the house has acted it needs the
  /// `buffer`, so that the next small move does not bring it back (STOP-3).
  func exitLevelPpm(buffer: Int64) -> Int64 { hasBegun ? buffer : Ppm.whole }

  /// Turns a warning into a liquidation if a later round shows the breach too. In the round of the warning, equity has to be
  /// below the share `certainBelow` of the maintenance margin (STOP-3).
  mutating func confirm(_ cover: Cover, in round: Round, certainBelow: Int64) {
    let levelPpm = round > found ? Ppm.whole : certainBelow
    if cover.shortfall(to: levelPpm) > 0 { stage = .book }
  }
}
