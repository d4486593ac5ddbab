// An account as far as the house may act on it, which is at the last usable prices (STOP-2).
//
// A price is usable if it is fresh and not in doubt. While a resumed chain holds payouts, the grace after its outage must be over
// too. A position without a usable price cannot be closed, and what it has gained or lost since its last usable price, its firm
// mark, is not certain. So the account is judged by
//
//   firm equity = equity at the marks - gain in open steps + credit for the other positions - what a pool reserves for clients
//
// against the margin of those underlyings in which it has a usable position. With all prices usable, that is simply its equity
// against its margin.

import Ledger
import Primitives
import Trading

/// Which positions are usable, and the terms that correct the equity, are fixed when the value is made. Equity and margin are
/// read anew at each call, so they follow the fills of a sale.
struct FirmAccount {
  let account: AccountIndex
  let key: AccountKey
  /// The contracts that it holds and whose prices are usable, ascending.
  private(set) var usable: [InstrumentIndex]
  /// Those of them that the house may close now. It leaves out options whose smile has yet to confirm a jump (STOP-12).
  private(set) var closable: [InstrumentIndex]
  /// Whether no open step can change its equity.
  let isComplete: Bool
  /// Whether it may have more to repay a debt with once its open steps have ended.
  let mayRecover: Bool
  /// Whether it is the pool of a closed private book, and still has positions (POOL-4).
  let isOnSale: Bool
  /// A bit for each underlying in which it has a usable position.
  private(set) var underlyings: UInt64
  /// Those of these bits for which the grace after an outage is running (STOP-10).
  private var inGrace: UInt64
  /// The firm equity less the equity at the marks.
  private let adjustment: Amount
  /// The part of the firm equity that the account may turn out not to have, or not to keep.
  private let unsure: Amount

  init(
    _ account: AccountIndex, trading: borrowing Trading, defaults: borrowing DefaultManagement,
    in market: inout MarketState
  ) {
    self.account = account
    key = market.portfolios[account].key
    var priced: [InstrumentIndex] = []
    var unpriced: [Holding] = []
    var underlyings: UInt64 = 0
    var inGrace: UInt64 = 0
    var awaitsSmile = false
    for position in market.portfolios.positions(of: account) {
      if trading.isStepOpen(position.instrument, in: market) {
        unpriced.append(position)
      } else {
        priced.append(position.instrument)
        let bit: UInt64 = 1 << market.marks[position.instrument].underlying
        if underlyings & bit == 0, market.waitsForGrace(position.instrument) { inGrace |= bit }
        if market.awaitsSmile(position.instrument) { awaitsSmile = true }
        underlyings |= bit
      }
    }
    usable = market.marks.sorted(priced)
    closable = awaitsSmile ? Self.withConfirmedSmiles(usable, in: market) : usable
    self.inGrace = inGrace
    self.underlyings = underlyings
    let isFlat = priced.isEmpty && unpriced.isEmpty

    // A deferred gain still counts as equity (CHARGE-6).
    let deferred = market.portfolios.tables.steps.deferred(of: key)
    let deferredGain = max(0, deferred)
    var openGain = market.portfolios.openGain(account) &- deferredGain
    var lockedGain: Amount = 0
    EarlierRules.realiseGainOfTrades(in: &openGain, locking: &lockedGain, of: key, isFlat: isFlat, in: market)
    isComplete = unpriced.isEmpty && openGain == 0 && deferred == 0
    mayRecover = !isComplete || lockedGain > 0

    var credit: Int128 = 0
    if !unpriced.isEmpty {
      credit = HedgeCredit.total(for: unpriced, beside: usable, of: account, trading: trading, in: market)
    }

    let sale = defaults.poolSales[key]
    isOnSale = sale != nil && !isFlat
    let equityAtFirmMarks = Int128(market.portfolios.equity(account)) - Int128(openGain)
    var reserved: Int128 = 0
    if let sale, isOnSale, !Mutant.has(.poolSaleUnbounded) {
      reserved = min(max(0, equityAtFirmMarks), Int128(sale.reserved))
    }

    let correction = credit - Int128(openGain)
    adjustment = Amount(clamping: correction - reserved)
    // Taking this off again leaves the equity at the marks, without any gain that is still open or deferred.
    unsure = Amount(clamping: correction + max(0, Int128(openGain) + Int128(deferredGain)) + Int128(lockedGain))
    invariant(usable.isEmpty == (underlyings == 0), "usable positions and their underlyings disagree")
  }

  private static func withConfirmedSmiles(_ contracts: [InstrumentIndex], in market: MarketState) -> [InstrumentIndex] {
    contracts.filter { !market.awaitsSmile($0) }
  }

  /// Whether it holds an option that cannot be closed yet. A share of its other positions would then be no share of its risk.
  var awaitsSmile: Bool { closable.count < usable.count }

  var isInGrace: Bool { inGrace != 0 }

  /// Whether it still holds an option that is torn up only below the stop level (CARRY-5).
  func holdsCarriedOption(in market: MarketState) -> Bool {
    usable.contains { market.avoidsTearUp(of: $0) && market.portfolios.held(account, $0) != 0 }
  }

  /// The account as the house sees it above its stop level. There it neither counts the margin of an underlying whose grace is
  /// running, nor sells any of it, so that the trader has time to act (STOP-10).
  func outsideGraces(in market: MarketState) -> FirmAccount {
    guard isInGrace else { return self }
    var outside = self
    outside.usable.removeAll { market.waitsForGrace($0) }
    outside.closable.removeAll { market.waitsForGrace($0) }
    outside.underlyings &= ~inGrace
    outside.inGrace = 0
    return outside
  }

  /// The firm equity and its margins, now or after some lots have changed hands at the mark. See `Portfolios.cover`.
  func cover(
    after trade: Portfolios.Lots? = nil, _ precision: Precision = .maintenance, findsStop: Bool = true,
    in market: inout MarketState
  ) -> Cover {
    var cover = market.portfolios.cover(account, after: trade, in: underlyings, precision, findsStop: findsStop)
    cover.equity = cover.equity.saturatingAdding(adjustment)
    return cover
  }

  /// The equity that it has at both the firm and the present marks, or zero. Only this can pay for a sale or repay a debt.
  func sureEquity(in market: inout MarketState) -> Amount {
    let firmEquity = market.portfolios.equity(account).saturatingAdding(adjustment)
    return max(0, firmEquity.saturatingAdding(-unsure))
  }

  /// Whether it has to be cured at once: it is below its stop level, or a pool on sale whose member has no share left (POOL-6).
  func mustStop(_ cover: Cover) -> Bool {
    if Mutant.has(.stopLevelIgnored), cover.equity > 0 { return false }
    if cover.isBelowStop { return true }
    return isOnSale && (cover.equity <= 0 || Mutant.has(.poolTornUpEarly))
  }

  /// A pool on sale, and an account that others have paid for, keep no position whatever their equity.
  func goal(defaults: DefaultManagement, in market: MarketState) -> LiquidationGoal {
    isOnSale || defaults.owesWaterfall(key) ? .flat : .covered(levelPpm: market.terms.liquidation.buffer)
  }

  // MARK: Risk controls (HALT-8)

  /// The usable positions that a bidder or the backstop may take over. Nobody earns a reward on a position that its holder
  /// cannot close freely.
  func transferable(trading: Trading, in market: MarketState) -> [InstrumentIndex] {
    guard !awaitsSmile else { return [] }
    let controls = market.terms.controls
    return usable.filter { number in
      let state = trading.record(of: number, in: market).state
      return !controls.suspends(state, in: market.marks[number].id.underlying) || Mutant.has(.takeoverInHalt)
    }
  }

  /// Whether more than half of its margin is for underlyings that are halted or reduce-only.
  func isMostlyRestricted(in market: inout MarketState) -> Bool {
    let controls = market.terms.controls
    guard controls.restrictsAny else { return false }
    var restricted: UInt64 = 0
    for number in usable where controls.restricts(market.marks[number].id.underlying) {
      restricted |= 1 << market.marks[number].underlying
    }
    let restrictedMargin = market.portfolios.cover(account, in: restricted, .maintenance, findsStop: false).maintenance
    return restricted != 0 && restrictedMargin > cover(findsStop: false, in: &market).maintenance / 2
  }
}

/// What the sales of a liquidation have to achieve.
enum LiquidationGoal: Equatable {
  /// Equity reaches this share of the maintenance margin.
  case covered(levelPpm: Int64)
  /// No position is left.
  case flat

  /// How far an account is from the goal. One that has to become flat lacks all of its margin.
  func shortfall(_ cover: Cover) -> Amount {
    switch self {
    case .covered(let levelPpm): cover.shortfall(to: levelPpm)
    case .flat: cover.maintenance
    }
  }
}
