// STAGE-3: slices of positions traded on the book, those first that free most margin for their cost.

import Ledger
import Primitives

extension ReleasedRules {
  private struct Slice {
    var instrument: InstrumentIndex
    /// Signed, as traded.
    var lots: Quantity
    var limit: Price
    /// Maintenance margin that it frees, and what it costs against the mark.
    var freed: Int128
    var cost: Int128

    var fill: Hypothesis { Hypothesis(instrument: instrument, lots: lots, price: limit, fills: true) }
  }

  /// LIQ-4: a slice lowers the maintenance margin and leaves equity no smaller a part of it than before, so it never
  /// makes a hedged account riskier nor a solvent one insolvent. Only a close-out budget pays for more (DEFAULT-2).
  func tradeSlices(_ account: AccountIndex) {
    var slices: [Slice] = []
    for instrument in worstInstruments(account) {
      if let slice = slice(account, instrument) { slices.append(slice) }
    }
    slices.sort {
      let (a, b) = ($0.freed * $1.cost, $1.freed * $0.cost)
      return a != b ? a > b : self[$0.instrument].id < self[$1.instrument].id
    }
    for slice in slices.prefix(Limits.maxSlices) {
      guard !isCured(standing(account)) else { return }
      // Earlier slices have changed what the account can pay.
      if rules.boundsDefaultCosts {
        if let renewed = self.slice(account, slice.instrument) { trade(renewed, account) }
      } else if freed(by: slice.fill, account) > 0, mayClose(account, slice.fill) {
        trade(slice, account)
      }
    }
  }

  /// The positions that lose most in the worst scenario of their underlying.
  private func worstInstruments(_ account: AccountIndex) -> [InstrumentIndex] {
    var losses: [(loss: Int64, id: InstrumentID, number: InstrumentIndex)] = []
    let open = positions(of: account).filter { isOpen($0.instrument) }
    for (underlying, positions) in Dictionary(grouping: open, by: { self[$0.instrument].underlying }) {
      let worst = portfolios.worstScenario(of: account, in: underlying)
      for (number, lots) in positions.map({ ($0.instrument, $0.quantity) }) {
        losses.append((lots &* change(of: number, in: worst), self[number].id, number))
      }
    }
    losses.sort { $0.loss != $1.loss ? $0.loss < $1.loss : $0.id < $1.id }
    return losses.prefix(Limits.maxSliceCandidates).map(\.number)
  }

  /// Whether it trades, at prices that are known.
  private func isOpen(_ number: InstrumentIndex) -> Bool {
    self[number].mark != nil && house.record(of: number).state == .open && hasFreshPrice(number)
  }

  /// Nil if the book has nothing within the band, or closing does not help.
  private func slice(_ account: AccountIndex, _ number: InstrumentIndex) -> Slice? {
    let held = heldLots(account, number)
    let side: Side = held > 0 ? .sell : .buy
    guard let best = house.bestPrice(of: side.opposite, in: number) else { return nil }
    let mark = self[number].price ?? 0
    let away = max(0, side == .buy ? best - mark : mark - best)
    for (lots, band, isFunded) in attempts(account, number, held) {
      let cost = Int128(away / Limits.pricePerLot) * Int128(lots.magnitude)
      var slice = Slice(instrument: number, lots: lots, limit: limit(number, side, band), freed: 0, cost: max(1, cost))
      guard side == .buy ? best <= slice.limit : best >= slice.limit else { continue }
      slice.freed = freed(by: slice.fill, account)
      if slice.freed > 0, isFunded || mayClose(account, slice.fill) { return slice }
    }
    return nil
  }

  private func freed(by fill: Hypothesis, _ account: AccountIndex) -> Int128 {
    Int128(portfolios.requirement(account).maintenance)
      - Int128(portfolios.requirement(account, with: fill).maintenance)
  }

  /// The orders to try in turn: signed lots, the distance from the mark, and whether the close-out budget pays.
  private func attempts(
    _ account: AccountIndex, _ number: InstrumentIndex, _ held: Quantity
  ) -> [(lots: Quantity, band: Price, isFunded: Bool)] {
    let (lots, band) = (-held.signum() * sliceLots(number, held), band(number))
    guard rules.boundsDefaultCosts else { return [(lots, band, false), (lots, 0, false)] }
    let state = standing(account)
    guard state.maintenance > 0 else { return [] }
    let mark = self[number].mark ?? 0
    var fee = Int128(rates[self[number].underlying].takerFee)
    /// The widest band at which the lots cost no more than their share of the terms.
    func affordable(_ lots: Quantity, _ terms: CloseOutTerms) -> Price {
      let fill = Hypothesis(instrument: number, lots: lots, price: mark * Limits.pricePerLot, fills: true)
      let (freed, whole) = (max(0, freed(by: fill, account)), Int128(state.maintenance) * Int128(lots.magnitude))
      let perLot = min(Int128(terms.offer) * freed / whole, Int128(terms.limit) * freed / whole - fee)
      return min(band, Price(clamping: perLot * Int128(Limits.pricePerLot)))
    }
    var terms = closeOutTerms(account, state)
    if state.equity < terms.limit {
      // DEFAULT-2. Rule 24 does not judge these orders, so they can count on the cap of an option's fee (rule 16).
      if self[number].kind.isOption {
        fee = min(fee, MarginRates.share(Int128(mark + band / Limits.pricePerLot), self.terms.fees.premiumCap))
      }
      terms.offer = max(terms.offer, state.equity)
      return [(-held, affordable(-held, terms), true), (lots, affordable(lots, terms), true)]
    }
    // DEFAULT-3, DEFAULT-8.
    let isExcused = isExcused(account, state)
    let means = isExcused ? min(state.equity, CloseOutRecord.leastBudget(for: state.maintenance)) : state.equity
    let narrow = affordable(lots, CloseOutTerms(offer: means, limit: means))
    return (isExcused ? [narrow, 0] : [band, narrow, 0]).map { (lots, $0, false) }
  }

  private func band(_ number: InstrumentIndex) -> Price {
    let rules = terms.liquidation
    let mark = Int128((self[number].mark ?? 0) * Limits.pricePerLot)
    let index = Int128(openIndex(number))
    let band = min(mark * Int128(rules.bandOfMark), index * Int128(rules.bandOfIndex)) / Self.million
    return Int64(clamping: band)
  }

  /// The mark moved by the band against the account, on the tick.
  private func limit(_ number: InstrumentIndex, _ side: Side, _ band: Price) -> Price {
    let tick = max(1, house.record(of: number).tick)
    let mark = self[number].price ?? 0
    if side == .buy { return min(Limits.maxPrice, mark + band) / tick * tick }
    return max(tick, (mark - band + tick - 1) / tick * tick)
  }

  private func trade(_ slice: Slice, _ account: AccountIndex) {
    let (before, key) = (standing(account), self[account].key)
    let order = PlaceOrder(
      instrument: self[slice.instrument].id, side: slice.lots > 0 ? .buy : .sell,
      quantity: abs(slice.lots), price: slice.limit, timeInForce: .ioc)
    let first = house.fills.count
    let left = house.force(order, at: (account, slice.instrument))
    let premium = house.fills[first...].reduce(Int128(0)) {
      $0 + Int128($1.price / Limits.pricePerLot) * Int128($1.quantity)
    }
    let slippage = portfolios.requirement(account).debt - before.debt
    tables.closeOuts.update(key) { $0.spend(slippage: slippage) }
    guard !isExcused(account, before) else { return }
    chargeFee(account, slice.instrument, lots: order.quantity - left, premium: premium, before: before)
  }

  /// LIQ-5: for the insurance fund; never more than the equity that there is.
  private func chargeFee(
    _ account: AccountIndex, _ number: InstrumentIndex, lots: Quantity, premium: Int128, before: Requirement
  ) {
    var fee = liquidationFee(number, lots: lots, premium: premium)
    let state: Requirement = standing(account)
    // POOL-5: the fee must not use up the share that margins the rest, and so bring about a tear-up.
    fee = min(fee, Int128(state.equity) - Int128(state.isOnSale ? state.maintenance : 0))
    if self.rules.boundsDefaultCosts, !Mutant.has(.feeDrainsEquity) {
      // DEFAULT-3: the remaining positions keep their share of the equity, which pays for selling them.
      let covered = Int128(max(0, min(before.equity, before.maintenance)))
      fee = min(fee, Int128(state.equity) - covered * Int128(state.maintenance) / Int128(max(1, before.maintenance)))
    }
    guard fee > 0, hasRoom(.insurance) else { return }
    moveInLiquidation(Int64(clamping: fee), from: account, to: .insurance)
  }
}
