// Listing of instruments and their states.

import Ledger
import Primitives

extension ClearingHouse {
  /// All of them or none.
  mutating func listAll(_ listings: [Listing]) throws(Rejection) {
    guard listings.count <= Limits.maxListingsPerAction else { throw Rejection(.limitReached) }
    let point = savepoint()
    do throws(Rejection) {
      for listing in listings { try list(listing) }
    } catch {
      restore(point)
      throw error
    }
    if !listings.isEmpty { refreshMarks() }
  }

  /// Rule 10: options and futures on the market's underlyings, until they expire.
  mutating func list(_ listing: Listing) throws(Rejection) {
    let id = listing.instrument
    guard id.kind != nil, listing.isAcceptable, Int(id.underlying) < terms.underlyings.count,
      id.expiry > marketTime(at: max(totals.timestamp, genesis.time))
    else { throw Rejection(.badTerms) }
    guard !tables.instruments.contains(id) else { throw Rejection(.alreadyListed) }
    guard tables.instruments.count < Limits.maxInstruments, hasRoomForExpiry(id) else {
      throw Rejection(.limitReached)
    }
    var record = InstrumentRecord(tick: listing.tick, lot: listing.lot)
    if terms.trading.openingAuction > 0 {
      record.state = .pending
      tables.auctions.put(AuctionRecord(.opening, until: .max), for: id)
    }
    tables.instruments.put(record, for: id)
    index(id)
    emit(.listed(id))
  }

  private func hasRoomForExpiry(_ id: InstrumentID) -> Bool {
    let key = FeedKey(id.underlying, id.expiry)
    if marks.groups.contains(where: { $0.key == key }) { return true }
    return marks.groups.count { $0.key.underlying == id.underlying } < Limits.maxExpiriesPerUnderlying
  }

  /// Gives a listed instrument or combo its marks and its book.
  mutating func index(_ id: InstrumentID) {
    guard let slot = tables.instruments.slot(of: id) else { return }
    if let number = marks.add(id, slot: slot, legs: tables.combos[id]?.legs) { orderBooks.reset(number) }
  }

  /// Nobody may hold or order it any more.
  mutating func delist(_ number: InstrumentIndex) {
    tables.instruments.remove(slot: marks[number].slot)
    marks.drop(marks[number].id)
    orderBooks.reset(number)
  }

  mutating func setState(_ id: InstrumentID, _ state: InstrumentState) throws(Rejection) {
    guard let record = tables.instruments[id], let number = marks.numbers[id] else {
      throw Rejection(.unknownInstrument)
    }
    guard !record.state.hasExpired, !state.hasExpired, !id.isCombo else { throw Rejection(.instrumentNotOpen) }
    if rules.hasRiskControls { block.restated.insert(id) }
    guard record.state != state else { return }
    if state == .auction { return callAuction(number, .called, until: .max) }
    if state == .open {
      // PHASE-5: continuous trading begins with the auction's price.
      if record.state == .auction {
        tables.auctions.update(id) { $0.until = totals.timestamp }
        return
      }
      if isCrossed(number) || terms.trading.outageAuction > 0 && (record.state == .halted || record.state == .pending) {
        return callAuction(number, .called)
      }
    }
    guard state.mayCross || !isCrossed(number) else { throw Rejection(.instrumentNotOpen) }
    if !state.mayCross { cancelAuctionOnly(number) }
    tables.auctions.remove(id)
    tables.instruments.update(id) { $0.state = state }
    emit(.stateChanged(id, state))
  }

  private func isCrossed(_ number: InstrumentIndex) -> Bool {
    guard let bid = orderBooks[number, .buy].best else { return false }
    return orderBooks[number, .sell].crosses(bid)
  }
}
