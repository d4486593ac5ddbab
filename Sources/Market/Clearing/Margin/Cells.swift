// Risk arrays of accounts: built from holdings and orders when prices changed, kept up to date by every fill and order
// in between (INV-12 says both ways agree). Most accounts can do without between two prices, see
// `Cushion`: the arrays of a cell that is left are those of the next one that is needed.
//
// All of it is exact in 64 bits because of `Limits`: lots of an account x value of a lot stays below 4e18. Wrapping
// operators are used so that even a defect elsewhere could not stop the network, and for the places in the arrays, which
// are far below 2^63, because the checks would cost as much as the sums.

import Ledger
import Primitives

extension ClearingHouse {
  /// The cell of an account and underlying, up to date.
  mutating func cell(_ account: Int32, _ underlying: Int) -> Int {
    let cushion = ensureCushion(account, underlying)
    let known = Int(live.cushions[cushion].cell)
    if known >= 0, live.cells[known].epoch == live.epoch { return known }
    // The cushion was not enough: the cell is not left again before the next prices.
    if live.cushions[cushion].epoch == live.epoch { live.cushions[cushion].keptEpoch = live.epoch }
    live.cushions[cushion].epoch = 0
    let number = known >= 0 ? known : takeCell()
    live.cushions[cushion].cell = Int32(truncatingIfNeeded: number)
    rebuildCell(number, account, underlying)
    return number
  }

  private mutating func takeCell() -> Int {
    if let free = live.freeCells.popLast() { return Int(free) }
    live.cells.append(RiskCell(account: -1, underlying: 0))
    live.positionRisk.append(contentsOf: repeatElement(0, count: LiveState.slots))
    live.orderRisk.append(contentsOf: repeatElement(0, count: LiveState.slots))
    return live.cells.count - 1
  }

  /// Nobody keeps the cell up any more; it is built again when it is needed.
  mutating func leaveCell(_ cushion: Int) {
    let cell = live.cushions[cushion].cell
    guard cell >= 0 else { return }
    live.cushions[cushion].cell = -1
    live.cells[Int(cell)].epoch = 0
    live.freeCells.append(cell)
  }

  private mutating func rebuildCell(_ number: Int, _ account: Int32, _ underlying: Int) {
    let firstExpiry = live.cells[number].firstExpiry
    live.cells[number] = RiskCell(account: account, underlying: underlying)
    live.cells[number].epoch = live.epoch
    live.cells[number].firstExpiry = firstExpiry
    clearExpiries(number)
    sumPositions(number)
    for slot in number * LiveState.slots..<(number + 1) * LiveState.slots { live.orderRisk[slot] = 0 }
    for place in live.accounts[Int(account)].holdings where !live.holdings[Int(place)].orders.isEmpty {
      addOrders(number, of: Int(place))
    }
  }

  /// Positions of the cell, all at once: sums over expiries are made at the end, and the others in registers.
  private mutating func sumPositions(_ number: Int) {
    let (account, underlying) = (Int(live.cells[number].account), live.cells[number].underlying)
    var held: [HeldLots] = []
    swap(&held, &live.held)
    held.removeAll(keepingCapacity: true)
    var (value, delta, options) = (Amount(0), Int64(0), OptionCharge())
    // Neighbours are mostly of one expiry.
    var (risk, riskPlace) = (ExpiryRisk(expiry: 0), -1)
    for entry in live.accounts[account].holdings {
      let place = Int(entry)
      let (instrument, lots) = (Int(live.holdings[place].instrument), live.holdings[place].quantity)
      guard live.instruments[instrument].underlying == underlying else { continue }
      value &+= self.value(instrument, lots: lots, paid: live.holdings[place].entry)
      options.add(live.instruments[instrument].bought, times: live.holdings[place].worstLong)
      options.add(live.instruments[instrument].sold, times: live.holdings[place].worstShort)
      guard lots != 0 else { continue }
      delta &+= lots &* live.instruments[instrument].delta
      let term = live.instruments[instrument].term
      if riskPlace < 0 || risk.expiry != term.expiry {
        if riskPlace >= 0 { live.expiryRisks[riskPlace] = risk }
        riskPlace = placeOfExpiry(number, term.expiry)
        risk = live.expiryRisks[riskPlace]
      }
      risk.hold(lots, term)
      held.append(HeldLots(lots: lots, scenarios: instrument * LiveState.slots))
    }
    if riskPlace >= 0 { live.expiryRisks[riskPlace] = risk }
    (live.cells[number].value, live.cells[number].delta, live.cells[number].options) = (value, delta, options)
    sumExpiries(number)
    sumScenarios(number, held)
    swap(&held, &live.held)
  }

  private mutating func sumScenarios(_ number: Int, _ held: [HeldLots]) {
    live.positionRisk.withUnsafeMutableBufferPointer { risk in
      live.scenarios.withUnsafeBufferPointer { changes in
        for slot in stride(from: 0, to: LiveState.slots, by: 4) {
          var (a, b, c, d): (Int64, Int64, Int64, Int64) = (0, 0, 0, 0)
          for item in held {
            let from = item.scenarios &+ slot
            a &+= item.lots &* changes[from]
            b &+= item.lots &* changes[from &+ 1]
            c &+= item.lots &* changes[from &+ 2]
            d &+= item.lots &* changes[from &+ 3]
          }
          let to = number &* LiveState.slots &+ slot
          (risk[to], risk[to &+ 1], risk[to &+ 2], risk[to &+ 3]) = (a, b, c, d)
        }
      }
    }
  }

  private mutating func addOrders(_ number: Int, of place: Int) {
    let instrument = Int(live.holdings[place].instrument)
    guard live.instruments[instrument].underlying == live.cells[number].underlying else { return }
    for index in 0..<live.holdings[place].orders.count {
      guard let slot = tables.orders.slot(of: OrderKey(live.holdings[place].orders[index])) else { continue }
      let (lots, price) = tables.orders.read(slot: slot) { ($0.side.sign &* $0.remaining, $0.price) }
      addOrder(number, instrument: instrument, lots: lots, price: price, sign: 1)
    }
  }

  /// Adds `lots` (signed) of an instrument to the positions of a cell; `paid` is the change of the entry value.
  mutating func addPosition(_ cell: Int, instrument: Int, lots: Quantity, paid: Amount) {
    live.cells[cell].value &+= value(instrument, lots: lots, paid: paid)
    live.cells[cell].delta &+= lots &* live.instruments[instrument].delta
    guard lots != 0 else { return }
    holdInTerm(cell, instrument: instrument, lots: lots)
    let (to, from) = (cell * LiveState.slots, instrument * LiveState.slots)
    live.positionRisk.withUnsafeMutableBufferPointer { risk in
      live.scenarios.withUnsafeBufferPointer { changes in
        for slot in 0..<LiveState.slots { risk[to &+ slot] &+= lots &* changes[from &+ slot] }
      }
    }
  }

  /// What lots (signed) are worth at the mark: futures without what they have not paid.
  func value(_ instrument: Int, lots: Quantity, paid: Amount) -> Amount {
    let value = lots &* (live.instruments[instrument].mark ?? 0)
    return live.instruments[instrument].kind.isOption ? value : value &- paid
  }

  /// Adds (`sign` 1) or takes away (-1) the worst case of an open order of `lots` (signed) at `price` (section 2.6).
  mutating func addOrder(_ cell: Int, instrument: Int, lots: Quantity, price: Price, sign: Int64) {
    live.cells[cell].order(
      lots, delta: live.instruments[instrument].delta, weight: live.instruments[instrument].weight, sign: sign)
    live.cells[cell].orderNeeds += Int128(sign) * need(instrument, lots: lots, price: price)
    let edge = (live.instruments[instrument].mark ?? 0) &- price / Limits.pricePerLot
    orderInTerm(cell, instrument: instrument, lots: lots, edge: edge, sign: sign)
    let (to, from) = (cell * LiveState.slots, instrument * LiveState.slots)
    live.orderRisk.withUnsafeMutableBufferPointer { risk in
      live.scenarios.withUnsafeBufferPointer { changes in
        func loss(_ slot: Int) -> Int64 { min(0, lots &* (changes[from &+ slot] &+ edge)) }
        if sign > 0 {
          for slot in 0..<LiveState.slots { risk[to &+ slot] &+= loss(slot) }
        } else {
          for slot in 0..<LiveState.slots { risk[to &+ slot] &-= loss(slot) }
        }
      }
    }
  }
}
