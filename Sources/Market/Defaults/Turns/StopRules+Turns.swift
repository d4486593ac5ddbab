// What a turn does (STOP-5, STOP-8). TurnQueue.swift says whose turn it is.
//
// A turn cancels the account's orders and then sells. Above the stop level it sells one slice, at a limit that rises from
// turn to turn. Below the stop level it is a cure (StopRules+Cure.swift).

import Ledger
import Primitives
public import Trading

extension DefaultManagement {
  /// Acts on the accounts in liquidation: on traders before a block's takers, and on pools at the end of the block, after their
  /// books could close.
  public mutating func takeTurns(ofPools: Bool, trading: inout Trading, in market: inout MarketState) {
    guard market.era.checksSolvency else { return }
    StopRules.takeTurns(ofPools: ofPools, defaults: &self, trading: &trading, in: &market)
  }
}

extension StopRules {
  /// Gives a turn to every trader, or every pool, that is due one, as long as the block's budget lasts.
  fileprivate static func takeTurns(
    ofPools: Bool, defaults: inout DefaultManagement, trading: inout Trading, in market: inout MarketState
  ) {
    // A pool on sale is in liquidation whatever its margin (POOL-4).
    for key in defaults.poolSales.sortedKeys() where !defaults.isInLiquidation(key) {
      if let sale = defaults.poolSales[key] { defaults.liquidations.put(sale.progress, for: key) }
    }

    var queue = TurnQueue(ofPools: ofPools, defaults: &defaults, trading: trading, in: &market)
    var holders = HolderQueues(borrowingIndexOf: &defaults.worklists)
    defer { holders.returnIndex(to: &defaults.worklists) }
    while defaults.budget.allowsAnotherTurn, let (isCure, account) = queue.next(defaults: defaults, in: market) {
      // The debtors have come first, so a winner has its refund before it is judged (CHARGE-8).
      if defaults.budget.recovered > 0, !defaults.owesWaterfall(market.portfolios[account].key) {
        Refunds.pay(defaults: &defaults, in: &market)
      }
      EarlierRules.unwind(account, holders: &holders, defaults: &defaults, trading: &trading, in: &market)
      Repair.takeTurn(of: account, holders: &holders, defaults: &defaults, trading: &trading, in: &market)
      let firm = FirmAccount(account, trading: trading, defaults: defaults, in: &market)
      let workBefore = defaults.budget.cures + defaults.budget.slices
      let recordBefore = defaults.liquidations[firm.key]
      let repairs = WaitingRepairs(of: account, records: defaults.repairs, trading: trading, in: market)
      takeTurn(of: firm, holders: &holders, defaults: &defaults, trading: &trading, in: &market)
      if repairs.noteSales(in: &defaults.repairs, trading: trading, market) { queue.append(victim: account) }
      if defaults.budget.cures + defaults.budget.slices == workBefore {
        countTurnWithoutSale(of: firm.key, isCure: isCure, recordBefore: recordBefore, defaults: &defaults, in: market)
      }
      market.portfolios.leaveCells(of: account)

      // A tear-up can take a holder's hedge, and that holder is repaired and cured in this block too. A pool waits for the pools' turns.
      for loss in holders.takeLosses() {
        let holder = loss.holder
        let needsRepair = Repair.review(loss, defaults: &defaults, trading: trading, in: &market)
        let needsCure = reviewVictim(holder, defaults: &defaults, trading: trading, in: &market)
        guard needsCure || needsRepair, ofPools || !market.portfolios[holder].id.isPool else { continue }
        queue.append(victim: holder)
      }
    }
    Refunds.finish(defaults: &defaults, in: &market)
  }

  /// After a rebound very many turns only end a liquidation, and during a grace very many find nothing to do. They are work too.
  /// The first idle ones are free, so that in a small house a turn still follows as soon as the prices allow it (STOP-15).
  private static func countTurnWithoutSale(
    of key: AccountKey, isCure: Bool, recordBefore: LiquidationRecord?, defaults: inout DefaultManagement,
    in market: MarketState
  ) {
    guard market.era.protectsBystanders, !Mutant.has(.turnWithoutSaleIsFree) else { return }
    if defaults.liquidations[key] == recordBefore {
      guard !isCure else { return }
      defaults.budget.idleTurns -= 1
      guard defaults.budget.idleTurns < 0 else { return }
      // The account goes to the end of the queue, or it would use up the work of those behind it in every block.
      let round = market.currentRound
      defaults.liquidations.update(key) { $0.acted = round }
    }
    if isCure {
      defaults.budget.cures -= DefaultBudget.workPerTurn
    } else {
      defaults.budget.slices -= DefaultBudget.workPerTurn
    }
  }

  // MARK: One turn

  private static func takeTurn(
    of firm: FirmAccount, holders: inout HolderQueues, defaults: inout DefaultManagement, trading: inout Trading,
    in market: inout MarketState
  ) {
    // Earlier turns of this block may have changed the account, so everything is judged anew.
    guard defaults.isInLiquidation(firm.key), !releaseIfCovered(firm, defaults: &defaults, in: &market),
      var record = defaults.liquidations[firm.key]
    else { return }
    invariant(record.stage != .warned, "an account that is only warned gets a turn")
    // If it holds nothing but options that wait for their smile, whatever is due stays due (STOP-12).
    if firm.awaitsSmile, firm.closable.isEmpty { return }
    let cover = firm.cover(in: &market)
    let isVictim = record.stage == .tearUp && record.covered == 0
    let needsCure = firm.mustStop(cover) || (isVictim && cover.isBelowMaintenance)
    let gradual = firm.outsideGraces(in: market)
    let gradualCover = firm.isInGrace ? gradual.cover(in: &market) : cover
    let isDue = needsCure || isSliceDue(gradual, record, gradualCover, defaults: defaults, in: market)
    guard !firm.usable.isEmpty, isDue else {
      if record.isUrgent { defaults.liquidations.update(firm.key) { $0.stage = .book } }
      return
    }

    let cancelled = trading.cancelAll(of: firm.account, atMost: .max, in: &market)
    defaults.budget.cancels -= cancelled ?? 0
    if !record.hasBegun, !firm.isOnSale { market.log.countLiquidation() }

    // A debtor whose first cure could not run in the block of its debt is still a debtor, for what was paid then.
    let earlierDebt = record.insolventTurns == 0 ? record.covered : debtAfterFirstCure(record, in: market)
    let debt = defaults.budget.debts.removeValue(forKey: firm.account) ?? earlierDebt
    let earlierTurns = record.turns
    countTurn(in: &record, of: firm, cover, isDebtor: debt > 0, isVictim: isVictim, in: &market)
    defaults.liquidations.put(record, for: firm.key)

    if !needsCure {
      sellSlice(of: gradual, record, after: earlierTurns, defaults: &defaults, trading: &trading, in: &market)
    }
    if needsCure || firm.mustStop(firm.cover(in: &market)) {
      let cause = SaleCause(ofCureWithDebt: debt, isVictim: isVictim)
      cure(firm, cause, holders: &holders, defaults: &defaults, trading: &trading, in: &market)
    }
    let remainder = FirmAccount(firm.account, trading: trading, defaults: defaults, in: &market)
    releaseIfCovered(remainder, defaults: &defaults, in: &market)
    // The cure stays due, because the owner may close those options itself and leave positions that the house can close. A
    // victim stays one, and so keeps its low limit (STOP-12).
    guard remainder.awaitsSmile else { return }
    let remainingCover = remainder.cover(in: &market)
    if remainder.mustStop(remainingCover) || (isVictim && remainingCover.isBelowMaintenance) {
      defaults.liquidations.update(firm.key) { $0.stage = isVictim ? .tearUp : .backstop }
    }
  }

  /// A debtor whose first cure had to leave positions is still a debtor, but for a single unit. That cure has had the debt as its
  /// limit, so the later ones get only the least limit (STOP-11).
  private static func debtAfterFirstCure(_ record: LiquidationRecord, in market: borrowing MarketState) -> Amount {
    guard market.era.protectsBystanders else { return 0 }
    return min(1, record.covered)
  }

  /// Whether the account has had no turn in this round, and still has a shortfall.
  private static func isSliceDue(
    _ firm: FirmAccount, _ record: LiquidationRecord, _ cover: Cover, defaults: DefaultManagement,
    in market: MarketState
  ) -> Bool {
    guard record.acted < market.currentRound, !firm.usable.isEmpty else { return false }
    return firm.goal(defaults: defaults, in: market).shortfall(cover) > 0
  }

  /// Notes a turn in the record. The count of turns opens the account to bids, and raises its offer.
  private static func countTurn(
    in record: inout LiquidationRecord, of firm: FirmAccount, _ cover: Cover, isDebtor: Bool, isVictim: Bool,
    in market: inout MarketState
  ) {
    let terms = market.terms.liquidation
    let areBookTurnsOver = record.turns >= terms.bookTurns
    let acceptsBids = areBookTurnsOver || cover.shortfall(to: terms.auctionBelow) > 0
    record.stage = acceptsBids ? .auction : .book
    record.acted = market.currentRound

    let isHeldDown = isOfferHeldDown(of: firm, areBookTurnsOver: areBookTurnsOver, in: &market)
    if isDebtor {
      record.insolventTurns &+= 1
    } else if !isVictim, record.turns == 0 || !isHeldDown {
      record.turns &+= 1
    }
  }

  /// The offer does not rise while a risk control, and not the price, may be what keeps buyers away (HALT-8). A margin raise does
  /// not count as one (HALT-11).
  private static func isOfferHeldDown(of firm: FirmAccount, areBookTurnsOver: Bool, in market: inout MarketState)
    -> Bool
  {
    guard market.era.protectsBystanders, !Mutant.has(.raiseLimitsOffer) else {
      return EarlierRules.isOfferHeldDown(of: firm, areBookTurnsOver: areBookTurnsOver, in: &market)
    }
    return firm.isMostlyRestricted(in: &market)
  }

  /// A turn above the stop level: offers a slice to the book and, once the offer has reached its limit, calls the backstop.
  private static func sellSlice(
    of firm: FirmAccount, _ record: LiquidationRecord, after earlierTurns: UInt32, defaults: inout DefaultManagement,
    trading: inout Trading, in market: inout MarketState
  ) {
    defaults.budget.slices -= DefaultBudget.workPerTurn + firm.usable.count
    let cause = SaleCause.gradual(turns: record.turns)
    var sale = ForcedSale(of: firm, cause, defaults: defaults, in: &market)
    announce(record.stage, of: firm, reward: sale.offer, in: &market)
    // Otherwise the cached sums for the stop level would be kept up through every trial of the sale, which never reads them.
    market.portfolios.leaveCells(of: firm.account)
    sale.sellOnBook(budget: &defaults.budget, trading: &trading, in: &market)

    let turnsBeforeBackstop = market.terms.liquidation.bookTurns + market.terms.liquidation.auctionTurns
    if earlierTurns >= turnsBeforeBackstop { sale.callBackstop(defaults: &defaults, trading: &trading, in: &market) }
  }
}
