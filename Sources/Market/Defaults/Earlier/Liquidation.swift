// The turns of a liquidation (STAGE-1 to STAGE-9): whose turn it is, which stage it has reached, and what the house then does.
//
// The house acts at the beginning of a block, on the prices that the block before ended with. Those stand in a certified state,
// so everybody can check the decision afterwards.

import Ledger
import Primitives
import Trading

/// What liquidation may still do in the open block.
struct LiquidationWork {
  /// A turn counts one, and one for each position that it may examine.
  var turns: Int = Limits.maxLiquidationTurns
  var cancels: Int = Limits.maxLiquidationCancels
  var tearUps: Int = Limits.maxTearUps
  /// The backstop providers whose prices are fresh. It is nil until they are needed.
  var backstop: [DefaultManagement.BackstopOffer]?

  mutating func countTurn(holdings: Int) { turns -= min(Limits.maxSliceCandidates, 1 + holdings) }
}

extension EarlierRules {
  /// Gives one turn to each account in liquidation whose prices are fresh, those that have waited longest first.
  @inline(never) static func liquidate(
    defaults: inout DefaultManagement, trading: inout Trading, in market: inout MarketState
  ) {
    guard market.terms.liquidation.isOn else { return }
    defaults.payClaims(in: &market)
    guard defaults.liquidations.count > 0 || defaults.poolSales.count > 0 else { return }
    let round = market.currentRound
    var work = LiquidationWork()
    for account in accountsDue(at: round, defaults: defaults, in: market) {
      guard work.turns > 0, market.transaction.outcome.fills.count < Limits.maxLiquidationFills else { break }
      if awaitsItsBook(account, in: market) { continue }
      let key = market.portfolios[account].key
      if defaults.poolSales.contains(key) {
        sell(pool: account, at: round, &work, defaults: &defaults, trading: &trading, in: &market)
      } else {
        takeTurn(of: account, at: round, &work, defaults: &defaults, trading: &trading, in: &market)
      }
    }
  }

  /// A private book fixes its seats at the end of a block, so its pool has no turn in the block that ends a grace (DOUBT-6).
  private static func awaitsItsBook(_ account: AccountIndex, in market: MarketState) -> Bool {
    guard market.portfolios[account].id.isPool, let holding = market.portfolios.holdings(of: account).first else {
      return false
    }
    let underlying = market.marks[holding.instrument].id.underlying
    return market.era.rules.separatesDoubtFromAge && market.wasInGrace(underlying)
  }

  /// The accounts in liquidation and the pools on sale that have had no turn in this round, by their last turn.
  private static func accountsDue(at round: Round, defaults: DefaultManagement, in market: MarketState)
    -> [AccountIndex]
  {
    var waiting: [(acted: Round, account: AccountIndex)] = []
    defaults.liquidations.forEach { key, _, record in
      guard record.stage != .warned, record.acted < round, !defaults.poolSales.contains(key),
        let account = market.portfolios.find(key.id)
      else { return }
      waiting.append((record.acted, account))
    }
    defaults.poolSales.forEach { key, _, sale in
      guard sale.progress.acted < round, let pool = market.portfolios.find(key.id) else { return }
      waiting.append((sale.progress.acted, pool))
    }
    waiting.sort { $0 < $1 }
    return waiting.map(\.account)
  }

  /// One turn: ends the liquidation if the account has recovered, and otherwise cancels its orders and acts by its stage.
  static func takeTurn(
    of account: AccountIndex, at round: Round, _ work: inout LiquidationWork, defaults: inout DefaultManagement,
    trading: inout Trading, in market: inout MarketState
  ) {
    let key = market.portfolios[account].key
    // The room for cancels is checked before any margin is added up, because many accounts may wait with thousands of orders.
    guard let record = defaults.liquidations[key], market.portfolios[account].openOrders <= work.cancels,
      mayAct(on: account, trading: trading, in: &market)
    else { return }
    // An account that has paid in or closed enough since its last turn keeps its orders.
    let state = market.portfolios.requirement(account)
    let isOver = isCured(state, in: market) || isSpared(account, record, state, in: market)
    if !isOver {
      // Open orders go first, and all at once (STAGE-2).
      guard let cancelled = trading.cancelAll(of: account, atMost: work.cancels, in: &market) else { return }
      work.cancels -= cancelled
    }
    work.countTurn(holdings: market.portfolios[account].holdingCount)
    if isOver {
      endLiquidation(of: account, state, defaults: &defaults, in: &market)
      return
    }

    let isFlat = market.portfolios.isFlat(account)
    var stage = nextStage(after: record, state, isFlat: isFlat, in: market)
    if stage == .tearUp, defersTearUp(of: account, after: record.stage, defaults: defaults, in: &market) {
      stage = state.equity < 0 ? .insolvent : .backstop
    }
    defaults.liquidations.update(key) {
      $0.stage = stage
      $0.acted = round
      if state.equity < 0 { $0.insolventTurns &+= 1 } else { $0.turns &+= 1 }
    }
    if awaitsFirstTurn(record) { market.log.countLiquidation() }
    beginCloseOutTurn(of: account, defaults: &defaults, trading: trading, in: &market)
    reportTurn(of: account, stage, state, defaults: defaults, in: &market)
    act(on: account, stage, &work, defaults: &defaults, trading: &trading, in: &market)
    let after = market.portfolios.requirement(account)
    if isCured(after, in: market) { endLiquidation(of: account, after, defaults: &defaults, in: &market) }
  }

  /// The stage follows from the turns so far and from what is left of the equity (LIQ-3).
  static func nextStage(after record: LiquidationRecord, _ state: Requirement, isFlat: Bool, in market: MarketState)
    -> LiquidationStage
  {
    let terms = market.terms.liquidation
    if isFlat { return .debt }
    // An account that others have paid for is torn up to the end, even where that takes several turns.
    if state.equity < 0 || record.covered > 0 {
      return Int64(record.insolventTurns) >= terms.lastTurns ? .tearUp : .insolvent
    }
    let turns = Int64(record.turns)
    let auctionEnd = terms.bookTurns + terms.auctionTurns
    if turns >= auctionEnd + terms.lastTurns { return .tearUp }
    if turns >= auctionEnd || isEquity(of: state, belowPpm: terms.backstopBelow) { return .backstop }
    if turns >= terms.bookTurns || isEquity(of: state, belowPpm: terms.auctionBelow) { return .auction }
    return .book
  }

  private static func act(
    on account: AccountIndex, _ stage: LiquidationStage, _ work: inout LiquidationWork,
    defaults: inout DefaultManagement, trading: inout Trading, in market: inout MarketState
  ) {
    switch stage {
    case .warned, .debt: break
    case .book, .auction: tradeSlices(of: account, defaults: &defaults, trading: &trading, in: &market)
    case .backstop, .insolvent:
      tradeSlices(of: account, defaults: &defaults, trading: &trading, in: &market)
      callBackstop(for: account, &work, defaults: &defaults, trading: &trading, in: &market)
    case .tearUp: tearUp(account, &work, defaults: &defaults, trading: &trading, in: &market)
    }
    if market.portfolios.isFlat(account), market.portfolios.cash(account) < 0 {
      settleDebt(of: account, &work, defaults: &defaults, in: &market)
    }
  }

  /// Emits the decision with everything that is needed to check it (LIQ-3, INV-11).
  static func reportTurn(
    of account: AccountIndex, _ stage: LiquidationStage, _ state: Requirement, defaults: DefaultManagement,
    in market: inout MarketState
  ) {
    var reward: Amount = 0
    if let record = progress(of: account, defaults: defaults, in: &market) {
      reward = takeoverReward(for: account, record, state, defaults: defaults, in: market)
    }
    let prices = market.priceReferences(of: account)
    let event = LiquidationEvent(
      account: market.portfolios[account].id, stage: stage, equity: state.equity, maintenance: state.maintenance,
      reward: reward, height: market.block.parent, prices: prices)
    market.emit(.liquidation(event))
  }
}
