// An account's equity and margins, which are the sums over its underlyings.
//
// There are three ways to ask whether an account covers its initial margin, and `isCovered` tries them in turn:
//
// 1. `isClearlyCovered` adds the cushions to the cash. It looks at no scenario, and its no means only "perhaps not".
// 2. `sufficientRequirement` reads the cells, and lets the sag stand for the floor wherever that decides the matter.
// 3. `requirement` is exact.
//
// Asking may bring a cache up to date, which no answer shows.

import Ledger
import Primitives

extension Portfolios {
  /// An account's equity and margins, as they are or as they would be with an order or a fill. Equity is cash plus the
  /// value of the positions at their marks (rule 20). Open orders count in both margins here, unlike in `statement`.
  public mutating func requirement(
    _ account: AccountIndex, with hypothesis: Hypothesis? = nil, _ precision: Precision = .exact
  ) -> Requirement {
    var equity = Int128(cash(account))
    var initial: Int128 = 0
    var maintenance: Int128 = 0
    var haircut: Int128 = 0
    var outageAddOn: Int128 = 0
    var raise: Int128 = 0
    var floorAddition: Int128 = 0
    var isExact = true
    for underlying in marks.rates.indices {
      let hasHypothesis = hypothesis.map { marks[$0.instrument].underlying == underlying } ?? false
      guard hasHypothesis || cache.entry(account, underlying) != nil else { continue }
      let part = margin(account, in: underlying, with: hasHypothesis ? hypothesis : nil, precision)
      floorAddition += part.floorAddition
      isExact = isExact && part.isExact
      equity += part.value
      initial += part.initial
      maintenance += part.maintenance
      haircut += part.haircut
      outageAddOn += part.outageAddOn
      raise += part.raise
    }
    let initialWithoutRaise = Int64(clamping: initial - raise)
    let result = Requirement(
      equity: Int64(clamping: equity), initial: Int64(clamping: initial), maintenance: Int64(clamping: maintenance),
      haircut: Int64(clamping: haircut), outageAddOn: Int64(clamping: outageAddOn),
      floorAddition: Int64(clamping: floorAddition), isExact: isExact,
      raise: Int64(clamping: initial) &- initialWithoutRaise)
    return isCollateralised(account) ? collateralised(result.base, account, hypothesis) : result
  }

  /// A requirement that is good enough to accept or refuse by. The signs of `excess`, `base.excess` and `free` are
  /// exact, but the margins may be upper bounds (MARGIN-2).
  public mutating func sufficientRequirement(_ account: AccountIndex, with hypothesis: Hypothesis? = nil) -> Requirement
  {
    let bounded = requirement(account, with: hypothesis, .bounded)
    // The bounds decide if the account passes even with them, or fails even without any floor.
    if bounded.isExact || bounded.free >= 0 || bounded.base.excess < -bounded.floorAddition { return bounded }
    return requirement(account, with: hypothesis)
  }

  /// An account's value and margins in one underlying (rules 22 and 23). A supposed fill pays its price and the
  /// taker's fee out of that value.
  public mutating func margin(
    _ account: AccountIndex, in underlying: Int, with hypothesis: Hypothesis? = nil,
    _ precision: Precision = .exact
  ) -> CellMargin {
    let entry = builtEntry(account, underlying)
    var change: CellChange?
    if let hypothesis { change = self.change(for: hypothesis, of: account) }
    let shapes = smileShapeScope(of: account, precision)
    // The first attempt does without the list of positions and orders, and nearly always succeeds.
    var lines: [MarginLine]?
    while true {
      if var margin = cache.margin(of: entry, after: change, precision, shapes: shapes, lines: lines, &marks) {
        guard let fill = hypothesis, fill.fills else { return margin }
        let price = marks.lots[fill.instrument].funding.book(fill.price / Limits.pricePerLot)
        margin.value -= Int128(fill.lots) * Int128(price.perLot)
        margin.value -= Int128(fill.lots.magnitude) * Int128(marks.rates[underlying].takerFee)
        return margin
      }
      let hadLines = lines != nil
      invariant(!hadLines, "the margin asks for lines that it was given")
      lines = marginLines(account, in: underlying)
    }
  }

  /// The margins of an account in which the shapes of smiles count (MARGIN-8, MARGIN-9).
  @inline(__always) func smileShapeScope(of account: AccountIndex, _ precision: Precision) -> SmileShapeScope {
    marks.smileShapeScope(precision, isPool: self[account].id.isPool)
  }

  /// What a supposed order or fill would do to the account's cell.
  private func change(for hypothesis: Hypothesis, of account: AccountIndex) -> CellChange {
    // Nobody holds a combo, and its orders do not offset each other (SPREAD-3).
    var held = marks.lots[hypothesis.instrument].isCombo ? HeldLots() : lots(account, hypothesis.instrument)
    if hypothesis.closesLegs { held.quantity = -hypothesis.lots }
    return CellChange(
      instrument: hypothesis.instrument, held: held, filled: hypothesis.fills ? hypothesis.lots : 0,
      ordered: !hypothesis.fills || hypothesis.wasResting ? hypothesis.lots : 0, price: hypothesis.price,
      sign: hypothesis.fills ? -1 : 1)
  }

  /// The entry of an account and underlying, with its cell up to date.
  mutating func builtEntry(_ account: AccountIndex, _ underlying: Int) -> Int {
    let entry = cache.makeEntry(account, underlying)
    if !cache.isBuilt(entry, marks) { cache.build(entry, accounts[account.offset].holdings, of: store, &marks) }
    return entry
  }

  /// Lists an account's positions and open orders in one underlying, for the floor.
  @inline(never)
  func marginLines(_ account: AccountIndex, in underlying: Int, withOrders: Bool = true) -> [MarginLine] {
    var lines: [MarginLine] = []
    lines.reserveCapacity(self[account].holdingCount)
    for place in self[account].holdings where marks[store[place].instrument].underlying == underlying {
      let instrument = store[place].instrument
      let held = store[place].quantity
      if held != 0 { lines.append(MarginLine(instrument: instrument, lots: held)) }
      guard withOrders, store[place].hasOrders else { continue }
      for order in store[ordersAt: place].entries where order.lots != 0 {
        lines.append(MarginLine(instrument: instrument, lots: order.lots, price: order.price))
      }
    }
    return lines
  }

  /// Whether the cushions alone show that equity covers the initial margin, also with `order` resting. If they do not,
  /// the account may still be covered.
  public mutating func isClearlyCovered(_ account: AccountIndex, with order: Hypothesis? = nil) -> Bool {
    let record = record(account)
    guard !record.isCollateralised else { return false }
    var excessMin = Int128(record.cash &+ self[account].unpaid)
    for underlying in marks.rates.indices {
      guard let entry = cache.entry(account, underlying) else { continue }
      // Reading the margin sets the cushion.
      if cache.cushion(of: entry, marks) == nil { _ = margin(account, in: underlying, .bounded) }
      guard let cushion = cache.cushion(of: entry, marks) else { return false }
      excessMin += cushion
    }
    if let order { excessMin -= marks.need(order.instrument, lots: order.lots, price: order.price) }
    return excessMin >= 0
  }

  /// Whether equity covers the initial margin. A yes is remembered for the step, as Operations.swift explains.
  public mutating func isCovered(_ account: AccountIndex) -> Bool {
    if self[account].coveredEpoch == marks.epoch, self[account].coveredStep == step { return true }
    let isCovered = isClearlyCovered(account) || sufficientRequirement(account).excess >= 0
    accounts[account.offset].coveredEpoch = isCovered ? marks.epoch : 0
    accounts[account.offset].coveredStep = step
    return isCovered
  }

  /// Whether equity covers the initial margin without its raise (RAISE-3).
  public mutating func coversBase(_ account: AccountIndex) -> Bool {
    if isCovered(account) { return true }
    guard marks.hasRaise else { return false }
    return sufficientRequirement(account).base.excess >= 0
  }

  /// Gives an account's cells back to the pool, so that a pass over many accounts needs only a few. Its cushions stay.
  public mutating func leaveCells(of account: AccountIndex) { cache.leaveCells(of: account, keepingCushions: true) }
}
