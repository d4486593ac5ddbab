// How combos are created and retired.
//
// A combo is a strategy of several listed instruments on one underlying, its legs, each with a signed ratio. It has a
// book of its own and is valued as the sum of its legs. Nobody holds a combo: its trades become positions in the legs.
// Anybody may create one, and it goes when its first leg expires or when nobody uses it (SPREAD-1, SPREAD-6).

import Ledger
public import MarketState
import Primitives

extension Trading {
  // MARK: Creating

  /// Lists a combo with the smallest tick of its legs. Nothing has changed when this throws (SPREAD-1).
  public mutating func createCombo(
    _ legs: [ComboLeg], account: AccountIndex, in market: inout MarketState
  ) throws(Rejection) {
    let lot = try comboLot(of: legs, in: market)
    guard let firstLeg = legs.first, let tick = smallestTick(of: legs) else { throw Rejection(.badTerms) }
    guard tables.instruments.count < Limits.maxInstruments else { throw Rejection(.limitReached) }
    guard !hasCombo(of: legs) else { throw Rejection(.alreadyListed) }
    let owner = market.portfolios[account].owner
    if tables.combos.count >= Limits.maxCombos {
      // The owner with the most combos gives one up, so that nobody can keep others out (Rule 30).
      guard let giver = comboPlaces.giver(to: owner) else { throw Rejection(.limitReached) }
      if let evicted = leastUsedCombo(of: giver, in: market) { retireCombo(evicted, .limit, in: &market) }
    }

    let id = InstrumentID(combo: market.log.takeComboNumber(), of: firstLeg.instrument.underlying)
    tables.combos.put(ComboRecord(legs: legs, used: market.now, maker: market.portfolios[owner].id), for: id)
    tables.instruments.put(InstrumentRecord(tick: tick, lot: lot), for: id)
    indexInstrument(id, in: &market)
    comboPlaces.change(owner, by: 1)
    market.transaction.outcome.combos.append(id)
    market.emit(.comboCreated(id, legs))
  }

  /// The smallest quantity of a combo that is a whole number of lots in every leg. Throws unless the legs form a valid
  /// combo of instruments that have not expired.
  func comboLot(of legs: [ComboLeg], in market: MarketState) throws(Rejection) -> Quantity {
    guard Self.formCombo(legs, in: market) else { throw Rejection(.badTerms) }
    var lot: Quantity = 1
    for leg in legs {
      guard let record = tables.instruments[leg.instrument], !record.state.hasExpired else {
        throw Rejection(.unknownInstrument)
      }
      lot = leg.comboLot(from: lot, legLot: record.lot)
      guard lot <= Limits.maxOrderQuantity else { throw Rejection(.badTerms) }
    }
    return lot
  }

  private static func formCombo(_ legs: [ComboLeg], in market: MarketState) -> Bool {
    guard market.era.rules.extendsCombos else { return EarlierRules.formCombo(legs) }
    return ComboLeg.fault(in: legs) == nil
  }

  private func smallestTick(of legs: [ComboLeg]) -> Price? {
    legs.compactMap { tables.instruments[$0.instrument]?.tick }.min()
  }

  private func hasCombo(of legs: [ComboLeg]) -> Bool {
    var isListed = false
    tables.combos.forEach { _, _, record in isListed = isListed || record.legs == legs }
    return isListed
  }

  /// The owner's combo that has been unused for longest, if possible one without orders (Rule 30).
  private func leastUsedCombo(of owner: AccountIndex, in market: MarketState) -> InstrumentIndex? {
    typealias Rank = (hasOrders: Int, lastUsed: Timestamp, id: InstrumentID)
    var least: (number: InstrumentIndex, rank: Rank)?
    for number in market.marks.combos {
      let id = market.marks[number].id
      guard let combo = tables.combos[id], combo.maker == market.portfolios[owner].id else { continue }
      let rank: Rank = (hasOrders(number) ? 1 : 0, combo.used, id)
      if let least, least.rank <= rank { continue }
      least = (number, rank)
    }
    return least?.number
  }

  // MARK: Retiring

  /// Removes the combos that have an expired leg, and those without orders that nobody has used for
  /// `Limits.comboLifetime`. It runs at the beginning of a block (SPREAD-6).
  public mutating func retireCombos(in market: inout MarketState) {
    // Most blocks retire none, and need not sort.
    guard hasObsoleteCombo(in: market) else { return }
    for number in market.marks.sorted(market.marks.combos) where isObsolete(combo: number, in: market) {
      retireCombo(number, .expiry, in: &market)
    }
  }

  func hasOrders(_ number: InstrumentIndex) -> Bool { orderBooks.count(in: number) > 0 }

  private func hasObsoleteCombo(in market: MarketState) -> Bool {
    for number in market.marks.combos where isObsolete(combo: number, in: market) { return true }
    return false
  }

  private func isObsolete(combo number: InstrumentIndex, in market: MarketState) -> Bool {
    for leg in market.marks[number].combo?.legs ?? [] where record(of: leg.number, in: market).state.hasExpired {
      return true
    }
    guard !hasOrders(number), let slot = tables.combos.slot(of: market.marks[number].id) else { return false }
    let lastUsed = tables.combos.read(slot: slot) { $0.used }
    return market.now - lastUsed > Limits.comboLifetime
  }

  private mutating func retireCombo(_ number: InstrumentIndex, _ reason: CancelReason, in market: inout MarketState) {
    let id = market.marks[number].id
    cancelOrders(orderBooks.ids(in: number), reason, in: &market)
    if let combo = tables.combos.remove(id), let owner = market.portfolios.find(combo.maker) {
      comboPlaces.change(owner, by: -1)
    }
    delist(number, in: &market)
    market.emit(.comboRetired(id))
  }
}
