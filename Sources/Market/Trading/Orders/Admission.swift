// The checks that an order must pass before it may trade or rest: first its terms, then its risk.
//
// The order of the checks is part of the protocol, because the first one that fails chooses the rejection code.

import Ledger
import MarketState
import Primitives

extension Trading {
  // MARK: Terms

  /// Checks everything that does not depend on the account's margin, and returns the instrument's state. A post-only
  /// order that slides has its new price afterwards (rule 11).
  func checkTerms(
    of order: inout PlaceOrder, _ account: AccountIndex, _ number: InstrumentIndex, isExit: Bool = false,
    in market: MarketState
  ) throws(Rejection) -> InstrumentState {
    let instrument = record(of: number, in: market)
    guard instrument.state.takes(order) else { throw Rejection(.instrumentNotOpen) }
    guard order.price.isMultiple(of: instrument.tick), order.allows(price: order.price) else {
      throw Rejection(.badPrice)
    }
    // Nothing trades on arrival during an auction, so there a post-only order can have any price.
    let isContinuous = instrument.state != .auction
    if order.slides, isContinuous { slide(&order, number, tick: instrument.tick, in: market) }
    if order.instrument.isCombo { try checkComboTerms(of: order, number, in: market) }
    try Self.checkOrderQuantity(order.quantity, lot: instrument.lot)
    try checkDisplay(order, lot: instrument.lot)
    if order.postOnly, order.timeInForce.isImmediate { throw Rejection(.wouldCross) }
    if hasEnded(order.timeInForce, order.goodTill, in: market) { throw Rejection(.badTime) }
    if order.postOnly, isContinuous, crosses(order, number, in: market) { throw Rejection(.wouldCross) }
    guard isWithinLimit(order, number, in: market) else { throw Rejection(.outsideBand) }
    // An order that only rests is welcome while a mark lags, so that makers can follow a fast market (rule 19).
    if isContinuous, crosses(order, number, in: market), !market.mayChangeHands(number) { throw Rejection(.stalePrice) }
    // An immediate exit adds neither an order nor a holding, so no limit on their number stands in its way (REDUCE-1).
    if isExit, order.timeInForce.isImmediate { return instrument.state }
    try Self.checkAccountLimits(for: order, account, number, in: market)
    return instrument.state
  }

  static func checkOrderQuantity(_ quantity: Quantity, lot: Quantity) throws(Rejection) {
    guard quantity > 0, quantity <= Limits.maxOrderQuantity, quantity.isMultiple(of: lot) else {
      throw Rejection(.badQuantity)
    }
  }

  /// A combo's order also needs legs that are open, and a price that can be divided among them (SPREAD-2).
  private func checkComboTerms(of order: PlaceOrder, _ number: InstrumentIndex, in market: MarketState)
    throws(Rejection)
  {
    guard areLegsOpen(number, in: market), let combo = market.marks[number].combo else {
      throw Rejection(.instrumentNotOpen)
    }
    guard (1...Limits.maxOrderQuantity / combo.weight).contains(order.quantity) else { throw Rejection(.badQuantity) }
    guard market.marks[number].mark == nil || legPrices(number, order.price, in: market) != nil else {
      throw Rejection(.badPrice)
    }
  }

  private static func checkAccountLimits(
    for order: PlaceOrder, _ account: AccountIndex, _ number: InstrumentIndex, in market: MarketState
  ) throws(Rejection) {
    guard market.portfolios[account].openOrders < Limits.maxOpenOrders else { throw Rejection(.limitReached) }
    try market.portfolios.checkCollateralised(order, account, number)
    var legCount = 0
    if order.instrument.isCombo { legCount = market.marks[number].combo?.legs.count ?? 0 }
    let hasRoomForMore = market.portfolios[account].holdingCount + legCount < Limits.maxPositionsPerAccount
    // An account at its limit can still trade the instruments that it holds.
    guard hasRoomForMore || market.portfolios.holding(account, number) != nil else { throw Rejection(.limitReached) }
  }

  // MARK: Risk

  /// Checks the order's risk for its account, and then for the house's gap allowance. Returns how the order's fills are
  /// to be judged.
  @inline(__always)
  static func admitRisk(
    of order: PlaceOrder, at place: OrderPlace, state: InstrumentState, isExit: Bool = false,
    in market: inout MarketState
  )
    throws(Rejection) -> SolvencyCheck.Role
  {
    let mustReduce = state == .reduceOnly || market.terms.controls.restricts(order.instrument.underlying)
    let role = try checkRisk(
      of: order, place.account, place.instrument, mustReduce: mustReduce, isExit: isExit, in: &market)
    if market.marks.countsGaps {
      try market.requireGapRoom(for: order.side.sign * order.quantity, limit: order.price, at: place)
    }
    return role
  }

  /// Checks the age of the prices, the account's size, its margin call and its margin (rules 19 and 24). Returns how
  /// the order's fills are to be judged.
  ///
  /// - Parameters:
  ///   - mustReduce: Whether the instrument takes only orders that reduce a position.
  ///   - isExit: Whether the account's resting orders will give way to this one, which then reduces whatever they are
  ///     (REDUCE-1).
  static func checkRisk(
    of order: PlaceOrder, _ account: AccountIndex, _ number: InstrumentIndex, mustReduce: Bool, isExit: Bool,
    in market: inout MarketState
  ) throws(Rejection) -> SolvencyCheck.Role {
    guard market.marks[number].mark != nil, let standing = market.priceStanding(of: number) else {
      throw Rejection(.noMark)
    }
    let isReducing = isExit || market.portfolios.lots(account, number).closable(order.side) >= order.quantity
    guard market.permitsOrder(on: standing, isReducing: isReducing) else { throw Rejection(.stalePrice) }
    if !isReducing, mustReduce { throw Rejection(.notReducing) }
    // A combo that closes its legs may be reduce-only, but it is margined as any combo is (SPREAD-7).
    if !isReducing, order.reduceOnly, !reducesEveryLeg(order, account, number, in: market) {
      throw Rejection(.notReducing)
    }
    guard market.portfolios.hasRoom(account) else { throw Rejection(.tooLarge) }
    if !isReducing {
      let grossLots = market.portfolios[account].grossLots + order.quantity * market.marks[number].weight
      guard grossLots <= Limits.maxAccountLots else { throw Rejection(.tooLarge) }
      if market.portfolios.record(account).marginCall, !restoresHedge(order, account, number, in: &market) {
        throw Rejection(.marginCall)
      }
    }
    return try checkMargin(for: order, account, number, isReducing: isReducing, isExit: isExit, in: &market)
  }

  /// The margin is computed as if the whole order rested, which covers every fill that it can have (2.6).
  private static func checkMargin(
    for order: PlaceOrder, _ account: AccountIndex, _ number: InstrumentIndex, isReducing: Bool, isExit: Bool,
    in market: inout MarketState
  ) throws(Rejection) -> SolvencyCheck.Role {
    let resting = Hypothesis(
      instrument: number, lots: order.side.sign * order.quantity, price: order.price, fills: false)
    let requirement: Requirement
    if market.marks[number].isDegraded {
      // A degraded volatility surface calls for a reserve above the initial margin, so a bound on the margin is not
      // enough.
      requirement = market.portfolios.requirement(account, with: resting)
    } else {
      if market.portfolios.isClearlyCovered(account, with: resting) { return .covered }
      requirement = market.portfolios.sufficientRequirement(account, with: resting)
    }

    if requirement.excess >= 0 {
      if isReducing { return .covered }
      guard market.hasReserve(requirement, for: resting, of: account) else { throw Rejection(.degradedSurface) }
      // An account that cannot pay the outage add-on may not add risk. Orders that were admitted earlier are exempt.
      if requirement.free < 0, !market.transaction.repricesRestingOrders, market.increasesRisk(resting, of: account) {
        throw Rejection(.insufficientMargin, by: .outageAddOn)
      }
      return .covered
    }
    if requirement.base.excess >= 0, market.closesSpread(resting, of: account) { return .covered }
    if Mutant.has(.marginUnchecked) { return .covered }
    if Mutant.has(.takerFillUnchecked), isReducing { return .covered }

    // The equity does not cover the order, so it is admitted only if filling it leaves the account no worse off. While
    // it rests its worst case may exceed the equity, and so each of its fills is checked separately.
    var filled = resting
    filled.fills = true
    if mayTradeUncovered(account, filled, isReducing: isReducing, in: &market) { return .uncovered }
    // Closing a hedge needs margin. If only resting orders hold that margin, the exit has them cancelled (REDUCE-1).
    if isExit, market.portfolios.positionsCoverInitial(account, beforeAndAfter: filled) { return .covered }
    throw Rejection(.insufficientMargin, by: .initialMargin)
  }

  /// Whether an account without its initial margin may make this fill. It does not matter whether the fill closes a
  /// position or opens one, as long as the account is no worse off afterwards (COVER-3).
  private static func mayTradeUncovered(
    _ account: AccountIndex, _ fill: Hypothesis, isReducing: Bool, in market: inout MarketState
  ) -> Bool {
    guard market.era.checksSolvency else {
      return EarlierRules.mayTradeUncovered(account, fill, isReducing: isReducing, in: &market)
    }
    return market.mayReduce(account, fill)
  }

  /// Whether the order counts as reducing although it opens a position.
  private static func restoresHedge(
    _ order: PlaceOrder, _ account: AccountIndex, _ number: InstrumentIndex, in market: inout MarketState
  ) -> Bool {
    let fill = Hypothesis(instrument: number, lots: order.side.sign * order.quantity, price: order.price, fills: true)
    return market.restoresHedge(account, fill)
  }
}

extension PlaceOrder {
  /// Whether a price is in range for this order's instrument. Only a combo's price can be zero or negative.
  func allows(price: Price) -> Bool {
    price.magnitude <= Limits.maxPrice.magnitude && (price > 0 || instrument.isCombo)
  }
}

extension InstrumentState {
  /// Whether any order can be placed or amended in this state. `takes(_:)` says which ones.
  var takesOrders: Bool { self == .open || self == .auction || self == .postOnly || self == .reduceOnly }

  /// Whether bids and offers may cross, which they can only while nothing trades.
  package var mayCross: Bool { self == .auction || self == .halted || self == .cancelOnly || self == .pending }

  /// Whether an order of this kind may be placed in this state, whatever its risk.
  func takes(_ order: PlaceOrder) -> Bool {
    switch self {
    case .open, .reduceOnly: order.timeInForce != .auctionOnly
    case .postOnly: order.timeInForce != .auctionOnly && order.postOnly
    case .auction: order.timeInForce != .ioc && order.timeInForce != .fok
    case .pending, .cancelOnly, .halted, .settling, .settled: false
    }
  }
}
