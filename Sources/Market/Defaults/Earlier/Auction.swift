// Takeovers: a share of every position changes hands at the mark, for a reward. This file has the reward, the move itself and
// the bids of the auction stage (STAGE-4). BackstopCall.swift has the takeovers that the house imposes.

import Ledger
import Primitives
import Trading

extension EarlierRules {
  /// What taking all of a debtor's positions pays now (LIQ-6).
  ///
  /// While there is equity, that is a share of the maintenance margin which grows with the turns, and never more than the
  /// equity. Without equity it is the insurance fund's offer (DEFAULT-2).
  static func takeoverReward(
    for debtor: AccountIndex, _ record: LiquidationRecord, _ state: Requirement, defaults: DefaultManagement,
    in market: MarketState
  ) -> Amount {
    let terms = market.terms.liquidation
    if isExcused(debtor, state, in: market) { return 0 }
    if state.equity < 0 {
      if market.era.rules.boundsDefaultCosts {
        return closeOutTerms(for: debtor, state, defaults: defaults, in: market).offer
      }
      let margin = Int128(max(0, state.maintenance))
      let turn = min(Int128(record.insolventTurns), Int128(terms.lastTurns))
      return Amount(clamping: margin * turn / Int128(terms.lastTurns))
    }
    let turnsAfterBook = max(0, Int128(record.turns) - Int128(terms.bookTurns))
    let turn = min(turnsAfterBook, Int128(terms.auctionTurns))
    let risePpm = Int128(terms.discountEnd - terms.discountStart) * turn / Int128(terms.auctionTurns)
    let discountPpm = Int128(terms.discountStart) + risePpm
    let discount = Int128(ownMargin(of: debtor, state, in: market)) * discountPpm / Ppm.million
    return Amount(clamping: min(Int128(state.equity), discount))
  }

  /// The share of the positions, in parts per million, whose sale cures the account. Without equity that is all of them.
  static func curingShare(_ state: Requirement, reward: Amount, in market: MarketState) -> Int64 {
    guard state.equity >= 0, !state.isOnSale else { return Ppm.whole }
    let goal = curingEquity(state, in: market)
    let missing = goal - Int128(state.equity)
    // Selling everything would lower the goal to zero, and cost the whole reward.
    let gainedByAll = goal - Int128(reward)
    guard gainedByAll > 0 else { return Ppm.whole }
    let share = (missing * Ppm.million + gainedByAll - 1) / gainedByAll
    return Int64(clamping: min(Ppm.million, max(1, share)))
  }

  // MARK: Bids

  /// A bid takes its share at once, if the bidder's margin carries it (LIQ-7).
  @inline(never) static func bid(
    _ bid: LiquidationBid, account bidder: AccountIndex, defaults: inout DefaultManagement, trading: inout Trading,
    in market: inout MarketState
  ) throws(Rejection) {
    guard market.terms.liquidation.isOn, let debtor = market.portfolios.find(bid.account), debtor != bidder,
      let record = progress(of: debtor, defaults: defaults, in: &market),
      record.stage.rawValue >= LiquidationStage.auction.rawValue, !market.portfolios.isFlat(debtor)
    else { throw Rejection(.notInLiquidation) }
    guard bid.share > 0, bid.share <= Ppm.whole else { throw Rejection(.badQuantity) }
    let owner = market.portfolios[bidder].owner
    guard defaults.budget.bidAttempts[owner, default: 0] < Limits.maxBidsOfOwner else { throw Rejection(.limitReached) }
    defaults.budget.bidAttempts[owner, default: 0] += 1
    guard mayAct(on: debtor, trading: trading, in: &market), market.hasFreshPrices(bidder) else {
      throw Rejection(.stalePrice)
    }
    let state = standing(of: debtor, defaults: defaults, in: &market)
    guard !isCured(state, in: market) else { throw Rejection(.notInLiquidation) }
    let wholeReward = takeoverReward(for: debtor, record, state, defaults: defaults, in: market)
    guard wholeReward >= bid.leastReward else { throw Rejection(.badPrice) }
    let share = min(bid.share, curingShare(state, reward: wholeReward, in: market))
    try requireCapacity(of: bidder, for: share, of: state, in: &market)
    guard defaults.budget.bids > 0, defaults.budget.moves > 0,
      let point = defaults.savepoint(for: bidder, trading: &trading, in: &market)
    else { throw Rejection(.limitReached) }
    defaults.budget.bids -= 1

    do throws(Rejection) {
      guard
        moveShare(share, from: debtor, to: bidder, roundedUp: true, defaults: &defaults, trading: &trading, in: &market)
      else { throw Rejection(.tooLarge) }
      // The reward follows the margin that is freed, because whole lots can be all of a hedge and little of what it hedges
      // (INV-11).
      let freed = Int128(state.maintenance) - Int128(market.portfolios.requirement(debtor).maintenance)
      guard freed > 0 else { throw Rejection(.badQuantity) }
      let isInsolvent = state.equity < 0
      var reward = Amount(clamping: Int128(wholeReward) * freed / Int128(state.maintenance))
      if isInsolvent { reward = min(reward, drawableInsurance(defaults: defaults, in: market)) }
      guard reward >= bid.leastReward else { throw Rejection(.badPrice) }
      payReward(reward, to: bidder, for: debtor, isInsolvent: isInsolvent, defaults: &defaults, in: &market)
      guard market.portfolios.requirement(bidder).excess >= 0 else { throw Rejection(.insufficientMargin) }
    } catch {
      defaults.takeBack(to: point, trading: &trading, in: &market)
      throw error
    }
  }

  /// A bidder must have the maintenance margin of its share free beforehand.
  private static func requireCapacity(
    of bidder: AccountIndex, for share: Int64, of debtorState: Requirement, in market: inout MarketState
  ) throws(Rejection) {
    guard !market.portfolios.record(bidder).marginCall else { throw Rejection(.marginCall) }
    let needed = Int128(max(0, debtorState.maintenance)) * Int128(share) / Ppm.million
    guard Int128(market.portfolios.requirement(bidder).excess) >= needed else { throw Rejection(.insufficientMargin) }
  }

  // MARK: Moving positions and paying for them

  /// Moves a share, in parts per million, of every position that has a fresh price, in whole lots. Returns false if the taker
  /// cannot have them, and then the caller has to undo what has moved.
  static func moveShare(
    _ share: Int64, from debtor: AccountIndex, to taker: AccountIndex, roundedUp: Bool,
    defaults: inout DefaultManagement, trading: inout Trading, in market: inout MarketState
  ) -> Bool {
    let instruments = instrumentsClosableNow(of: debtor, trading: trading, in: market)
    invariant(defaults.budget.moves > 0, "positions moved after the block's budget ran out")
    defaults.budget.moves -= instruments.count
    for number in instruments {
      let held = market.portfolios.held(debtor, number)
      let lots: Quantity
      if roundedUp {
        lots = lotsRoundedUp(share, of: held, in: number, trading: trading, in: market)
      } else {
        let exact = Quantity(Int128(held.magnitude) * Int128(share) / Ppm.million)
        lots = exact - exact % trading.lotSize(of: number, in: market)
      }
      guard market.portfolios[taker].grossLots + lots <= Limits.maxAccountLots,
        market.portfolios[taker].holdingCount < Limits.maxPositionsPerAccount,
        trading.exchange(number, lots: lots, from: debtor, to: taker, in: &market)
      else { return false }
    }
    return true
  }

  /// A share of a position, in parts per million, rounded up to the instrument's lot size.
  static func lotsRoundedUp(
    _ share: Int64, of held: Quantity, in number: InstrumentIndex, trading: Trading, in market: MarketState
  ) -> Quantity {
    let lots = (Int128(held.magnitude) * Int128(share) + Ppm.million - 1) / Ppm.million
    return trading.wholeLots(lots, of: number, held: held, in: market)
  }

  /// What the insurance fund may still pay in rewards in this block (LIQ-6).
  static func drawableInsurance(defaults: DefaultManagement, in market: MarketState) -> Amount {
    let fund = Int128(max(0, market.portfolios.cash(.insurance)))
    let limit = fund * Int128(market.terms.liquidation.drawShare) / Ppm.million
    return Amount(clamping: max(0, limit - Int128(defaults.budget.drawn)))
  }

  /// A solvent debtor pays the reward itself. For an insolvent one the insurance fund pays, within its limit for the block.
  static func payReward(
    _ amount: Amount, to taker: AccountIndex, for debtor: AccountIndex, isInsolvent: Bool,
    defaults: inout DefaultManagement, in market: inout MarketState
  ) {
    guard isInsolvent else {
      market.moveInLiquidation(amount, from: debtor, to: taker)
      return
    }
    let paid = min(amount, drawableInsurance(defaults: defaults, in: market))
    let key = market.portfolios[debtor].key
    defaults.budget.drawn &+= paid
    defaults.closeOuts.update(key) { $0.spend(reward: paid) }
    market.moveInLiquidation(paid, from: .insurance, to: taker)
  }

  /// The instruments in which an account's positions can change hands once their prices are fresh, in ascending order.
  static func closableInstruments(of account: AccountIndex, trading: Trading, in market: MarketState)
    -> [InstrumentIndex]
  {
    let held = market.portfolios.positions(of: account).map(\.instrument)
    let closable = held.filter { market.marks[$0].mark != nil && !trading.record(of: $0, in: market).state.hasExpired }
    return closable.sorted { market.marks[$0].id < market.marks[$1].id }
  }

  static func instrumentsClosableNow(of account: AccountIndex, trading: Trading, in market: MarketState)
    -> [InstrumentIndex]
  {
    closableInstruments(of: account, trading: trading, in: market).filter { market.hasFreshPrice($0) }
  }
}
