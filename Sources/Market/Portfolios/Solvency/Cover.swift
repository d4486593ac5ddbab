// How well an account's positions are covered, whatever orders it has (COVER-1).
//
// The cover compares equity with three levels: the initial margin, the maintenance margin and the stop level (STOP-1).
// Default management acts on the lower two. The solvency check compares two covers, so that an account which lacks its
// initial margin can still close or hedge.

public import Primitives

public struct Cover: Sendable {
  /// How a fully collateralised account stands (W2). `spare` is its cash beyond the greatest loss at any strike, and
  /// `naked` the number of its lots whose loss has no limit.
  typealias Collateral = (spare: Amount, naked: Quantity)

  /// The equity at the marks. Like the three levels, it is that of portfolio margin in either margin mode.
  public var equity: Amount
  public fileprivate(set) var initial: Amount = 0
  public fileprivate(set) var maintenance: Amount = 0
  public fileprivate(set) var stop: Amount = 0
  /// The haircut of long options, which is included in `initial` (Z3). A sale frees it without lowering any risk.
  fileprivate var haircut: Amount = 0
  /// The raise of the initial margin (RAISE-1). Unlike in a `Requirement`, it is not included in `initial`.
  fileprivate var raise: Amount = 0
  /// This is nil unless the account is fully collateralised.
  fileprivate var collateral: Collateral?
  /// Whether the notice of the stop level is running (STOP-9).
  fileprivate let isInNotice: Bool
  /// Whether the shapes of smiles count in the initial margin, but not yet in the maintenance margin (MARGIN-9).
  fileprivate let awaitsShapes: Bool

  /// What a fully collateralised account lacks. A naked lot counts at the highest price that there can be.
  public var uncovered: Amount {
    guard let (spare, naked) = collateral else { return 0 }
    return Amount(clamping: max(0, -Int128(spare)) + Int128(naked) * Int128(Limits.maxPrice / Limits.pricePerLot))
  }

  /// Whether the account is judged by its collateral and not by the levels. During the notice, the levels judge a fully
  /// collateralised account whose collateral falls short (STOP-9).
  private var standsOnCollateral: Bool { collateral != nil && (!isInNotice || uncovered == 0) }
  public var isBelowStop: Bool { standsOnCollateral ? uncovered > 0 : equity < stop }
  public var isBelowMaintenance: Bool { shortfall(to: Self.wholePpm) > 0 }
  public var coversInitial: Bool { collateral == nil ? equity >= initial : uncovered == 0 }
  /// The negative equity of an account that is below its stop level, and otherwise zero.
  public var debt: Amount { isBelowStop ? Amount(clamping: max(0, -Int128(equity))) : 0 }

  private static var wholePpm: Int64 { 1_000_000 }

  /// What the account lacks to reach a share of its maintenance margin. The share is in ppm.
  public func shortfall(to share: Int64) -> Amount {
    if standsOnCollateral { return uncovered }
    return Amount(clamping: max(0, MarginRates.share(Int128(maintenance), share) - Int128(equity)))
  }

  /// The cover after the account has paid an amount in cash.
  public func paying(_ amount: Amount) -> Cover {
    var after = self
    after.equity = equity.saturatingAdding(0 &- amount)
    after.collateral = collateral.map { ($0.spare.saturatingAdding(0 &- amount), $0.naked) }
    return after
  }

  /// Whether the account is no worse covered both with and without the raise (RAISE-2). By the raised margin alone,
  /// closing a position would free more equity, which could then be given away.
  func isNoWorse(than before: Cover, withRaise: Bool) -> Bool {
    isNoWorse(than: before) && (!withRaise || collateral != nil || raised.isNoWorse(than: before.raised))
  }

  fileprivate var raised: Cover {
    var raised = self
    raised.initial = initial.saturatingAdding(raise)
    return raised
  }

  /// Whether a change leaves the account no worse covered, so that it may pass without the initial margin (COVER-2).
  ///
  /// The maintenance margin and the uncovered amount must not rise. Nor may what the equity lacks of the initial margin,
  /// with or without the haircut. And the two lower levels must be covered in full, or at least as well as before.
  public func isNoWorse(than before: Cover) -> Bool {
    let oldEquity = Int128(before.equity)
    let newEquity = Int128(equity)
    func lacksNoMore(of margin: Amount, formerly former: Amount) -> Bool {
      Int128(margin) - newEquity <= max(0, Int128(former) - oldEquity)
    }
    func coversAsWell(_ level: Amount, formerly former: Amount) -> Bool {
      if equity >= level { return true }
      if newEquity >= oldEquity && level <= former { return true }
      // The ratio of equity to the level has not fallen.
      return newEquity > 0 && former > 0 && newEquity * Int128(former) >= oldEquity * Int128(level)
    }
    return addsNoRisk(to: before) && uncovered <= before.uncovered
      && lacksNoMore(of: initial, formerly: before.initial)
      && lacksNoMore(of: initial - haircut, formerly: before.initial - before.haircut)
      && coversAsWell(maintenance, formerly: before.maintenance) && coversAsWell(stop, formerly: before.stop)
  }

  /// Closing a butterfly leg by leg lowers its loss in the shapes, and raises that in the scenarios. While the maintenance
  /// margin sees only the latter, the initial margin may show that the risk has not risen (MARGIN-9).
  private func addsNoRisk(to before: Cover) -> Bool {
    maintenance <= before.maintenance || awaitsShapes && initial - haircut <= before.initial - before.haircut
  }
}

extension Portfolios {
  /// Signed lots of a contract, which change hands at the mark and without a fee.
  public typealias Lots = (lots: Quantity, of: InstrumentIndex)

  /// An account's cover, as it is or as it would be after a trade at the mark.
  ///
  /// - Parameters:
  ///   - underlyings: A bit for each underlying whose margin counts. The equity is always that of the whole account.
  ///   - findsStop: If this is false, the search for the stop level begins at the maintenance margin. The result is then
  ///     an upper bound that seldom needs the prices between the scenarios.
  public mutating func cover(
    _ account: AccountIndex, after trade: Lots? = nil, in underlyings: UInt64 = .max, _ precision: Precision = .exact,
    findsStop: Bool = true
  ) -> Cover {
    var cover = Cover(
      equity: equity(account), isInNotice: isInStopNotice(precision), awaitsShapes: marks.notices.ofSmileShapes)
    for underlying in marks.rates.indices where underlyings & 1 << underlying != 0 {
      var change: CellChange?
      if let trade, marks[trade.of].underlying == underlying {
        change = CellChange(instrument: trade.of, held: HeldLots(quantity: held(account, trade.of)), filled: trade.lots)
      }
      guard change != nil || cache.entry(account, underlying) != nil else { continue }
      let entry = builtPositions(account, underlying)
      var lines: [MarginLine]?
      while !addLevels(of: entry, account, after: change, precision, findsStop: findsStop, lines: lines, to: &cover) {
        let hadLines = lines != nil
        invariant(!hadLines, "the cover asks for lines that it was given")
        lines = marginLines(account, in: underlying, withOrders: false)
      }
    }
    let areLevelsOrdered = cover.stop <= cover.maintenance
    invariant(areLevelsOrdered, "the stop level is above the maintenance margin")
    guard isCollateralised(account) else { return cover }
    let fill = trade.map { Hypothesis(instrument: $0.of, lots: $0.lots, price: marks[$0.of].price ?? 0, fills: true) }
    cover.collateral = collateral(of: account, after: fill)
    return cover
  }

  /// Whether accounts are still spared the stop level, because its notice is running (STOP-9). A query for the announced
  /// margins looks past the notice.
  @inline(__always) private func isInStopNotice(_ precision: Precision) -> Bool {
    guard marks.era.checksSolvency else { return EarlierRules.isInStopNotice(precision) }
    return marks.notices.ofStopLevel && precision != .announced
  }

  /// The cover after a fill at its own price, with the taker's fee.
  mutating func cover(_ account: AccountIndex, filling fill: Hypothesis, findsStop: Bool) -> Cover {
    let cost = marks.cost(of: fill)
    var cover = cover(account, after: (fill.lots, fill.instrument), findsStop: findsStop).paying(cost)
    guard cover.collateral != nil else { return cover }
    // A good price for a future adds to the equity but brings in no cash, so the collateral is computed at that price.
    let (spare, naked) = collateral(
      of: account, after: Hypothesis(instrument: fill.instrument, lots: fill.lots, price: fill.price, fills: true))
    let fee = cost &+ fill.lots &* marks.lots[fill.instrument].edge(over: fill.price)
    cover.collateral = (spare.saturatingAdding(0 &- fee), naked)
    return cover
  }

  /// Whether the account would cover its initial margin if it had no open orders, both now and after the fill. A price
  /// better than the mark counts as the mark, as it does for an order that rests (REDUCE-1). An open gain does not
  /// count (CHARGE-2).
  public mutating func positionsCoverInitial(_ account: AccountIndex, beforeAndAfter fill: Hypothesis) -> Bool {
    let gain = max(0, openGain(account))
    func isEnough(_ cover: Cover) -> Bool {
      let firm = cover.raised.reserving(gain)
      // Full collateral says nothing about the equity, which has to be able to pay the gain back.
      return firm.coversInitial && (gain == 0 || firm.equity >= 0)
    }
    guard isEnough(cover(account, findsStop: false)) else { return false }
    let mark = marks[fill.instrument].price ?? 0
    var cautious = fill
    cautious.price = fill.lots > 0 ? max(fill.price, mark) : min(fill.price, mark)
    return isEnough(cover(account, filling: cautious, findsStop: false))
  }

  /// The requirement as margin calls and queries see it. Open orders count in its initial margin, but its maintenance
  /// margin and stop level are those of the positions alone (COVER-1).
  public mutating func statement(_ account: AccountIndex, _ precision: Precision = .exact) -> Requirement {
    guard marks.era.checksSolvency else { return requirement(account, precision) }
    var state = requirement(account, precision)
    let cover = cover(account, precision)
    let hasFullCollateral = cover.collateral != nil && cover.uncovered == 0
    state.maintenance = hasFullCollateral ? 0 : cover.maintenance
    if Mutant.has(.addOnInMaintenance) { state.maintenance += state.outageAddOn }
    state.stop = hasFullCollateral ? 0 : cover.stop
    return state
  }

  /// An entry whose cell is up to date and has only the account's positions. That is the twin if it has open orders.
  mutating func builtPositions(_ account: AccountIndex, _ underlying: Int) -> Int {
    guard self[account].openOrders > 0 else { return builtEntry(account, underlying) }
    let twin = cache.makeTwin(of: cache.makeEntry(account, underlying))
    if !cache.isBuilt(twin, marks) {
      cache.build(twin, accounts[account.offset].holdings, of: store, withOrders: false, &marks)
    }
    return twin
  }

  /// Adds the levels of one underlying to a cover. If it needs `lines` and was given none, it adds nothing and returns
  /// false.
  private mutating func addLevels(
    of entry: Int, _ account: AccountIndex, after change: CellChange?, _ precision: Precision, findsStop: Bool,
    lines: [MarginLine]?,
    to cover: inout Cover
  ) -> Bool {
    let shapes = smileShapeScope(of: account, precision)
    guard let margin = cache.margin(of: entry, after: change, precision, shapes: shapes, lines: lines, &marks) else {
      return false
    }
    let maintenance = Amount(clamping: margin.maintenance)
    // The stop level is at least a third of the maintenance margin, rounded up. During its notice it is no more than that.
    var stop = findsStop ? Amount(clamping: (margin.maintenance + 2) / 3) : maintenance
    if !cover.isInNotice {
      guard let loss = cache.nearbyLoss(of: entry, after: change, least: stop, lines: lines, &marks) else {
        return false
      }
      stop = loss
    }
    cover.initial = cover.initial.saturatingAdding(Amount(clamping: margin.initial - margin.raise))
    cover.raise = cover.raise.saturatingAdding(Amount(clamping: margin.raise))
    cover.maintenance = cover.maintenance.saturatingAdding(max(maintenance, stop))
    cover.haircut = cover.haircut.saturatingAdding(Amount(clamping: margin.haircut))
    cover.stop = cover.stop.saturatingAdding(stop)
    return true
  }
}
