// STAGE-3: slices of positions traded on the book, those first that free most margin for their cost.

import Ledger
import Primitives

extension ClearingHouse {
  private struct Slice {
    var instrument: Int32
    /// Signed, as traded.
    var lots: Quantity
    var limit: Price
    /// Maintenance margin that it frees, and what it costs against the mark.
    var freed: Int128
    var cost: Int128
  }

  /// LIQ-4: a slice lowers the maintenance margin and leaves equity no smaller a part of it than before, so it never
  /// makes a hedged account riskier nor a solvent one insolvent.
  mutating func tradeSlices(_ account: Int32) {
    var slices: [Slice] = []
    for instrument in worstInstruments(account) {
      if let slice = slice(account, instrument) { slices.append(slice) }
    }
    slices.sort {
      let (a, b) = ($0.freed * $1.cost, $1.freed * $0.cost)
      return a != b ? a > b : live.instruments[Int($0.instrument)].id < live.instruments[Int($1.instrument)].id
    }
    for slice in slices.prefix(Limits.maxSlices) {
      guard !isCured(standing(account)) else { return }
      trade(slice, account)
    }
  }

  /// The positions that lose most in the worst scenario of their underlying.
  private mutating func worstInstruments(_ account: Int32) -> [Int32] {
    var losses: [(loss: Int64, id: InstrumentID, number: Int32)] = []
    for underlying in genesis.underlyings.indices {
      guard live.margin.entry(account, underlying) != nil else { continue }
      let entry = builtEntry(account, underlying)
      let worst = live.margin.worstSlot(of: entry)
      for place in live.accounts[Int(account)].holdings {
        let (number, lots) = (live.holdings[Int(place)].instrument, live.holdings[Int(place)].quantity)
        guard lots != 0, live.instruments[Int(number)].underlying == underlying, isOpen(number) else { continue }
        let change = live.margin.lots.change(of: Int(number), in: worst)
        losses.append((lots &* change, live.instruments[Int(number)].id, number))
      }
    }
    losses.sort { $0.loss != $1.loss ? $0.loss < $1.loss : $0.id < $1.id }
    return losses.prefix(Limits.maxSliceCandidates).map(\.number)
  }

  /// Whether it trades, at prices that are known.
  private func isOpen(_ number: Int32) -> Bool {
    let instrument = live.instruments[Int(number)]
    return instrument.mark != nil && tables.instruments.read(slot: instrument.slot) { $0.state == .open }
      && hasFreshPrice(number)
  }

  /// Nil if the book has nothing within the band, or closing does not help.
  private mutating func slice(_ account: Int32, _ number: Int32) -> Slice? {
    let held = heldLots(account, number)
    let side: Side = held > 0 ? .sell : .buy
    let lots = side.sign * sliceLots(number, held)
    let best = side == .buy ? live.instruments[Int(number)].asks.best : live.instruments[Int(number)].bids.best
    guard let best else { return nil }
    for band in [self.band(number), 0] {
      let limit = self.limit(number, side, band)
      guard side == .buy ? best <= limit : best >= limit else { continue }
      let hypothesis = Hypothesis(instrument: Int(number), lots: lots, price: limit, fills: true)
      let before = requirement(account).maintenance
      let after = requirement(account, with: hypothesis).maintenance
      guard after < before, mayClose(account, hypothesis) else { continue }
      let mark = (live.instruments[Int(number)].mark ?? 0) * Limits.pricePerLot
      let away = max(0, side == .buy ? best - mark : mark - best)
      let cost = Int128(away / Limits.pricePerLot) * Int128(lots.magnitude)
      return Slice(
        instrument: number, lots: lots, limit: limit, freed: Int128(before) - Int128(after), cost: max(1, cost))
    }
    return nil
  }

  /// A fifth of the position, or 100,000 USD of the index, or what is there. In whole lots of the instrument.
  private func sliceLots(_ number: Int32, _ held: Quantity) -> Quantity {
    let rules = genesis.liquidation
    let index = max(1, live.index[live.instruments[Int(number)].underlying] / Limits.lotsPerContract)
    let share = Int128(held.magnitude) * Int128(rules.sliceShare) / Self.million
    let amount = Int128(rules.sliceAmount / index)
    return wholeLots(min(Int128(held.magnitude), max(1, share, amount)), number, held)
  }

  /// Rounded up to the instrument's lot, at most what is held.
  func wholeLots(_ lots: Int128, _ number: Int32, _ held: Quantity) -> Quantity {
    let lot = Int128(self.lot(number))
    return Int64(clamping: min(Int128(held.magnitude), (lots + lot - 1) / lot * lot))
  }

  func lot(_ number: Int32) -> Quantity {
    tables.instruments.read(slot: live.instruments[Int(number)].slot) { max(1, $0.lot) }
  }

  /// MARK-1: the index, or its open share in the settlement window. A slice's cost must shrink with the margin that it frees.
  private func openIndex(_ number: Int32) -> Price {
    let index: Price = live.index[live.instruments[Int(number)].underlying]
    return live.instruments[Int(number)].forecast?.open(index) ?? index
  }

  private func band(_ number: Int32) -> Price {
    let rules = genesis.liquidation
    let mark = Int128((live.instruments[Int(number)].mark ?? 0) * Limits.pricePerLot)
    let index = Int128(openIndex(number))
    let band = min(mark * Int128(rules.bandOfMark), index * Int128(rules.bandOfIndex)) / Self.million
    return Int64(clamping: band)
  }

  /// The mark moved by the band against the account, on the tick.
  private func limit(_ number: Int32, _ side: Side, _ band: Price) -> Price {
    let tick = tables.instruments.read(slot: live.instruments[Int(number)].slot) { max(1, $0.tick) }
    let mark = (live.instruments[Int(number)].mark ?? 0) * Limits.pricePerLot
    if side == .buy { return min(Limits.maxPrice, mark + band) / tick * tick }
    return max(tick, (mark - band + tick - 1) / tick * tick)
  }

  private mutating func trade(_ slice: Slice, _ account: Int32) {
    let hypothesis = Hypothesis(instrument: Int(slice.instrument), lots: slice.lots, price: slice.limit, fills: true)
    guard requirement(account, with: hypothesis).maintenance < requirement(account).maintenance,
      mayClose(account, hypothesis)
    else { return }
    let order = PlaceOrder(
      instrument: live.instruments[Int(slice.instrument)].id, side: slice.lots > 0 ? .buy : .sell,
      quantity: abs(slice.lots), price: slice.limit, timeInForce: .ioc)
    var taker = Taker(
      order, id: totals.nextOrder, account: account, instrument: slice.instrument, priority: totals.nextOrder)
    totals.nextOrder &+= 1
    let first = transaction.outcome.fills.count
    match(&taker)
    let premium = transaction.outcome.fills[first...].reduce(Int128(0)) {
      $0 + Int128($1.price / Limits.pricePerLot) * Int128($1.quantity)
    }
    chargeFee(account, slice.instrument, lots: order.quantity - taker.remaining, premium: premium)
  }

  /// LIQ-5: for the insurance fund; never more than the equity that there is.
  private mutating func chargeFee(_ account: Int32, _ number: Int32, lots: Quantity, premium: Int128) {
    let rules = genesis.liquidation
    let index = Int128(openIndex(number))
    var fee = index * Int128(lots) * Int128(rules.fee) / (Self.million * Int128(Limits.lotsPerContract))
    if live.instruments[Int(number)].kind.isOption { fee = min(fee, premium * Int128(rules.feeCap) / Self.million) }
    let state: Requirement = standing(account)
    // POOL-5: the fee must not use up the share that margins the rest, and so bring about a tear-up.
    fee = min(fee, Int128(state.equity) - Int128(state.isOnSale ? state.maintenance : 0))
    guard fee > 0, hasRoom(number: .insurance) else { return }
    moveInLiquidation(Int64(clamping: fee), from: account, to: self.number(of: .insurance))
    live.accounts[Int(account)].coveredEpoch = 0
  }

  private func hasRoom(number account: SystemAccount) -> Bool { hasRoom(number(of: account)) }
}
