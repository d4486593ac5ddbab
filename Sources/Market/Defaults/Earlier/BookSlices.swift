// The book stage (STAGE-3): slices of a debtor's positions are traded on the order book, those first that free most margin for
// their cost. SlicePrices.swift says how far from the mark they may trade.

import Ledger
import Primitives
import Trading

extension EarlierRules {
  /// An immediate order that closes part of one position.
  private struct Slice {
    let instrument: InstrumentIndex
    /// Positive for a purchase, and negative for a sale.
    let lots: Quantity
    let limit: Price
    /// What it costs against the mark, at the book's best price. It is at least 1.
    let cost: Int128
    /// The maintenance margin that it frees.
    var freed: Int128 = 0

    var fill: Hypothesis { Hypothesis(instrument: instrument, lots: lots, price: limit, fills: true) }
  }

  /// Trades the best slices until the account is cured.
  ///
  /// A slice lowers the maintenance margin, and leaves the equity no smaller a part of it than before. So it never makes a
  /// hedged account riskier, nor a solvent one insolvent (LIQ-4). Only a close-out budget pays for more (DEFAULT-2).
  static func tradeSlices(
    of account: AccountIndex, defaults: inout DefaultManagement, trading: inout Trading, in market: inout MarketState
  ) {
    var slices: [Slice] = []
    for number in worstInstruments(of: account, trading: trading, in: &market) {
      if let slice = planSlice(of: account, number, defaults: defaults, trading: trading, in: &market) {
        slices.append(slice)
      }
    }
    sortByEffect(&slices, in: market)
    for slice in slices.prefix(Limits.maxSlices) {
      let state = standing(of: account, defaults: defaults, in: &market)
      guard !isCured(state, in: market) else { return }
      // Earlier slices have changed what the account can pay, so each is planned or checked again.
      if market.era.rules.boundsDefaultCosts {
        if let renewed = planSlice(of: account, slice.instrument, defaults: defaults, trading: trading, in: &market) {
          trade(renewed, for: account, defaults: &defaults, trading: &trading, in: &market)
        }
      } else if marginFreed(by: slice.fill, of: account, in: &market) > 0,
        mayClose(slice.fill, of: account, defaults: defaults, in: &market)
      {
        trade(slice, for: account, defaults: &defaults, trading: &trading, in: &market)
      }
    }
  }

  /// Sorts by margin freed per cost, the highest first. The ratios are compared by cross-multiplying, so nothing is rounded.
  private static func sortByEffect(_ slices: inout [Slice], in market: MarketState) {
    slices.sort { first, second in
      let firstEffect = first.freed * second.cost
      let secondEffect = second.freed * first.cost
      if firstEffect != secondEffect { return firstEffect > secondEffect }
      return market.marks[first.instrument].id < market.marks[second.instrument].id
    }
  }

  /// The tradable positions that lose most in the worst scenario of their underlying.
  private static func worstInstruments(of account: AccountIndex, trading: Trading, in market: inout MarketState)
    -> [InstrumentIndex]
  {
    var candidates: [(change: Amount, id: InstrumentID, number: InstrumentIndex)] = []
    for (underlying, positions) in tradablePositions(of: account, trading: trading, in: market) {
      let worst = market.portfolios.worstScenario(of: account, in: underlying)
      for position in positions {
        let number = position.instrument
        let change = position.quantity &* market.marks.lots.change(of: number, in: worst)
        candidates.append((change, market.marks[number].id, number))
      }
    }
    candidates.sort { ($0.change, $0.id) < ($1.change, $1.id) }
    return candidates.prefix(Limits.maxSliceCandidates).map(\.number)
  }

  /// By underlying, the positions in instruments that are open for trading and have a fresh price.
  private static func tradablePositions(of account: AccountIndex, trading: Trading, in market: MarketState)
    -> [Int: [Holding]]
  {
    let tradable = market.portfolios.positions(of: account).filter { position in
      let number = position.instrument
      return market.marks[number].mark != nil && trading.record(of: number, in: market).state == .open
        && market.hasFreshPrice(number)
    }
    return Dictionary(grouping: tradable) { market.marks[$0.instrument].underlying }
  }

  /// The first attempt that the book can fill and that helps. Nil if the book has nothing within reach, or closing does not help.
  private static func planSlice(
    of account: AccountIndex, _ number: InstrumentIndex, defaults: DefaultManagement, trading: Trading,
    in market: inout MarketState
  ) -> Slice? {
    let held = market.portfolios.held(account, number)
    let side: Side = held > 0 ? .sell : .buy
    guard let best = trading.bestPrice(of: side.opposite, in: number) else { return nil }
    let mark = market.marks[number].price ?? 0
    let slippage = max(0, side == .buy ? best - mark : mark - best)
    for attempt in sliceAttempts(of: account, number, held: held, defaults: defaults, trading: trading, in: &market) {
      let cost = Int128(slippage / Limits.pricePerLot) * Int128(attempt.lots.magnitude)
      let limit = limitPrice(of: number, side, band: attempt.band, trading: trading, in: market)
      let isReachable = side == .buy ? best <= limit : best >= limit
      guard isReachable else { continue }
      var slice = Slice(instrument: number, lots: attempt.lots, limit: limit, cost: max(1, cost))
      slice.freed = marginFreed(by: slice.fill, of: account, in: &market)
      guard slice.freed > 0 else { continue }
      if attempt.isFunded || mayClose(slice.fill, of: account, defaults: defaults, in: &market) { return slice }
    }
    return nil
  }

  /// By how much a fill would lower the account's maintenance margin.
  static func marginFreed(by fill: Hypothesis, of account: AccountIndex, in market: inout MarketState) -> Int128 {
    let before = market.portfolios.requirement(account).maintenance
    let after = market.portfolios.requirement(account, with: fill).maintenance
    return Int128(before) - Int128(after)
  }

  /// Sends the slice to the book, counts its slippage against the close-out budget, and charges the fee.
  private static func trade(
    _ slice: Slice, for account: AccountIndex, defaults: inout DefaultManagement, trading: inout Trading,
    in market: inout MarketState
  ) {
    let before = standing(of: account, defaults: defaults, in: &market)
    let key = market.portfolios[account].key
    let side: Side = slice.lots > 0 ? .buy : .sell
    let order = PlaceOrder(
      instrument: market.marks[slice.instrument].id, side: side, quantity: abs(slice.lots), price: slice.limit,
      timeInForce: .ioc)
    let firstFill = market.transaction.outcome.fills.count
    let unfilled = trading.force(order, at: (account, slice.instrument), in: &market)
    let premium = market.transaction.outcome.fills[firstFill...].reduce(Int128(0)) { sum, fill in
      sum + Int128(fill.price / Limits.pricePerLot) * Int128(fill.quantity)
    }
    let slippage = market.portfolios.requirement(account).debt - before.debt
    defaults.closeOuts.update(key) { $0.spend(slippage: slippage) }
    guard !isExcused(account, before, in: market) else { return }
    let fee = market.liquidationFee(slice.instrument, lots: order.quantity - unfilled, premium: premium)
    chargeFee(fee, to: account, before: before, defaults: defaults, in: &market)
  }

  /// The liquidation fee goes to the insurance fund. It is never more than the equity that is left (LIQ-5).
  private static func chargeFee(
    _ fullFee: Int128, to account: AccountIndex, before: Requirement, defaults: DefaultManagement,
    in market: inout MarketState
  ) {
    let state = standing(of: account, defaults: defaults, in: &market)
    // A pool's fee must not use up the share that margins the rest, and so bring about a tear-up (POOL-5).
    let reserved = state.isOnSale ? state.maintenance : 0
    var fee = min(fullFee, Int128(state.equity) - Int128(reserved))
    if market.era.rules.boundsDefaultCosts {
      // The remaining positions keep their share of the equity, which pays for selling them (DEFAULT-3).
      let covered = Int128(max(0, min(before.equity, before.maintenance)))
      let kept = covered * Int128(state.maintenance) / Int128(max(1, before.maintenance))
      fee = min(fee, Int128(state.equity) - kept)
    }
    guard fee > 0, market.portfolios.hasRoom(.insurance) else { return }
    market.moveInLiquidation(Amount(clamping: fee), from: account, to: .insurance)
  }
}
