// What an account is worth and needs: the sum over its underlyings. Asking may bring a cache up to date, which no answer shows.

import Ledger
public import Primitives

/// An order or fill that has not happened, to see what the margin would be.
public struct Hypothesis {
  public var instrument: InstrumentIndex
  /// Signed.
  public var lots: Quantity
  public var price: Price
  /// It fills completely, instead of resting.
  public var fills: Bool
  /// What fills rests in the book, and does so no longer.
  var wasResting: Bool
  /// What fills is a combo whose legs all close positions.
  public var closesLegs: Bool = false

  public init(instrument: InstrumentIndex, lots: Quantity, price: Price, fills: Bool, wasResting: Bool = false) {
    (self.instrument, self.lots, self.price, self.fills, self.wasResting) = (instrument, lots, price, fills, wasResting)
  }
}

public struct Requirement {
  public var equity: Amount
  public var initial: Amount
  public var maintenance: Amount
  /// Part of `initial`: what long options do not count for as collateral (Z3).
  var haircut: Amount = 0
  /// DSR-7: not part of `initial`.
  public var outageAddOn: Amount = 0
  /// POOL-5: of a pool that is being sold, with the member's share as its equity. Only `standing` sets it.
  public var isOnSale: Bool = false
  /// As in `CellMargin`.
  public var floorAddition: Amount = 0
  var isExact: Bool = true
  /// STOP-1. Only `statement` sets it.
  public var stop: Amount?
  /// RAISE-1: part of `initial`.
  public var raise: Amount = 0
  /// RAISE-3: without the raise.
  public var base: Requirement {
    var base = self
    if !Mutant.has(.raiseHindersLiquidation) { (base.initial, base.raise) = (initial - raise, 0) }
    return base
  }
  public var excess: Amount { Int64(clamping: Int128(equity) - Int128(initial)) }
  /// DSR-7: what is left for new risk and for withdrawals.
  public var free: Amount { Int64(clamping: Int128(equity) - Int128(initial) - Int128(outageAddOn)) }
  /// DSR-7: what new risk must cover. A trade that does not raise it is a hedge.
  public var initialWithAddOn: Int128 { Int128(initial) + Int128(outageAddOn) }
  /// As if long options were collateral in full: what a sale of them changes is not better cover.
  public var excessAtMarks: Int128 { Int128(equity) - Int128(initial) + Int128(haircut) }
  public var debt: Amount { Amount(clamping: max(0, -Int128(equity))) }
}

public enum Precision {
  /// MARGIN-2: upper bounds will do where the exact margins would need the nodes between scenarios.
  case bounded
  case exact
  /// Exact but for the initial margin, which may lack the losses between scenarios.
  case maintenance
  /// MARGIN-5: exact, as if the notice were over.
  case announced
}

extension Portfolios {
  /// Rule 20: equity is cash and the marked value of positions. With the margins of an account, as it is or as it would be.
  public mutating func requirement(
    _ account: AccountIndex, with hypothesis: Hypothesis? = nil, _ precision: Precision = .exact
  ) -> Requirement {
    var (floorAddition, isExact) = (Int128(0), true)
    var equity = Int128(cash(account))
    var initial: Int128 = 0
    var maintenance: Int128 = 0
    var haircut: Int128 = 0
    var outageAddOn: Int128 = 0
    var raise: Int128 = 0
    for underlying in marks.rates.indices {
      let mine = hypothesis.map { marks[$0.instrument].underlying == underlying } ?? false
      guard mine || cache.entry(account, underlying) != nil else { continue }
      let part = margin(account, in: underlying, with: mine ? hypothesis : nil, precision)
      (floorAddition, isExact) = (floorAddition + part.floorAddition, isExact && part.isExact)
      equity += part.value
      initial += part.initial
      maintenance += part.maintenance
      haircut += part.haircut
      outageAddOn += part.outageAddOn
      raise += part.raise
    }
    if Mutant.has(.addOnInMaintenance) { maintenance += outageAddOn }
    let base = Int64(clamping: initial - raise)
    let result = Requirement(
      equity: Int64(clamping: equity), initial: Int64(clamping: initial), maintenance: Int64(clamping: maintenance),
      haircut: Int64(clamping: haircut), outageAddOn: Int64(clamping: outageAddOn),
      floorAddition: Int64(clamping: floorAddition),
      isExact: isExact, raise: Int64(clamping: initial) &- base)
    return isCollateralised(account) ? collateralised(result.base, account, hypothesis) : result
  }

  /// MARGIN-2: exact in the signs of `excess`, `base.excess` and `free`. Otherwise the margins may be upper bounds.
  public mutating func sufficientRequirement(_ account: AccountIndex, with hypothesis: Hypothesis? = nil) -> Requirement
  {
    let bounded = requirement(account, with: hypothesis, .bounded)
    if bounded.isExact || bounded.free >= 0 || bounded.base.excess < -bounded.floorAddition { return bounded }
    return requirement(account, with: hypothesis)
  }

  /// Rules 22 and 23 for one underlying. A supposed fill pays the taker's fee.
  public mutating func margin(
    _ account: AccountIndex, in underlying: Int, with hypothesis: Hypothesis? = nil,
    _ precision: Precision = .exact
  ) -> CellMargin {
    let entry = builtEntry(account, underlying)
    var change: CellChange?
    if let hypothesis { change = self.change(for: hypothesis, of: account) }
    var lines: [MarginLine]?
    while true {
      if var margin = cache.margin(of: entry, after: change, precision, lines: lines, &marks) {
        guard let fill = hypothesis, fill.fills else { return margin }
        margin.value -= Int128(fill.lots) * Int128(fill.price / Limits.pricePerLot)
        margin.value -= Int128(fill.lots.magnitude) * Int128(marks.rates[underlying].takerFee)
        return margin
      }
      lines = marginLines(account, in: underlying)
    }
  }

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

  /// The first scenario in which an account's positions in the underlying lose most.
  public mutating func worstScenario(of account: AccountIndex, in underlying: Int) -> Int {
    let entry = builtEntry(account, underlying)
    return cache.worstSlot(of: entry)
  }

  @inline(never)
  func marginLines(_ account: AccountIndex, in underlying: Int, withOrders: Bool = true) -> [MarginLine] {
    var lines: [MarginLine] = []
    lines.reserveCapacity(self[account].holdingCount)
    for place in self[account].holdings where marks[store[place].instrument].underlying == underlying {
      let (instrument, held) = (store[place].instrument, store[place].quantity)
      if held != 0 { lines.append(MarginLine(instrument: instrument, lots: held)) }
      guard withOrders, store[place].hasOrders else { continue }
      for order in store[ordersAt: place].entries where order.lots != 0 {
        lines.append(MarginLine(instrument: instrument, lots: order.lots, price: order.price))
      }
    }
    return lines
  }

  /// Whether equity covers the initial margin without a closer look, also with `order` resting.
  public mutating func isClearlyCovered(_ account: AccountIndex, with order: Hypothesis? = nil) -> Bool {
    let record = record(account)
    guard !record.isCollateralised else { return false }
    var left = Int128(record.cash &+ self[account].unpaid)
    for underlying in marks.rates.indices {
      guard let entry = cache.entry(account, underlying) else { continue }
      if cache.cushion(of: entry, marks) == nil { _ = margin(account, in: underlying, .bounded) }
      guard let cushion = cache.cushion(of: entry, marks) else { return false }
      left += cushion
    }
    if let order { left -= marks.need(order.instrument, lots: order.lots, price: order.price) }
    return left >= 0
  }

  /// Whether equity covers the initial margin. A yes is remembered for the step: see Operations.swift.
  public mutating func isCovered(_ account: AccountIndex) -> Bool {
    if self[account].coveredEpoch == marks.epoch, self[account].coveredStep == step { return true }
    let isCovered = isClearlyCovered(account) || sufficientRequirement(account).excess >= 0
    accounts[account.offset].coveredEpoch = isCovered ? marks.epoch : 0
    accounts[account.offset].coveredStep = step
    return isCovered
  }

  /// RAISE-3: whether equity covers the initial margin without its raise.
  public mutating func coversBase(_ account: AccountIndex) -> Bool {
    if isCovered(account) { return true }
    guard marks.hasRaise else { return false }
    return sufficientRequirement(account).base.excess >= 0
  }

  // MARK: All accounts

  /// Frees an account's risk arrays until they are needed again, for a pass over many accounts.
  public mutating func leaveCells(of account: AccountIndex) { cache.leaveCells(of: account, keepingCushions: true) }

  /// INV-12: risk arrays kept up by increments are those built from nothing, and no cushion is larger than what is left.
  /// INV-9: an account that is remembered as covered is covered.
  public mutating func faults() -> [(invariant: Int, detail: String)] {
    var found: [(invariant: Int, detail: String)] = []
    for account in all {
      for underlying in marks.rates.indices {
        guard let entry = cache.entry(account, underlying),
          cache.isBuilt(entry, marks) || cache.cushion(of: entry, marks) != nil
        else { continue }
        let lines = marginLines(account, in: underlying)
        let fault = cache.fault(of: entry, self[account].holdings, of: store, lines: lines, &marks)
        if let fault { found.append((12, "risk of account \(account.offset) \(fault)")) }
      }
      let excess = self[account].coveredEpoch == marks.epoch ? sufficientRequirement(account).excess : 0
      if excess < 0 { found.append((9, "account \(account.offset) lacks \(-excess)")) }
    }
    return found
  }
}
