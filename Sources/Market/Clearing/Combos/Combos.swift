// The life of combos: made by anybody from listed legs, valued as the sum of them, gone with the first leg.

import Ledger
import Primitives

extension ClearingHouse {
  // MARK: Create

  /// SPREAD-1. Nothing has changed when this throws.
  mutating func createCombo(_ legs: [ComboLeg], account: AccountIndex) throws(Rejection) {
    let lot = try self.lot(of: legs)
    guard let first = legs.first, let tick = legs.compactMap({ tables.instruments[$0.instrument]?.tick }).min() else {
      throw Rejection(.badTerms)
    }
    guard tables.instruments.count < Limits.maxInstruments else { throw Rejection(.limitReached) }
    var isKnown = false
    tables.combos.forEach { _, _, record in isKnown = isKnown || record.legs == legs }
    guard !isKnown else { throw Rejection(.alreadyListed) }
    let owner = portfolios[account].owner
    if tables.combos.count >= Limits.maxCombos {
      guard let giver = live.comboPlaces.giver(to: owner) else { throw Rejection(.limitReached) }
      retireCombo(of: giver)
    }
    let id = InstrumentID(combo: totals.nextCombo, of: first.instrument.underlying)
    totals.nextCombo &+= 1
    let record = ComboRecord(legs: legs, used: totals.timestamp, maker: portfolios[owner].id)
    tables.combos.put(record, for: id)
    tables.instruments.put(InstrumentRecord(tick: tick, lot: lot), for: id)
    index(id)
    live.comboPlaces.change(owner, by: 1)
    transaction.outcome.combos.append(id)
    emit(.comboCreated(id, legs))
  }

  /// Rule 30: the one that nobody has used for longest, if possible one without orders.
  private mutating func retireCombo(of maker: AccountIndex) {
    var least: (number: InstrumentIndex, use: (Int, Timestamp, InstrumentID))?
    for number in marks.combos where tables.combos[marks[number].id]?.maker == portfolios[maker].id {
      let id = marks[number].id
      let use = (hasOrders(number) ? 1 : 0, tables.combos[id]?.used ?? 0, id)
      if least.map({ use < $0.use }) ?? true { least = (number, use) }
    }
    if let least { retire(least.number, .limit) }
  }

  /// The combo's lot is the smallest that is whole in every leg; these are open.
  func lot(of legs: [ComboLeg]) throws(Rejection) -> Quantity {
    guard ComboLeg.fault(in: legs) == nil else { throw Rejection(.badTerms) }
    var lot: Quantity = 1
    for leg in legs {
      guard let record = tables.instruments[leg.instrument], !record.state.hasExpired else {
        throw Rejection(.unknownInstrument)
      }
      // Lots are at most `maxOrderQuantity`, so the product fits.
      let part = record.lot / Self.divisor(record.lot, Int64(leg.ratio.magnitude))
      lot = lot / Self.divisor(lot, part) * part
      guard lot <= Limits.maxOrderQuantity else { throw Rejection(.badTerms) }
    }
    return lot
  }

  private static func divisor(_ a: Int64, _ b: Int64) -> Int64 {
    var (a, b) = (a, b)
    while b != 0 { (a, b) = (b, a % b) }
    return max(1, a)
  }

  // MARK: End

  /// SPREAD-6: combos go with their first leg, and when nobody has used them for an hour. At the beginning of a block.
  mutating func retireCombos() {
    guard marks.combos.contains(where: { isOver($0) }) else { return }
    for number in marks.sorted(marks.combos) where isOver(number) { retire(number) }
  }

  private func isOver(_ number: InstrumentIndex) -> Bool {
    for leg in marks[number].combo?.legs ?? [] where record(of: leg.number).state.hasExpired { return true }
    guard !hasOrders(number), let slot = tables.combos.slot(of: marks[number].id) else { return false }
    return totals.timestamp - tables.combos.read(slot: slot) { $0.used } > Limits.comboLifetime
  }

  func hasOrders(_ number: InstrumentIndex) -> Bool { orderBooks.count(in: number) > 0 }

  private mutating func retire(_ number: InstrumentIndex, _ reason: CancelReason = .expiry) {
    let id = marks[number].id
    cancelOrders(orderBooks.ids(in: number), reason)
    if let combo = tables.combos.remove(id), let maker = portfolios.find(combo.maker) {
      live.comboPlaces.change(maker, by: -1)
    }
    delist(number)
    emit(.comboRetired(id))
  }

  // MARK: Views

  /// Every combo, ascending.
  public func combos() -> [ComboView] {
    marks.sorted(marks.combos).compactMap { number in
      let instrument = marks[number]
      guard let legs = tables.combos[instrument.id]?.legs, let record = tables.instruments[instrument.id] else {
        return nil
      }
      return ComboView(
        id: instrument.id, legs: legs, tick: record.tick, lot: record.lot, volume: record.volume,
        markPrice: instrument.price, bestBid: orderBooks[number, .buy].best,
        bestAsk: orderBooks[number, .sell].best, impliedBid: impliedPrice(number, .sell),
        impliedAsk: impliedPrice(number, .buy))
    }
  }
}
