// COVER-1, STOP-1: how well an account's positions are covered, whatever orders it has.

public import Primitives

public struct Cover: Sendable {
  /// W2: the cash beyond the greatest loss at any strike, and the lots whose loss has no limit.
  typealias Collateral = (spare: Amount, naked: Quantity)

  /// At the marks and by the scenarios, in either margin mode.
  public var equity: Amount
  public fileprivate(set) var initial: Amount = 0
  public fileprivate(set) var maintenance: Amount = 0
  public fileprivate(set) var stop: Amount = 0
  /// Z3: a part of `initial`. A sale frees it without lowering any risk.
  fileprivate var haircut: Amount = 0
  /// RAISE-1: no part of `initial` here.
  fileprivate var raise: Amount = 0
  fileprivate var collateral: Collateral?
  fileprivate let isInNotice: Bool

  /// What a fully collateralised account lacks. A naked lot counts at the highest price that there can be.
  public var uncovered: Amount {
    guard let (spare, naked) = collateral else { return 0 }
    return Amount(clamping: max(0, -Int128(spare)) + Int128(naked) * Int128(Limits.maxPrice / Limits.pricePerLot))
  }

  /// STOP-9: during the notice, the scenarios judge an account whose collateral falls short.
  private var standsOnCollateral: Bool { collateral != nil && (!isInNotice || uncovered == 0) }
  public var isBelowStop: Bool { standsOnCollateral ? uncovered > 0 : equity < stop }
  public var isBelowMaintenance: Bool { shortfall(to: 1_000_000) > 0 }
  public var coversInitial: Bool { collateral == nil ? equity >= initial : uncovered == 0 }
  public var debt: Amount { isBelowStop ? Amount(clamping: max(0, -Int128(equity))) : 0 }

  /// What is missing to a share of the maintenance margin, in ppm.
  public func shortfall(to share: Int64) -> Amount {
    if standsOnCollateral { return uncovered }
    return Amount(clamping: max(0, MarginRates.share(Int128(maintenance), share) - Int128(equity)))
  }

  public func paying(_ amount: Amount) -> Cover {
    var after = self
    after.equity = equity.saturatingAdding(0 &- amount)
    after.collateral = collateral.map { ($0.spare.saturatingAdding(0 &- amount), $0.naked) }
    return after
  }

  /// RAISE-2: COVER-2 for both initial margins. By the raised one alone, closing would free more that could be given away.
  func isNoWorse(than before: Cover, withRaise: Bool) -> Bool {
    isNoWorse(than: before) && (!withRaise || collateral != nil || raised.isNoWorse(than: before.raised))
  }

  private var raised: Cover {
    var raised = self
    raised.initial = initial.saturatingAdding(raise)
    return raised
  }

  /// COVER-2
  public func isNoWorse(than before: Cover) -> Bool {
    let (old, new) = (Int128(before.equity), Int128(equity))
    func keeps(_ level: Amount, _ former: Amount) -> Bool {
      equity >= level || new >= old && level <= former
        || new > 0 && former > 0 && new * Int128(former) >= old * Int128(level)
    }
    return maintenance <= before.maintenance && uncovered <= before.uncovered
      && Int128(initial) - new <= max(0, Int128(before.initial) - old)
      && Int128(initial - haircut) - new <= max(0, Int128(before.initial - before.haircut) - old)
      && keeps(maintenance, before.maintenance) && keeps(stop, before.stop)
  }
}

extension Portfolios {
  /// Signed lots of a contract, which change hands at the mark and without a fee.
  public typealias Lots = (lots: Quantity, of: InstrumentIndex)

  /// `underlyings` has a bit for each underlying whose margin counts. Unless `findsStop`, the stop level is taken to be the
  /// maintenance margin, which seldom needs prices between the scenarios.
  public mutating func cover(
    _ account: AccountIndex, after trade: Lots? = nil, in underlyings: UInt64 = .max, _ precision: Precision = .exact,
    findsStop: Bool = true
  ) -> Cover {
    var cover = Cover(
      equity: equity(account),
      isInNotice: (!marks.era.checksSolvency || marks.notices.ofStopLevel) && precision != .announced)
    for underlying in marks.rates.indices where underlyings & 1 << underlying != 0 {
      var change: CellChange?
      if let trade, marks[trade.of].underlying == underlying {
        change = CellChange(instrument: trade.of, held: HeldLots(quantity: held(account, trade.of)), filled: trade.lots)
      }
      guard change != nil || cache.entry(account, underlying) != nil else { continue }
      let entry = builtPositions(account, underlying)
      var lines: [MarginLine]?
      while !add(entry, after: change, precision, findsStop, lines: lines, to: &cover) {
        lines = marginLines(account, in: underlying, withOrders: false)
      }
    }
    guard isCollateralised(account) else { return cover }
    let fill = trade.map { Hypothesis(instrument: $0.of, lots: $0.lots, price: marks[$0.of].price ?? 0, fills: true) }
    cover.collateral = collateral(of: account, after: fill)
    return cover
  }

  /// After a fill at its own price, with the taker's fee. A good price for a future adds to equity, but brings in no cash.
  mutating func cover(_ account: AccountIndex, filling fill: Hypothesis, findsStop: Bool) -> Cover {
    let cost = marks.cost(of: fill)
    var cover = cover(account, after: (fill.lots, fill.instrument), findsStop: findsStop).paying(cost)
    guard cover.collateral != nil else { return cover }
    let (spare, naked) = collateral(
      of: account, after: Hypothesis(instrument: fill.instrument, lots: fill.lots, price: fill.price, fills: true))
    let fee = cost &+ fill.lots &* marks.lots[fill.instrument].edge(over: fill.price)
    cover.collateral = (spare.saturatingAdding(0 &- fee), naked)
    return cover
  }

  /// The requirement as margin calls and readers see it: from version 4, orders are no part of the maintenance margin.
  public mutating func statement(_ account: AccountIndex, _ precision: Precision = .exact) -> Requirement {
    var state = requirement(account, precision)
    guard marks.era.checksSolvency else { return state }
    let cover = cover(account, precision)
    let isCovered = cover.collateral != nil && cover.uncovered == 0
    (state.maintenance, state.stop) = isCovered ? (0, 0) : (cover.maintenance, cover.stop)
    return state
  }

  mutating func builtPositions(_ account: AccountIndex, _ underlying: Int) -> Int {
    guard self[account].openOrders > 0 else { return builtEntry(account, underlying) }
    let twin = cache.makeTwin(of: cache.makeEntry(account, underlying))
    if !cache.isBuilt(twin, marks) {
      cache.build(twin, accounts[account.offset].holdings, of: store, withOrders: false, &marks)
    }
    return twin
  }

  /// False if it needs the lines and was given none.
  private mutating func add(
    _ entry: Int, after change: CellChange?, _ precision: Precision, _ findsStop: Bool, lines: [MarginLine]?,
    to cover: inout Cover
  ) -> Bool {
    guard let margin = cache.margin(of: entry, after: change, precision, lines: lines, &marks) else { return false }
    let maintenance = Amount(clamping: margin.maintenance)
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
