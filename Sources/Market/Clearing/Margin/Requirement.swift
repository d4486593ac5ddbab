// Connects the engine to `PortfolioMargin`: gives it an account's holdings and orders, and adds up what its underlyings need.

import Ledger
import Primitives

/// An order or fill that has not happened, to see what the margin would be.
struct Hypothesis {
  var instrument: Int
  /// Signed.
  var lots: Quantity
  var price: Price
  /// It fills completely, instead of resting.
  var fills: Bool
  /// What fills rests in the book, and does so no longer.
  var wasResting = false
}

struct Requirement {
  var equity: Amount
  var initial: Amount
  var maintenance: Amount
  /// Part of `initial`: what long options do not count for as collateral (Z3).
  var haircut: Amount = 0
  /// DSR-7: not part of `initial`.
  var outageAddOn: Amount = 0
  /// POOL-5: of a pool that is being sold, with the member's share as its equity. Only `standing` sets it.
  var isOnSale: Bool = false
  /// As in `CellMargin`.
  var floorAddition: Amount = 0
  var isExact: Bool = true
  var excess: Amount { Int64(clamping: Int128(equity) - Int128(initial)) }
  /// DSR-7: what is left for new risk and for withdrawals.
  var free: Amount { Int64(clamping: Int128(equity) - Int128(initial) - Int128(outageAddOn)) }
  /// DSR-7: what new risk must cover. A trade that does not raise it is a hedge.
  var initialWithAddOn: Int128 { Int128(initial) + Int128(outageAddOn) }
  /// As if long options were collateral in full: what a sale of them changes is not better cover.
  var excessAtMarks: Int128 { Int128(equity) - Int128(initial) + Int128(haircut) }
}

extension ClearingHouse {
  /// Rule 20: equity is cash and the marked value of positions. With the margins of an account, as it is or as it would be.
  mutating func requirement(
    _ account: Int32, with hypothesis: Hypothesis? = nil, _ precision: PortfolioMargin.Precision = .exact
  ) -> Requirement {
    var (floorAddition, isExact) = (Int128(0), true)
    var equity = Int128(cash(account))
    var initial: Int128 = 0
    var maintenance: Int128 = 0
    var haircut: Int128 = 0
    var outageAddOn: Int128 = 0
    let underlyings = terms.underlyings.count
    for underlying in 0..<underlyings {
      let mine = hypothesis.map { live.instruments[$0.instrument].underlying == underlying } ?? false
      guard mine || live.margin.entry(account, underlying) != nil else { continue }
      let part = margin(account, in: underlying, with: mine ? hypothesis : nil, precision)
      (floorAddition, isExact) = (floorAddition + part.floorAddition, isExact && part.isExact)
      equity += part.value
      initial += part.initial
      maintenance += part.maintenance
      haircut += part.haircut
      outageAddOn += part.outageAddOn
    }
    if Mutant.has(.addOnInMaintenance) { maintenance += outageAddOn }
    let result = Requirement(
      equity: Int64(clamping: equity), initial: Int64(clamping: initial), maintenance: Int64(clamping: maintenance),
      haircut: Int64(clamping: haircut), outageAddOn: Int64(clamping: outageAddOn),
      floorAddition: Int64(clamping: floorAddition),
      isExact: isExact)
    return isCollateralised(account) ? collateralised(result, account, hypothesis) : result
  }

  /// MARGIN-2: exact in the signs of `excess` and `free`. The margins are upper bounds where those signs do not depend on the floor.
  mutating func sufficientRequirement(_ account: Int32, with hypothesis: Hypothesis? = nil) -> Requirement {
    let bounded = requirement(account, with: hypothesis, .bounded)
    if bounded.isExact || bounded.free >= 0 || bounded.excess < -bounded.floorAddition { return bounded }
    return requirement(account, with: hypothesis)
  }

  /// Rule 24: whether an account that its equity does not cover may make a fill that only reduces: its excess at the marks gets
  /// no worse, and a price worse than the mark leaves the maintenance margin covered, or as well covered in proportion as it
  /// was. Otherwise the margin that closing frees could be given away to an accomplice, down to a debt.
  mutating func mayReduce(_ account: Int32, _ fill: Hypothesis) -> Bool {
    let before = requirement(account)
    let after = requirement(account, with: fill)
    guard after.excessAtMarks >= before.excessAtMarks, !addsDebt(from: before, to: after) else { return false }
    if fill.lots.signum() * live.margin.lots[fill.instrument].edge(over: fill.price) >= 0
      || after.equity >= after.maintenance
    {
      return true
    }
    let (old, new) = (Int128(before.equity), Int128(after.equity))
    return old >= 0 && new * Int128(before.maintenance) >= old * Int128(after.maintenance)
  }

  /// Rules 22 and 23 for one underlying. A supposed fill pays the taker's fee.
  mutating func margin(
    _ account: Int32, in underlying: Int, with hypothesis: Hypothesis? = nil,
    _ precision: PortfolioMargin.Precision = .exact
  ) -> CellMargin {
    let entry = builtEntry(account, underlying)
    var change: CellChange?
    if let hypothesis { change = self.change(for: hypothesis, of: account) }
    var lines: [MarginLine]?
    while true {
      if var margin = live.margin.margin(of: entry, after: change, precision, lines: lines) {
        guard let fill = hypothesis, fill.fills else { return margin }
        margin.value -= Int128(fill.lots) * Int128(fill.price / Limits.pricePerLot)
        margin.value -= Int128(fill.lots.magnitude) * Int128(live.margin.rates[underlying].takerFee)
        return margin
      }
      lines = marginLines(account, in: underlying)
    }
  }

  private func change(for hypothesis: Hypothesis, of account: Int32) -> CellChange {
    var held = HeldLots()
    // Nobody holds a combo, and its orders do not offset each other (SPREAD-3).
    if !live.margin.lots[hypothesis.instrument].isCombo,
      let place = findHolding(account, Int32(truncatingIfNeeded: hypothesis.instrument))
    {
      held = live.holdings[place].lots
    }
    return CellChange(
      instrument: hypothesis.instrument, held: held, filled: hypothesis.fills ? hypothesis.lots : 0,
      ordered: !hypothesis.fills || hypothesis.wasResting ? hypothesis.lots : 0, price: hypothesis.price,
      sign: hypothesis.fills ? -1 : 1)
  }

  /// The entry of an account and underlying, with its cell up to date.
  mutating func builtEntry(_ account: Int32, _ underlying: Int) -> Int {
    let entry = live.margin.makeEntry(account, underlying)
    guard !live.margin.isBuilt(entry) else { return entry }
    let places = live.accounts[Int(account)].holdings
    live.margin.build(entry, places, of: live.holdings)
    for place in places where !live.holdings[Int(place)].orders.isEmpty {
      let instrument = Int(live.holdings[Int(place)].instrument)
      guard live.instruments[instrument].underlying == underlying else { continue }
      for id in live.holdings[Int(place)].orders {
        guard let (lots, price) = openLots(of: id) else { continue }
        live.margin.addOrder(instrument, lots: lots, price: price, to: entry)
      }
    }
    return entry
  }

  @inline(never)
  func marginLines(_ account: Int32, in underlying: Int, withOrders: Bool = true) -> [MarginLine] {
    var lines: [MarginLine] = []
    lines.reserveCapacity(live.accounts[Int(account)].holdings.count)
    for place in live.accounts[Int(account)].holdings {
      let (instrument, held) = (Int(live.holdings[Int(place)].instrument), live.holdings[Int(place)].quantity)
      guard live.instruments[instrument].underlying == underlying else { continue }
      if held != 0 { lines.append(MarginLine(instrument: instrument, lots: held)) }
      guard withOrders else { continue }
      for id in live.holdings[Int(place)].orders {
        guard let (lots, price) = openLots(of: id) else { continue }
        lines.append(MarginLine(instrument: instrument, lots: lots, price: price))
      }
    }
    return lines
  }

  @inline(__always)
  private func openLots(of id: OrderID) -> (lots: Quantity, price: Price)? {
    guard let slot = tables.orders.slot(of: OrderKey(id)) else { return nil }
    return tables.orders.read(slot: slot) { ($0.side.sign &* $0.remaining, $0.price) }
  }

  /// What lots (signed) are worth at the mark: futures without what they have not paid.
  func value(_ instrument: Int, lots: Quantity, paid: Amount) -> Amount {
    live.margin.lots[instrument].value(of: lots, paid: paid)
  }

  /// Whether equity covers the initial margin without a closer look, also with `order` resting.
  mutating func isClearlyCovered(_ account: Int32, with order: Hypothesis? = nil) -> Bool {
    let slot = live.accounts[Int(account)].slot
    let (cash, isCollateralised) = tables.accounts.read(slot: slot) { ($0.cash, $0.isCollateralised) }
    guard !isCollateralised else { return false }
    var left = Int128(cash)
    for underlying in live.index.indices {
      guard let entry = live.margin.entry(account, underlying) else { continue }
      if live.margin.cushion(of: entry) == nil { _ = margin(account, in: underlying, .bounded) }
      guard let cushion = live.margin.cushion(of: entry) else { return false }
      left += cushion
    }
    if let order { left -= live.margin.need(order.instrument, lots: order.lots, price: order.price) }
    return left >= 0
  }

  /// Whether equity covers the initial margin now; remembered until prices change, because every later command of the
  /// account is checked and no fill of a checked order can break it.
  mutating func isCovered(_ account: Int32) -> Bool {
    if live.accounts[Int(account)].coveredEpoch == live.epoch { return true }
    guard isClearlyCovered(account) || sufficientRequirement(account).excess >= 0 else { return false }
    noteCovered(account)
    return true
  }

  /// Goes back with what is undone: the account may have been covered by money that it has not got after all.
  mutating func noteCovered(_ account: Int32) {
    guard live.accounts[Int(account)].coveredEpoch != live.epoch else { return }
    live.accounts[Int(account)].coveredEpoch = live.epoch
    live.note(.covered(account: account))
  }
}
