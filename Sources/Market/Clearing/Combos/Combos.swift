// The life of combos: made by anybody from listed legs, valued as the sum of them, gone with the first leg.

import Ledger
import Primitives

/// A combo in memory.
struct LiveCombo: Sendable {
  struct Leg: Sendable {
    /// Instrument number.
    var number: Int32
    var ratio: Int64
  }
  var legs: [Leg] = []
  /// Contracts in one contract of it.
  var weight: Int64 = 0
  /// Number of the account that has its place.
  var maker: Int32 = -1
}

extension ClearingHouse {
  // MARK: Create

  /// SPREAD-1. Nothing has changed when this throws.
  mutating func createCombo(_ legs: [ComboLeg], account: Int32) throws(Rejection) {
    let lot = try self.lot(of: legs)
    guard let first = legs.first, let tick = legs.compactMap({ tables.instruments[$0.instrument]?.tick }).min() else {
      throw Rejection(.badTerms)
    }
    guard tables.instruments.count < Limits.maxInstruments else { throw Rejection(.limitReached) }
    var isKnown = false
    tables.combos.forEach { _, _, record in isKnown = isKnown || record.legs == legs }
    guard !isKnown else { throw Rejection(.alreadyListed) }
    let owner = owner(account)
    if tables.combos.count >= Limits.maxCombos {
      guard let giver = live.comboPlaces.giver(to: owner) else { throw Rejection(.limitReached) }
      retireCombo(of: giver)
    }
    let id = InstrumentID(combo: totals.nextCombo, of: first.instrument.underlying)
    totals.nextCombo &+= 1
    let record = ComboRecord(legs: legs, used: totals.timestamp, maker: live.accounts[Int(owner)].id)
    tables.combos.put(record, for: id)
    let slot = tables.instruments.put(InstrumentRecord(tick: tick, lot: lot), for: id)
    indexCombo(id, record, slot: slot)
    live.note(.listed(id))
    transaction.outcome.combos.append(id)
    emit(.comboCreated(id, legs))
  }

  /// Rule 30: the one that nobody has used for longest, if possible one without orders.
  private mutating func retireCombo(of maker: Int32) {
    var least: (number: Int32, use: (Int, Timestamp, InstrumentID))?
    for number in live.combos where live.instruments[Int(number)].combo?.maker == maker {
      let id = live.instruments[Int(number)].id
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

  /// Makes the derived state of a combo.
  mutating func indexCombo(_ id: InstrumentID, _ record: ComboRecord, slot: Int32) {
    var combo = LiveCombo()
    combo.maker = accountNumber(record.maker) ?? -1
    for leg in record.legs {
      guard let number = live.instrumentNumbers[leg.instrument] else { return }
      combo.legs.append(LiveCombo.Leg(number: number, ratio: leg.ratio))
      combo.weight += Int64(leg.ratio.magnitude)
    }
    var instrument = LiveInstrument(id: id, kind: .future, slot: slot)
    instrument.combo = combo
    instrument.weight = combo.weight
    let number = live.add(instrument)
    live.combos.append(number)
    live.comboPlaces.change(combo.maker, by: 1)
    value(combo: number)
  }

  /// SPREAD-3: mark, delta, vega, every scenario and what options cost beside them are the sums of the legs'.
  mutating func valueCombos() { for number in live.combos { value(combo: number) } }

  private mutating func value(combo number: Int32) {
    let place = Int(number)
    guard let combo = live.instruments[place].combo else { return }
    var (mark, delta, vega): (Amount?, Int64, Amount) = (0, 0, 0)
    live.instruments[place].isDegraded = combo.legs.contains { live.instruments[Int($0.number)].isDegraded }
    for leg in combo.legs {
      let from = Int(leg.number)
      mark = mark.flatMap { sum in live.instruments[from].mark.map { sum + leg.ratio * $0 } }
      delta += leg.ratio * live.instruments[from].delta
      vega += leg.ratio * live.instruments[from].vega
    }
    live.instruments[place].mark = mark
    live.instruments[place].delta = delta
    live.instruments[place].vega = vega
    live.margin.lots.mark(combo: place, live.instruments[place].id, combo, at: mark ?? 0)
  }

  // MARK: End

  /// SPREAD-6: combos go with their first leg, and when nobody has used them for an hour. At the beginning of a block.
  mutating func retireCombos() {
    guard live.combos.contains(where: { isOver($0) }) else { return }
    for number in combosInOrder() where isOver(number) { retire(number) }
  }

  func combosInOrder() -> [Int32] {
    live.combos.sorted { live.instruments[Int($0)].id < live.instruments[Int($1)].id }
  }

  private func isOver(_ number: Int32) -> Bool {
    for leg in live.instruments[Int(number)].combo?.legs ?? [] {
      let slot = live.instruments[Int(leg.number)].slot
      if tables.instruments.read(slot: slot, { $0.state.hasExpired }) { return true }
    }
    guard !hasOrders(number), let slot = tables.combos.slot(of: live.instruments[Int(number)].id) else { return false }
    return totals.timestamp - tables.combos.read(slot: slot) { $0.used } > Limits.comboLifetime
  }

  func hasOrders(_ number: Int32) -> Bool {
    live.instruments[Int(number)].bids.orders + live.instruments[Int(number)].asks.orders > 0
  }

  private mutating func retire(_ number: Int32, _ reason: CancelReason = .expiry) {
    let (id, slot) = (live.instruments[Int(number)].id, live.instruments[Int(number)].slot)
    let orders = bookOrders(number)
    cancelOrders(orders, isBook: true, reason)
    tables.combos.remove(id)
    tables.instruments.remove(slot: slot)
    dropInstrument(id)
    live.note(.retired(id))
    emit(.comboRetired(id))
  }

  // MARK: Views

  /// Every combo, ascending.
  public func combos() -> [ComboView] {
    combosInOrder().compactMap { number in
      let instrument = live.instruments[Int(number)]
      guard let legs = tables.combos[instrument.id]?.legs, let record = tables.instruments[instrument.id] else {
        return nil
      }
      return ComboView(
        id: instrument.id, legs: legs, tick: record.tick, lot: record.lot, volume: record.volume,
        markPrice: instrument.mark.map { $0 * Limits.pricePerLot }, bestBid: instrument.bids.best,
        bestAsk: instrument.asks.best, impliedBid: impliedPrice(number, .sell), impliedAsk: impliedPrice(number, .buy))
    }
  }
}
