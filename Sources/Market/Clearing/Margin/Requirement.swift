// Initial and maintenance margin of an account (section 2.5): scan or basis, charges for short options, delta and vega, the
// haircut of long options, and the worst case of open orders with their fees.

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
  mutating func requirement(_ account: Int32, with hypothesis: Hypothesis? = nil) -> Requirement {
    var equity = Int128(cash(account))
    var initial: Int128 = 0
    var maintenance: Int128 = 0
    var haircut: Int128 = 0
    var outageAddOn: Int128 = 0
    let underlyings = genesis.underlyings.count
    for underlying in 0..<underlyings {
      let mine = hypothesis.map { live.instruments[$0.instrument].underlying == underlying } ?? false
      guard mine || live.cushionNumbers[Int(account) * underlyings + underlying] >= 0 else { continue }
      let cell = cell(account, underlying)
      let part = mine ? charge(cell, hypothesis) : charge(cell, nil)
      if !mine { noteCushion(cell, part) }
      equity += part.value
      initial += part.initial
      maintenance += part.maintenance
      haircut += part.haircut
      outageAddOn += part.outageAddOn
    }
    if Mutant.has(.addOnInMaintenance) { maintenance += outageAddOn }
    let result = Requirement(
      equity: Int64(clamping: equity), initial: Int64(clamping: initial), maintenance: Int64(clamping: maintenance),
      haircut: Int64(clamping: haircut), outageAddOn: Int64(clamping: outageAddOn))
    return isCollateralised(account) ? collateralised(result, account, hypothesis) : result
  }

  /// Rule 24: whether an account that its equity does not cover may make a fill that only reduces: its excess at the marks gets
  /// no worse, and a price worse than the mark leaves the maintenance margin covered, or as well covered in proportion as it
  /// was. Otherwise the margin that closing frees could be given away to an accomplice, down to a debt.
  mutating func mayReduce(_ account: Int32, _ fill: Hypothesis) -> Bool {
    let before = requirement(account)
    let after = requirement(account, with: fill)
    guard after.excessAtMarks >= before.excessAtMarks else { return false }
    if fill.lots.signum() * edge(fill) >= 0 || after.equity >= after.maintenance { return true }
    let (old, new) = (Int128(before.equity), Int128(after.equity))
    return old >= 0 && new * Int128(before.maintenance) >= old * Int128(after.maintenance)
  }

  struct Charge {
    var value: Int128
    var initial: Int128
    var maintenance: Int128
    var haircut: Int128
    var outageAddOn: Int128
  }

  /// Rules 22 and 23: what a cell is worth and needs. `Cushion` relies on this: an order never adds more than `makeNeeds`
  /// says.
  func charge(_ number: Int, _ hypothesis: Hypothesis?) -> Charge {
    let cell = live.cells[number]
    var value = Int128(cell.value)
    var options = cell.options
    var (delta, up, down) = (cell.delta, cell.deltaUp, cell.deltaDown)
    var orderLots = cell.orderLots
    var term = cell.term
    var feeDue: Int128 = 0
    let fee = Int128(live.takerFee[cell.underlying])
    if let hypothesis {
      term = self.term(number, with: hypothesis, edge: edge(hypothesis))
      let change = hypothesis.lots &* live.instruments[hypothesis.instrument].delta
      add(hypothesis, of: cell.account, to: &options)
      if hypothesis.fills {
        value += Int128(hypothesis.lots) * Int128(edge(hypothesis))
        delta &+= change
        feeDue = Int128(hypothesis.lots.magnitude) * fee
        if hypothesis.wasResting {
          if change > 0 { up &-= change } else { down &-= change }
          orderLots &-= abs(hypothesis.lots)
        }
      } else {
        if change > 0 { up &+= change } else { down &+= change }
        orderLots &+= abs(hypothesis.lots) &* live.instruments[hypothesis.instrument].weight
      }
    }
    var worst = worstLoss(number, hypothesis)
    worst.positions = max(worst.positions, Int128(term.loss))
    worst.withOrders = max(worst.withOrders, Int128(term.lossWithOrders))
    let risk = genesis.risk
    let index = live.index[cell.underlying] / 1_000
    let shortCharge = Self.share(Int128(max(0, options.short)) * Int128(index), risk.shortOption)
    // Rule 22: the value of the largest net delta that the open orders can bring about.
    let exposure: Int128 = Self.share(Int128(max((delta &+ up).magnitude, (delta &+ down).magnitude)), index)
    let deltaCharge = self.deltaCharge(exposure)
    let vegaCharge = Self.share(Int128(term.offsetVega), risk.vega)
    let maintenance =
      Self.share(worst.positions, risk.maintenance) + Self.share(shortCharge, risk.maintenanceShortOption)
      + (deltaCharge + 1) >> 1 + (vegaCharge + 1) >> 1
    let initial =
      worst.withOrders + shortCharge + deltaCharge + vegaCharge + Int128(options.haircut) + Int128(orderLots) * fee
    return Charge(
      value: value - feeDue, initial: initial, maintenance: maintenance, haircut: Int128(options.haircut),
      outageAddOn: outageAddOn(on: exposure, of: cell.underlying))
  }

  /// One per cent of the largest net delta that the open orders can bring about, and up to ten per cent more for its
  /// size: 10 % at 20 million USD. Monotone, so that a fill never raises it.
  private func deltaCharge(_ dollars: Int128) -> Int128 {
    let base = Self.share(dollars, genesis.risk.delta)
    let limit: Int128 = 20_000_000_000_000
    let slope = dollars >= limit ? dollars / 10 : (dollars * dollars + limit * 10 - 1) / (limit * 10)
    return base + slope
  }

  /// DSR-7: the charge on a net delta of this value.
  @inline(__always)
  func outageAddOn(on dollars: Int128, of underlying: Int) -> Int128 {
    live.hasOutageAddOn ? Self.share(dollars, live.outageRates[underlying]) : 0
  }

  /// So many millionths of a value that is not negative, rounded up. Nearly always 64 bits are enough, and divided ten times as
  /// fast.
  @inline(__always)
  static func share(_ value: Int128, _ parts: Int64) -> Int128 {
    let product = value * Int128(parts) + 999_999
    return product >> 64 == 0 ? Int128(UInt64(truncatingIfNeeded: product) / 1_000_000) : product / 1_000_000
  }

  /// The charge of options as it would be. Of a combo nobody holds anything that could cover its legs.
  private func add(_ hypothesis: Hypothesis, of account: Int32, to options: inout OptionCharge) {
    let (instrument, lots) = (hypothesis.instrument, hypothesis.lots)
    guard live.instruments[instrument].kind.isOption else {
      return options.add(live.instruments[instrument].charge(lots > 0 ? .buy : .sell), times: abs(lots))
    }
    var (quantity, buys, sells) = (Quantity(0), Quantity(0), Quantity(0))
    if let place = findHolding(account, Int32(truncatingIfNeeded: instrument)) {
      quantity = live.holdings[place].quantity
      (buys, sells) = (live.holdings[place].buyLots, live.holdings[place].sellLots)
    }
    let (long, short) = (max(0, buys &+ quantity), max(0, sells &- quantity))
    if hypothesis.fills { quantity &+= lots }
    if !hypothesis.fills || hypothesis.wasResting {
      let opened = hypothesis.fills ? 0 &- abs(lots) : abs(lots)
      if lots > 0 { buys &+= opened } else { sells &+= opened }
    }
    options.add(live.instruments[instrument].bought, times: max(0, buys &+ quantity) &- long)
    options.add(live.instruments[instrument].sold, times: max(0, sells &- quantity) &- short)
  }

  /// What a lot is worth above the price of the order.
  private func edge(_ hypothesis: Hypothesis) -> Amount {
    (live.instruments[hypothesis.instrument].mark ?? 0) &- hypothesis.price / Limits.pricePerLot
  }

  /// Rules 21 and 22: the largest loss over the scenarios, of the positions alone, and with every subset of the open orders
  /// filled (exact: the maxima over subsets and scenarios commute).
  private func worstLoss(_ cell: Int, _ hypothesis: Hypothesis?) -> (positions: Int128, withOrders: Int128) {
    guard let hypothesis else { return worstLoss(cell) { _ in (0, 0) } }
    let (lots, edge) = (hypothesis.lots, edge(hypothesis))
    let from = hypothesis.instrument * LiveState.slots
    return live.scenarios.withUnsafeBufferPointer { changes in
      if !hypothesis.fills { return worstLoss(cell) { slot in (0, min(0, lots &* (changes[from &+ slot] &+ edge))) } }
      let resting = hypothesis.wasResting ? lots : 0
      return worstLoss(cell) { slot in
        let change = changes[from &+ slot]
        return (lots &* change, 0 &- min(0, resting &* (change &+ edge)))
      }
    }
  }

  /// The same with what `more` adds to positions and orders in a slot.
  @inline(__always)
  private func worstLoss(
    _ cell: Int, _ more: (_ slot: Int) -> (position: Int64, order: Int64)
  ) -> (positions: Int128, withOrders: Int128) {
    let start = cell * LiveState.slots
    var (alone, withOrders) = (Int64(0), Int64(0))
    live.positionRisk.withUnsafeBufferPointer { positions in
      live.orderRisk.withUnsafeBufferPointer { orders in
        for slot in 0..<LiveState.slots {
          let more = more(slot)
          let position = positions[start &+ slot] &+ more.position
          alone = min(alone, position)
          withOrders = min(withOrders, position &+ orders[start &+ slot] &+ more.order)
        }
      }
    }
    return (-Int128(alone), -Int128(withOrders))
  }

  /// Whether equity covers the initial margin now; remembered until prices change, because every later command of the
  /// account is checked and no fill of a checked order can break it.
  mutating func isCovered(_ account: Int32) -> Bool {
    if live.accounts[Int(account)].coveredEpoch == live.epoch { return true }
    guard isClearlyCovered(account) || requirement(account).excess >= 0 else { return false }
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
